// Keeps an argument list ready for execv().
#include "sim/command/hang_report.h"

#include "sim/process/own_executable.h"
#include "sim/process/worker_process.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <csignal>
#include <sys/time.h>
#include <unistd.h>

namespace brokersim {
namespace {

struct Prepared {
    std::string executable;
    std::vector<std::string> words;
    std::vector<char*> arguments;  // of execv()
    std::size_t place = 0;         // of the argument that says where the run hangs
    std::array<char, 24> seed{};
};

Prepared prepared;

void prepare(const std::vector<std::string>& arguments, bool with_seed) {
    prepared.executable = own_executable();
    prepared.words = {"brokersim"};
    prepared.words.insert(prepared.words.end(), arguments.begin(), arguments.end());
    prepared.arguments.clear();
    for (std::string& word : prepared.words) {
        prepared.arguments.push_back(word.data());
    }
    static char seed_option[] = "--seed";
    static char hung_option[] = "--hung";
    if (with_seed) {
        prepared.arguments.insert(prepared.arguments.end(), {seed_option, prepared.seed.data()});
    }
    auto const options_end = std::ranges::find(prepared.arguments, std::string_view{"--"});
    prepared.place = static_cast<std::size_t>(options_end - prepared.arguments.begin()) + 1;
    prepared.arguments.insert(options_end, {hung_option, nullptr});
    prepared.arguments.push_back(nullptr);
}

}  // namespace

void prepare_hang_report(const std::vector<std::string>& arguments) {
    prepare(arguments, true);
}

void prepare_hang_of_subject(const std::vector<std::string>& arguments) {
    prepare(arguments, false);
}

void hang_report_seed(std::uint64_t seed) {
    std::string const text = fmt::format("{:#x}", seed);
    *std::copy(text.begin(), text.end(), prepared.seed.begin()) = '\0';
}

void report_hang(const RunPlace& place) {
    PlaceWord word{place};
    prepared.arguments[prepared.place] = word.data();
    // The new process inherits the timer, and which signals are blocked or ignored.
    itimerval const none{};
    setitimer(ITIMER_PROF, &none, nullptr);
    std::signal(SIGPROF, SIG_IGN);
    sigset_t signals;
    sigemptyset(&signals);
    sigprocmask(SIG_SETMASK, &signals, nullptr);
    execv(prepared.executable.c_str(), prepared.arguments.data());
    _exit(1);
}

RunResult run_subject(const Subject& subject, const RunOptions& options) {
    CpuLimit watch{subject.scenario.run.wall_limit.nanoseconds(), &report_hang,
                   CpuLimit::AtLimit::report_hang};
    RunOptions watched = options;
    watched.watch = &watch;
    return run_once(subject.scenario, subject.seed, watched);
}

}  // namespace brokersim
