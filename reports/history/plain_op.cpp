// Scans the members of a plain op. Every function is inlined into scan(), where the cursor stays in
// a register and every token is a constant.
#include "reports/history/plain_op.h"

#include "files/text_lines.h"
#include "reports/history/json_cursor.h"
#include "reports/history/short_text.h"

namespace brokersim::reports {

namespace {

static_assert(TextLines::padding_bytes >= std::max(JsonToken::bytes_max, vector_bytes));

constexpr std::array<std::string_view, 26> member_names{
    "process",  "type",       "f",       "mops", "time",   "pos",   "key",
    "value",    "offset",     "records", "hw",   "from",   "epoch", "record_key",
    "attempts", "max_copies", "pid",     "seq",  "acks",   "batch", "idempotent",
    "start",    "control",    "node",    "leo",  "flushed"};

struct MemberName {
    // NOLINTNEXTLINE(google-explicit-constructor): a string literal is a name
    consteval MemberName(const char* name) {
        token.append(name).append("\":");
        for (std::size_t i = 0; member_names.at(i) != name; ++i) {
            bit <<= 1U;
        }
    }

    JsonToken token = "\"";
    std::uint32_t bit = 1;
};

/// The members of one object that the scanner has read.
class Members {
public:
    /// Moves to the value if the next member has this name. Gives up at a duplicate member.
    bool take(JsonCursor& in, const MemberName& name) {
        if (!in.take(name.token)) {
            return false;
        }
        in.take(' ');
        in.require(!has(name));
        seen_ |= name.bit;
        return true;
    }
    void add(const MemberName& name) { seen_ |= name.bit; }
    [[nodiscard]] bool has(const MemberName& name) const { return (seen_ & name.bit) != 0; }

private:
    std::uint32_t seen_ = 0;
};

class PlainScanner {
public:
    PlainScanner(const char* line, PlainOp& op) : in_{line}, op_{op} {}

    bool scan() {
        Members members;
        bool more = in_.enter('{', '}') && !scan_usual_start(members);
        for (; more; more = in_.next('}')) {
            in_.require(scan_usual_member(members) || scan_send_field(members) ||
                        scan_drain_member(members) || scan_broker_member(members));
        }
        op_.line_feed = in_.place();
        return in_.is_at_end() && is_complete(members);
    }

private:
    /// Scans members as long as they come in the documented order, which needs no search for their
    /// names. Returns true if the object has ended, false if another member follows.
    bool scan_usual_start(Members& members) {
        if (!members.take(in_, "process")) {
            return false;
        }
        op_.process = name();
        if (!in_.take_phrase(R"(,"type":)")) {
            return !in_.next('}');
        }
        members.add("type");
        op_.type = type();
        if (in_.take_phrase(R"(,"f":"send","mops":[)")) {
            op_.kind = OpKind::send;
        } else if (in_.take_phrase(R"(,"f":"poll","mops":[)")) {
            op_.kind = OpKind::poll;
        } else {
            scan_usual_broker_op(members);
            return !in_.next('}');
        }
        members.add("f");
        members.add("mops");
        std::uint32_t number = 0;
        do {
            if (!(op_.kind == OpKind::send ? scan_usual_send() : scan_usual_poll(number))) {
                scan_mop(number);
            }
            ++number;
        } while (in_.next(']'));
        if (in_.take_phrase(R"(,"time":)")) {
            members.add("time");
            op_.time = optional_integer();
        }
        return !in_.next('}');
    }

