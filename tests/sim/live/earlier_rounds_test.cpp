// Tests of the comparison of a final read with that of the round before.
#include "sim/live/earlier_rounds.h"

#include <catch2/catch.hpp>

namespace brokersim {
namespace {

/// The violations after a round that left "abx" in t/0. Each letter is a message at the next
/// offset: x is of a producer that is not idempotent, and n is of the new round.
std::string after_round(std::string_view letters, std::int64_t start = 0,
                        const char* partition = "t/0") {
    auto const logs_of = [](std::string_view messages, std::int64_t offset, const char* label) {
        FinalLog log{offset};
        for (char const letter : messages) {
            log.records.push_back({offset++,
                                   {letter == 'n' ? 2U : 1U, letter == 'x' ? 2U : 1U,
                                    static_cast<std::uint32_t>(letter)}});
        }
        return FinalLogs{{label, log}};
    };
    RunConfig round;
    round.run_id = 1;
    round.producers = {{.acks = ProducerAcks::all, .idempotent = true},
                       {.acks = ProducerAcks::all, .idempotent = false}};
    EarlierRounds earlier;
    earlier.add(round, logs_of("abx", 0, "t/0"));
    earlier.add(RunConfig{}, {});  // a round that could not read the partition
    Violations violations;
    earlier.compare(logs_of(letters, start, partition), violations);
    CHECK(earlier.deleted(logs_of(letters, start, partition)) == start);
    std::string found;
    for (const Violation& violation : violations.list()) {
        found += violation.id + ": " + violation.text;
    }
    return found;
}

TEST_CASE("a log start counts as a deletion beyond the end of the empty topic") {
    EarlierRounds earlier;
    FinalLogs const logs{{"t/0", {7, {}}}, {"t/1", {2, {}}}};
    CHECK(earlier.deleted_offsets(logs) == 9);
    earlier.begin_at("t/0", 4);
    earlier.begin_at("t/1", 3);  // behind a control record
    CHECK(earlier.deleted_offsets(logs) == 3);
    earlier.add(RunConfig{}, logs);
    CHECK(earlier.deleted_offsets(logs) == 0);
}

TEST_CASE("records of earlier rounds may expire or arrive late") {
    CHECK(after_round("abxnn").empty());
    CHECK(after_round("xn", 2).empty());
    CHECK(after_round("abxcxn").empty());
}

TEST_CASE("records of earlier rounds must keep their offsets, and get no copies") {
    std::string const two_lost =
        "B2: t/0 has lost or moved 2 records that an earlier round read, the first at offset 1";
    CHECK(after_round("an") == two_lost);
    CHECK(after_round("axb") == two_lost);
    CHECK(after_round("abxnab") ==
          "B4: t/0 has duplicated 2 records that an earlier round read, the first at offset 4");
}

TEST_CASE("records of earlier rounds must stay in their partition") {
    CHECK(after_round("cn", 0, "t/1").empty());
    CHECK(after_round("nax", 0, "t/1") ==
          "B4: t/1 has gained from other partitions 2 records that an earlier round read, the "
          "first at offset 1");
}

}  // namespace
}  // namespace brokersim
