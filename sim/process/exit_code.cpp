// Orders exit codes by urgency, and turns exceptions and lost output into exit codes.
#include "sim/process/exit_code.h"

#include "files/output.h"

#include <algorithm>
#include <array>
#include <cstdio>
#include <iostream>
#include <new>
#include <system_error>

namespace brokersim {

ExitCode worse(ExitCode a, ExitCode b) {
    constexpr std::array order = {
        ExitCode::interrupted,  ExitCode::terminated,  ExitCode::internal,
        ExitCode::usage,        ExitCode::scenario,    ExitCode::nondeterminism,
        ExitCode::finding,      ExitCode::environment, ExitCode::incomplete,
        ExitCode::cannot_judge, ExitCode::unsupported, ExitCode::inconclusive,
        ExitCode::nothing_ran,  ExitCode::ok};
    auto const urgency = [&](ExitCode code) {
        auto const at = std::find(order.begin(), order.end(), code);
        // A child process may exit with a code that no brokersim command uses.
        return at == order.end() ? std::find(order.begin(), order.end(), ExitCode::internal) : at;
    };
    return *std::min(urgency(a), urgency(b));
}

ExitCode finish_process(const std::function<ExitCode()>& work) {
    ExitCode code = ExitCode::environment;
    try {
        code = work();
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
