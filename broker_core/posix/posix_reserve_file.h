// PosixReserveFile: implements contract/reserve_file.h with the file "reserve" of a data directory.
#pragma once

#include "broker_core/env/reserve_file.h"

namespace broker::posix {

class PosixReserveFile final : public ReserveFile {
public:
    /// directory: a descriptor, which must stay open for as long as this object exists.
    explicit PosixReserveFile(int directory) : directory_{directory} {}
    ~PosixReserveFile() override;

    std::optional<std::uint64_t> open(IfMissing if_missing) override;
    DiskOutcome grow(std::uint64_t size_bytes, std::uint64_t more_bytes) override;
    bool shrink(std::uint64_t size_bytes) override;
    [[nodiscard]] std::optional<FileSystemSpace> file_system() const override;

private:
    int directory_;
    int descriptor_ = -1;
};

}  // namespace broker::posix
