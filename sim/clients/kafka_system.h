// The Kafka clients of a system that sets sys::Description::speaks_kafka.
#pragma once

#include "sim/kernel/system_clients.h"

namespace brokersim {

extern const SystemClients::Kind kafka_system_clients;

}  // namespace brokersim
