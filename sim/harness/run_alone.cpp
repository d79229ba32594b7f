// Starts one worker and reads one line.
#include "sim/harness/run_alone.h"

#include "reports/diagnosis/diagnosis.h"
#include "sim/planted/mutant.h"
#include "sim/process/cpu_limit.h"
#include "sim/process/wall_clock.h"
#include "sim/process/worker_count.h"
#include "sim/process/worker_process.h"

#include <fmt/core.h>

#include <csignal>

namespace brokersim {
namespace {

reports::SeedResult unseen_end(const std::string& violated, const std::string& cause,
                               std::string summary) {
    reports::SeedResult result;
    result.verdict = "fail";
    result.violated = {violated};
    result.signature = reports::unseen_signature(planted_mutant(), violated, cause);
    result.summary = std::move(summary);
    return result;
}

}  // namespace

reports::SeedResult hung_seed(const RunPlace& place) {
    reports::SeedResult result = unseen_end("L5", "hang.wall_limit", place.hang_text());
    result.events = place.event;
    result.virtual_ns = place.time_ns;
    return result;
}

tl::expected<reports::SeedResult, std::string> run_alone(const std::string& executable,
                                                         const std::string& path,
                                                         std::int64_t limit_ns) {
    std::signal(SIGPIPE, SIG_IGN);
    WorkerProcess worker;
    if (!worker.start(executable, default_worker_mib, WorkerProcess::Environment::same)) {
        return tl::unexpected(std::string{"cannot start another process"});
    }
    worker.tell(limit_line(limit_ns));
    worker.tell("bundle " + path);
    SeedClock clock;
    clock.start(worker);
    while (clock.elapsed_ns() <= limit_ns) {
        if (wait_for_output({&worker}).empty()) {
            continue;
        }
        bool closed = false;
        for (const std::string& line : worker.lines(closed)) {
            if (std::optional<RunPlace> const place = hang_in(line)) {
                return hung_seed(*place);
            }
            reports::ResultLine const read = reports::parse_result_line(line);
            if (read.type == "seed") {
                return read.seed;
            }
        }
        if (closed) {
            WorkerEnd const ended = end_of(worker.wait());
            if (!ended.trouble.empty()) {
                return tl::unexpected(ended.trouble);
            }
            return unseen_end("CRASH", ended.cause, ended.text);
        }
    }
    return unseen_end("L5", "hang.wall_limit",
                      fmt::format("it took more than {} s and was stopped", limit_ns / second_ns));
}

}  // namespace brokersim
