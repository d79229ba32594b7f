// Tests of Subprocess: statuses, streams, signals and lifetime.
#include "sim/process/subprocess.h"

#include "sim/process/run_program.h"

#include <catch2/catch.hpp>

#include <cstdio>
#include <ctime>
#include <stdexcept>
#include <sys/resource.h>
#include <unistd.h>

namespace brokersim {
namespace {

using Options = SubprocessOptions;

Program shell(const std::string& script) {
    return {"sh", {"sh", "-c", script}};
}

/// Ends by itself, so that a child that nothing kills fails its test.
int sleep_and_succeed() {
    return static_cast<int>(sleep(20));
}

/// Returns when every process that holds the pipe has closed it.
std::string all_output(Subprocess& child) {
    std::string text;
    while (child.has_output()) {
        Subprocess::wait_for_output({&child});
        child.read(text);
    }
    return text;
}

void wait_for_first_output(Subprocess& child) {
    for (std::string text; text.empty() && child.has_output(); child.read(text)) {
        Subprocess::wait_for_output({&child});
    }
}

}  // namespace

TEST_CASE("subprocess: the status tells an exit code from a signal", "[sim]") {
    CHECK(Subprocess{[] { return 9; }, {}}.wait() == ExitStatus{ExitStatus::Kind::exited, 9});
    CHECK(Subprocess{shell("exit 3"), {}}.wait().shell_code() == 3);

    ExitStatus const killed = Subprocess{shell("kill -9 $$"), {}}.wait();
    CHECK(killed.died_of(SIGKILL));
    CHECK(killed.shell_code() == 137);
    CHECK(Subprocess{Program{"no-such-program", {"a"}}, {}}.wait().exited_with(127));
}

TEST_CASE("subprocess: a child that gets no pipe is refused, and signals go nowhere", "[sim]") {
    auto const without_descriptors = [] {
        rlimit const none{};
        setrlimit(RLIMIT_NOFILE, &none);
        Subprocess child{[] { return 0; }, {.output = Options::Output::pipe}};
        child.signal(0);
        return !child.was_started() && !child.has_output() &&
                       child.kill() == ExitStatus{ExitStatus::Kind::refused, EMFILE}
                   ? 0
                   : 1;
    };

    CHECK(Subprocess{without_descriptors, {}}.wait().exited_with(0));
}

TEST_CASE("subprocess: an exception never returns into the caller", "[sim]") {
    auto const throws = []() -> int {
        std::set_terminate([] { _exit(42); });
        throw std::runtime_error{"in the child"};
    };

    CHECK(Subprocess{throws, {}}.wait().exited_with(42));
}

TEST_CASE("subprocess: a program gets its input and its environment", "[sim]") {
    Program program = shell("read line; echo $line $HOME ${PATH:+path}; echo error >&2");
    program.environment = {{"HOME", "replaced"}};
    Subprocess child{program,
                     {.input = Options::Input::pipe,
                      .output = Options::Output::pipe,
                      .errors = Options::Errors::with_output}};

    CHECK(child.write("hello\n"));
    CHECK(all_output(child) == "hello replaced path\nerror\n");

    Subprocess reader{shell("cat"), {.input = Options::Input::empty}};
    CHECK(reader.wait().exited_with(0));
}

TEST_CASE("subprocess: ignored and blocked signals hold from the start", "[sim]") {
    Subprocess child{Program{"sleep", {"sleep", "0.2"}},
                     {.ignored_signals = {SIGINT}, .blocked_signals = {SIGTERM}}};
    child.signal(SIGINT);
    child.signal(SIGTERM);

    CHECK(child.wait().exited_with(0));
}

TEST_CASE("subprocess: the destructor kills and reaps a running child", "[sim]") {
    int pid = 0;
    {
        Subprocess child{sleep_and_succeed, {}};
        pid = child.pid();
        CHECK_FALSE(child.try_wait().has_value());
    }

    CHECK(kill(pid, 0) != 0);
}

TEST_CASE("subprocess: a child dies with a parent that is killed", "[sim]") {
    auto const start_grandchild = [] {
        return Subprocess{shell("echo started; exec sleep 20"), {}}.wait().number;
    };
    Subprocess parent{start_grandchild, {.output = Options::Output::pipe}};
    wait_for_first_output(parent);
    std::time_t const began = std::time(nullptr);

    CHECK(parent.kill().died_of(SIGKILL));
    all_output(parent);
    CHECK(std::time(nullptr) - began < 15);
}

TEST_CASE("subprocess: killing a session's leader kills what it has started", "[sim]") {
    Subprocess child{shell("(echo started; sleep 20; echo survived) & wait"),
                     {.output = Options::Output::pipe, .group = Options::Group::own_session}};
    wait_for_first_output(child);

    child.kill();
    CHECK(all_output(child).empty());
}

TEST_CASE("subprocess: a child ignores SIGHUP if this process does, as under nohup", "[sim]") {
    auto* const before = std::signal(SIGHUP, SIG_IGN);
    Captured const captured = run_captured({"sh", "-c", "kill -HUP $$"});
    std::signal(SIGHUP, before);

    CHECK(captured.code == 0);
}

TEST_CASE("subprocess: a child has further descriptors only on request", "[sim]") {
    int const file = ::dup(STDERR_FILENO);
    Program const looks = shell("test -e /dev/fd/" + std::to_string(file));

    CHECK(Subprocess{looks, {.inherits_descriptors = true}}.wait().exited_with(0));
    CHECK(Subprocess{looks, {}}.wait().exited_with(1));
    ::close(file);
}

TEST_CASE("run_captured: it keeps more output than a pipe holds", "[sim]") {
    Captured const captured = run_captured({"sh", "-c", "head -c 300000 /dev/zero; exit 4"});

    CHECK(captured.code == 4);
    CHECK(captured.output.size() == 300'000);
}

}  // namespace brokersim
