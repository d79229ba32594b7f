// Matches invocations with completions by their messages, oldest first, then fills in partitions.
#include "reports/history/loose_sends.h"

#include <algorithm>
#include <map>
#include <set>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

namespace brokersim::reports {
namespace {

using TopicValue = std::pair<std::string_view, ValueId>;

std::string_view topic_of_key(const Names& names, KeyId key) {
    std::string_view const text = names.key_text(key);
    return text.substr(0, text.rfind('/'));
}

TopicValue topic_and_value(const Names& names, const SendMop& mop) {
    return {topic_of_key(names, mop.key), mop.value};
}

bool lacks_partition(const Names& names, KeyId key) {
    return names.key_text(key).ends_with("/-1");
}

class LineMatcher {
public:
    explicit LineMatcher(History& history)
        : history_{history}, roles_(history.names.process_count()) {
        for (const History::Op& op : history.ops()) {
            if (op.kind == OpKind::send) {
                Role const role = op.type == OpType::invoke ? Role::invokes : Role::only_completes;
                roles_[op.process] = std::max(roles_[op.process], role);
            }
        }
    }

    [[nodiscard]] bool may_have_callbacks() const {
        return std::ranges::count(roles_, Role::invokes) > 0 &&
               std::ranges::count(roles_, Role::only_completes) > 0;
    }

    /// Gives each completion the process of its invocation.
    std::optional<Malformed> run() {
        partners_.assign(history_.ops().size(), none);
        match(Role::invokes);
        match(Role::only_completes);
        for (std::uint32_t position = 0; position < partners_.size(); ++position) {
            if (partners_[position] < position) {
                completers_.insert(history_.ops()[position].process);
                history_.rename_process(position, history_.ops()[partners_[position]].process);
            }
        }
        return find_stray_callback();
    }

    /// For each op position: the matching invocation or completion, or none.
    [[nodiscard]] std::span<const std::uint32_t> partners() const { return partners_; }

private:
    enum class Role : std::uint8_t { no_sends, only_completes, invokes };
    using Keys = std::vector<KeyId>;
    /// Positions of open invocations with the same topics and values.
    using Open = std::multimap<Keys, std::uint32_t>;

    [[nodiscard]] bool is_unmatched(std::uint32_t position) const {
        return history_.ops()[position].kind == OpKind::send && partners_[position] == none;
    }

    /// Returns the oldest open invocation with the same keys, else one whose keys differ only where
    /// one side lacks the partition.
    [[nodiscard]] Open::const_iterator invocation_of(const Keys& keys, const Open& open) const {
        auto invoked = open.lower_bound(keys);
        if (invoked != open.end() && invoked->first == keys) {
            return invoked;
        }
        auto const fit = [&](KeyId a, KeyId b) {
            return a == b || lacks_partition(history_.names, a) ||
                   lacks_partition(history_.names, b);
        };
        invoked = open.begin();
        while (invoked != open.end() && !std::ranges::equal(invoked->first, keys, fit)) {
            invoked = open.upper_bound(invoked->first);
        }
        return invoked;
    }

    [[nodiscard]] bool is_any_loose(const Keys& keys) const {
        return std::ranges::any_of(keys,
                                   [&](KeyId key) { return lacks_partition(history_.names, key); });
    }

    /// Tells the judge to check only the number of copies of the op's messages, not their order.
    /// Completions arrive in order only per producer and partition, so any other match is a guess.
    void forget_order(const History::Op& op) {
        for (const SendMop& mop : history_.sends(op)) {
            history_.count_only(mop.value);
        }
    }

    void match(Role completer) {
        std::map<std::pair<ProcessId, std::vector<TopicValue>>, Open> all_open;
        for (std::uint32_t position = 0; position < partners_.size(); ++position) {
            const History::Op& op = history_.ops()[position];
            if (!is_unmatched(position) ||
                (op.type != OpType::invoke && roles_[op.process] != completer)) {
                continue;
            }
            Keys keys;
            std::vector<TopicValue> messages;
            for (const SendMop& mop : history_.sends(op)) {
                keys.push_back(mop.key);
                messages.push_back(topic_and_value(history_.names, mop));
            }
            Open& open =
                all_open[{completer == Role::invokes ? op.process : 0, std::move(messages)}];
            if (op.type == OpType::invoke) {
                open.emplace(std::move(keys), position);
            } else if (auto const invoked = invocation_of(keys, open); invoked != open.end()) {
                partners_[position] = invoked->second;
                partners_[invoked->second] = position;
                if (open.size() > 1 && (completer == Role::only_completes ||
                                        is_any_loose(invoked->first) || is_any_loose(keys))) {
                    forget_order(op);
                }
                open.erase(invoked);
            }
        }
    }

    /// Reports a completion from a callback thread that matches no invocation. The judge would take
    /// it for a second send of its message, and so excuse a duplicate.
    [[nodiscard]] std::optional<Malformed> find_stray_callback() const {
        std::set<TopicValue> open;
        for (std::uint32_t position = 0; position < partners_.size(); ++position) {
            if (!is_unmatched(position)) {
                continue;
            }
            const History::Op& op = history_.ops()[position];
            for (const SendMop& mop : history_.sends(op)) {
                TopicValue const name = topic_and_value(history_.names, mop);
                if (op.type == OpType::invoke) {
                    open.insert(name);
                } else if (roles_[op.process] == Role::only_completes &&
                           (completers_.contains(op.process) || open.contains(name))) {
                    return Malformed{position,
                                     "this process completes the sends of others, but no open send "
                                     "has exactly these messages; add its invocation"};
                }
            }
        }
        return std::nullopt;
    }

