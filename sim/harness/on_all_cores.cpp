// Each child counts its share, and writes the count to a pipe.
#include "sim/harness/on_all_cores.h"

#include <algorithm>
#include <array>
#include <cerrno>
#include <fcntl.h>
#include <optional>
#include <sys/wait.h>
#include <unistd.h>
#include <vector>

namespace brokersim {
namespace {

struct Child {
    pid_t pid = -1;
    int output = -1;
};

/// An exception ends the child, so that it never returns into the code of its parent.
[[noreturn]] void be_child(const std::function<std::uint64_t()>& work, int output) noexcept {
    std::uint64_t const counted = work();
    _exit(write(output, &counted, sizeof counted) == sizeof counted ? 0 : 1);
}

Child start(const std::function<std::uint64_t()>& work) {
    std::array<int, 2> ends{};
    if (pipe2(ends.data(), O_CLOEXEC) != 0) {
        return {};
    }
    pid_t const pid = fork();
    if (pid == 0) {
        be_child(work, ends[1]);
    }
    close(ends[1]);
    return {pid, ends[0]};
}

std::optional<std::uint64_t> finish(const Child& child) {
    if (child.output < 0) {
        return std::nullopt;
    }
    while (child.pid > 0 && waitpid(child.pid, nullptr, 0) < 0 && errno == EINTR) {
    }
    std::uint64_t counted = 0;
    bool const whole = read(child.output, &counted, sizeof counted) == sizeof counted;
    close(child.output);
    return whole ? std::optional{counted} : std::nullopt;
}

}  // namespace

std::uint32_t core_count() {
    return static_cast<std::uint32_t>(std::max(1L, sysconf(_SC_NPROCESSORS_ONLN)));
}

std::uint64_t count_on_all_cores(std::uint64_t count,
                                 const std::function<bool(std::uint64_t)>& holds) {
    std::uint64_t const shares = std::clamp<std::uint64_t>(count, 1, core_count());
    auto const count_share = [&](std::uint64_t share) {
        std::uint64_t counted = 0;
        for (std::uint64_t number = share; number < count; number += shares) {
            counted += holds(number) ? 1U : 0U;
        }
        return counted;
    };
    std::vector<Child> children;
    for (std::uint64_t share = 1; share < shares; ++share) {
        children.push_back(start([&] { return count_share(share); }));
    }
    std::uint64_t total = count_share(0);
    for (std::uint64_t share = 1; share < shares; ++share) {
        std::optional<std::uint64_t> const counted = finish(children[share - 1]);
        total += counted ? *counted : count_share(share);
    }
    return total;
}

}  // namespace brokersim
