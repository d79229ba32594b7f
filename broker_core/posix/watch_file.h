// WatchFile: what a broker process shows to a program that watches it, in a file both map.
//
// The file outlives a killed process, so the counts of its last moments can still be read. The
// layout follows the list of probes. A reader understands earlier builds as long as new probes are
// added at the end of that list.
#pragma once

#include "broker_core/base/probes.h"
#include "broker_core/base/result.h"

#include <cstdint>
#include <string>

namespace broker::posix {

struct Watched {
    std::uint64_t layout = 0;  // of this build; 0: nothing was written yet
    std::uint64_t accepts_clients = 0;
    Probes probes;
};

class WatchFile {
public:
    enum class Use : std::uint8_t { write, read };
    /// `write` creates the file. Errors: not_found (also while its writer has not given it a size),
    /// no_space, io_error.
    static Result<WatchFile> open(const std::string& path, Use use);
    WatchFile(WatchFile&& other) noexcept;
    WatchFile(const WatchFile&) = delete;
    WatchFile& operator=(const WatchFile&) = delete;
    WatchFile& operator=(WatchFile&&) = delete;
    ~WatchFile();

    void show(const Probes& probes, bool accepts_clients);
    /// Nothing: the process has shown nothing, or has probes that this build lacks.
    [[nodiscard]] bool read(Watched& into) const;

private:
    explicit WatchFile(Watched* shared) : shared_{shared} {}

    Watched* shared_;  // mapped
};

}  // namespace broker::posix
