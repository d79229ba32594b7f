// Follows the quoting of a command (POSIX, Shell Command Language, 2.2 to 2.7). It does not know
// the grammar: the `)` of a `case` pattern inside `$(..)` counts as the end of the substitution.
#include "sim/live/host_references.h"

#include <fmt/core.h>

#include <cstdint>
#include <utility>
#include <vector>

namespace brokersim {
namespace {

constexpr std::string_view placeholder = "{host}";
constexpr std::string_view ends_of_words = " \t\n;&|<>()";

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

}  // namespace

std::string with_host_references(std::string_view command, std::string_view host) {
    return Rewriter{command, host}.rewrite();
}

}  // namespace brokersim
