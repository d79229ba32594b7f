// The quick search for a message that is sent twice, against the whole pairing.
#include "reports/history/pairing.h"

#include "broker_core/base/random.h"

#include <catch2/catch.hpp>

namespace brokersim::reports {

TEST_CASE("pairing: the quick search finds the same double send", "[reports]") {
    broker::Random random{1, "sends", 0};
    int malformed = 0;
    for (int round = 0; round < 30'000; ++round) {
        History history;
        std::vector<std::vector<SendMop>> lists(4);
        for (auto& list : lists) {
            for (std::uint64_t mops = 1 + random.below(2); mops > 0; --mops) {
                list.push_back({history.names.key(random.below(5) == 0 ? "a" : "b"),
                                history.names.value(static_cast<std::int64_t>(random.below(12)))});
            }
        }
        for (std::uint64_t ops = random.below(7); ops > 0; --ops) {
            ProcessId const process = history.names.process(random.below(5) == 0 ? "p" : "q");
            const auto& list = lists[random.below(lists.size())];
            if (random.below(2) == 0) {
                history.send_invoke(absent, process, list);
            } else {
                history.send_done(absent, process, OpType::ok, list);
            }
        }
        Pairing pairing;
        auto const expected = pair_sends(history, pairing);
        auto const found = find_double_send(history);
        INFO(round);
        REQUIRE(found.has_value() == expected.has_value());
        REQUIRE((!found || (found->op == expected->op && found->text == expected->text)));
        malformed += found ? 1 : 0;
    }
    CHECK(malformed > 5'000);
    CHECK(malformed < 25'000);
}

}  // namespace brokersim::reports
