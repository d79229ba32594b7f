// Journal: a file of records, each of which is durable when its append has completed.
#pragma once

#include "systems/libraft/library.h"

#include <string>
#include <vector>

namespace libraft {

class Journal {
public:
    Journal(sys::Disk& disk, std::string file) : disk_{disk}, file_{std::move(file)} {}

    /// Returns the records up to the first torn one. Blocks until they are durable.
    sys::DiskResult<std::vector<std::string>> recover();
    /// Only one append may be under way. The next one overwrites a record that has failed.
    sys::DiskResult<> append(std::string_view record);
    void append(std::string_view record, const sys::Disk::Done& done);

private:
    [[nodiscard]] std::string frame(std::string_view record) const;
    /// The frame is durable.
    void advance(std::string_view frame);

    sys::Disk& disk_;
    std::string file_;
    std::uint64_t end_ = 0;
    std::uint64_t checksum_ = 0;  // of all records, so that an overwritten one cannot come back
};

}  // namespace libraft
