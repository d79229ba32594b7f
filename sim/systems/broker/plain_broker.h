// The system plain-broker: our broker with nothing but the public interface.
//
// It is the example of a system that speaks Kafka. Its planted bugs show what the judge and the
// general rules find without the oracle.
#pragma once

#include "sim/systems/system.h"

namespace plain_broker {

brokersim::sys::Description description();

}  // namespace plain_broker
