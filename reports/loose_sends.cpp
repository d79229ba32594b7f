// Matches the lines of a message by its topic and value, oldest first.
#include "reports/loose_sends.h"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

namespace brokersim::reports {
namespace {

/// First in, first out, for each name.
template <class Name, class Item>
class Waiting {
public:
    void add(const Name& name, Item item) { items_.emplace(name, item); }
    std::optional<Item> take(const Name& name) {
        auto const oldest = items_.lower_bound(name);
        if (oldest == items_.end() || oldest->first != name) {
            return std::nullopt;
        }
        return items_.extract(oldest).mapped();
    }

private:
    std::multimap<Name, Item> items_;
};

using TopicValue = std::pair<std::string_view, ValueId>;

std::string_view topic_of_key(const Names& names, KeyId key) {
    std::string_view const text = names.key_text(key);
    return text.substr(0, text.rfind('/'));
}

bool lacks_partition(const Names& names, KeyId key) {
    return names.key_text(key).ends_with("/-1");
}

void adopt_callbacks(History& history) {
    constexpr unsigned invokes = 1;
    constexpr unsigned completes = 2;
    std::vector<unsigned> roles(history.names.process_count());
    for (const History::Op& op : history.ops()) {
        if (op.kind == OpKind::send) {
            roles[op.process] |= op.type == OpType::invoke ? invokes : completes;
        }
    }
    if (std::ranges::count(roles, invokes) == 0 || std::ranges::count(roles, completes) == 0) {
        return;
    }
    Waiting<TopicValue, ProcessId> open;
    for (std::uint32_t position = 0; position < history.ops().size(); ++position) {
        const History::Op& op = history.ops()[position];
        if (op.kind != OpKind::send) {
            continue;
        }
        const SendMop& first = history.sends(op).front();
        TopicValue const name{topic_of_key(history.names, first.key), first.value};
        if (roles[op.process] == invokes) {
            open.add(name, op.process);
        } else if (roles[op.process] == completes) {
            history.rename_process(position, open.take(name).value_or(op.process));
        }
    }
}

class PartitionFinder {
public:
    explicit PartitionFinder(History& history) : history_{history}, names_{history.names} {}

    void run() {
        for (const History::Op& op : history_.ops()) {
            note(op);
        }
        for (const Lines& message : messages_) {
            if (!lacks_partition(names_, message.last->key)) {
                --unclaimed_[name_of(*message.last)][message.last->key];
            }
        }
        for (const Lines& message : messages_) {
            if (lacks_partition(names_, message.last->key)) {
                message.last->key = claim_record(*message.last);
            }
            if (lacks_partition(names_, message.first->key)) {
                message.first->key = message.last->key;
            }
        }
    }

private:
    /// A message in its invocation and its completion; equal if it has only one of them.
    struct Lines {
        SendMop* first;
        SendMop* last;
    };

    [[nodiscard]] TopicValue name_of(const SendMop& mop) const {
        return {topic_of_key(names_, mop.key), mop.value};
    }

    void note(const History::Op& op) {
        if (op.kind == OpKind::send) {
            for (SendMop& mop : history_.rename_sends(op)) {
                note_message(op, mop);
            }
        } else if (op.kind == OpKind::poll) {
            for (const History::StoredPart& part : history_.parts(op)) {
                note_records(part.key, part.records);
            }
        } else if (op.kind == OpKind::drain) {
            note_records(op.key, history_.drain_of(op).records);
            if (history_.drain_of(op).start == 0) {
                wholly_read_.insert(op.key);
            }
        }
    }

    void note_message(const History::Op& op, SendMop& mop) {
        std::pair const name{op.process, name_of(mop)};
        if (op.type == OpType::invoke) {
            open_.add(name, messages_.size());
        } else if (std::optional<std::size_t> const invoked = open_.take(name)) {
            messages_[*invoked].last = &mop;
            return;
        }
        messages_.push_back({&mop, &mop});
    }

    void note_records(KeyId key, History::Range records) {
        for (const Record& record : history_.records(records)) {
            if (offsets_read_.emplace(key, record.offset).second) {
                ++unclaimed_[{topic_of_key(names_, key), record.value}][key];
            }
        }
    }

    KeyId claim_record(const SendMop& mop) {
        TopicValue const name = name_of(mop);
        for (auto& [key, count] : unclaimed_[name]) {
            if (count > 0) {
                --count;
                return key;
            }
        }
        KeyId chosen = mop.key;
        for (KeyId key = 0; key < names_.key_count(); ++key) {
            if (key != mop.key && topic_of_key(names_, key) == name.first &&
                (chosen == mop.key || wholly_read_.contains(chosen))) {
                chosen = key;
            }
        }
        return chosen;
    }

    History& history_;
    const Names& names_;
    std::vector<Lines> messages_;
    Waiting<std::pair<ProcessId, TopicValue>, std::size_t> open_;  // indexes into messages_
    std::set<std::pair<KeyId, std::int64_t>> offsets_read_;
    std::map<TopicValue, std::map<KeyId, std::int64_t>> unclaimed_;  // records less messages
    std::set<KeyId> wholly_read_;
};

}  // namespace

void tie_loose_sends(History& history) {
    adopt_callbacks(history);
    for (KeyId key = 0; key < history.names.key_count(); ++key) {
        if (lacks_partition(history.names, key)) {
            PartitionFinder{history}.run();
            return;
        }
    }
}

}  // namespace brokersim::reports
