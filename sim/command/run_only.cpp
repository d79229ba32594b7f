// brokersim-run has only the command `run`, so that a first verdict waits for no other.
#include "sim/command/command_line.h"
#include "sim/command/commands.h"
#include "sim/command/with_broker.h"
#include "sim/planted/mutant.h"

int main(int argc, char** argv) {
    using namespace brokersim;
    return run_main(argc, argv, [](CommandLine& line) {
        add_worker_command(line);
        offer_plain_broker();
        name_planted_programs("run-");
    });
}
