// `replay --debug`: starts gdb on a run, and stops it where the system handles an event.
#pragma once

#include "sim/findings/subject.h"

#include <string>

namespace brokersim {

/// Builds what the debugger needs, and becomes gdb. typed: the event.
[[noreturn]] void debug_at(const Subject& subject, const std::string& typed);

}  // namespace brokersim
