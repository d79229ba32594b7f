// Reads the history of Jepsen's or Maelstrom's Kafka workload, and brokersim's export of one.
//
// Each operation becomes lines of brokersim-history/1, so that one reader checks both formats.
// Source: jepsen.tests.kafka, jepsen.redpanda.workload.queue and maelstrom.workload.kafka. The keys
// that only the export has are in reports/pages/jepsen.h.
#include "broker_core/base/append_text.h"
#include "files/escape.h"
#include "reports/history/edn.h"
#include "reports/history/history_reader.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <map>

namespace brokersim::reports {

using json_fields::refuse;

namespace {

constexpr std::array<std::string_view, 4> types{":invoke", ":ok", ":fail", ":info"};

bool is_integer(Edn value) {
    std::string_view const text = value.text();
    std::int64_t number = 0;
    auto const [end, error] = std::from_chars(text.begin(), text.end(), number);
    return value.kind() == Edn::Kind::atom && error == std::errc{} && end == text.end() &&
           !text.starts_with("-0") && (text[0] != '0' || text.size() == 1);
}

/// An integer or a truth value as it is; a keyword or a string as a string.
std::string json_of(Edn value) {
    std::string_view const text = value.text();
    if (value.kind() > Edn::Kind::string) {
        refuse("a key, an offset or a message must be a number or a string, not a collection");
    }
    if (is_integer(value) || value.is("true") || value.is("false")) {
        return std::string{text};
    }
    return json_quoted(text.substr(value.kind() == Edn::Kind::atom && text[0] == ':' ? 1 : 0));
}

bool is_mop(Edn mop, std::string_view f) {
    return mop.at(0).is(f);
}

class JepsenTranslator {
public:
    /// emit: gets the header, and then each op.
    explicit JepsenTranslator(std::function<void(std::string_view)> emit)
        : emit_{std::move(emit)} {}

    void on_comment(std::string_view comment) {
        comment.remove_prefix(std::min(comment.find_first_not_of("; "), comment.size()));
        is_export_ |= comment.starts_with("scenario \"");
        std::size_t const name = comment.find(" is \"");
        if (is_export_ && comment.starts_with("key ") && name != comment.npos) {
            keys_[std::string{comment.substr(4, name - 4)}] = comment.substr(name + 4);
        } else if (comment.starts_with('{') && comment.contains("brokersim-history/")) {
            states_transactions_ = comment.contains("\"transactional\"");
            has_header_ = true;
            emit_(comment);
        }
    }

    void translate(Edn op) {
        if (op.kind() != Edn::Kind::map || op[":type"].is("nil") || op[":process"].is("nil")) {
            refuse("an operation of Jepsen is a map with :type, :process and :f");
        }
        // The workload forbids every copy of a message, whatever the client does.
        if (!std::exchange(has_header_, true)) {
            emit_(fmt::format(
                R"({{"format":"brokersim-history/1","config":{{"acks":"all","idempotent":{}}}}})",
                !is_export_));
        }
        Edn const f = op[":f"];
        type_ = json_of(op[":type"]);
        if (!std::ranges::contains(types, op[":type"].text())) {
            refuse(":type must be one of {}", fmt::join(types, ", "));
        }
        time_ = is_integer(op[":time"]) ? R"(,"time":)" + json_of(op[":time"]) : "";
        if (!is_integer(op[":process"])) {
            of_nemesis(op);
        } else if (f.is(":assign") || f.is(":subscribe")) {
            assign(op, client_of(op));
        } else if (f.is(":send") || f.is(":poll") || f.is(":txn")) {
            has_work_ = true;
            work(op, client_of(op));
        } else {
            ignore();
        }
    }

    [[nodiscard]] bool has_work() const { return has_work_ || is_export_; }
    /// Only a test with transactions has operations of several mops.
    [[nodiscard]] bool shows_transactions() const {
        return has_several_mops_ && !is_export_ && !states_transactions_;
    }

private:
    struct Client {
        std::string process;  // as JSON
        bool subscribes = false;
        bool assigns = false;
        std::set<std::string> at_beginning;  // the keys that it has sought, and not polled yet
    };

    Client& client_of(Edn op) {
        std::string const number = json_of(op[":process"]);
        return clients_.try_emplace(number, Client{.process = number}).first->second;
    }

    [[nodiscard]] std::string key_of(Edn key) const {
        auto const named = keys_.find(key.text());
        return named != keys_.end() ? named->second
               : is_integer(key)    ? json_quoted(key.text())
                                    : json_of(key);
    }

    void emit(std::string_view process, std::string_view type, std::string_view f,
              std::string_view fields = "") {
        line_.clear();
        broker::append_text(line_, R"({{"process":{},"type":{},"f":"{}"{}{}}})", process, type, f,
                            time_, fields);
        emit_(line_);
    }

