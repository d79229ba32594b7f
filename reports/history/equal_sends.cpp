// Groups equal sends that overlap in time, and assigns their completions by offset.
#include "reports/history/equal_sends.h"

#include "reports/history/running_maximum.h"

#include <algorithm>
#include <map>
#include <set>
#include <tuple>

namespace brokersim::reports {

namespace {

struct SendAnswer {
    static constexpr std::int64_t unknown = INT64_MAX - 1;
    static constexpr std::int64_t failed = INT64_MAX;

    std::uint32_t position = History::none;
    std::int64_t offset = unknown;  // of the first message
    // Position of the first op that reports this offset or a higher one; the send began before it.
    std::uint32_t sent_before = position;
};

/// Sends of one process with equal messages that overlap in time.
struct EqualSends {
    std::vector<std::uint32_t> invocations;
    std::vector<SendAnswer> answers;
    bool is_interleaved = false;  // the process made other sends to the same partitions in between

    /// Returns, for each answer, the position of its invocation. Goes through the invocations from
    /// last to first, and gives each the highest offset that was answered after it, preferring
    /// offsets that no client had seen before the invocation.
    [[nodiscard]] std::vector<std::uint32_t> pair_by_offset() const {
        std::multimap<std::uint32_t, std::size_t> deadlines;
        for (std::size_t i = 0; i < answers.size(); ++i) {
            deadlines.emplace(answers[i].sent_before, i);
        }
        std::vector<std::uint32_t> invoked(answers.size());
        // The candidate answers, as (whether no client had seen the offset earlier, offset, index).
        std::set<std::tuple<bool, std::int64_t, std::size_t>> later;
        std::size_t next = answers.size();
        auto deadline = deadlines.rbegin();
        for (auto at = invocations.rbegin(); at != invocations.rend(); ++at) {
            for (; next > 0 && answers[next - 1].position > *at; --next) {
                later.emplace(false, answers[next - 1].offset, next - 1);
            }
            for (; deadline != deadlines.rend() && deadline->first > *at; ++deadline) {
                if (std::size_t const i = deadline->second;
                    later.erase({false, answers[i].offset, i}) > 0) {
                    later.emplace(true, answers[i].offset, i);
                }
            }
            invoked[std::get<2>(*later.rbegin())] = *at;
            later.erase(std::prev(later.end()));
        }
        return invoked;
    }
};

class EqualSendPairer {
public:
    explicit EqualSendPairer(const History& history) : history_{history} {}

    std::vector<SendOps> run() {
        collect_offsets();
        const auto& ops = history_.ops();
        for (std::uint32_t position = 0; position < ops.size(); ++position) {
            if (ops[position].kind == OpKind::send && ops[position].type == OpType::invoke) {
                invoke(ops[position], position);
            } else if (ops[position].kind == OpKind::send) {
                complete(ops[position], position);
            }
        }
        for (auto& [name, equal] : open_) {
            close(name, equal);
        }
        std::ranges::sort(
            sends_, {}, [](const SendOps& send) { return std::min(send.invoked, send.completed); });
        return std::move(sends_);
    }

private:
    using Name = std::pair<ProcessId, std::vector<Payload>>;

    [[nodiscard]] Name name_of(const History::Op& op) const {
        Name name{op.process, {}};
        for (const SendMop& mop : history_.sends(op)) {
            name.second.emplace_back(mop.key, mop.value);
        }
        return name;
    }

    void collect_offsets() {
        std::vector<SendMop> acked;
        for (std::uint32_t position = 0; position < history_.ops().size(); ++position) {
            const History::Op& op = history_.ops()[position];
            if (op.kind == OpKind::send && op.type == OpType::ok) {
                for (const SendMop& mop : history_.sends(op)) {
                    ends_[mop.key].raise(position, mop.offset);
                    acked.push_back(mop);
                }
            } else if (op.kind == OpKind::poll && op.type != OpType::invoke) {
                for (const History::StoredPart& part : history_.parts(op)) {
                    for (const Record& record : history_.records(part.records)) {
                        ends_[part.key].raise(position, record.offset);
                        unacked_[{part.key, record.value}].insert(record.offset);
                    }
                }
            }
        }
        for (const SendMop& mop : acked) {
            unacked_[{mop.key, mop.value}].erase(mop.offset);
        }
    }

    void invoke(const History::Op& op, std::uint32_t position) {
        EqualSends& equal = open_[name_of(op)];
        for (const SendMop& mop : history_.sends(op)) {
            std::uint32_t const last =
                std::exchange(last_invoked_[{op.process, mop.key}], position);
            equal.is_interleaved |=
                !equal.invocations.empty() && last != equal.invocations.back() && last != position;
        }
        equal.invocations.push_back(position);
    }

    void complete(const History::Op& op, std::uint32_t position) {
        const SendMop& first = history_.sends(op).front();
        SendAnswer answer{position,
                          op.type == OpType::fail ? SendAnswer::failed : SendAnswer::unknown};
        if (op.type == OpType::ok && first.offset != absent) {
            answer.offset = first.offset;
            answer.sent_before = ends_[first.key].first_reaching(first.offset);
        }
        auto const found = open_.find(name_of(op));
        if (found == open_.end()) {
            sends_.push_back({.completed = position});
            return;
        }
        EqualSends& equal = found->second;
        equal.answers.push_back(answer);
        if (equal.answers.size() == equal.invocations.size()) {
            close(found->first, equal);
            open_.erase(found);
        }
    }

    void close(const Name& name, EqualSends& equal) {
        equal.answers.resize(equal.invocations.size());
        // If other sends came in between and an answer lacks its offset, the order is a guess.
        bool const has_order =
            !equal.is_interleaved || std::ranges::all_of(equal.answers, [](const SendAnswer& each) {
                return each.offset < SendAnswer::unknown;
            });
        // A send with an unknown outcome may have stored a record that a consumer has polled.
        const std::set<std::int64_t>& records = unacked_[name.second.front()];
        const RunningMaximum& end = ends_[name.second.front().first];
        auto record = records.upper_bound(end.before(equal.invocations.front()));
        for (SendAnswer& answer : equal.answers) {
            if (answer.offset == SendAnswer::unknown && record != records.end()) {
                answer.offset = *record++;
            }
        }
        std::vector<std::uint32_t> const invoked = equal.pair_by_offset();
        for (std::size_t i = 0; i < invoked.size(); ++i) {
            sends_.push_back({invoked[i], equal.answers[i].position, has_order});
        }
    }

    const History& history_;
    std::map<Payload, std::set<std::int64_t>> unacked_;  // polled offsets that no ack names
    std::map<Name, EqualSends> open_;
    std::map<std::pair<ProcessId, KeyId>, std::uint32_t> last_invoked_;
    std::map<KeyId, RunningMaximum> ends_;
    std::vector<SendOps> sends_;
};

}  // namespace

std::vector<SendOps> pair_equal_sends(const History& history) {
    return EqualSendPairer{history}.run();
}

}  // namespace brokersim::reports
