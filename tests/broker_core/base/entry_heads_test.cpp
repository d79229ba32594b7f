// The terms that EntryHeads keeps beside its rows, against the rows.
#include "broker_core/base/entry_heads.h"

#include "broker_core/base/random.h"

#include <catch2/catch.hpp>

using namespace broker;

TEST_CASE("entry heads: term_at agrees with the rows after any sequence of changes", "[base]") {
    Random random{7, "entry heads"};
    EntryHeads heads;
    for (int change = 0; change < 5'000; ++change) {
        std::uint64_t const choice = random.below(100);
        if (choice < 85) {
            heads.push_back(EntryHead{Term{1 + random.below(2)}, false, 0, {}});
        } else if (choice < 92) {
            heads.truncate(random.below(heads.size() + 1));
        } else if (choice < 99) {
            heads.drop_front(random.below(heads.size() + 1));
        } else {
            heads.clear();
        }
        std::size_t wrong = 0;
        for (std::size_t position = 0; position < heads.size(); ++position) {
            wrong += heads.term_at(position) == heads.at(position).term ? 0U : 1U;
        }
        REQUIRE(wrong == 0);
    }
}
