// Parses the user's `--on` shell commands, and finds out which of them a fault plan needs.
#include "sim/live/broker_commands.h"

#include "sim/live/host_references.h"
#include "sim/live/live_error.h"

#include <fmt/core.h>

#include <algorithm>
#include <array>
#include <initializer_list>

namespace brokersim {
namespace {

constexpr std::array<std::string_view, 5> actions = {"kill", "stop", "start", "pause", "resume"};

void replace_all(std::string& text, std::string_view what, const std::string& by) {
    for (std::size_t at = text.find(what); at != std::string::npos;
         at = text.find(what, at + by.size())) {
        text.replace(at, what.size(), by);
    }
}

std::string with_numbers(std::string pattern, const BrokerAddress& broker) {
    replace_all(pattern, "{node}", std::to_string(broker.id));
    replace_all(pattern, "{port}", std::to_string(broker.port));
    return pattern;
}

/// Whether playing the fault may need the user's command for `action`, such as "kill".
bool acts(const Element& element, std::string_view action) {
    using K = FaultKind;
    auto const is_one_of = [&element](std::initializer_list<K> kinds) {
        return std::find(kinds.begin(), kinds.end(), element.kind) != kinds.end();
    };
    bool const rolls = element.kind == K::rolling_restart;
    bool const kills = is_one_of({K::crash, K::all_down, K::start_order, K::crash_loop}) ||
                       (rolls && !element.graceful);
    bool const stops = element.kind == K::shutdown || (rolls && element.graceful);
    if (action == "kill") {
        return kills;
    }
    if (action == "stop") {
        return stops;
    }
    if (action == "start") {
        return kills || stops || element.kind == K::restart;
    }
    return is_one_of({K::pause, K::suspend});
}

}  // namespace

BrokerCommands parse_commands(const std::vector<std::string>& texts) {
    BrokerCommands commands;
    for (const std::string& text : texts) {
        std::size_t const equals = text.find('=');
        std::string const action = text.substr(0, equals);
        if (equals == std::string::npos || equals + 1 == text.size() ||
            std::find(actions.begin(), actions.end(), action) == actions.end()) {
            throw LiveError{ExitCode::usage,
                            fmt::format("--on '{}' is not ACTION=COMMAND, with kill, stop, start, "
                                        "pause or resume",
                                        text)};
        }
        commands[action] = text.substr(equals + 1);
    }
    return commands;
}

ShellScript script_for(const std::string& pattern, const BrokerAddress& broker) {
    return {with_host_references(with_numbers(pattern, broker), broker.host),
            {{std::string{host_variable}, broker.host}}};
}

std::string command_for(const std::string& pattern, const BrokerAddress& broker) {
    std::string command = with_numbers(pattern, broker);
    replace_all(command, "{host}", broker.host);
    return command;
}

std::string commands_text(const std::vector<Element>& plan, const BrokerCommands& commands,
                          const std::vector<BrokerAddress>& brokers) {
    std::string text;
    for (std::string_view const action : actions) {
        auto const user = std::find_if(plan.begin(), plan.end(), [&](const Element& element) {
            return acts(element, action);
        });
        if (user == plan.end()) {
            continue;
        }
        auto const command = commands.find(action);
        if (command == commands.end()) {
            throw LiveError{ExitCode::usage,
                            fmt::format("fault \"{}\" ({}) has to {} brokers, and no --on "
                                        "{}=COMMAND says how",
                                        user->id, name_of(user->kind), action, action)};
        }
        for (const BrokerAddress& broker : brokers) {
            text += fmt::format("{} broker {}: {}\n", action, broker.id,
                                command_for(command->second, broker));
        }
    }
    return text;
}

}  // namespace brokersim
