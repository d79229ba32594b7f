// The commands of a user that play faults on brokers which run already.
#pragma once

#include "faults/fault.h"
#include "sim/live/shell_command.h"

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace brokersim {

/// Where a broker of the cluster is, as its metadata says.
struct BrokerAddress {
    std::int32_t id = 0;
    std::string host;
    int port = 0;
};

/// "kill", "stop", "start", "pause", "resume" with the command of each; {node}, {host} and {port}
/// stand for the broker.
using BrokerCommands = std::map<std::string, std::string, std::less<>>;

/// Throws LiveError if one is not ACTION=COMMAND.
BrokerCommands parse_commands(const std::vector<std::string>& texts);
/// The host is the value of a variable. Node and port are digits in the text, where they may be
/// part of a variable's name or of a sum.
ShellScript script_for(const std::string& pattern, const BrokerAddress& broker);
/// For people to read: with the host in its place.
std::string command_for(const std::string& pattern, const BrokerAddress& broker);

/// The commands that these faults may run, a line for each action and broker. Throws LiveError if
/// one is missing.
std::string commands_text(const std::vector<Element>& plan, const BrokerCommands& commands,
                          const std::vector<BrokerAddress>& brokers);

}  // namespace brokersim
