// Tests of the list of broken rules.
#include "sim/oracle/budgets.h"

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

TEST_CASE("violations: the first difference names a symptom, or else the rule does", "[sim]") {
    Violations violations;
    Mechanisms differences{Mechanism::quorum_miscounted, Mechanism::write_not_synced};
    violations.examine_with([&] { return differences; });
    auto const text = [] { return std::string{"text"}; };
    violations.add("R7", 1, text);
    violations.add("R16", 1, text);
    differences = {};
    violations.add("R9.vote", 1, text);
    violations.add("R9.commit", 1, text);
    violations.add("R9.vote", 1, text);

    std::vector<std::string_view> names;
    for (const Symptom& symptom : violations.symptoms()) {
        names.push_back(symptom.name());
    }
    CHECK(names == std::vector<std::string_view>{"write_not_synced", "R9.vote", "R9.commit"});
    CHECK(violations.symptoms().front().at_first.contains(Mechanism::quorum_miscounted));
}

TEST_CASE("violations: a difference names only the rules that it can break", "[sim]") {
    Violations violations;
    violations.examine_with([] {
        return Mechanisms{Mechanism::hard_state_not_synced, Mechanism::producer_clock_ahead};
    });
    for (const char* const rule : {"B18.late", "B10", "R16.term"}) {
        violations.add(rule, 1, [] { return std::string{"text"}; });
    }

    std::vector<std::string_view> names;
    for (const Symptom& symptom : violations.symptoms()) {
        names.push_back(symptom.name());
    }
    CHECK(names == std::vector<std::string_view>{"B18.late", "producer_clock_ahead",
                                                 "hard_state_not_synced"});
}

TEST_CASE("violations: a text begins with the culprit, and a budget allows its limit", "[sim]") {
    Violations violations;
    CHECK(require(violations, "R9.vote", true, 2, "fails"));
    CHECK_FALSE(require(violations, "R9.vote", false, 2, "votes for {} in term {} after {}",
                        broker::BrokerId{3}, broker::Term{4}, broker::Duration{5'000'000}));
    CHECK(violations.checks().of(Rule::r9) == 2);
    CHECK(violations.list().at(0).text == "n2 votes for n3 in term 4 after 5 ms");

    CHECK(charge(violations, {}, budgets::obsolete_files, {6, 1, "orders/0", 2}));
    CHECK_FALSE(charge(violations, {}, budgets::obsolete_files, {4, 1, "orders/0"}));
    CHECK(violations.list().at(1).text ==
          "n1 keeps 4 snapshots or indexes of removed segments of orders/0; the budget is 3");
}

}  // namespace brokersim
