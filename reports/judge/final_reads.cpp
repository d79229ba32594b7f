// Finds the keys whose final read failed, found no partition, or was never tried.
#include "reports/judge/final_reads.h"

#include "files/escape.h"

#include <fmt/core.h>

#include <algorithm>
#include <string_view>
#include <vector>

namespace brokersim::reports {

namespace {

struct Key {
    std::string_view name;
    bool has_messages = false;
    bool is_deleted = false;
    bool is_drained = false;
    bool has_vanished = false;
    bool has_failed = false;
    std::string_view error;
};

/// The state of every key that was not deleted, sorted by name.
std::vector<Key> keys_of(const History& history) {
    std::vector<Key> keys(history.names.key_count());
    for (KeyId key = 0; key < keys.size(); ++key) {
        keys[key].name = history.names.key_text(key);
    }
    for (const History::Op& op : history.ops()) {
        if (op.kind == OpKind::send && op.type == OpType::ok) {
            for (const SendMop& mop : history.sends(op)) {
                keys[mop.key].has_messages = true;
            }
        } else if (op.kind == OpKind::poll) {
            for (const History::StoredPart& part : history.parts(op)) {
                if (part.records.count > 0) {
                    keys[part.key].has_messages = true;
                }
            }
        } else if (op.kind == OpKind::drain) {
            keys[op.key].is_drained = true;
            keys[op.key].has_vanished = history.drain_of(op).source == DrainSource::vanished;
        } else if (op.kind == OpKind::failed_drain) {
            keys[op.key].has_failed = true;
            keys[op.key].error = history.names.free_text(history.fact_of(op).text);
        } else if (op.kind == OpKind::deleted) {
            keys[op.key].is_deleted = true;
        }
    }
    std::erase_if(keys, [](const Key& key) { return key.is_deleted; });
    std::ranges::sort(keys, {}, &Key::name);
    return keys;
}

template <class Predicate>
std::vector<Key> keys_where(std::vector<Key> keys, Predicate holds) {
    std::erase_if(keys, [&](const Key& key) { return !holds(key); });
    return keys;
}

/// "KEY" or "KEY and N more". Requires at least one key.
std::string names_of(const std::vector<Key>& keys) {
    std::string const first = visible(keys.front().name);
    return keys.size() == 1 ? first : fmt::format("{} and {} more", first, keys.size() - 1);
}

}  // namespace

FinalReadGap final_read_gap(const History& history) {
    std::vector<Key> const keys = keys_of(history);
    if (auto const vanished = keys_where(keys, [](const Key& key) { return key.has_vanished; });
        !vanished.empty()) {
        return {true, fmt::format("{} vanished before the final read", names_of(vanished))};
    }
    // `live` tries to read every key, and its earlier releases wrote no op for a failure.
    bool const tries_all = history.header.recorder == "brokersim live";
    auto const failed = keys_where(keys, [&](const Key& key) {
        return !key.is_drained && (key.has_failed || (tries_all && key.has_messages));
    });
    if (!failed.empty()) {
        std::string_view const error = failed.front().error;
        return {true, fmt::format("the final read of {} failed{}{}", names_of(failed),
                                  error.empty() ? "" : ": ", visible(error))};
    }
    auto const unread =
        keys_where(keys, [](const Key& key) { return key.has_messages && !key.is_drained; });
    if (unread.empty()) {
        return {};
    }
    return {false, std::ranges::any_of(keys, &Key::is_drained)
                       ? "no final read of " + names_of(unread)
                       : "no final read"};
}

}  // namespace brokersim::reports
