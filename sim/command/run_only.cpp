// brokersim-run has only the command `run`, so that a first verdict waits for no other.
#include "sim/command/commands.h"
#include "sim/command/with_broker.h"
#include "sim/planted/mutant.h"

int main(int argc, char** argv) {
    using namespace brokersim;
    return run_main(argc, argv, [](CommandLine& /*line*/) {
        offer_plain_broker();
        name_planted_programs("run-");
    });
}
