// TemporaryFile: the spill file of a run. It has no name, so it ends with its process.
#pragma once

#include "sim/engine/spill_file.h"
#include "sim/run/run.h"

#include <filesystem>
#include <memory>
#include <utility>

namespace brokersim {

class TemporaryFile final : public SpillFile {
public:
    /// Disk space that spilling leaves free for results and bundles.
    static constexpr std::uint64_t free_bytes_min = std::uint64_t{1} << 30U;
    /// Called before a file is created, so that a program can make its allocator return memory.
    static constinit inline void (*on_create)() = nullptr;

    /// The first write creates the file. folder: empty for $TMPDIR, or else the system's folder
    /// for large temporary files, which is on a disk.
    explicit TemporaryFile(std::filesystem::path folder = {}) : folder_{std::move(folder)} {}
    ~TemporaryFile() override;
    /// The factory to pass to spill_runs_with().
    static std::shared_ptr<SpillFile> make() { return std::make_shared<TemporaryFile>(); }

private:
    /// Fails if the write would leave less than free_bytes_min on the disk, or exceed the process's
    /// limit on file sizes. After one failure all later writes fail.
    [[nodiscard]] bool write(std::uint64_t offset, broker::ByteSpan bytes) override;
    /// Ends the process if the disk has lost the bytes.
    void read(std::uint64_t offset, std::span<std::byte> into) const override;
    [[nodiscard]] bool create();
    /// Whether the file may grow to this size.
    [[nodiscard]] bool has_room_for(std::uint64_t size_bytes);

    std::filesystem::path folder_;
    int descriptor_ = -1;
    std::uint64_t checked_bytes_ = 0;  // the largest size that has_room_for() has allowed
    bool refuses_ = false;
};

}  // namespace brokersim
