// Tests of the workers: every task is answered once and in order, whatever happens to its process.
#include "sim/process/workers.h"

#include "sim/process/wall_clock.h"

#include <catch2/catch.hpp>

#include <csignal>
#include <unistd.h>

namespace brokersim {

TEST_CASE("isolated runs: every number is answered once", "[sim]") {
    StopSignal const stop;
    auto const run = [](std::uint64_t number, RunWatch&) { return std::to_string(number); };
    for (std::uint64_t const count : {0U, 1U, 2U, 7U, 1000U}) {
        std::vector<std::string> expected;
        for (std::uint64_t number = 0; number < count; ++number) {
            expected.push_back(std::to_string(number));
        }
        CHECK(run_isolated(count, run, second_ns, stop) == expected);
    }
}

TEST_CASE("isolated runs: a crash or a hang costs only its own answer", "[sim]") {
    StopSignal const stop;
    auto const run = [](std::uint64_t number, RunWatch& watch) {
        watch.on_event(1, {}, {});
        if (number == 1) {
            _exit(1);
        }
        while (number == 2 && cpu_ns() < 60 * second_ns) {
        }
        return number == 4 ? std::string{} : std::to_string(number);
    };

    CHECK(run_isolated(6, run, 1, stop) ==
          std::vector<std::string>{"0", "CRASH", "L5", "3", "", "5"});
    CHECK(run_isolated(0, run, 1, stop).empty());
}

TEST_CASE("isolated runs: SIGKILL from outside is not the run's fault", "[sim]") {
    StopSignal const stop;
    auto const killed = [](std::uint64_t, RunWatch&) {
        return std::to_string(std::raise(SIGKILL));
    };

    CHECK_THROWS_AS(run_isolated(3, killed, second_ns, stop), CommandError);
}

TEST_CASE("isolated runs: after a stop, the answers so far have no gap", "[sim]") {
    StopSignal const stop;
    pid_t const parent = getpid();
    auto const stops_at_five = [parent](std::uint64_t number, RunWatch&) {
        if (number == 5) {
            kill(parent, SIGTERM);
            sleep(60);
        }
        return std::to_string(number);
    };

    std::vector<std::string> const answers = run_isolated(100, stops_at_five, second_ns, stop);

    CHECK(answers.size() <= 5);
    for (std::size_t i = 0; i < answers.size(); ++i) {
        CHECK(answers[i] == std::to_string(i));
    }
}

TEST_CASE("workers: answers come in order, and none is taken after the last wanted one", "[sim]") {
    auto const serve = [](const std::string& request) {
        usleep(request == "0" ? 100'000 : 0);
        return request + "!";
    };
    Workers workers{3, 0, serve};
    for (int round = 0; round < 2; ++round) {
        std::string taken;
        workers.in_order(
            1'000'000, [](std::uint64_t number) { return Call{std::to_string(number)}; },
            [&](std::uint64_t number, Call& call) {
                taken += call.answer.value();
                return number < 3;
            },
            [] { return true; });
        CHECK(taken == "0!1!2!3!");
    }
    CHECK(workers.dismiss());
}

TEST_CASE("workers: a job goes on after its worker has died, and prints are no answers", "[sim]") {
    auto const serve = [](const std::string& request) {
        std::puts("noise");
        std::fflush(stdout);
        return request == "die" ? std::to_string(std::raise(SIGUSR2)) : request;
    };
    std::vector<std::string> answers;
    auto const job = [&]() -> Job {
        for (const char* const request : {"a", "die", "b"}) {
            Call call{request};
            co_yield call;
            answers.push_back(call.answer ? *call.answer : call.answer.error().cause);
        }
    };
    std::optional<Job> only = job();
    Workers{2, 0, serve}.run([&] { return std::exchange(only, std::nullopt); },
                             [] { return true; });
    CHECK(answers == std::vector<std::string>{"a", "SIGUSR2", "b"});
}

}  // namespace brokersim
