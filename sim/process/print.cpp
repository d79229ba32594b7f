// Filters and colours the output of commands.
#include "sim/process/print.h"

#include "files/escape.h"
#include "files/installation.h"
#include "files/output.h"
#include "sim/process/environment.h"

#include <array>
#include <cstdio>
#include <string_view>
#include <unistd.h>
#include <utility>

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
/// NO_COLOR overrides FORCE_COLOR (0 means off) and CLICOLOR_FORCE; those override TERM=dumb, which
/// overrides whether stderr is a terminal.
bool wants_colour() {
    if (!environment("NO_COLOR").empty()) {
        return false;
    }
    if (std::string const forced = environment("FORCE_COLOR"); !forced.empty()) {
        return forced != "0";
    }
    std::string const forced = environment("CLICOLOR_FORCE");
    return (!forced.empty() && forced != "0") ||
           (isatty(STDERR_FILENO) == 1 && environment("TERM") != "dumb");
}

std::string coloured(std::string text) {
    for (const Word& word : words) {
        colour(text, word);
    }
    colour(text, Word{program_call() + " ", bold});
    return text;
}
bool shows_bar = false;

void erase_bar() {
    if (std::exchange(shows_bar, false)) {
        std::fputs("\r\x1b[K", stderr);
    }
}

}  // namespace

void say(const std::string& text) {
    static bool const has_colour = wants_colour();
    if (!text.empty()) {
        erase_bar();
        std::string const safe = console_safe(text);
        std::fputs(has_colour ? coloured(safe).c_str() : safe.c_str(), stderr);
    }
}

void show_bar(const std::string& line) {
    erase_bar();
    say(line);
    shows_bar = !line.empty();
}

void print_line(const std::string& line) {
    erase_bar();
    print_text(line + "\n");
}

void print_json_line(const std::string& json) {
    erase_bar();
    print_json(json + "\n");
}

}  // namespace brokersim