    /// Those of these keys that the map has, as JSON members of the same names.
    static std::string copied(Edn map, std::initializer_list<std::string_view> keys) {
        std::string fields;
        for (std::string_view const key : keys) {
            if (Edn const value = map[key]; !value.is("nil")) {
                broker::append_text(fields, R"(,"{}":{})", key.substr(1), json_of(value));
            }
        }
        return fields;
    }

    void ignore() { emit(R"("sim")", R"("info")", "jepsen"); }

    void of_nemesis(Edn op) {
        Edn const f = op[":f"];
        Edn const value = op[":value"];
        bool const exceeds = f.is(":budget-exceeded");
        if (!is_export_ || !(exceeds || f.is(":crash") || f.is(":leader") || f.is(":deleted"))) {
            ignore();
            return;
        }
        emit(R"("sim")", R"("info")", exceeds ? "budget_exceeded" : f.text().substr(1),
             copied(value, {":node", ":disk", ":reason"}) +
                 (value[":key"].is("nil") ? "" : R"(,"key":)" + key_of(value[":key"])));
    }

    void assign(Edn op, Client& client) {
        bool const subscribes = op[":f"].is(":subscribe");
        bool const seeks = op[":seek-to-beginning?"].is("true");
        if (op[":type"].is(":invoke") || op[":type"].is(":fail")) {
            return;
        }
        // The judge takes the assignments of a subscriber for its rebalances.
        if (!is_export_ && (subscribes ? client.assigns : client.subscribes)) {
            client = {.process = fmt::format(R"("{}.{}")", op[":process"].text(), ++switches_)};
        }
        (subscribes ? client.subscribes : client.assigns) = true;
        std::set<std::string> keys;
        for (Edn const key : op[":value"]) {
            keys.insert(key_of(key));
        }
        emit(client.process, type_, subscribes ? "subscribe" : "assign",
             fmt::format(R"(,"keys":[{}],"seek":{})", fmt::join(keys, ","), seeks));
        std::erase_if(client.at_beginning, [&](auto& key) { return !keys.contains(key); });
        if (seeks && op[":type"].is(":ok") && !is_export_) {  // the export has any seek as this
            client.at_beginning = std::move(keys);
        }
    }

    void work(Edn op, Client& client) {
        Edn const mops = op[":value"];
        bool const invokes = op[":type"].is(":invoke");
        std::string sends;
        bool has_polls = false;
        for (Edn const mop : mops) {
            if (is_mop(mop, ":send")) {
                sends += (sends.empty() ? "" : ",") + send_of(mop);
            } else if (is_mop(mop, ":poll")) {
                has_polls = true;
            } else {
                refuse("{} is no micro-operation of the Kafka workload, which has :send and :poll",
                       visible_excerpt(mop.at(0).text()));
            }
            has_several_mops_ |= mop != mops.begin();
        }
        if (mops.kind() != Edn::Kind::list) {
            refuse(":value must be a vector of [:send KEY VALUE] and [:poll]");
        }
        // Such a transaction has ops of its own, so that the judge sees if it reads its own write.
        bool const is_mixed = has_polls && !sends.empty();
        if (is_mixed && (invokes || !open_.contains(client.process))) {
            emit(client.process, R"("ok")", "begin_transaction");
            open_.insert(client.process);
        }
        if (has_polls && !invokes) {
            poll(op, client);
        }
        if (!sends.empty()) {
            emit(client.process, is_mixed && !invokes ? R"("ok")" : type_, "send",
                 fmt::format(
                     R"(,"mops":[{}]{})", sends,
                     is_export_ ? copied(op, {":acks", ":max_copies", ":transactional"}) : ""));
        }
        if (is_mixed && !invokes) {
            emit(client.process, type_, "commit_transaction");
            open_.erase(client.process);
        }
    }

    [[nodiscard]] std::string send_of(Edn mop) const {
        bool const is_pair = mop.at(2).kind() == Edn::Kind::list;
        Edn const offset = mop.at(2).at(0);
        Edn const value = is_pair ? mop.at(2).at(1) : mop.at(2);
        if (value.is("nil")) {
            refuse("a send is [:send KEY VALUE], or [:send KEY [OFFSET VALUE]]");
        }
        return fmt::format(R"({{"f":"send","key":{},"value":{},"offset":{}}})", key_of(mop.at(1)),
                           json_of(value), offset.is("nil") ? "null" : json_of(offset));
    }

    static std::string records_of(Edn pairs) {
        std::string records;
        for (Edn const pair : pairs) {
            if (!is_integer(pair.at(0))) {
                refuse("a record is [OFFSET VALUE]");
            }
            broker::append_text(records, "{}[{},{}]", records.empty() ? "" : ",",
                                json_of(pair.at(0)), json_of(pair.at(1)));
        }
        return "[" + records + "]";
    }

