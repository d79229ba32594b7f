// Matches the lines of a message by its topic and value, oldest first.
#include "reports/loose_sends.h"

#include <algorithm>
#include <map>
#include <set>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

namespace brokersim::reports {
namespace {

constexpr std::string_view no_partition = "/-1";

std::string_view topic_of_key(const Names& names, KeyId key) {
    std::string_view const text = names.key_text(key);
    return text.substr(0, text.rfind('/'));
}

class CallbackMatcher {
public:
    explicit CallbackMatcher(History& history)
        : history_{history}, roles_(history.names.process_count()) {}

    void run() {
        for (const History::Op& op : history_.ops()) {
            if (op.kind == OpKind::send) {
                roles_[op.process] =
                    std::max(roles_[op.process],
                             op.type == OpType::invoke ? Role::invokes : Role::only_completes);
            }
        }
        if (std::ranges::count(roles_, Role::invokes) == 0 ||
            std::ranges::count(roles_, Role::only_completes) == 0) {
            return;
        }
        is_matched_.resize(history_.ops().size());
        for (By const by : {By::process, By::partition, By::topic}) {
            match(by);
        }
        for (auto const& [completion, sender] : senders_) {
            if (!independent_.contains(history_.ops()[completion].process)) {
                history_.rename_process(completion, sender);
            }
        }
    }

private:
    enum class Role : std::uint8_t { none, only_completes, invokes };
    /// What two lines share besides their values, the best evidence first.
    enum class By : std::uint8_t { process, partition, topic };
    using Name = std::vector<std::tuple<std::uint32_t, std::string_view, ValueId>>;

    [[nodiscard]] Name name_of(const History::Op& op, By by) const {
        Name name;
        for (const SendMop& mop : history_.sends(op)) {
            name.emplace_back(by == By::process     ? op.process
                              : by == By::partition ? mop.key
                                                    : 0,
                              topic_of_key(history_.names, mop.key), mop.value);
        }
        return name;
    }

    void match(By by) {
        std::multimap<Name, std::uint32_t> open;
        for (std::uint32_t position = 0; position < is_matched_.size(); ++position) {
            const History::Op& op = history_.ops()[position];
            if (op.kind != OpKind::send || is_matched_[position]) {
                continue;
            }
            if (op.type == OpType::invoke) {
                open.emplace(name_of(op, by), position);
                continue;
            }
            if ((by == By::process) != (roles_[op.process] == Role::invokes)) {
                continue;
            }
            Name const name = name_of(op, by);
            if (auto const oldest = open.lower_bound(name);
                oldest != open.end() && oldest->first == name) {
                is_matched_[position] = is_matched_[oldest->second] = true;
                senders_.emplace_back(position, history_.ops()[oldest->second].process);
                open.erase(oldest);
            } else if (by == By::topic) {
                independent_.insert(op.process);
            }
        }
    }

    History& history_;
    std::vector<Role> roles_;
    std::vector<bool> is_matched_;                              // by position
    std::vector<std::pair<std::uint32_t, ProcessId>> senders_;  // of completions
    std::set<ProcessId> independent_;  // producers that record no invocations
};

class PartitionFinder {
public:
    explicit PartitionFinder(History& history) : history_{history}, names_{history.names} {}

    std::optional<Malformed> run() {
        for (std::uint32_t position = 0; position < history_.ops().size(); ++position) {
            note(position);
        }
        for (const Lines& message : messages_) {
            share_partition(message);
            if (is_loose(message.last->key) && message.outcome == OpType::ok) {
                return Malformed{message.position,
                                 "an acknowledged message needs its partition instead of -1; the "
                                 "client reports it with the offset"};
            }
            if (!is_loose(message.last->key) && message.outcome != OpType::fail) {
                ++places_[name_of(*message.last)][message.last->key].messages;
            }
        }
        // A failed message gets only a record that no other message explains.
        std::ranges::stable_partition(
            messages_, [](const Lines& message) { return message.outcome != OpType::fail; });
        for (const Lines& message : messages_) {
            if (is_loose(message.last->key)) {
                message.first->key = message.last->key = claim_record(*message.last);
            }
        }
        return std::nullopt;
    }

private:
    using TopicValue = std::pair<std::string_view, ValueId>;
    /// Invocations without a completion so far, as indexes into messages_.
    using Open = std::multimap<KeyId, std::size_t>;
    /// A message in its invocation and its completion; equal if it has only one of them.
    struct Lines {
        SendMop* first;
        SendMop* last;
        std::uint32_t position;  // of the last
        OpType outcome;
    };
    /// Of one value in one partition.
    struct Counts {
        std::size_t records = 0;
        std::size_t messages = 0;
    };

