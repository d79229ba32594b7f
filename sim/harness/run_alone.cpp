// Starts one worker and reads one line.
#include "sim/harness/run_alone.h"

#include "reports/diagnosis/diagnosis.h"
#include "sim/planted/mutant.h"
#include "sim/process/worker_count.h"
#include "sim/process/worker_process.h"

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

reports::SeedResult hung_seed(const Hang& hang) {
    reports::SeedResult result = unseen_end("L5", "hang.wall_limit", hang.text());
    result.events = hang.event;
    result.virtual_ns = hang.time_ns;
    return result;
}

std::expected<reports::SeedResult, std::string> run_alone(const std::string& executable,
                                                          const std::string& path,
                                                          std::int64_t limit_ns) {
    WorkerProcess worker;
    if (!worker.ask(executable, {default_worker_mib, limit_ns}, "bundle " + path)) {
        return std::unexpected(std::string{"cannot start another process"});
    }
    while (true) {
        auto const [lines, end] = WorkerProcess::poll({&worker}).front();
        for (const std::string& line : lines) {
            reports::ResultLine const read = reports::parse_result_line(line);
            if (read.type == "seed") {
                return read.seed;
            }
        }
        if (end && end->kind == WorkerEnd::Kind::trouble) {
            return std::unexpected(end->text);
        }
        if (end) {
            return end->hang ? hung_seed(*end->hang)
                             : unseen_end(end->rule(), end->cause, end->text);
        }
    }
}

}  // namespace brokersim
