// Forwards for programs outside the project. What sees a run event by event: see
// sim/engine/observer.h.
#pragma once

#include "broker_core/broker/node.h"
#include "sim/devices/virtual_network.h"
#include "sim/engine/observer.h"
#include "sim/oracle/disk_truth.h"