    [[nodiscard]] TopicValue name_of(const SendMop& mop) const {
        return {topic_of_key(names_, mop.key), mop.value};
    }

    [[nodiscard]] bool is_loose(KeyId key) const {
        auto const read = keys_read_.find(topic_of_key(names_, key));
        return names_.key_text(key).ends_with(no_partition) &&
               (read == keys_read_.end() || !read->second.contains(key));
    }

    void share_partition(const Lines& message) const {
        if (is_loose(message.first->key)) {
            message.first->key = message.last->key;
        } else if (is_loose(message.last->key)) {
            message.last->key = message.first->key;
        }
    }

    void note(std::uint32_t position) {
        const History::Op& op = history_.ops()[position];
        if (op.kind == OpKind::send) {
            for (SendMop& mop : history_.rename_sends(op)) {
                note_message(op.process, {&mop, &mop, position, op.type});
            }
        } else if (op.kind == OpKind::poll) {
            for (const History::StoredPart& part : history_.parts(op)) {
                note_records(part.key, part.records);
            }
        } else if (op.kind == OpKind::drain) {
            note_records(op.key, history_.drain_of(op).records);
        }
    }

    void note_message(ProcessId process, Lines line) {
        Open& open = open_[{process, name_of(*line.last)}];
        if (line.outcome == OpType::invoke) {
            open.emplace(line.last->key, messages_.size());
        } else if (auto const invoked = invocation_of(line.last->key, open);
                   invoked != open.end()) {
            line.first = messages_[invoked->second].first;
            messages_[invoked->second] = line;
            open.erase(invoked);
            return;
        }
        messages_.push_back(line);
    }

    /// The oldest with the same key, else the oldest of a key that fits.
    [[nodiscard]] Open::const_iterator invocation_of(KeyId key, const Open& open) const {
        auto invoked = open.lower_bound(key);
        if (invoked != open.end() && invoked->first == key) {
            return invoked;
        }
        invoked = open.begin();
        while (invoked != open.end() && !is_loose(key) && !is_loose(invoked->first)) {
            invoked = open.upper_bound(invoked->first);
        }
        return invoked;
    }

    void note_records(KeyId key, History::Range records) {
        std::string_view const topic = topic_of_key(names_, key);
        keys_read_[topic].insert(key);
        for (const Record& record : history_.records(records)) {
            if (offsets_read_.emplace(key, record.offset).second) {
                ++places_[{topic, record.value}][key].records;
            }
        }
    }

    /// Prefers the partition with the fewest messages, since retries may explain other records. An
    /// unacknowledged message that was never read is judged alike in every partition.
    KeyId claim_record(const SendMop& mop) {
        auto& places = places_[name_of(mop)];
        auto const best = std::ranges::min_element(places, {}, [](const auto& place) {
            return std::pair{place.second.records <= place.second.messages, place.second.messages};
        });
        if (best != places.end()) {
            ++best->second.messages;
            return best->first;
        }
        auto const read = keys_read_.find(topic_of_key(names_, mop.key));
        return read == keys_read_.end() ? mop.key : *read->second.begin();
    }

    History& history_;
    const Names& names_;
    std::vector<Lines> messages_;
    std::map<std::pair<ProcessId, TopicValue>, Open> open_;
    std::set<std::pair<KeyId, std::int64_t>> offsets_read_;
    std::map<TopicValue, std::map<KeyId, Counts>> places_;
    std::map<std::string_view, std::set<KeyId>> keys_read_;  // by topic
};

}  // namespace

std::optional<Malformed> tie_loose_sends(History& history) {
    CallbackMatcher{history}.run();
    for (KeyId key = 0; key < history.names.key_count(); ++key) {
        if (history.names.key_text(key).ends_with(no_partition)) {
            return PartitionFinder{history}.run();
        }
    }
    return std::nullopt;
}

}  // namespace brokersim::reports
