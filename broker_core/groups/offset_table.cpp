// Encodes and applies the records of committed offsets.
#include "broker_core/groups/offset_table.h"

#include "broker_core/groups/record_fields.h"

#include <algorithm>
#include <utility>

namespace broker::groups {
namespace {

constexpr std::int16_t key_version = 1;
constexpr std::int16_t mark_key_version = INT16_MAX;
constexpr std::int16_t value_version = 3;

Bytes key_of(std::string_view group, const TopicPartition& of) {
    Bytes key;
    append_be(key, key_version);
    append_string(key, group);
    append_string(key, of.topic);
    append_be(key, of.partition);
    return key;
}

/// Requires that the version is read. `key` tells whether the rest was whole.
OffsetKey read_key(ByteReader& key) {
    OffsetKey read;
    read.first = read_string(key);
    read.second.topic = read_string(key);
    read.second.partition = key.be<std::int32_t>();
    return read;
}

}  // namespace

void add_keys(partition::RecordBatchView batch, std::set<OffsetKey>& keys) {
    partition::RecordReader reader{batch};
    for (partition::Record record; reader.next(record);) {
        ByteReader key{record.key.value_or(ByteSpan{})};
        if (key.be<std::int16_t>() == key_version) {
            keys.insert(read_key(key));
        }
    }
}

std::uint64_t record_bytes(std::string_view group, const TopicPartition& of,
                           const CommittedOffset& committed) {
    constexpr std::uint64_t fixed_bytes = 64;
    return fixed_bytes + group.size() + of.topic.size() + committed.metadata.size();
}

void OffsetTable::erase(const std::string& group, const TopicPartition& of) {
    auto const at = groups_.find(group);
    if (at == groups_.end()) {
        return;
    }
    if (auto const offset = at->second.find(of); offset != at->second.end()) {
        size_bytes_ -= record_bytes(group, of, offset->second);
        at->second.erase(offset);
    }
    if (at->second.empty()) {
        groups_.erase(at);
    }
}

bool OffsetTable::apply(partition::RecordBatchView batch) {
    partition::RecordReader reader{batch};
    bool whole = true;
    for (partition::Record record; reader.next(record);) {
        ByteReader key{record.key.value_or(ByteSpan{})};
        ByteReader value{record.value.value_or(ByteSpan{})};
        auto const kind = key.be<std::int16_t>();
        if (kind == mark_key_version) {
            group_time_ = std::max(group_time_, Time{value.be<std::int64_t>()});
        }
        if (kind != key_version) {
            continue;
        }
        auto [group, of] = read_key(key);
        if (!key.ok()) {
            whole = false;
            continue;
        }
        if (!record.value) {
            erase(group, of);
            continue;
        }
        if (value.be<std::int16_t>() != value_version) {
            whole = false;
            continue;
        }
        CommittedOffset committed;
        committed.offset = Offset{value.be<std::int64_t>()};
        committed.leader_epoch = value.be<std::int32_t>();
        committed.metadata = read_string(value);
        committed.committed_ms = value.be<std::int64_t>();
        committed.committed_at = read_nanoseconds<Time>(value).value_or(group_time_);
        committed.retention = read_nanoseconds<Duration>(value);
        if (!value.ok()) {
            whole = false;
            continue;
        }
        group_time_ = std::max(group_time_, committed.committed_at);
        erase(group, of);
        size_bytes_ += record_bytes(group, of, committed);
        groups_[group].insert_or_assign(std::move(of), std::move(committed));
    }
    return whole && reader.ok();
}

const OffsetTable::OfGroup* OffsetTable::find(std::string_view group) const {
    auto const at = groups_.find(group);
    return at != groups_.end() ? &at->second : nullptr;
}

void OffsetBatches::add(const partition::Record& record) {
    if (!open_) {
        open_ = std::make_unique<Open>();
    }
    open_->builder.add(record);
    if (open_->builder.size_bytes() >= batch_bytes_) {
        open_->builder.finish();
        batches_.push_back(std::move(open_->bytes));
        open_.reset();
    }
}

void OffsetBatches::commit(std::string_view group, const TopicPartition& of,
                           const CommittedOffset& committed) {
    Bytes const key = key_of(group, of);
    Bytes value;
    append_be(value, value_version);
    append_be(value, committed.offset.value());
    append_be(value, committed.leader_epoch);
    append_string(value, committed.metadata);
    append_be(value, committed.committed_ms);
    append_be(value, committed.committed_at.nanoseconds());
    append_nanoseconds(value, committed.retention);
    add(partition::Record{ByteSpan{key}, ByteSpan{value}, committed.committed_ms});
}

void OffsetBatches::erase(std::string_view group, const TopicPartition& of, std::int64_t now_ms) {
    Bytes const key = key_of(group, of);
    add(partition::Record{ByteSpan{key}, std::nullopt, now_ms});
}

void OffsetBatches::mark(Time group_time, std::int64_t now_ms) {
    Bytes key;
    append_be(key, mark_key_version);
    Bytes value;
    append_be(value, group_time.nanoseconds());
    add(partition::Record{ByteSpan{key}, ByteSpan{value}, now_ms});
}

std::vector<Bytes> OffsetBatches::take() {
    if (open_) {
        open_->builder.finish();
        batches_.push_back(std::move(open_->bytes));
        open_.reset();
    }
    return std::exchange(batches_, {});
}

}  // namespace broker::groups
