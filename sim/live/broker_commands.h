// The user's shell commands (`--on`) that inject faults into an existing cluster.
#pragma once

#include "faults/fault.h"
#include "sim/live/broker_socket.h"
#include "sim/live/shell_command.h"

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace brokersim {

/// Maps each action ("kill", "stop", "start", "pause", "resume") to its command, in which {node},
/// {host} and {port} stand for the broker.
using BrokerCommands = std::map<std::string, std::string, std::less<>>;

/// Parses the values of `--on`. Throws CommandError if one is not ACTION=COMMAND.
BrokerCommands parse_commands(const std::vector<std::string>& texts);
/// Whether the text is an IP address or a DNS name. Like resolvers, it accepts underscores, which
/// occur in container names. No accepted text looks like an option or has a meaning for a shell.
bool is_host(const std::string& text);
/// Fills in a command for the shell. The host is passed in an environment variable. Node and port
/// are inserted as digits, so they can be part of a variable's name or of an arithmetic expression.
ShellScript script_for(const std::string& pattern, const BrokerAddress& broker);
/// Fills in a command for display only, with the host inserted literally.
std::string command_for(const std::string& pattern, const BrokerAddress& broker);

/// Lists the commands that the plan may run, a line for each action and broker. Throws CommandError
/// if the plan needs an action that has no command.
std::string commands_text(const std::vector<Element>& plan, const BrokerCommands& commands,
                          const std::vector<BrokerAddress>& brokers);

}  // namespace brokersim
