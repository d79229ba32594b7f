// Bundles of earlier releases get today's form, and today's stay as they are.
#include "reports/results/upgrade.h"

#include <catch2/catch.hpp>
#include <nlohmann/json.hpp>

namespace brokersim::reports {
namespace {

std::string upgraded_bundle(const char* text) {
    auto bundle = nlohmann::ordered_json::parse(text);
    upgrade_bundle(bundle);
    return bundle.dump();
}

TEST_CASE("upgrade: a bundle loses only what had no effect", "[reports]") {
    CHECK(upgraded_bundle(R"({"scenario":{"workload":{"acks":"1","idempotent":true}}})") ==
          R"({"scenario":{"workload":{"acks":"1"}},"faults":[]})");
    for (const char* const today :
         {R"({"scenario":{"workload":{"acks":"all","idempotent":true}},"faults":[1]})",
          R"({"scenario":{"workload":{"acks":"1","idempotent":false}},"faults":[]})",
          R"({"scenario":7,"faults":[]})"}) {
        CHECK(upgraded_bundle(today) == today);
    }
}

TEST_CASE("upgrade: the id of a message loses the id of its run", "[reports]") {
    CHECK(upgrade_message_id("0123456789abcdef/2/17") == "2/17");
    CHECK(upgrade_message_id("2/17") == "2/17");
    CHECK(upgrade_message_id("orders/2/17") == "orders/2/17");
}

}  // namespace
}  // namespace brokersim::reports
