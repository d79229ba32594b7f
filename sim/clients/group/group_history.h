// GroupHistory: writes the operations of one member or administrator into the run's history.
#pragma once

#include "sim/clients/client.h"
#include "sim/clients/group/consumer_protocol.h"
#include "sim/clients/recorder.h"

#include <cstdint>
#include <map>
#include <span>
#include <string_view>

namespace brokersim {

/// An offset for each of some partition ids.
using PartitionOffsets = std::map<std::uint32_t, std::int64_t>;

class GroupHistory {
public:
    GroupHistory(Recorder& recorder, const ClientPort& port, std::string_view process,
                 std::string_view group);

    // A negative generation and an empty member are left out.
    void subscribe(const PartitionSet& partitions);
    void join(reports::OpType type, std::int32_t generation, std::string_view member);
    void assign(const PartitionSet& owned, std::int32_t generation, std::string_view member);
    void poll(std::uint32_t partition, std::int64_t from, std::span<const reports::Record> records);
    void handle(std::uint32_t partition, std::span<const reports::Record> records);
    void commit(reports::OpType type, const PartitionOffsets& offsets, std::int32_t generation);
    /// An OffsetFetch.
    void committed(reports::OpType type, const PartitionOffsets& offsets);
    void reset(std::uint32_t partition, std::int64_t offset, bool to_latest);
    /// ok: the member has closed; info: it has crashed.
    void leave(reports::OpType type) { add({.kind = reports::OpKind::leave, .type = type}); }
    void delete_group(reports::OpType type) {
        add({.kind = reports::OpKind::delete_group, .type = type});
    }

private:
    void add(reports::GroupOp op, std::int32_t generation = -1, std::string_view member = {});
    [[nodiscard]] std::vector<reports::KeyId> keys_of(const PartitionSet& partitions) const;
    [[nodiscard]] std::vector<reports::KeyOffset> keys_of(const PartitionOffsets& offsets) const;

    Recorder& recorder_;
    const ClientPort& port_;
    reports::ProcessId process_;
    reports::TextId group_;
};

}  // namespace brokersim
