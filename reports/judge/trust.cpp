// Counts records by run, compares them with the sampled ends, and repeats the naive comparison.
#include "reports/judge/trust.h"

#include "reports/judge/final_reads.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <tuple>
#include <utility>

namespace brokersim::reports {

namespace {

struct Read {
    KeyId key;
    std::int64_t offset;
    ValueId value;

    friend auto operator<=>(const Read&, const Read&) = default;
};

template <class T>
void sort_distinct(std::vector<T>& values) {
    if (!std::is_sorted(values.begin(), values.end())) {
        std::sort(values.begin(), values.end());
    }
    values.erase(std::unique(values.begin(), values.end()), values.end());
}

class Assessor {
public:
    Assessor(const History& history, const Judgement& judgement)
        : history_{history},
          judgement_{judgement},
          sent_(history.names.value_count()),
          acked_(history.names.value_count()),
          used_keys_(history.names.key_count()) {}

    Trust assess() {
        collect();
        count_reads();
        sample_ends();
        compare_bare_ids();
        give_reasons();
        trust_.final_read = final_read_gap(history_).text;
        return std::move(trust_);
    }

private:
    void collect() {
        for (const History::Op& op : history_.ops()) {
            if (op.kind == OpKind::send) {
                collect_send(op);
            } else if (op.kind == OpKind::drain) {
                drained_[op.key] = &op;
            } else if (op.kind == OpKind::end) {
                ends_[op.key] = &op;
            }
        }
        for (const History::Op& op : history_.ops()) {
            if (op.kind == OpKind::poll && op.type != OpType::invoke) {
                collect_poll(op);
            }
        }
        for (const auto& [key, op] : drained_) {
            collect_records(key, history_.drain_of(*op).records);
        }
        sort_distinct(reads_);
        collect_senders();
    }

    void collect_send(const History::Op& op) {
        for (const SendMop& mop : history_.sends(op)) {
            used_keys_[mop.key] = true;
            sent_[mop.value] = true;
            if (op.type == OpType::ok) {
                acked_[mop.value] = true;
            }
        }
    }

    /// For a drained key, the drain replaces what polls read.
    void collect_poll(const History::Op& op) {
        for (const History::StoredPart& part : history_.parts(op)) {
            if (!drained_.contains(part.key)) {
                collect_records(part.key, part.records);
            } else if (part.records.count > 0) {
                used_keys_[part.key] = true;
            }
        }
    }

    void collect_senders() {
        std::optional<MessageName> previous;
        for (ValueId value = 0; value < sent_.size(); ++value) {
            MessageName name{};
            if (!sent_[value] || !history_.names.message_name(value, name)) {
                continue;
            }
            if (!previous || previous->run != name.run) {
                own_runs_.insert(name.run);
            }
            several_clients_ |= previous && previous->client != name.client;
            previous = name;
        }
    }

    void collect_records(KeyId key, History::Range range) {
        for (const Record& record : history_.records(range)) {
            reads_.push_back({key, record.offset, record.value});
            used_keys_[key] = true;
        }
    }

    void count_reads() {
        std::map<RunId, std::int64_t> runs;
        // For each value, the last key from which it was read. The reads are sorted by key.
        std::vector<KeyId> last_read_in(sent_.size(), no_key);
        for (const Read& read : reads_) {
            ++trust_.read;
            MessageName name{};
            if (!sent_[read.value] && history_.names.message_name(read.value, name) &&
                !own_runs_.contains(name.run)) {
                ++runs[name.run];
                ++trust_.foreign;
            } else if (!sent_[read.value]) {
                ++trust_.unknown;
            } else if (std::exchange(last_read_in[read.value], read.key) != read.key) {
                ++trust_.own;
            } else {
                ++trust_.extra_copies;
            }
        }
        for (const auto& [run, records] : runs) {
            trust_.foreign_runs.push_back({std::string{history_.names.run_text(run)}, records});
        }
        std::sort(trust_.foreign_runs.begin(), trust_.foreign_runs.end(),
                  [](const ForeignRun& left, const ForeignRun& right) {
                      return std::tie(right.records, left.run) < std::tie(left.records, right.run);
                  });
        trust_.corrupt = static_cast<std::int64_t>(judgement_.count(Code::corrupt_record));
    }

