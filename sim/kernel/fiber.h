// Fiber: a stack of its own for foreign code, on which that code can wait, and can fail.
//
// A blocking call suspends the fiber, so that the event loop goes on. An abort, a bad memory
// access, an exception or an endless loop ends the task instead of the program.
#pragma once

#include <array>
#include <cstdint>
#include <ctime>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

namespace brokersim {

/// How a task has failed.
struct Mishap {
    std::string kind;       // "abort", "segfault", "exception", "endless_loop", "memory_error"
    std::string function;   // the innermost one of the task that has a name; may be empty
    std::string text;       // follows the name of the node: "throws std::out_of_range: .."
    std::string backtrace;  // one line for each frame
};

/// While one exists, signals and an endless loop of this thread end the task of the running fiber.
/// Outside a fiber, signals have the effect that they had before.
class MishapGuard {
public:
    MishapGuard();
    MishapGuard(const MishapGuard&) = delete;
    MishapGuard& operator=(const MishapGuard&) = delete;
    ~MishapGuard();

private:
    timer_t timer_{};
};

class Fiber {
public:
    Fiber();
    Fiber(const Fiber&) = delete;
    Fiber& operator=(const Fiber&) = delete;
    ~Fiber();

    /// Returns when the task has ended, has failed or waits. Requires !waits().
    void run(std::function<void()> task);
    /// Continues after wait(), and returns as run() does.
    void resume();
    [[nodiscard]] bool waits() const { return waits_; }
    /// The failure of the last task, whose stack was not unwound.
    [[nodiscard]] std::optional<Mishap> take_mishap();

    // For the task.
    void wait();
    /// The task goes on until it ends or waits, and has then failed. The first failure counts.
    void note_failure(const char* kind, std::string_view text);
    /// Ends the task without unwinding its stack. Allocates nothing.
    [[noreturn]] void fail(const char* kind, std::string_view text);

private:
    friend struct FiberEntry;
    [[noreturn]] void main(void* caller);
    void leave();

    void* stack_;
    // Contexts of Boost.Context. swapcontext() would make a system call at each switch.
    void* own_ = nullptr;  // continues in main() or wait(); nullptr: must be made anew
    void* caller_ = nullptr;
    const void* caller_stack_ = nullptr;  // these two are for AddressSanitizer
    std::size_t caller_stack_bytes_ = 0;
    std::function<void()> task_;
    bool waits_ = false;
    /// The C++ runtime's list of caught exceptions, which belongs to a stack.
    std::array<void*, 2> exceptions_{};
    const char* failed_as_ = nullptr;
    std::array<char, 512> failure_{};
};

}  // namespace brokersim
