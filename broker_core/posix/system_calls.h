// System calls on files, continued after signals and short results.
#pragma once

#include "broker_core/base/bytes.h"

#include <cerrno>
#include <cstdint>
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

/// Both return 0 or errno.
int allocate_all(int descriptor, off_t size);
int write_all(int descriptor, std::uint64_t offset, ByteSpan data);

}  // namespace broker::posix
