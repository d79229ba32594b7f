// Each child adds up its share, and writes the sum to a pipe.
#include "sim/process/on_all_cores.h"

#include "sim/process/worker_count.h"

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <fcntl.h>
#include <optional>
#include <sys/prctl.h>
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
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    std::uint64_t const sum = work();
    _exit(write(output, &sum, sizeof sum) == sizeof sum ? 0 : 1);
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
    std::uint64_t sum = 0;
    bool const whole = read(child.output, &sum, sizeof sum) == sizeof sum;
    close(child.output);
    return whole ? std::optional{sum} : std::nullopt;
}

}  // namespace

std::uint64_t sum_on_all_cores(std::uint64_t count,
                               const std::function<std::uint64_t(std::uint64_t)>& value) {
    std::uint64_t const shares = std::clamp<std::uint64_t>(count, 1, count_workers().workers);
    auto const sum_share = [&](std::uint64_t share) {
        std::uint64_t sum = 0;
        for (std::uint64_t number = share; number < count; number += shares) {
            sum += value(number);
        }
        return sum;
    };
    std::vector<Child> children;
    for (std::uint64_t share = 1; share < shares; ++share) {
        children.push_back(start([&] { return sum_share(share); }));
    }
    std::uint64_t total = sum_share(0);
    for (std::uint64_t share = 1; share < shares; ++share) {
        std::optional<std::uint64_t> const sum = finish(children[share - 1]);
        total += sum ? *sum : sum_share(share);
    }
    return total;
}

}  // namespace brokersim