    History& history_;
    std::vector<Role> roles_;
    std::vector<std::uint32_t> partners_;
    std::set<ProcessId> completers_;  // processes that completed a matched send
};

class PartitionFinder {
public:
    PartitionFinder(History& history, std::span<const std::uint32_t> partners)
        : history_{history}, names_{history.names} {
        for (std::uint32_t position = 0; position < partners.size(); ++position) {
            const History::Op& op = history.ops()[position];
            std::uint32_t const partner =
                partners[position] == none ? position : partners[position];
            if (op.kind == OpKind::send && partner <= position) {
                sends_.push_back({history.rename_sends(history.ops()[partner]),
                                  history.rename_sends(op), position, op.type});
            }
        }
        history.each_read([&](const History::Op&, KeyId key, History::Range records) {
            note_records(key, records);
        });
    }

    std::optional<Malformed> run() {
        for (const Lines& send : sends_) {
            share_partitions(send);
            for (const SendMop& mop : send.last) {
                if (is_loose(mop.key) && send.outcome == OpType::ok) {
                    return Malformed{send.position,
                                     "an acknowledged message needs its partition instead of -1; "
                                     "the client reports it with the offset"};
                }
                if (!is_loose(mop.key) && send.outcome != OpType::fail) {
                    ++places_[topic_and_value(names_, mop)][mop.key].messages;
                }
            }
        }
        // A failed message gets only a record that no other message explains.
        for (bool const failed : {false, true}) {
            for (const Lines& send : sends_) {
                if (failed == (send.outcome == OpType::fail)) {
                    place(send.last);
                    share_partitions(send);
                }
            }
        }
        return std::nullopt;
    }

private:
    /// The messages in the invocation and the completion; equal if a send has only one of them.
    struct Lines {
        std::span<SendMop> first;
        std::span<SendMop> last;
        std::uint32_t position;  // position of the op whose messages are in `last`
        OpType outcome;
    };
    /// How often one value was read from, and sent to, one partition.
    struct Counts {
        std::size_t records = 0;
        std::size_t messages = 0;
    };

    [[nodiscard]] bool is_loose(KeyId key) const {
        auto const read = keys_read_.find(topic_of_key(names_, key));
        return lacks_partition(names_, key) &&
               (read == keys_read_.end() || !read->second.contains(key));
    }

    void share_partitions(const Lines& send) const {
        for (std::size_t i = 0; i < send.last.size(); ++i) {
            if (is_loose(send.first[i].key)) {
                send.first[i].key = send.last[i].key;
            } else if (is_loose(send.last[i].key)) {
                send.last[i].key = send.first[i].key;
            }
        }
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

    /// Chooses a partition for each message that lacks one. A message that was never read takes the
    /// partition of the other messages of its send, which may be a torn batch. If there are none,
    /// any partition gives the same verdict.
    void place(std::span<SendMop> messages) {
        std::map<std::string_view, KeyId> others;
        for (SendMop& mop : messages) {
            if (!is_loose(mop.key) || claim_record(mop)) {
                others.emplace(topic_of_key(names_, mop.key), mop.key);
            }
        }
        for (SendMop& mop : messages) {
            std::string_view const topic = topic_of_key(names_, mop.key);
            if (is_loose(mop.key) && keys_read_.contains(topic)) {
                mop.key = others.emplace(topic, *keys_read_[topic].begin()).first->second;
            }
        }
    }

    /// Moves the message to a partition that has an unexplained record of its value; returns false
    /// if there is none. Prefers the partition with the fewest such messages, since retries may
    /// explain the other records.
    bool claim_record(SendMop& mop) {
        Counts* best = nullptr;
        for (auto& [key, counts] : places_[topic_and_value(names_, mop)]) {
            if (counts.records > counts.messages &&
                (best == nullptr || counts.messages < best->messages)) {
                best = &counts;
                mop.key = key;
            }
        }
        if (best != nullptr) {
            ++best->messages;
        }
        return best != nullptr;
    }

    const History& history_;
    const Names& names_;
    std::vector<Lines> sends_;
    std::set<std::pair<KeyId, std::int64_t>> offsets_read_;
    std::map<TopicValue, std::map<KeyId, Counts>> places_;
    std::map<std::string_view, std::set<KeyId>> keys_read_;  // by topic
};

}  // namespace

std::optional<Malformed> tie_loose_sends(History& history) {
    bool has_loose_keys = false;
    for (KeyId key = 0; key < history.names.key_count(); ++key) {
        has_loose_keys = has_loose_keys || lacks_partition(history.names, key);
    }
    LineMatcher matcher{history};
    if (!has_loose_keys && !matcher.may_have_callbacks()) {
        return std::nullopt;
    }
    if (std::optional<Malformed> stray = matcher.run(); stray || !has_loose_keys) {
        return stray;
    }
    return PartitionFinder{history, matcher.partners()}.run();
}

}  // namespace brokersim::reports
