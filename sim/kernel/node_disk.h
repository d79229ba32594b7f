// NodeDisk: the blocking and the asynchronous calls of one process on its virtual disk.
#pragma once

#include "sim/devices/virtual_disk.h"
#include "sim/systems/system.h"
#include "sim/trace.h"

namespace brokersim {

class SystemNode;

class NodeDisk final : public sys::Disk {
public:
    NodeDisk(SystemNode& node, Trace& trace) : node_{node}, trace_{trace} {}
    static sys::DiskResult<> result_of(broker::DiskOutcome outcome);

    std::vector<std::string> list() override;
    sys::DiskResult<std::uint64_t> size(std::string_view file) override;
    sys::DiskResult<std::string> read(std::string_view file, std::uint64_t offset,
                                      std::uint64_t length) override;

private:
    sys::DiskResult<> await(const Change& change) override;
    void begin(const Change& change, Done done) override;
    /// The operation, or else the result of a change that needs none.
    std::expected<OpId, sys::DiskResult<>> submit(const Change& change);
    sys::DiskResult<> wait_for(OpId op);

    SystemNode& node_;
    Trace& trace_;
    broker::OpIds operations_;
};

}  // namespace brokersim
