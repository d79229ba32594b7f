// Subscribers: a fixed set of checkers, each of which gets the events that it has an on() for.
//
// The compiler resolves the subscriptions, so an event costs nothing for the other checkers.
#pragma once

#include "sim/oracle/invariants/checker.h"

#include <tuple>
#include <type_traits>

namespace brokersim {

template <class Subscriber, class Event>
concept SubscribesTo =
    requires(Subscriber& subscriber, const Event& event) { subscriber.on(event); };

/// Each checker is constructed from the evidence and, if it takes that too, the broker's tuning.
template <class... Checkers>
class Subscribers {
public:
    template <class Event>
    static constexpr bool want = (SubscribesTo<Checkers, Event> || ...);

    Subscribers(const Evidence& evidence, const broker::Tuning& tuning)
        : checkers_{make<Checkers>(evidence, tuning)...} {}

    /// In the order of `Checkers`.
    template <class Event>
    void publish(const Event& event) {
        (deliver(std::get<Checkers>(checkers_), event), ...);
    }

private:
    template <class One>
    static One make(const Evidence& evidence, const broker::Tuning& tuning) {
        if constexpr (std::is_constructible_v<One, const Evidence&, const broker::Tuning&>) {
            return One{evidence, tuning};
        } else {
            return One{evidence};
        }
    }
    template <class One, class Event>
    static void deliver(One& checker, const Event& event) {
        if constexpr (SubscribesTo<One, Event>) {
            checker.on(event);
        }
    }

    std::tuple<Checkers...> checkers_;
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