    /// Scans the members of a `leo` or `hw` op, from `f` on, while they come in the documented
    /// order.
    void scan_usual_broker_op(Members& members) {
        if (in_.take_phrase(R"(,"f":"leo","key":)")) {
            op_.kind = OpKind::leo;
        } else if (in_.take_phrase(R"(,"f":"hw","key":)")) {
            op_.kind = OpKind::hw;
        } else {
            return;
        }
        members.add("f");
        members.add("key");
        op_.key = in_.string();
        if (in_.take_phrase(R"(,"node":)")) {
            members.add("node");
            op_.node = node();
        }
        if (in_.take_phrase(R"(,"leo":)")) {
            members.add("leo");
            op_.leo = offset();
        }
        if (in_.take_phrase(R"(,"flushed":)")) {
            members.add("flushed");
            op_.flushed = offset();
        }
        if (in_.take_phrase(R"(,"hw":)")) {
            members.add("hw");
            op_.hw = offset();
        }
    }

    /// Scans a send mop whose members come in the documented order. Otherwise returns false and
    /// leaves the cursor before the mop.
    bool scan_usual_send() {
        JsonCursor const before = in_;
        if (in_.take_phrase(R"({"f":"send","key":)")) {
            std::string_view const key = in_.string();
            in_.require(in_.take_phrase(R"(,"value":)"));
            PlainOp::Name const value = name();
            std::int64_t const acked =
                in_.take_phrase(R"(,"offset":)") ? acknowledged_offset() : absent;
            if (in_.take('}')) {
                op_.sends.push_back({key, value, acked});
                return true;
            }
        }
        in_ = before;
        return false;
    }

    /// Like scan_usual_send(), for a poll mop with a single key.
    bool scan_usual_poll(std::uint32_t number) {
        JsonCursor const before = in_;
        if (!in_.take_phrase(R"({"f":"poll","records":)") || !in_.take('{')) {
            in_ = before;
            return false;
        }
        const char* const opening = in_.place();
        std::string_view const key = in_.string();
        std::string_view const quoted{opening, key.size() + 2};
        in_.require(in_.take_separator(':'));
        History::Range const read = records();
        in_.require(in_.take('}'));
        std::int64_t const hw =
            in_.take_phrase(R"(,"hw":{)") ? number_of(quoted, offset_max) : absent;
        std::int64_t const from =
            in_.take_phrase(R"(,"from":{)") ? number_of(quoted, offset_max) : absent;
        std::int64_t const epoch =
            in_.take_phrase(R"(,"epoch":{)") ? number_of(quoted, number_max) : absent;
        if (in_.take('}')) {
            op_.parts.push_back({key, hw, from, epoch, read, number, true});
            return true;
        }
        op_.reads.resize(read.first);
        in_ = before;
        return false;
    }

    /// Scans `"KEY":NUMBER}`, where KEY must equal `quoted_key`, and returns the number.
    std::int64_t number_of(std::string_view quoted_key, std::int64_t most) {
        in_.require(in_.take_text(quoted_key) && in_.take_separator(':'));
        std::int64_t const number = in_.integer(most);
        in_.require(in_.take('}'));
        return number;
    }

    [[nodiscard]] bool is_complete(Members members) const {
        if (!members.has("process") || !members.has("type") || !members.has("f")) {
            return false;
        }
        if (op_.kind == OpKind::send) {
            return !op_.sends.empty() && op_.parts.empty();
        }
        if (op_.kind == OpKind::poll) {
            return op_.sends.empty() && !op_.parts.empty();
        }
        if (op_.kind == OpKind::drain) {
            return op_.type == OpType::ok && members.has("key") && members.has("start") &&
                   members.has("hw") && members.has("records");
        }
        return op_.type == OpType::info && members.has("key") && members.has("node") &&
               (op_.kind == OpKind::hw ? members.has("hw")
                                       : members.has("leo") && members.has("flushed"));
    }

    bool scan_usual_member(Members& members) {
        if (members.take(in_, "process")) {
            op_.process = name();
        } else if (members.take(in_, "type")) {
            op_.type = type();
        } else if (members.take(in_, "f")) {
            op_.kind = kind();
        } else if (members.take(in_, "mops")) {
            std::uint32_t number = 0;
            for (bool more = in_.enter('[', ']'); more; more = in_.next(']')) {
                scan_mop(number++);
            }
        } else if (members.take(in_, "time")) {
            op_.time = optional_integer();
        } else if (members.take(in_, "pos")) {
            op_.pos = optional_integer();
        } else {
            return false;
        }
        return true;
    }

