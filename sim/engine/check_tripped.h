// CheckTripped: the exception that turns a failed CHECK in a broker into a crash of that broker.
#pragma once

#include "broker_core/base/check.h"

#include <exception>

namespace brokersim {

/// Thrown by the CHECK handler that a run installs. It ends the node's process, and the run
/// continues. Outside a node's step it is a bug of the harness and ends the program.
struct CheckTripped final : std::exception {
    explicit CheckTripped(const broker::CheckFailure& check_failure) : failure{check_failure} {}
    [[nodiscard]] const char* what() const noexcept override { return failure.condition; }

    broker::CheckFailure failure;
};

/// While this object exists, a failed CHECK in its thread throws CheckTripped instead of aborting.
class TripOnCheck {
public:
    TripOnCheck() : former_{broker::set_thread_check_handler(&trip)} {}
    TripOnCheck(const TripOnCheck&) = delete;
    TripOnCheck& operator=(const TripOnCheck&) = delete;
    ~TripOnCheck() { broker::set_thread_check_handler(former_); }

private:
    [[noreturn]] static void trip(const broker::CheckFailure& failure) {
        throw CheckTripped{failure};
    }

    broker::CheckHandler former_;
};

}  // namespace brokersim
