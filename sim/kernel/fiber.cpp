// Switches stacks, and turns the signals of a task into mishaps.
#include "sim/kernel/fiber.h"

#include <fmt/format.h>

#include <algorithm>
#include <bit>
#include <boost/context/detail/fcontext.hpp>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <cxxabi.h>
#include <dlfcn.h>
#include <exception>
#include <fcntl.h>
#include <memory_resource>
#include <mutex>
#include <new>
#include <stacktrace>
#include <sys/mman.h>
#include <system_error>
#include <unistd.h>
#include <utility>
#include <vector>

namespace brokersim {

// backtrace_create_state() and backtrace_pcinfo() of the libbacktrace behind <stacktrace>.
using OnError = void (*)(void* data, const char* message, int error);
using OnPlace = int (*)(void* data, std::uintptr_t address, const char* file, int line,
                        const char* function);
void* open_symbols(const char* program, int is_threaded, OnError on_error,
                   void* data) asm("__glibcxx_backtrace_create_state");
int visit_places(void* symbols, std::uintptr_t address, OnPlace on_place, OnError on_error,
                 void* data) asm("__glibcxx_backtrace_pcinfo");

// AddressSanitizer must know which stack is in use. A user's program may have it even if this
// library was built without it.
[[gnu::weak]] void begin_switch(void** fake_stack, const void* stack,
                                std::size_t bytes) asm("__sanitizer_start_switch_fiber");
[[gnu::weak]] void end_switch(void* fake_stack, const void** former_stack,
                              std::size_t* former_bytes) asm("__sanitizer_finish_switch_fiber");
[[gnu::weak]] void unpoison(const void* memory,
                            std::size_t bytes) asm("__asan_unpoison_memory_region");
[[gnu::weak]] void watch_reports(void (*on_report)(const char*)) asm(
    "__asan_set_error_report_callback");
[[gnu::weak]] const char* reported_error() asm("__asan_get_report_description");
[[gnu::weak]] void write_reports_to(void* descriptor) asm("__sanitizer_set_report_fd");

namespace context = boost::context::detail;

namespace {

constexpr std::size_t stack_bytes = 8U << 20U;  // as for a thread; only used pages cost memory
constexpr std::size_t fence_bytes = 64U << 10U;
constexpr std::size_t frames_max = 40;
constexpr long tick_ns = 250'000'000;  // of processor time
constexpr int ticks_max = 8;           // in one step
constexpr std::array signals = {SIGABRT, SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGVTALRM};

struct ThreadState {
    Fiber* running = nullptr;
    volatile std::sig_atomic_t ticks = 0;  // since that fiber began to run
    std::vector<void*> free_stacks;
    std::vector<char> signal_stack;
    // A signal handler must not allocate, so the backtrace has memory of its own.
    std::array<std::byte, 64 * frames_max> memory{};
    std::optional<std::pmr::monotonic_buffer_resource> resource;
    std::optional<std::pmr::stacktrace> backtrace;

    ThreadState() = default;
    ThreadState(const ThreadState&) = delete;
    ThreadState& operator=(const ThreadState&) = delete;
    ~ThreadState() {
        for (void* const stack : free_stacks) {
            munmap(stack, stack_bytes);
        }
    }