    bool scan_send_field(Members& members) {
        SendFields& fields = op_.fields;
        if (members.take(in_, "attempts")) {
            fields.attempts = count();
        } else if (members.take(in_, "pid")) {
            fields.pid = unless_negative(optional_integer());
        } else if (members.take(in_, "epoch")) {
            fields.epoch = optional_integer();
        } else if (members.take(in_, "seq")) {
            fields.sequence = unless_negative(optional_integer());
        } else if (members.take(in_, "acks")) {
            fields.acks = acks();
        } else if (members.take(in_, "idempotent")) {
            fields.idempotent = choice();
        } else if (members.take(in_, "max_copies")) {
            fields.max_copies = count();
        } else if (members.take(in_, "batch")) {
            fields.batch = choice();
        } else {
            return false;
        }
        return true;
    }

    bool scan_drain_member(Members& members) {
        if (members.take(in_, "key")) {
            op_.key = in_.string();
        } else if (members.take(in_, "start")) {
            op_.start = offset();
        } else if (members.take(in_, "hw")) {
            op_.hw = offset();
        } else if (members.take(in_, "records")) {
            op_.records = records();
        } else if (members.take(in_, "control")) {
            for (bool more = in_.enter('[', ']'); more; more = in_.next(']')) {
                op_.control.push_back(offset());
            }
        } else {
            return false;
        }
        return true;
    }

    bool scan_broker_member(Members& members) {
        if (members.take(in_, "node")) {
            op_.node = node();
        } else if (members.take(in_, "leo")) {
            op_.leo = offset();
        } else if (members.take(in_, "flushed")) {
            op_.flushed = offset();
        } else {
            return false;
        }
        return true;
    }

    /// The state of the mop being scanned. Its kind is not known yet, since `f` may come last.
    struct Mop {
        std::uint32_t number;
        std::size_t first_part;
        std::size_t parts_with_records = 0;
        bool has_result = false;  // `records` is there and not null
    };

    void scan_mop(std::uint32_t number) {
        Members members;
        OpKind f = OpKind::drain;
        PlainOp::Sent sent;
        Mop mop{number, op_.parts.size()};
        for (bool more = in_.enter('{', '}'); more; more = in_.next('}')) {
            if (members.take(in_, "f")) {
                f = kind();
            } else if (members.take(in_, "key")) {
                sent.key = in_.string();
            } else if (members.take(in_, "value")) {
                sent.value = name();
            } else if (members.take(in_, "offset")) {
                sent.offset = acknowledged_offset();
            } else if (members.take(in_, "records")) {
                scan_records_by_key(mop);
            } else if (members.take(in_, "hw")) {
                scan_by_key(mop, &PlainOp::Part::hw, offset_max);
            } else if (members.take(in_, "from")) {
                scan_by_key(mop, &PlainOp::Part::from, offset_max);
            } else if (members.take(in_, "epoch")) {
                scan_by_key(mop, &PlainOp::Part::epoch, number_max);
            } else if (members.take(in_, "record_key")) {
                sent.record_key = in_.string();
            } else {
                in_.give_up();
            }
        }
        if (f == OpKind::send) {
            in_.require(members.has("key") && members.has("value"));
            op_.sends.push_back(sent);
            return;
        }
        in_.require(f == OpKind::poll &&
                    mop.first_part + mop.parts_with_records == op_.parts.size());
        if (mop.parts_with_records == 0) {
            op_.parts.push_back({.mop = number, .has_records = mop.has_result});
        }
    }

