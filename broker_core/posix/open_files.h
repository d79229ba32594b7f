// OpenFiles: the files that a PosixDisk has open for writing, by handle.
//
// A handle may be used for another file once it was closed, so the table stays as small as the
// largest number of files that were open at a time.
#pragma once

#include "broker_core/base/ids.h"

#include <cstdint>
#include <string>
#include <vector>

namespace broker::posix {

class OpenFiles {
public:
    struct File {
        int descriptor = -1;
        int error = 0;  // errno of its creation; every operation on it reports this error
        std::string private_name = {};  // until it has its own name
        std::uint32_t pending = 0;      // operations submitted on it but not completed
        bool closing = false;
        bool essential = false;  // see Disk::mark_essential()
    };

    /// directory: a descriptor, which must stay open for as long as this object exists.
    explicit OpenFiles(int directory) : directory_{directory} {}
    OpenFiles(const OpenFiles&) = delete;
    OpenFiles& operator=(const OpenFiles&) = delete;
    /// Closes all files. Private names stay.
    ~OpenFiles();

    FileHandle add(File file);
    /// Requires that the file is open.
    [[nodiscard]] File& at(FileHandle handle);
    [[nodiscard]] const File& at(FileHandle handle) const;
    /// An operation on the file is submitted.
    void begin_operation(FileHandle handle);
    /// It has completed.
    void end_operation(FileHandle handle);
    /// Closes the file, once every operation that was submitted on it has completed.
    void close(FileHandle handle);
    [[nodiscard]] std::size_t count() const { return files_.size() - free_.size(); }

private:
    void close_if_done(FileHandle handle);

    int directory_;
    std::vector<File> files_;          // by handle - 1
    std::vector<std::uint32_t> free_;  // places in files_ that are not in use
};

}  // namespace broker::posix
