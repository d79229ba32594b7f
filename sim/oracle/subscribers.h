// Subscribers: a fixed set of checkers, each of which gets the events that it has an on() for.
//
// The compiler resolves the subscriptions, so an event costs nothing for the other checkers.
#pragma once

#include "sim/oracle/invariants/checker.h"

#include <optional>
#include <tuple>
#include <type_traits>

namespace brokersim {

template <class Subscriber, class Event>
concept SubscribesTo =
    requires(Subscriber& subscriber, const Event& event) { subscriber.on(event); };

template <class... Checkers>
class Subscribers {
public:
    template <class Event>
    static constexpr bool want = (SubscribesTo<Checkers, Event> || ...);

    explicit Subscribers(const Evidence& evidence) {
        (start(std::get<std::optional<Checkers>>(checkers_), evidence), ...);
    }

    /// In the order of `Checkers`.
    template <class Event>
    void publish(const Event& event) {
        (deliver(std::get<std::optional<Checkers>>(checkers_), event), ...);
    }

private:
    template <class One>
    static constexpr bool is_optional = requires { &One::applies; };

    template <class One>
    static void start(std::optional<One>& checker, const Evidence& evidence) {
        if constexpr (is_optional<One>) {
            if (!One::applies(evidence)) {
                return;
            }
        }
        checker.emplace(evidence);
    }

    template <class One, class Event>
    static void deliver(std::optional<One>& checker, const Event& event) {
        if constexpr (SubscribesTo<One, Event>) {
            if (!is_optional<One> || checker) {
                checker->on(event);  // NOLINT(bugprone-unchecked-optional-access)
            }
        }
    }

    std::tuple<std::optional<Checkers>...> checkers_;
};

/// Joins lists that may repeat a checker: `CheckerSet<>::With<A, B>::With<A>`.
template <class... Checkers>
struct CheckerSet {
    template <class... More>
    struct Extended {
        using Type = CheckerSet;
    };
    template <class Next, class... More>
    struct Extended<Next, More...> {
        using WithNext = std::conditional_t<(std::is_same_v<Next, Checkers> || ...), CheckerSet,
                                            CheckerSet<Checkers..., Next>>;
        using Type = typename WithNext::template With<More...>;
    };

    template <class... More>
    using With = typename Extended<More...>::Type;
    using AsSubscribers = Subscribers<Checkers...>;
};

}  // namespace brokersim
