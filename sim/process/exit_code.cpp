// Orders exit codes by urgency.
#include "sim/process/exit_code.h"

#include <algorithm>
#include <array>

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

}  // namespace brokersim
