// The rules count ordinary messages without visiting them, and must count as if they had.
#include "reports/history/history_json.h"
#include "reports/judge.h"
#include "tests/reports/history_generator.h"

#include <catch2/catch.hpp>

#include <sstream>

namespace brokersim::reports {

TEST_CASE("judge: an ordinary message counts as one that the rules visited", "[reports]") {
    std::uint64_t compared = 0;
    for (std::uint64_t seed = 0; seed < 200; ++seed) {
        std::istringstream file{tests::legal_history(seed)};
        History history = read_history(file, "file").value();
        auto const counted = judge(history).value().looked_at;
        // No message of a deleted key is ordinary. At the very end, a deletion changes no other
        // condition under which a rule looks at a message.
        for (KeyId key = 0; key < history.names.key_count(); ++key) {
            history.deleted(absent, key);
        }
        auto visited = judge(history).value().looked_at;
        visited[static_cast<std::size_t>(Code::acked_after_deletion)] = 0;

        INFO(seed);
        REQUIRE(counted == visited);
        compared += counted[static_cast<std::size_t>(Code::read_then_lost)];
    }
    CHECK(compared > 200);
}

}  // namespace brokersim::reports
