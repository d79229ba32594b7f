// Joins the command lines of the broker's commands.
#include "sim/command/broker_cli.h"

#include "scenarios/src/format/systems.h"
#include "sim/command/enumerate_cli.h"
#include "sim/command/live_cli.h"
#include "sim/command/mutants_cli.h"
#include "sim/command/system_module.h"
#include "sim/systems/broker/plain_broker.h"

#include <CLI/CLI.hpp>

#include <memory>

namespace brokersim {

RunBrokerCommand add_broker(CLI::App& app) {
    struct Commands {
        explicit Commands(CLI::App& to) : enumerate{to}, mutants{to}, live{to} {}

        EnumerateCli enumerate;
        MutantsCli mutants;
        LiveCli live;
    };
    load_systems_with([](const std::string& name) -> std::expected<sys::Description, std::string> {
        sys::Description plain = plain_broker::description();
        return name == plain.name ? std::move(plain) : load_system_module(name);
    });
    auto const commands = std::make_shared<Commands>(app);
    app.get_subcommand("mutants")->get_subcommand("run")->footer(
        "Exit codes: 1 a missed bug, a false alarm or a patch that no longer applies, 6 more than "
        "one run in ten was void or inconclusive, 77 a bug is not built from these sources.");
    return [commands](const std::vector<std::string>& arguments) -> std::optional<ExitCode> {
        if (commands->enumerate.asked()) {
            return commands->enumerate.run(arguments);
        }
        if (commands->mutants.asked()) {
            return commands->mutants.run();
        }
        if (commands->live.asked()) {
            return LiveCli::hand_over(arguments);
        }
        return std::nullopt;
    };
}

}  // namespace brokersim
