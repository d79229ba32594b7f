// LostEntries names exactly the entries that were lost: none before them, and no other one at their
// indexes.
#include "sim/oracle/lost_entries.h"

#include <catch2/catch.hpp>

namespace brokersim {
namespace {

/// `log`, continued up to `last` with entries of this term.
FoldedLog continued(FoldedLog log, Term term, std::uint64_t last) {
    while (log.last_index().value() < last) {
        log.append(term, false, 0);
    }
    return log;
}

}  // namespace

TEST_CASE("lost entries: a suffix begins behind the last entry that two logs share", "[sim]") {
    std::uint64_t const shared = GENERATE(0U, 1U, 64U, 65U, 199U);
    FoldedLog const prefix = continued({}, Term{1}, shared);
    FoldedLog const before = continued(prefix, Term{2}, 200);
    FoldedLog const left = continued(prefix, Term{3}, 210);
    REQUIRE(before.last_shared_with(left) == LogIndex{shared});
    REQUIRE(before.last_shared_with(prefix) == LogIndex{shared});

    LostEntries lost;
    lost.add_suffix(before, LogIndex{shared + 1});
    for (LogIndex index{1}; index <= before.last_index(); ++index) {
        REQUIRE(lost.contains(index, before.at(index)->chain) == (index.value() > shared));
        REQUIRE_FALSE(lost.contains(index, left.at(index)->chain));
    }
    lost.add(LogIndex{210}, left.at(LogIndex{210})->chain);
    CHECK(lost.contains(LogIndex{210}, left.at(LogIndex{210})->chain));
}

}  // namespace brokersim
