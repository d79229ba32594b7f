// The commands that every system has.
#include "sim/command/command_line.h"
#include "sim/command/commands.h"
#include "sim/coverage/coverage.h"
#include "sim/runner/worker.h"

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
    auto const cover = [](const std::function<void()>& play) {
        begin_coverage();
        play();
        return take_new_blocks();
    };
    add_worker_command(line, has_coverage() ? Worker::Cover{cover} : nullptr);
}

}  // namespace brokersim