    /// Counts the records up to each log's sampled end offset; for a drained key, the drain gives
    /// that end.
    void sample_ends() {
        __extension__ using Wide = __int128;
        Wide sampled = 0;
        for (const auto& [key, op] : drained_) {
            const History::StoredDrain& drain = history_.drain_of(*op);
            sampled += Wide{drain.hw} - drain.start - drain.control.count;
        }
        for (const auto& [key, op] : ends_) {
            if (!drained_.contains(key)) {
                const History::Fact& fact = history_.fact_of(*op);
                sampled += Wide{fact.second} - fact.first - fact.epoch;
            }
        }
        if (!drained_.empty() || !ends_.empty()) {
            trust_.sampled =
                static_cast<std::int64_t>(std::clamp<Wide>(sampled, -INT64_MAX, INT64_MAX));
        }
    }

    /// Whether two messages can have the same id once the run is stripped from it (the "bare id").
    /// They cannot if all belong to one run and the bare ids distinguish their clients.
    [[nodiscard]] bool may_share_bare_ids() const {
        std::optional<MessageName> first;
        for (ValueId value = 0; value < history_.names.value_count(); ++value) {
            MessageName name{};
            if (!history_.names.message_name(value, name)) {
                continue;
            }
            if (!first) {
                first = name;
            } else if (name.run != first->run ||
                       (name.client != first->client && !several_clients_)) {
                return true;
            }
        }
        return false;
    }

    void compare_bare_ids() {
        struct Uses {
            bool sent = false;
            bool received = false;
            bool tried = false;
        };
        auto const count = [&](Uses uses) {
            trust_.bare.sent += uses.sent ? 1 : 0;
            trust_.bare.received += uses.received ? 1 : 0;
            trust_.bare.unacknowledged += uses.tried && !uses.sent && uses.received ? 1 : 0;
            trust_.bare.missing += uses.sent && !uses.received ? 1 : 0;
        };
        std::vector<bool> received(acked_.size());
        for (const Read& read : reads_) {
            received[read.value] = true;
        }
        // A bare id is a message's sequence number, plus its client if there are several clients.
        // Messages of different runs may share a bare id; any other value is its own id.
        bool const may_share = may_share_bare_ids();
        Names bare;
        RunId const any_run = bare.run("");
        std::vector<Uses> shared;  // by id in `bare`
        for (ValueId value = 0; value < acked_.size(); ++value) {
            MessageName name{};
            if (!may_share || !history_.names.message_name(value, name)) {
                count({acked_[value], received[value], sent_[value]});
                continue;
            }
            ValueId const id =
                bare.value(any_run, several_clients_ ? name.client : 0, name.sequence);
            Uses& uses = id < shared.size() ? shared[id] : shared.emplace_back();
            uses.sent |= acked_[value];
            uses.tried |= sent_[value];
            uses.received |= received[value];
        }
        std::for_each(shared.begin(), shared.end(), count);
        trust_.bare.duplicates = trust_.read - trust_.bare.received;
    }

    void give_reasons() {
        auto const keys = std::count(used_keys_.begin(), used_keys_.end(), true);
        auto const undrained =
            keys - std::count_if(drained_.begin(), drained_.end(),
                                 [&](const auto& drain) { return used_keys_[drain.first]; });
        bool const short_of_end = trust_.sampled != absent && trust_.read < trust_.sampled;
        bool const stopped = history_.config.reader_stops_at > 0 || !ends_.empty();
        if (undrained > 0 && stopped && short_of_end) {
            trust_.reasons.emplace_back("reader stopped before the sampled end");
        } else if (undrained > 0) {
            trust_.reasons.push_back(fmt::format("{} of {} keys not drained", undrained, keys));
        }
        if (trust_.foreign > 0) {
            trust_.reasons.push_back(fmt::format("{} foreign records in the log", trust_.foreign));
        }
    }

    const History& history_;
    const Judgement& judgement_;
    Trust trust_;
    std::vector<Read> reads_;
    std::vector<bool> sent_;       // by value
    std::vector<bool> acked_;      // by value
    std::vector<bool> used_keys_;  // by key: a message was sent or read there
    std::set<RunId> own_runs_;
    bool several_clients_ = false;
    std::map<KeyId, const History::Op*> drained_;
    std::map<KeyId, const History::Op*> ends_;
};

}  // namespace

Trust assess_trust(const History& history, const Judgement& judgement) {
    return Assessor{history, judgement}.assess();
}

}  // namespace brokersim::reports
