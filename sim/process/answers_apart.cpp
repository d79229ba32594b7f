// Children write their answers to shared memory. If one dies, the next goes on with its share.
#include "sim/process/answers_apart.h"

#include "sim/process/cpu_limit.h"
#include "sim/process/worker_count.h"

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <system_error>
#include <unistd.h>

namespace brokersim {
namespace {

constexpr int exit_code_of_hang = 2;  // sanitizers exit with 1

struct Answer {
    std::array<char, 32> word;
    bool is_given;

    void give(std::string_view text) {
        text.copy(word.data(), word.size() - 1);
        is_given = true;
    }
};

class SharedAnswers {
public:
    explicit SharedAnswers(std::uint64_t count)
        : bytes_{count * sizeof(Answer)},
          memory_{
              mmap(nullptr, bytes_, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0)} {
        if (memory_ == MAP_FAILED) {
            throw std::bad_alloc{};
        }
    }
    SharedAnswers(const SharedAnswers&) = delete;
    SharedAnswers& operator=(const SharedAnswers&) = delete;
    ~SharedAnswers() { munmap(memory_, bytes_); }

    Answer& operator[](std::uint64_t number) { return static_cast<Answer*>(memory_)[number]; }

private:
    std::size_t bytes_;
    void* memory_;
};

/// The variations `next`, `next + step`, and so on.
struct Share {
    std::uint64_t next = 0;
    pid_t child = 0;  // 0: none works on it
};

class Children {
public:
    Children(std::uint64_t count, const Variation& variation, std::int64_t limit_ns)
        : count_{count}, variation_{variation}, limit_ns_{limit_ns}, answers_{count} {
        std::uint64_t const shares = std::min<std::uint64_t>(count, count_workers().workers);
        for (std::uint64_t first = 0; first < shares; ++first) {
            shares_.push_back(Share{first});
        }
    }
    Children(const Children&) = delete;
    Children& operator=(const Children&) = delete;
    ~Children() { kill_all(); }

    /// Collects the children that have ended, and starts others. Returns whether any is at work.
    bool advance() {
        for (Share& share : shares_) {
            int status = 0;
            if (share.child != 0 && waitpid(share.child, &status, WNOHANG) != 0) {
                on_ended(share, status);
            }
            if (share.child == 0 && share.next < count_) {
                start(share);
            }
        }
        return std::ranges::any_of(shares_, [](const Share& share) { return share.child != 0; });
    }

    std::vector<std::string> take() {
        kill_all();
        std::vector<std::string> words;
        for (std::uint64_t number = 0; number < count_ && answers_[number].is_given; ++number) {
            words.emplace_back(answers_[number].word.data());
        }
        return words;
    }

private:
    void start(Share& share) {
        pid_t const child = fork();
        if (child < 0) {
            throw std::system_error{errno, std::generic_category(), "cannot start another process"};
        }
        if (child == 0) {
            be_child(share.next);
        }
        share.child = child;
    }

    /// An exception ends the child, so that it never returns into the code of its parent.
    [[noreturn]] void be_child(std::uint64_t first) noexcept {
        prctl(PR_SET_PDEATHSIG, SIGKILL);
        for (std::uint64_t number = first; number < count_; number += shares_.size()) {
            CpuLimit watch{limit_ns_, [](const RunPlace&) { _exit(exit_code_of_hang); },
                           CpuLimit::AtLimit::report_hang};
            answers_[number].give(variation_(number, watch));
        }
        _exit(0);
    }

    void on_ended(Share& share, int status) {
        share.child = 0;
        while (share.next < count_ && answers_[share.next].is_given) {
            share.next += shares_.size();
        }
        if (share.next < count_) {
            if (WIFSIGNALED(status) && WTERMSIG(status) == SIGKILL) {
                throw std::system_error{std::make_error_code(std::errc::operation_canceled),
                                        "a variation was killed from outside (out of memory?)"};
            }
            bool const hung = WIFEXITED(status) && WEXITSTATUS(status) == exit_code_of_hang;
            answers_[share.next].give(hung ? hung_answer : crashed_answer);
            share.next += shares_.size();
        }
    }

    void kill_all() {
        for (Share& share : shares_) {
            if (share.child != 0) {
                kill(share.child, SIGKILL);
                waitpid(share.child, nullptr, 0);
                share.child = 0;
            }
        }
    }

    std::uint64_t count_;
    const Variation& variation_;
    std::int64_t limit_ns_;
    SharedAnswers answers_;
    std::vector<Share> shares_;
};

}  // namespace

std::vector<std::string> answers_apart(std::uint64_t count, const Variation& variation,
                                       std::int64_t limit_ns, const StopSignal& stop) {
    if (count == 0) {
        return {};
    }
    constexpr useconds_t look_every_us = 1000;
    Children children{count, variation, limit_ns};
    while (!stop.asked() && children.advance()) {
        usleep(look_every_us);
    }
    return children.take();
}

}  // namespace brokersim