    void poll(Edn op, Client& client) {
        if (is_export_ && !op[":hw"].is("nil")) {
            Edn const by_key = op[":value"].at(0).at(1);
            Edn const key = by_key.begin();
            if (by_key.kind() != Edn::Kind::map || key == by_key.end()) {
                refuse("a poll with :hw is a final read, which needs its key");
            }
            emit(R"("drain")", type_, "drain",
                 fmt::format(R"(,"key":{},"records":{}{})", key_of(key), records_of(key.end()),
                             copied(op, {":start", ":hw"})));
            return;
        }
        // A rebalance may have moved the consumer before any of its polls.
        bool const may_move = !op[":rebalance-log"].is("nil") || op[":member"].is("true");
        std::string mops;
        auto const flush = [&] {
            if (may_move) {
                emit(client.process, R"("ok")", "subscribe", R"(,"keys":[],"seek":true)");
            }
            emit(client.process, type_, "poll",
                 fmt::format(R"(,"mops":[{}]{})", std::exchange(mops, {}),
                             copied(op, {":isolation"})));
        };
        for (Edn const mop : op[":value"]) {
            if (is_mop(mop, ":poll") && !mop.at(1).is("nil")) {
                if (!mops.empty() && may_move) {
                    flush();
                }
                mops += (mops.empty() ? "" : ",") + response_of(mop.at(1), op, client);
            }
        }
        flush();
    }

    std::string response_of(Edn by_key, Edn op, Client& client) const {
        if (by_key.kind() != Edn::Kind::map) {
            refuse("a poll is [:poll {{KEY [[OFFSET VALUE] ..]}}]");
        }
        std::string records;
        std::string from;
        for (Edn at = by_key.begin(); at != by_key.end(); ++(++at)) {
            std::string const key = key_of(at);
            if (at.end().kind() != Edn::Kind::list && !at.end().is("nil")) {
                refuse("the records of a key are [[OFFSET VALUE] ..]");
            }
            if (at.end().begin() == at.end().end()) {
                continue;
            }
            broker::append_text(records, "{}{}:{}", records.empty() ? "" : ",", key,
                                records_of(at.end()));
            // Jepsen's client goes back to the first record of an operation that did not succeed.
            if (client.at_beginning.erase(key) > 0 && op[":type"].is(":ok")) {
                broker::append_text(from, "{}{}:0", from.empty() ? "" : ",", key);
            }
        }
        return fmt::format(R"({{"f":"poll","records":{{{}}},"from":{{{}}}}})", records, from);
    }

    std::function<void(std::string_view)> emit_;
    std::map<std::string, std::string, std::less<>> keys_;  // the export's names, as JSON
    std::map<std::string, Client> clients_;
    std::set<std::string> open_;  // the processes within a transaction that has ops of its own
    std::uint64_t switches_ = 0;  // between assigning and subscribing
    bool has_header_ = false;
    bool states_transactions_ = false;
    bool is_export_ = false;
    bool has_work_ = false;
    bool has_several_mops_ = false;
    // Of the operation, as JSON.
    std::string type_;
    std::string time_;
    std::string line_;
};

}  // namespace

std::optional<ReadError> HistoryReader::read_jepsen(TextInput& in, std::string first) {
    JepsenTranslator translator{[this](std::string_view line) {
        Json json;
        if (parser_.parse(line.data(), line.size()).get(json) != simdjson::SUCCESS) {
            refuse("a comment with the header or the name of a key is not JSON");
        }
        read_object(json_fields::object(json, "line"), line);
    }};
    EdnReader reader{in, std::move(first), line_, [&](std::string_view comment) {
                         line_ = reader.line();
                         translator.on_comment(comment);
                     }};
    try {
        while (reader.next()) {
            line_ = reader.first_line();
            translator.translate(reader.value());
        }
    } catch (const EdnError& error) {
        if (!error.is_cut || !translator.has_work()) {
            return malformed(reader.line(), "not EDN: " + error.text).error();
        }
        cut_ = fmt::format("{}:{}: {}", file_, reader.line(), error.text);
    } catch (const json_fields::LineError& error) {
        return malformed(line_, error.text).error();
    }
    if (!translator.has_work() && in.error().empty()) {
        return ReadError{file_ +
                         ": no operation has the :f :send, :poll or :txn of Jepsen's Kafka "
                         "workload"};
    }
    Config& config = history_.config;
    config.transactional |= translator.shows_transactions();
    config.contiguous = false;
    config.unknown.rebalances = Choice::yes;
    if (config.unknown.retries == Choice::unset) {
        config.unknown.retries = Choice::yes;
    }
    return std::nullopt;
}

}  // namespace brokersim::reports
