// brokersim-live: `brokersim live`, in a program of its own because of librdkafka.
#include "files/installation.h"
#include "sim/command/command_line.h"
#include "sim/command/commands.h"
#include "sim/live/live_command.h"
#include "sim/live/member_program.h"

int main(int argc, char** argv) {
    using namespace brokersim;
    return run_program([&] {
        if (argc == 3 && argv[1] == member_word) {
            run_member(argv[2]);
        }
        name_program(argv[0]);  // argv[0] names `brokersim`, which starts this program
        CommandLine line{argc, argv};
        add_live_command(
            line, [](const CommandLine&, const LiveCommand& live) { return live_command(live); });
        return line.run();
    });
}
