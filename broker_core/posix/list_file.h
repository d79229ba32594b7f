// ListFile: a text file in the data directory that mirrors a list in memory.
#pragma once

#include "broker_core/base/result.h"
#include "broker_core/posix/posix_disk.h"

#include <functional>
#include <istream>
#include <string>

namespace broker::posix {

class ListFile {
public:
    /// Gives the text of the list as it is now. A list is only stored once it has an element.
    using Format = std::function<std::string()>;

    /// name, damage_text: string literals. The second is the error of a damaged file.
    ListFile(const char* name, const char* damage_text) : name_{name}, damage_text_{damage_text} {}

    /// Lets `parse` fill the list, if the file exists. The file is damaged if it is empty, or if
    /// `format` then gives another text. Errors: damaged, io_error.
    Result<void> read(PosixDisk& disk, const std::function<void(std::istream&)>& parse,
                      const Format& format) const;
    void mark_stale() { is_stale_ = true; }
    /// Writes the file if it is stale. Errors: no_space, io_error.
    Result<void> store(PosixDisk& disk, const Format& format);

private:
    const char* name_;
    const char* damage_text_;
    bool is_stale_ = false;
};

}  // namespace broker::posix
