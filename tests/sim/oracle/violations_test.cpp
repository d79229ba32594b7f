// Tests of the list of broken rules.
#include "sim/oracle/invariants/violation.h"

#include <catch2/catch.hpp>

#include <string>
#include <vector>

namespace brokersim {

using broker::Time;

TEST_CASE("violations: a rule is reported once with its facts, and then only counted", "[sim]") {
    Violations violations;
    violations.at(7, Time{9});
    violations.incarnation(2, 3);
    int told = 0;

    for (int i = 0; i < 3; ++i) {
        violations.add("R1", 2, [&] {
            ++told;
            return std::string{"text"};
        });
    }

    REQUIRE(violations.list().size() == 1);
    CHECK(told == 1);
    CHECK(violations.list()[0].times == 3);
    CHECK(violations.list()[0].event == 7);
    CHECK(violations.list()[0].incarnation == 3);
}

TEST_CASE("violations: each keeps the entry that it is about for itself", "[sim]") {
    Violations violations;
    auto const text = [] { return std::string{"text"}; };
    violations.about(broker::PartitionId{3}, broker::LogIndex{8}).add("R3", 1, text);
    violations.add("R9", 1, text);
    CHECK(violations.list()[0].partition == 3);
    CHECK(violations.list()[0].index == 8);
    CHECK(violations.list()[1].partition == 0);
    CHECK(violations.list()[1].index == 0);
}

TEST_CASE("violations: later ones rule out mechanisms of the first", "[sim]") {
    Violations violations;
    auto const text = [] { return std::string{"text"}; };
    Mechanisms const general{Mechanism::quorum_miscounted};
    Mechanisms const both{Mechanism::quorum_miscounted, Mechanism::half_counted_as_majority};

    violations.by(both).add("R7", 1, text);
    CHECK(violations.symptoms().front().name() == "half_counted_as_majority");
    violations.add("R9.vote", 1, text);
    violations.by(general).add("R20", 1, text);
    violations.add("R9.commit", 1, text);
    violations.add("R9.vote", 1, text);
    violations.by({Mechanism::write_not_synced}).add("R7", 1, text);

    std::vector<std::string_view> names;
    for (const Symptom& symptom : violations.symptoms()) {
        names.push_back(symptom.name());
    }
    CHECK(names == std::vector<std::string_view>{"quorum_miscounted", "R9.vote", "R9.commit",
                                                 "write_not_synced"});
    CHECK(violations.symptoms().front().at_first == both);
    CHECK(violations.list().size() == 3);
}

TEST_CASE("violations: what the examiner finds goes before what the rule tells", "[sim]") {
    struct OfDisks final : Examiner {
        [[nodiscard]] Mechanisms examine(const Breach& breach) const override {
            return Mechanisms{}.add_if(breach.index == broker::LogIndex{4},
                                       Mechanism::name_not_synced);
        }
    } const examiner;
    Violations violations;
    violations.examine_with(examiner);
    auto const text = [] { return std::string{"text"}; };

    violations.about(broker::PartitionId{}, broker::LogIndex{4})
        .by({Mechanism::ack_before_copies})
        .add("R16", 1, text);
    violations.add("B1", 1, text);  // neither the entry nor the mechanism is left over

    REQUIRE(violations.symptoms().size() == 2);
    CHECK(violations.symptoms()[0].name() == "name_not_synced");
    CHECK(violations.symptoms()[1].name() == "B1");
}

}  // namespace brokersim
