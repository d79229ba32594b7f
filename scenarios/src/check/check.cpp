// Runs the semantic checks in the order of the sections of a file.
#include "scenarios/src/check/check.h"

#include "scenarios/src/check/meaning.h"

namespace brokersim {

void check_meaning(Findings& findings, const JsonValue& root, const Scenario& scenario) {
    Meaning m{findings, root, scenario};
    check_system(m);
    check_references(m);
    check_zones(m);
    check_topics(m);
    check_workload(m);
    check_consumer_groups(m);
    check_tuning(m);
    check_ids(m);
    check_faults(m);
    check_effects(m);
    check_expect(m);
    check_expectations(m);
    check_proof(m);
}

}  // namespace brokersim
