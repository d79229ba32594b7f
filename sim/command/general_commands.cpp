// The commands that every system has.
#include "sim/command/command_line.h"
#include "sim/command/commands.h"
#include "sim/runner/worker.h"
#include "sim/search/feedback.h"

#include <functional>

namespace brokersim {

void add_general_commands(CommandLine& line) {
    add_completion(line);
    add_replay_command(line);
    add_explain_command(line);
    add_report_command(line);
    add_locate_command(line);
    add_shrink_command(line);
    add_export_command(line);
    add_campaign_commands(line);
    add_check_command(line);
    add_scenario_commands(line);
    auto const cover = [](const std::function<void(RunObserver*)>& play) {
        static FeedbackRecorder recorder;
        recorder.begin_run();
        play(&recorder);
        return write_feedback(recorder.end_run());
    };
    add_worker_command(line, has_coverage() ? Worker::Cover{cover} : nullptr);
}

}  // namespace brokersim
