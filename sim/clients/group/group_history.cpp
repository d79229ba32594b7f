// Translates partition ids and names into those of the history.
#include "sim/clients/group/group_history.h"

namespace brokersim {

using reports::OpKind;
using reports::OpType;

GroupHistory::GroupHistory(Recorder& recorder, const ClientPort& port, std::string_view process,
                           std::string_view group)
    : recorder_{recorder},
      port_{port},
      process_{recorder.history().names.process(process)},
      group_{recorder.history().names.text(group)} {}

void GroupHistory::add(reports::GroupOp op, std::int32_t generation, std::string_view member) {
    op.group = group_;
    op.generation = reports::unless_negative(generation);
    if (!member.empty()) {
        op.member = recorder_.history().names.text(member);
    }
    recorder_.history().group_op(port_.now().nanoseconds(), process_, op);
}

std::vector<reports::KeyId> GroupHistory::keys_of(const PartitionSet& partitions) const {
    std::vector<reports::KeyId> keys;
    for (std::uint32_t const partition : partitions) {
        keys.push_back(recorder_.key(partition));
    }
    return keys;
}

std::vector<reports::KeyOffset> GroupHistory::keys_of(const PartitionOffsets& offsets) const {
    std::vector<reports::KeyOffset> keys;
    for (const auto& [partition, offset] : offsets) {
        keys.push_back({recorder_.key(partition), offset});
    }
    return keys;
}

void GroupHistory::subscribe(const PartitionSet& partitions) {
    add({.kind = OpKind::subscribe, .keys = keys_of(partitions)});
}

void GroupHistory::join(OpType type, std::int32_t generation, std::string_view member) {
    add({.kind = OpKind::join, .type = type}, generation, member);
}

void GroupHistory::assign(const PartitionSet& owned, std::int32_t generation,
                          std::string_view member) {
    add({.kind = OpKind::assign, .keys = keys_of(owned)}, generation, member);
}

void GroupHistory::poll(std::uint32_t partition, std::int64_t from,
                        std::span<const reports::Record> records) {
    reports::PollPart const part{.key = recorder_.key(partition), .from = from, .records = records};
    recorder_.history().poll_done(port_.now().nanoseconds(), process_, OpType::ok, {&part, 1});
}

void GroupHistory::handle(std::uint32_t partition, std::span<const reports::Record> records) {
    add({.kind = OpKind::handle, .key = recorder_.key(partition), .records = records});
}

void GroupHistory::commit(OpType type, const PartitionOffsets& offsets, std::int32_t generation) {
    add({.kind = OpKind::commit, .type = type, .offsets = keys_of(offsets)}, generation);
}

void GroupHistory::committed(OpType type, const PartitionOffsets& offsets) {
    add({.kind = OpKind::committed, .type = type, .offsets = keys_of(offsets)});
}

void GroupHistory::reset(std::uint32_t partition, std::int64_t offset, bool to_latest) {
    reports::KeyOffset const to{recorder_.key(partition), offset};
    add({.kind = OpKind::reset, .offsets = {&to, 1}, .to_latest = to_latest});
}

}  // namespace brokersim
