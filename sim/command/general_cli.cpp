// The commands that every system has.
#include "sim/command/commands.h"

namespace brokersim {

void add_general_commands(CommandLine& line) {
    add_completion(line);
    add_finding_commands(line);
    add_campaign_commands(line);
    add_check_command(line);
    add_scenario_commands(line);
}

}  // namespace brokersim