    void keep_backtrace() {
        backtrace.reset();
        resource.emplace(memory.data(), memory.size());
        backtrace.emplace(std::pmr::stacktrace::current(0, frames_max, &*resource));
    }
};
thread_local ThreadState state;

// Handlers belong to the process, so the guards of all threads share them.
std::mutex handlers_mutex;
int guards = 0;
std::array<struct sigaction, signals.size()> former_handlers;
std::terminate_handler former_terminate = nullptr;

void on_signal(int signal, siginfo_t* /*info*/, void* /*context*/) {
    Fiber* const fiber = state.running;
    if (signal == SIGVTALRM) {
        state.ticks = state.ticks + 1;
        if (fiber != nullptr && state.ticks > ticks_max) {
            fiber->fail("endless_loop", "has computed for two seconds in one step");
        }
    } else if (fiber == nullptr) {
        auto const place =
            static_cast<std::size_t>(std::ranges::find(signals, signal) - signals.begin());
        sigaction(signal, &former_handlers[place], nullptr);
        raise(signal);
    } else if (signal == SIGABRT) {
        fiber->fail("abort", "aborts");
    } else if (signal == SIGSEGV || signal == SIGBUS) {
        fiber->fail("segfault", "has a segmentation fault");
    } else {
        fiber->fail("illegal_instruction", "divides by zero, or runs an illegal instruction");
    }
}

struct Frame {
    std::string text;  // "parse(int) at log.cpp:12", or without symbols "libraft.so.2+0x9e3f"
    std::string name;  // for signatures
    bool is_foreign = false;  // neither of the kernel nor of the C and C++ libraries
};

/// The unqualified name of a function. A lambda has none, so it takes that of its file.
std::string short_name(std::string function, std::string_view file) {
    constexpr std::string_view anonymous = "(anonymous namespace)::";
    for (std::size_t at = 0; (at = function.find(anonymous)) != std::string::npos;) {
        function.erase(at, anonymous.size());
    }
    function.resize(std::min(function.size(), function.find_first_of("(<[ ")));
    function.erase(0, function.rfind(':') + 1);
    file.remove_prefix(file.rfind('/') + 1);
    return function == "operator" || function == "_FUN"
               ? std::string{file.substr(0, file.find('.'))}
               : function;
}

std::string demangled(const char* name) {
    std::unique_ptr<char, decltype(&std::free)> const plain{
        std::string_view{name}.starts_with("_Z")
            ? abi::__cxa_demangle(name, nullptr, nullptr, nullptr)
            : nullptr,
        &std::free};
    return plain ? plain.get() : name;
}

struct Place {
    std::string function;
    std::string file = {};
    int line = 0;
};

/// The functions at an address, innermost first. std::stacktrace_entry names only the innermost,
/// which often is one of the standard library that was inlined into the function that matters.
std::vector<Place> places_of(const std::stacktrace_entry& entry) {
    constexpr OnError ignore = [](void*, const char*, int) {};
    static void* const symbols = open_symbols(nullptr, 1, ignore, nullptr);
    std::vector<Place> places;
    visit_places(
        symbols, entry.native_handle(),
        [](void* to, std::uintptr_t, const char* file, int line, const char* function) {
            if (file != nullptr && function != nullptr) {
                static_cast<std::vector<Place>*>(to)->push_back({demangled(function), file, line});
            }
            return 0;
        },
        ignore, &places);
    if (places.empty()) {
        places.emplace_back().function = entry.description();
    }
    return places;
}

Frame frame_of(std::uintptr_t address, const Place& place) {
    Dl_info object{};
    if (dladdr(std::bit_cast<void*>(address), &object) == 0) {
        return {"?"};
    }
    std::string_view library = object.dli_fname;
    library.remove_prefix(library.rfind('/') + 1);
    const auto& [function, file, line] = place;
    bool const is_runtime = library.starts_with("libc.so") || library.starts_with("libstdc++") ||
                            library.starts_with("libgcc") || library.starts_with("libasan") ||
                            function.starts_with("broker::check_failed") ||
                            file.contains("/include/c++/") || file.contains("sim/kernel/") ||
                            function.starts_with("brokersim::") || function.starts_with("std::") ||
                            function.starts_with("__");
    if (function.empty()) {
        std::uintptr_t const offset = address - std::bit_cast<std::uintptr_t>(object.dli_fbase);
        return {fmt::format("{}+{:#x}", library, offset),
                fmt::format("{}_{:x}", library.substr(0, library.find_first_of(".-")), offset),
                !is_runtime};
    }
    return {file.empty() ? function : fmt::format("{} at {}:{}", function, file, line),
            short_name(function, file), !is_runtime};
}

void add_backtrace(Mishap& mishap) {
    std::size_t repetitions = 0;
    std::vector<Frame> frames;
    for (const std::stacktrace_entry& entry : *state.backtrace) {
        for (const Place& place : places_of(entry)) {
            frames.push_back(frame_of(entry.native_handle(), place));
        }
    }
    for (const Frame& frame : frames) {
        if (frame.text.starts_with("brokersim::Fiber::main")) {
            break;  // the stack begins here
        }
        // An endless loop is interrupted in any of its functions.
        if (frame.is_foreign && mishap.backtrace.empty() && mishap.kind != "endless_loop") {
            mishap.function = frame.name;
        }
        bool const repeats = mishap.backtrace.ends_with(frame.text + "\n");
        repetitions += frame.is_foreign && repeats ? 1U : 0U;
        mishap.backtrace += frame.is_foreign && !repeats ? frame.text + "\n" : "";
    }
    if (repetitions > frames_max / 2) {
        mishap.text += ", deep in a recursion";
    }
}

void* new_stack() {
    if (!state.free_stacks.empty()) {
        void* const stack = state.free_stacks.back();
        state.free_stacks.pop_back();
        return stack;
    }
    void* const stack = mmap(nullptr, stack_bytes, PROT_READ | PROT_WRITE,
                             MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE | MAP_STACK, -1, 0);
    if (stack == MAP_FAILED || mprotect(stack, fence_bytes, PROT_NONE) != 0) {
        throw std::bad_alloc{};
    }
    return stack;
}

/// Continues the context `to`, which lies on `stack`. Returns the context that jumps back, and
/// stores the place of its stack.
void* jump(void* to, const void* stack, std::size_t bytes, const void** former_stack,
           std::size_t* former_bytes) {
    void* fake_stack = nullptr;
    if (&begin_switch != nullptr) {
        begin_switch(&fake_stack, stack, bytes);
    }
    void* const from = context::jump_fcontext(to, nullptr).fctx;
    if (&end_switch != nullptr) {
        end_switch(fake_stack, former_stack, former_bytes);
    }
    return from;
}

std::string exception_text() {
    std::unique_ptr<char, decltype(&std::free)> const type{
        abi::__cxa_demangle(abi::__cxa_current_exception_type()->name(), nullptr, nullptr, nullptr),
        &std::free};
    std::string text = fmt::format("throws {}", type ? type.get() : "an exception");
    try {
        throw;
    } catch (const std::exception& error) {
        return text + ": " + error.what();
    } catch (...) {
        return text;
    }
}

/// No frame of a fiber catches exceptions. So the runtime comes here before it unwinds the stack,
/// and the backtrace shows the throw.
[[noreturn]] void on_terminate() {
    if (Fiber* const fiber = state.running; fiber != nullptr && std::current_exception()) {
        fiber->fail("exception", exception_text());
    }
    former_terminate();
    std::abort();
}

/// AddressSanitizer holds a lock here, so the task must go on: brokersim_add_system() lets it.
void on_memory_error(const char* /*report*/) {
    if (state.running == nullptr) {
        std::_Exit(EXIT_FAILURE);
    }
    std::array<char, 128> text{};
    std::snprintf(text.data(), text.size(), "has a memory error: %s", reported_error());
    state.running->note_failure("memory_error", text.data());
    // Each failure is played several times, and one full report is enough.
    static std::intptr_t const nowhere = open("/dev/null", O_WRONLY | O_CLOEXEC);
    write_reports_to(std::bit_cast<void*>(nowhere));
}

}  // namespace

MishapGuard::MishapGuard() {
    if (&watch_reports != nullptr) {
        watch_reports(&on_memory_error);
    }
    if (state.signal_stack.empty()) {  // a task may have used up its own stack
        state.signal_stack.resize(256U << 10U);
        stack_t const stack{.ss_sp = state.signal_stack.data(),
                            .ss_size = state.signal_stack.size()};
        sigaltstack(&stack, nullptr);
        state.keep_backtrace();  // the first one loads the unwinder
    }
    sigevent event{};
    event.sigev_notify = SIGEV_THREAD_ID;
    event.sigev_signo = SIGVTALRM;
    event._sigev_un._tid = gettid();
    if (timer_create(CLOCK_THREAD_CPUTIME_ID, &event, &timer_) != 0) {
        throw std::system_error{errno, std::generic_category(), "cannot create a timer"};
    }
    if (std::scoped_lock const lock{handlers_mutex}; guards++ == 0) {
        former_terminate = std::set_terminate(&on_terminate);
        struct sigaction handler{};
        handler.sa_sigaction = &on_signal;
        handler.sa_flags = SA_SIGINFO | SA_ONSTACK | SA_RESTART;
        for (std::size_t i = 0; i < signals.size(); ++i) {
            sigaction(signals[i], &handler, &former_handlers[i]);
        }
    }
    itimerspec const period{{0, tick_ns}, {0, tick_ns}};
    timer_settime(timer_, 0, &period, nullptr);
}

MishapGuard::~MishapGuard() {
    timer_delete(timer_);
    if (std::scoped_lock const lock{handlers_mutex}; --guards == 0) {
        std::set_terminate(former_terminate);
        for (std::size_t i = 0; i < signals.size(); ++i) {
            sigaction(signals[i], &former_handlers[i], nullptr);
        }
    }
}

Fiber::Fiber() : stack_{new_stack()} {}

Fiber::~Fiber() {
    state.free_stacks.push_back(stack_);
}

struct FiberEntry {
    static void enter(context::transfer_t from) { state.running->main(from.fctx); }
};

void Fiber::run(std::function<void()> task) {
    task_ = std::move(task);
    if (own_ == nullptr) {
        if (&unpoison != nullptr) {
            unpoison(stack_, stack_bytes);  // of frames that never returned
        }
        own_ = context::make_fcontext(static_cast<char*>(stack_) + stack_bytes, stack_bytes,
                                      &FiberEntry::enter);
        exceptions_ = {};
    }
    resume();
}

void Fiber::resume() {
    auto const swap_exceptions = [this] {
        std::swap_ranges(exceptions_.begin(), exceptions_.end(),
                         reinterpret_cast<void**>(abi::__cxa_get_globals()));
    };
    waits_ = false;
    state.ticks = 0;
    swap_exceptions();
    state.running = this;
    void* const left = jump(own_, stack_, stack_bytes, nullptr, nullptr);
    state.running = nullptr;
    own_ = failed_as_ == nullptr ? left : nullptr;
    waits_ = waits_ && own_ != nullptr;
    swap_exceptions();
}

void Fiber::main(void* caller) {
    caller_ = caller;
    if (&end_switch != nullptr) {
        end_switch(nullptr, &caller_stack_, &caller_stack_bytes_);
    }
    while (true) {
        std::exchange(task_, {})();
        leave();
    }
}

void Fiber::leave() {
    caller_ =
        jump(caller_, caller_stack_, caller_stack_bytes_, &caller_stack_, &caller_stack_bytes_);
}

void Fiber::wait() {
    waits_ = true;
    leave();
}

void Fiber::note_failure(const char* kind, std::string_view text) {
    if (failed_as_ == nullptr) {
        state.keep_backtrace();
        failed_as_ = kind;
        failure_[text.copy(failure_.data(), failure_.size() - 1)] = '\0';
    }
}

void Fiber::fail(const char* kind, std::string_view text) {
    state.running = nullptr;
    note_failure(kind, text);
    // The handler of a signal never returns, which would unblock it.
    sigset_t handled;
    sigemptyset(&handled);
    for (int const signal : signals) {
        sigaddset(&handled, signal);
    }
    pthread_sigmask(SIG_UNBLOCK, &handled, nullptr);
    leave();
    std::abort();
}

std::optional<Mishap> Fiber::take_mishap() {
    if (failed_as_ == nullptr) {
        return std::nullopt;
    }
    Mishap mishap{.kind = std::exchange(failed_as_, nullptr), .text = failure_.data()};
    add_backtrace(mishap);
    return mishap;
}

}  // namespace brokersim

// The C library would print the assertion, once for every seed, and keep it from the finding.
extern "C" void __assert_fail(const char* condition, const char* file, unsigned line,
                              const char* function) noexcept {
    std::array<char, 512> text{};
    std::snprintf(text.data(), text.size(), "fails the assertion `%s` at %s:%u", condition, file,
                  line);
    if (brokersim::Fiber* const fiber = brokersim::state.running) {
        fiber->fail("abort", text.data());
    }
    std::fprintf(stderr, "%s %s\n", function, text.data());
    std::abort();
}
