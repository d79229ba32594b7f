// Filters and colours the output of commands.
#include "sim/process/print.h"

#include "files/escape.h"
#include "files/output.h"
#include "sim/process/colour.h"
#include "sim/process/environment.h"

#include <cstdio>
#include <unistd.h>

namespace brokersim {

void say(const std::string& text) {
    static bool const colour = wants_colour(environment, isatty(STDERR_FILENO) == 1);
    std::string const safe = console_safe(text);
    std::fputs(colour ? coloured(safe).c_str() : safe.c_str(), stderr);
}

void print_line(const std::string& line) {
    print_text(line + "\n");
}

void print_json_line(const std::string& json) {
    print_json(json + "\n");
}

}  // namespace brokersim