    /// Scans `records` of a poll. Gives up if an earlier member listed the keys in another order,
    /// since the general reader orders the parts by `records`.
    void scan_records_by_key(Mop& mop) {
        mop.has_result = !in_.take("null");
        for (bool more = mop.has_result && in_.enter('{', '}'); more; more = in_.next('}')) {
            std::size_t const index = part_of_next_key(mop);
            in_.require(index == mop.first_part + mop.parts_with_records++);
            op_.parts[index].records = records();
        }
    }

    void scan_by_key(const Mop& mop, std::int64_t PlainOp::Part::* field, std::int64_t most) {
        for (bool more = in_.enter('{', '}'); more; more = in_.next('}')) {
            std::int64_t& number = op_.parts[part_of_next_key(mop)].*field;
            in_.require(number == absent);
            number = in_.integer(most);
        }
    }

    /// Reads a key and its colon; finds or adds its part.
    std::size_t part_of_next_key(const Mop& mop) {
        std::string_view const key = in_.string();
        in_.require(in_.take_separator(':'));
        std::size_t index = mop.first_part;
        for (; index < op_.parts.size(); ++index) {
            if (is_same_text(op_.parts[index].key, key)) {
                return index;
            }
        }
        op_.parts.push_back({.key = key, .mop = mop.number, .has_records = true});
        return index;
    }

    History::Range records() {
        History::Range range{static_cast<std::uint32_t>(op_.reads.size()), 0};
        for (bool more = in_.enter('[', ']'); more; more = in_.next(']')) {
            in_.require(in_.take('['));
            std::int64_t const at = offset();
            in_.require(in_.take_separator(','));
            op_.reads.push_back({at, name()});
            in_.require(in_.take(']'));
            ++range.count;
        }
        return range;
    }

    std::int64_t integer() { return in_.integer(number_max); }
    std::int64_t optional_integer() { return in_.take("null") ? absent : integer(); }
    std::int64_t offset() { return in_.integer(offset_max); }
    std::int64_t acknowledged_offset() {
        return in_.take("null") ? absent : unless_negative(offset());
    }
    PlainOp::Name name() {
        return in_.is_at_string() ? PlainOp::Name{in_.string()} : PlainOp::Name{integer()};
    }

    std::uint32_t count() {
        std::int64_t const number = in_.integer(count_max);
        in_.require(number >= 1);
        return static_cast<std::uint32_t>(number);
    }

    std::uint32_t node() {
        std::int64_t const number = in_.integer(node_max);
        in_.require(number >= 0);
        return static_cast<std::uint32_t>(number);
    }

    OpType type() {
        return in_.take(R"("invoke")") ? OpType::invoke
               : in_.take(R"("ok")")   ? OpType::ok
               : in_.take(R"("fail")") ? OpType::fail
                                       : last_choice(R"("info")", OpType::info);
    }
    OpKind kind() {
        return in_.take(R"("send")")   ? OpKind::send
               : in_.take(R"("poll")") ? OpKind::poll
               : in_.take(R"("leo")")  ? OpKind::leo
               : in_.take(R"("hw")")   ? OpKind::hw
                                       : last_choice(R"("drain")", OpKind::drain);
    }
    Acks acks() {
        return in_.take(R"("all")") ? Acks::all
               : in_.take(R"("1")") ? Acks::one
                                    : last_choice(R"("0")", Acks::zero);
    }
    Choice choice() { return in_.take("true") ? Choice::yes : last_choice("false", Choice::no); }

    template <class Enum>
    Enum last_choice(const JsonToken& token, Enum meaning) {
        in_.require(in_.take(token));
        return meaning;
    }

    JsonCursor in_;
    PlainOp& op_;
};

}  // namespace

[[gnu::flatten, gnu::noinline]] bool PlainOp::scan(const char* line) {
    time = absent;
    pos = absent;
    fields = {};
    sends.clear();
    parts.clear();
    control.clear();
    reads.clear();
    return PlainScanner{line, *this}.scan();
}

}  // namespace brokersim::reports
