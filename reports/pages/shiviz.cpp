// Converts the stations of messages to vector clocks.
#include "reports/pages/shiviz.h"

#include <fmt/core.h>

#include <algorithm>
#include <list>
#include <map>
#include <set>

namespace brokersim::reports {
namespace {

using Clock = std::map<std::string, std::uint64_t>;

void learn(Clock& clock, const Clock& other) {
    for (const auto& [host, count] : other) {
        clock[host] = std::max(clock[host], count);
    }
}

std::string clock_text(const Clock& clock) {
    std::string text;
    for (const auto& [host, count] : clock) {
        text += fmt::format("{}\"{}\":{}", text.empty() ? "" : ", ", host, count);
    }
    return "{" + text + "}";
}

std::string broker_name(std::uint32_t node) {
    return fmt::format("n{}", node);
}

/// The vector clocks of all hosts, advanced event by event.
class Clocks {
public:
    explicit Clocks(const Timeline& timeline) : timeline_{timeline} {}

    /// Returns the clock of `host` at this station. Stations come in the order of their events.
    const Clock& pass(const Rung& rung, const std::string& host) {
        send_before(rung.event);
        Clock& clock = clocks_[host];
        std::uint32_t const broker = rung.node == 0 ? rung.to_broker : rung.node;
        // It is not known which retry arrived, so merge the clock of the oldest one in flight. That
        // is safe: the n-th request to arrive was sent n-th or later.
        std::list<Clock>& requests = requests_[{rung.message, broker}];
        std::list<Clock>& responses = responses_[{rung.message, broker}];
        if (rung.step == Step::received) {
            learn_first(clock, requests);
        } else if (rung.step == Step::acked) {
            learn_first(clock, responses);
        }
        ++clock[host];
        if (rung.step == Step::sent) {
            requests.push_back(clock);
        } else if (rung.step == Step::ack_sent) {
            responses.push_back(clock);
        }
        return clock;
    }

private:
    using Exchange = std::pair<std::uint32_t, std::uint32_t>;  // message and broker

    static void learn_first(Clock& clock, std::list<Clock>& travelling) {
        if (!travelling.empty()) {
            learn(clock, travelling.front());
            travelling.pop_front();
        }
    }

    /// Sends and delivers the datagrams that precede the stations of `event`. Within an event, a
    /// datagram arrives first, then the broker passes stations, then it sends.
    void send_before(std::uint64_t event) {
        const std::vector<Flight>& flights = timeline_.flights;
        for (; next_flight_ < flights.size() && flights[next_flight_].sent_event < event;
             ++next_flight_) {
            const Flight& flight = flights[next_flight_];
            if (flight.from != 0 && flight.to != 0 && flight.event != 0) {
                deliver_until(flight.sent_event);
                datagrams_.emplace(flight.event,
                                   std::pair{flight.to, clocks_[broker_name(flight.from)]});
            }
        }
        deliver_until(event);
    }

    void deliver_until(std::uint64_t event) {
        while (!datagrams_.empty() && datagrams_.begin()->first <= event) {
            const auto& [to, clock] = datagrams_.begin()->second;
            learn(clocks_[broker_name(to)], clock);
            datagrams_.erase(datagrams_.begin());
        }
    }

    const Timeline& timeline_;
    std::size_t next_flight_ = 0;
    std::map<std::string, Clock> clocks_;
    // The senders' clocks of everything in flight. Datagrams are keyed by their arrival event, and
    // also hold their receiver.
    std::multimap<std::uint64_t, std::pair<std::uint32_t, Clock>> datagrams_;
    std::map<Exchange, std::list<Clock>> requests_;
    std::map<Exchange, std::list<Clock>> responses_;
};

}  // namespace

std::string shiviz_log(const Timeline& timeline, const std::vector<std::uint32_t>& messages) {
    std::set<std::uint32_t> const wanted{messages.begin(), messages.end()};
    Clocks clocks{timeline};
    std::string text;
    for (const Rung& rung : timeline.rungs) {
        if (!wanted.empty() && !wanted.contains(rung.message)) {
            continue;
        }
        std::string const host =
            rung.node == 0 ? fmt::format("producer-{}", timeline.messages[rung.message].producer)
                           : broker_name(rung.node);
        text += fmt::format("{} {} event {} at {}\n{} {}\n", timeline.message_text(rung.message),
                            name_of(rung.step), rung.event, seconds_text(rung.time_ns), host,
                            clock_text(clocks.pass(rung, host)));
    }
    return text;
}

}  // namespace brokersim::reports
