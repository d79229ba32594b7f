// Tests of the bounds on what librdkafka resends without saying so.
#include "sim/live/resend_bounds.h"

#include <catch2/catch.hpp>

namespace brokersim {
namespace {

using Reported = DeliveryReport::Result;
using reports::OpType;

constexpr broker::Duration backoff{100'000'000};

/// Of these messages, after statistics that count so many transmissions.
ResendBounds bounds_after(const std::vector<DeliveryReport>& deliveries,
                          std::uint64_t transmissions) {
    ResendBounds bounds{backoff};
    std::uint32_t message = 0;
    for (const DeliveryReport& delivery : deliveries) {
        bounds.on_send();
        bounds.on_delivery(message++, delivery);
    }
    while (!bounds.is_current()) {
        bounds.on_statistics({.transmissions = transmissions});
    }
    return bounds;
}

}  // namespace

TEST_CASE("resend bounds: a retry takes a transmission and a backoff", "[live]") {
    std::vector<DeliveryReport> const deliveries{{Reported::acknowledged, backoff / 2},
                                                 {Reported::acknowledged, backoff},
                                                 {Reported::acknowledged, backoff * 50}};
    CHECK(bounds_after(deliveries, 3).attempts_max(2) == 1);

    ResendBounds const bounds = bounds_after(deliveries, 3 + 4);
    CHECK(bounds.attempts_max(0) == 1);
    CHECK(bounds.attempts_max(1) == 2);
    CHECK(bounds.attempts_max(2) == 5);
}

TEST_CASE("resend bounds: a message has failed only if no attempt can be stored", "[live]") {
    std::vector<DeliveryReport> const deliveries{{Reported::given_up, backoff / 2},
                                                 {Reported::refused, backoff / 2},
                                                 {Reported::refused, backoff},
                                                 {Reported::unknown, backoff / 2}};
    CHECK(bounds_after(deliveries, 0).outcome(0) == OpType::fail);

    ResendBounds const bounds = bounds_after(deliveries, 5);
    CHECK(bounds.outcome(0) == OpType::info);
    CHECK(bounds.outcome(1) == OpType::fail);
    CHECK(bounds.outcome(2) == OpType::info);
    CHECK(bounds.outcome(3) == OpType::info);
}

TEST_CASE("resend bounds: a total that falls bounds nothing", "[live]") {
    ResendBounds bounds{backoff};
    bounds.on_send();
    bounds.on_delivery(0, {Reported::acknowledged, backoff * 2});
    bounds.on_statistics({.transmissions = 2});
    CHECK(bounds.attempts_max(0) == 2);

    bounds.on_statistics({.transmissions = 1});

    CHECK(bounds.transmissions_max() == UINT64_MAX);
    CHECK(bounds.attempts_max(0) == 3);
}

TEST_CASE("resend bounds: only messages in flight at a new epoch may be copied", "[live]") {
    ResendBounds bounds{backoff};
    auto const play = [&](std::uint32_t message, const ProducerStatistics& after) {
        bounds.on_send();
        bounds.on_delivery(message, {Reported::acknowledged, backoff});
        bounds.on_statistics({});  // collected before the delivery, while the producer had no id
        CHECK_FALSE(bounds.is_current());
        bounds.on_statistics(after);
        return bounds.epochs_max(message);
    };

    CHECK(play(0, {.ids_assigned = 1, .epoch = 0}) == 1);
    CHECK(play(1, {.ids_assigned = 1, .epoch = 2}) == 3);
    CHECK(play(2, {.ids_assigned = 1, .epoch = 2}) == 1);
    CHECK(play(3, {.ids_assigned = 2, .epoch = 0}) == 2);
    CHECK(bounds.epochs_max(0) == 1);
}

}  // namespace brokersim
