// Disk: the disk that the broker expects, on that of a system.
//
// The broker writes through handles, which outlast a rename, and may use a file while its creation
// is under way. So all operations wait in a queue until the broker's step is over. Those that
// change a name, and reads, then block the process; the others run side by side.
#pragma once

#include "broker_core/env/disk_queue.h"
#include "sim/systems/system.h"

#include <deque>
#include <functional>
#include <map>

namespace plain_broker {

namespace sys = brokersim::sys;

class Disk final : public broker::Disk, public broker::DiskQueue {
public:
    explicit Disk(sys::Machine& machine) : machine_{machine}, disk_{machine.disk()} {}

    /// Begins all operations of the queue. `done` gets each result in a later step.
    void flush(const std::function<void(broker::DiskDone)>& done);

    std::vector<std::string> list() override { return disk_.list(); }
    broker::Result<broker::Bytes> read(std::string_view name, std::uint64_t offset) override;
    void read(broker::OpId op, std::string_view name, std::uint64_t offset,
              std::uint64_t length) override;
    broker::FileHandle create(broker::OpId op, std::string_view name) override;
    broker::FileHandle reopen(std::string_view name) override;
    void write(broker::OpId op, broker::FileHandle file, std::uint64_t offset,
               broker::ByteSpan data) override;
    void truncate(broker::OpId op, broker::FileHandle file, std::uint64_t size) override;
    /// A system cannot reserve space, so the broker must not preallocate.
    void allocate(broker::OpId op, broker::FileHandle file, std::uint64_t size) override;
    void sync(broker::OpId op, broker::FileHandle file) override;
    void rename(broker::OpId op, std::string_view from, std::string_view to) override;
    void remove(broker::OpId op, std::string_view name) override;
    void sync_dir(broker::OpId op) override;

    [[nodiscard]] std::size_t pending() const override { return queue_.size(); }
    [[nodiscard]] bool is_backed_up() const override { return false; }
    broker::DiskDone wait() override;

private:
    struct Operation {
        enum class Kind : std::uint8_t {
            read,
            create,
            write,
            truncate,
            sync,
            rename,
            remove,
            sync_dir
        };

        Kind kind;
        broker::OpId id;
        broker::FileHandle file = {};
        std::string name = {};
        std::string text = {};  // the data of a write, or the new name
        std::uint64_t offset = 0;
        std::uint64_t length = 0;
    };

    /// Blocks.
    broker::DiskDone perform(const Operation& operation);
    sys::DiskResult<> change(const Operation& operation);
    /// The files that have the name `from` get the name `to`; empty: they are gone.
    void rename_handles(std::string_view from, std::string_view to);

    sys::Machine& machine_;
    sys::Disk& disk_;
    std::deque<Operation> queue_;
    std::map<broker::FileHandle, std::string> names_;      // of the open files that still have one
    std::map<broker::FileHandle, sys::DiskError> failed_;  // files that could not be created
    broker::FileHandle last_handle_;
};

inline std::string_view text_of(broker::ByteSpan bytes) {
    return {reinterpret_cast<const char*>(bytes.data()), bytes.size()};
}

}  // namespace plain_broker
