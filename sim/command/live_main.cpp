// brokersim-live: `brokersim live`, in a program of its own because of librdkafka.
#include "files/installation.h"
#include "sim/command/live_cli.h"
#include "sim/command/program.h"
#include "sim/live/member_program.h"

#include <CLI/CLI.hpp>

namespace {

int run_live(int argc, char** argv) {
    if (argc == 4 && argv[1] == brokersim::member_word) {
        return brokersim::run_member(argv[2], argv[3]);
    }
    brokersim::name_program(argv[0]);  // argv[0] names `brokersim`, which starts this program
    CLI::App app{"brokersim: deterministic simulation of a replicated broker, with a verdict"};
    app.require_subcommand(1);
    brokersim::LiveCli const live{app};
    try {
        app.parse(argc, argv);
    } catch (const CLI::ParseError& error) {
        return brokersim::end_parsing(app, error);
    }
    return static_cast<int>(brokersim::live_command(live.command()));
}

}  // namespace

int main(int argc, char** argv) {
    return brokersim::run_program([&] { return run_live(argc, argv); });
}
