// DiskFaults: the effects of active faults and of the disk's profile on one simulated disk.
#pragma once

#include "sim/devices/disk_answers.h"
#include "sim/devices/disk_damage.h"
#include "sim/devices/disk_errors.h"
#include "sim/devices/owed_errors.h"

namespace brokersim {

struct DiskFaults {
    DiskErrors errors;
    OwedErrors owed;
    DiskDamage damage;
    DiskLies lies;
    DiskAnswers answers;
};

}  // namespace brokersim
