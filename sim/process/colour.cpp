// Finds verdicts and commands in a text, and wraps them in ANSI colour codes.
#include "sim/process/colour.h"

#include "files/installation.h"

#include <array>
#include <string_view>

namespace brokersim {
namespace {

constexpr std::string_view red = "\x1b[1;31m";
constexpr std::string_view green = "\x1b[32m";
constexpr std::string_view yellow = "\x1b[33m";
constexpr std::string_view bold = "\x1b[1m";
constexpr std::string_view plain = "\x1b[0m";

struct Word {
    std::string_view text;
    std::string_view colour;
};
constexpr std::array words = {
    Word{"FAIL  ", red},       Word{"NOT AS EXPECTED", red}, Word{"NOT DETERMINISTIC", red},
    Word{"NOT FOUND", red},    Word{"IT IS BACK", red},      Word{" error[", red},
    Word{" warning[", yellow}, Word{"VOID  ", yellow},       Word{"INCONCLUSIVE  ", yellow},
    Word{"  ok\n", green},
};

void colour(std::string& text, const Word& word) {
    for (std::size_t at = text.find(word.text); at != std::string::npos;) {
        text.insert(at + word.text.size(), plain);
        text.insert(at, word.colour);
        at = text.find(word.text, at + word.colour.size() + word.text.size() + plain.size());
    }
}

}  // namespace

bool wants_colour(const std::function<std::string(const char*)>& variable, bool terminal) {
    if (!variable("NO_COLOR").empty()) {
        return false;
    }
    if (std::string const forced = variable("FORCE_COLOR"); !forced.empty()) {
        return forced != "0";
    }
    if (std::string const forced = variable("CLICOLOR_FORCE"); !forced.empty() && forced != "0") {
        return true;
    }
    return terminal && variable("TERM") != "dumb";
}

std::string coloured(std::string text) {
    for (const Word& word : words) {
        colour(text, word);
    }
    colour(text, Word{program_call() + " ", bold});
    return text;
}

}  // namespace brokersim
