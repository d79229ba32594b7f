// Orders exit codes by urgency, and turns exceptions and lost output into exit codes.
#include "sim/process/exit_code.h"

#include "files/output.h"
#include "sim/process/print.h"

#include <algorithm>
#include <cstdio>
#include <iostream>
#include <system_error>

namespace brokersim {

ExitCode worse(ExitCode a, ExitCode b) {
    auto const row_of = [](ExitCode code) {
        return std::ranges::find(exit_code_table, code, &ExitCodeRow::code);
    };
    auto const priority = [&](ExitCode code) {
        // A child process may exit with a code that no brokersim command uses.
        return row_of(code) == exit_code_table.end() ? row_of(ExitCode::internal) : row_of(code);
    };
    return std::min(priority(a), priority(b))->code;
}

ExitCode reporting_errors(const std::function<ExitCode()>& work) {
    try {
        return work();
    } catch (const CommandError& error) {
        if (std::string_view const text = error.what(); !text.empty()) {
            say("brokersim: {}{}", text, text.ends_with('\n') ? "" : "\n");
        }
        return error.code;
    }
}

ExitCode finish_process(const std::function<ExitCode()>& work) {
    ExitCode code = ExitCode::environment;
    try {
        code = reporting_errors(work);
    } catch (const std::bad_alloc&) {
        std::fputs("brokersim: out of memory\n", stderr);
    } catch (const std::system_error& error) {
        std::cerr << "brokersim: " << error.what() << '\n';
    } catch (const std::exception& error) {
        std::cerr << "brokersim: internal error: " << error.what() << '\n';
        code = ExitCode::internal;
    }
    std::string const lost = end_output();
    if (!lost.empty()) {
        std::fprintf(stderr, "brokersim: standard output: %s\n", lost.c_str());
        code = worse(code, ExitCode::environment);
    }
    return code;
}

}  // namespace brokersim
