// The commands of brokersim itself.
#include "sim/command/command_line.h"
#include "sim/command/commands.h"
#include "sim/command/with_broker.h"
#include "sim/process/own_executable.h"
#include "sim/process/run_program.h"

#include <filesystem>

namespace brokersim {
namespace {

/// Runs brokersim-live with the same arguments: only that program needs librdkafka.
ExitCode hand_over(const CommandLine& line, const LiveCommand& /*command*/) {
    std::filesystem::path const program =
        std::filesystem::path{own_executable()}.parent_path() / "brokersim-live";
    become_executable(program.string(), line.arguments);
    fail_with(ExitCode::unsupported,
              "{} was not built, because librdkafka was not installed "
              "(Debian: librdkafka-dev)",
              program.string());
}

}  // namespace

}  // namespace brokersim

int main(int argc, char** argv) {
    using namespace brokersim;
    return run_main(argc, argv, [](CommandLine& line) {
        offer_plain_broker();
        add_general_commands(line);
        add_enumerate_command(line);
        add_mutants_commands(line);
        add_live_command(line, hand_over);
    });
}
