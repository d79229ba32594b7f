// AdminChecks: the rules about the administrator's client.
#pragma once

#include "sim/oracle/invariants/admin_answers.h"
#include "sim/oracle/invariants/newest_move.h"

namespace brokersim {

struct AdminChecks {
    AdminAnswers answers;  // R31
    NewestMove moves;      // R30
};

}  // namespace brokersim
