// NodeDisk: the blocking and the asynchronous calls of one process on its virtual disk.
#pragma once

#include "broker_core/env/disk.h"
#include "sim/engine/trace.h"
#include "systems/system.h"

#include <optional>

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
    sys::DiskResult<> create(std::string_view file, Done done) override;
    sys::DiskResult<> write(std::string_view file, std::uint64_t offset, std::string_view data,
                            Done done) override;
    sys::DiskResult<> truncate(std::string_view file, std::uint64_t size, Done done) override;
    sys::DiskResult<> sync(std::string_view file, Done done) override;
    sys::DiskResult<> rename(std::string_view from, std::string_view to, Done done) override;
    sys::DiskResult<> remove(std::string_view file, Done done) override;
    sys::DiskResult<> sync_directory(Done done) override;

private:
    /// Calls submit(op), and waits for the operation unless there is a `done`. file: must exist.
    template <class Submit>
    sys::DiskResult<> operate(std::optional<std::string_view> file, Done done, Submit submit);
    template <class Submit>
    sys::DiskResult<> operate_on_handle(std::string_view file, Done done, Submit submit);

    SystemNode& node_;
    Trace& trace_;
    broker::OpIds operations_;
};

}  // namespace brokersim
