// System calls on files, continued after signals and short results.
#pragma once

#include "broker_core/base/bytes.h"
#include "broker_core/env/disk.h"

#include <cerrno>
#include <cstdint>
#include <string_view>
#include <unistd.h>

namespace broker::posix {

/// Repeats a call that a signal interrupted.
template <class Call>
auto uninterrupted(Call call) {
    auto result = call();
    while (result < 0 && errno == EINTR) {
        result = call();
    }
    return result;
}

/// Closes a descriptor when the scope ends.
class Closer {
public:
    explicit Closer(int descriptor) : descriptor_{descriptor} {}
    Closer(const Closer&) = delete;
    Closer& operator=(const Closer&) = delete;
    ~Closer() { ::close(descriptor_); }

private:
    int descriptor_;
};

/// 0, or errno if a call has returned a negative result.
inline int error_of(int result) {
    return result < 0 ? errno : 0;
}

inline bool lacks_space(int error) {
    return error == ENOSPC || error == EDQUOT;
}

DiskOutcome outcome_of(int error);

/// Opens a file of the directory. Returns its descriptor, or -1 and sets errno.
int open_in(int directory, std::string_view name, int flags);

/// Both return 0 or errno.
int allocate_all(int descriptor, off_t size);
int write_all(int descriptor, std::uint64_t offset, ByteSpan data);

}  // namespace broker::posix
