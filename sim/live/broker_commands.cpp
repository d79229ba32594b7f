// Parses the user's `--on` shell commands, and finds out which of them a fault plan needs.
#include "sim/live/broker_commands.h"

#include "faults/fault_type.h"
#include "sim/process/exit_code.h"

#include <fmt/core.h>

#include <algorithm>
#include <arpa/inet.h>
#include <array>
#include <regex>
#include <utility>

namespace brokersim {
namespace {

constexpr std::array<std::string_view, 5> actions = {"kill", "stop", "start", "pause", "resume"};

constexpr std::string_view host_variable = "BROKERSIM_HOST";
constexpr std::string_view placeholder = "{host}";
constexpr std::string_view ends_of_words = " \t\n;&|<>()";

/// Replaces each {host} by a reference to a variable, quoted as its context requires, so that the
/// shell expands the name and never parses it. A here-document with a quoted delimiter gets the
/// host itself, because the shell neither expands nor parses its lines.
///
/// It follows the quoting of a command (POSIX, Shell Command Language, 2.2 to 2.7), but not the
/// grammar: the `)` of a `case` pattern inside `$(..)` counts as the end of the substitution.
class Rewriter {
public:
    Rewriter(std::string_view command, std::string_view host) : rest_{command}, host_{host} {}

    std::string rewrite() && {
        while (!rest_.empty()) {
            if (rest_.starts_with(placeholder)) {
                rest_.remove_prefix(placeholder.size());
                out_ += reference();
            } else {
                step();
            }
        }
        return std::move(out_);
    }

private:
    enum class Place : std::uint8_t {
        command,
        parentheses,
        backticks,
        single_quotes,
        double_quotes
    };
    struct HereDocument {
        std::string delimiter;
        bool is_quoted = false;
    };

    [[nodiscard]] std::string reference() const {
        if (places_.back() == Place::single_quotes) {
            return fmt::format(R"('"${{{}}}"')", host_variable);
        }
        return places_.back() == Place::double_quotes ? fmt::format("${{{}}}", host_variable)
                                                      : fmt::format(R"("${{{}}}")", host_variable);
    }

    std::string_view take(std::size_t count) {
        std::string_view const taken = rest_.substr(0, count);
        rest_.remove_prefix(taken.size());
        return taken;
    }

    /// If the remaining input starts with `text`, copies it to the output and returns true.
    bool passes(std::string_view text) {
        bool const is_next = rest_.starts_with(text);
        out_ += take(is_next ? text.size() : 0);
        return is_next;
    }

    void enter_or_leave(Place place) {
        if (places_.back() == place) {
            places_.pop_back();
        } else {
            places_.push_back(place);
        }
    }

    /// Copies at least one character.
    void step() {
        Place const place = places_.back();
        if (place != Place::double_quotes && passes("'")) {
            enter_or_leave(Place::single_quotes);
        } else if (place == Place::single_quotes || passes("\\") || !step_with_meaning()) {
            out_ += take(1);
        }
    }

    /// Copies the next token if the shell treats it specially. Returns false for an ordinary
    /// character.
    bool step_with_meaning() {
        bool const is_unquoted = places_.back() != Place::double_quotes;
        bool const begins_word =
            out_.empty() || ends_of_words.find(out_.back()) != std::string_view::npos;
        if (passes("\"")) {
            enter_or_leave(Place::double_quotes);
        } else if (passes("`")) {
            enter_or_leave(Place::backticks);
        } else if (passes("$(") || (is_unquoted && passes("("))) {
            places_.push_back(Place::parentheses);
        } else if (places_.back() == Place::parentheses && passes(")")) {
            places_.pop_back();
        } else if (is_unquoted && begins_word && passes("#")) {
            out_ += take(rest_.find('\n'));
        } else if (is_unquoted && (passes("<<-") || passes("<<"))) {
            pass_delimiter();
        } else if (is_unquoted && passes("\n")) {
            for (const HereDocument& document : std::exchange(announced_, {})) {
                pass_lines_of(document);
            }
        } else {
            return false;
        }
        return true;
    }

    void pass_delimiter() {
        out_ += take(rest_.find_first_not_of(" \t"));
        std::string word{take(rest_.find_first_of(ends_of_words))};
        out_ += word;
        bool const is_quoted =
            std::erase_if(word, [](char c) { return c == '\'' || c == '"' || c == '\\'; }) > 0;
        announced_.push_back({word, is_quoted});
    }

    void pass_lines_of(const HereDocument& document) {
        for (bool is_over = false; !is_over && !rest_.empty(); passes("\n")) {
            out_ += take(rest_.find_first_not_of('\t'));
            std::string_view line = take(rest_.find('\n'));
            is_over = line == document.delimiter;
            for (std::size_t at = line.find(placeholder); at != std::string_view::npos;
                 at = line.find(placeholder)) {
                out_ += line.substr(0, at);
                out_ +=
                    document.is_quoted ? std::string{host_} : fmt::format("${{{}}}", host_variable);
                line.remove_prefix(at + placeholder.size());
            }
            out_ += line;
        }
    }

    std::string_view rest_;
    std::string_view host_;
    std::string out_;
    // The open quotes and substitutions, innermost last.
    std::vector<Place> places_{Place::command};
    std::vector<HereDocument> announced_;  // here-documents whose bodies follow the current line
};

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
    bool const stops = element.kind->has(Trait::stops) || element[arg::graceful];
    return action == "kill"    ? kills(element)
           : action == "stop"  ? stops
           : action == "start" ? kills(element) || stops || element.kind->has(Trait::starts)
                               : element.kind->has(Trait::pauses);
}

}  // namespace

BrokerCommands parse_commands(const std::vector<std::string>& texts) {
    BrokerCommands commands;
    for (const std::string& text : texts) {
        std::size_t const equals = text.find('=');
        std::string const action = text.substr(0, equals);
        if (equals == std::string::npos || equals + 1 == text.size() ||
            std::find(actions.begin(), actions.end(), action) == actions.end()) {
            fail_with(ExitCode::usage,
                      "--on '{}' is not ACTION=COMMAND, with kill, stop, start, "
                      "pause or resume",
                      text);
        }
        commands[action] = text.substr(equals + 1);
    }
    return commands;
}

// Names follow RFC 1123, section 2.1, which covers IPv4 addresses. IPv6 zones follow RFC 4007.
bool is_host(const std::string& text) {
    constexpr std::size_t longest = 253;
    static std::string const name = R"((?:\w[-\w]{0,62}\.)*\w[-\w]{0,62}\.?)";
    static std::regex const form{name + R"(|(\[?)([0-9a-fA-F:.]+)(?:%)" + name + R"()?(\]?))"};
    std::smatch parts;
    in6_addr address{};
    return text.size() <= longest + (text.ends_with('.') ? 1 : 0) &&
           std::regex_match(text, parts, form) &&
           (!parts[2].matched || (parts.length(1) == parts.length(3) &&
                                  ::inet_pton(AF_INET6, parts.str(2).c_str(), &address) == 1));
}

ShellScript script_for(const std::string& pattern, const BrokerAddress& broker) {
    return {Rewriter{with_numbers(pattern, broker), broker.host}.rewrite(),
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
            fail_with(ExitCode::usage,
                      "fault \"{}\" ({}) has to {} brokers, and no --on "
                      "{}=COMMAND says how",
                      user->id, name_of(user->kind), action, action);
        }
        for (const BrokerAddress& broker : brokers) {
            text += fmt::format("{} broker {}: {}\n", action, broker.id,
                                command_for(command->second, broker));
        }
    }
    return text;
}

}  // namespace brokersim
