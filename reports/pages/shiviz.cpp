// Follows the moments of a timeline with one vector clock for each host.
#include "reports/pages/exports.h"

#include <fmt/core.h>

#include <list>
#include <set>
#include <tuple>

namespace brokersim::reports {
namespace {

using VectorClock = std::map<std::string, std::uint64_t>;

void learn(VectorClock& clock, const VectorClock& other) {
    for (const auto& [host, count] : other) {
        clock[host] = std::max(clock[host], count);
    }
}

}  // namespace

std::string shiviz_log(const Timeline& timeline, const std::vector<std::uint32_t>& messages) {
    std::set<std::uint32_t> const wanted{messages.begin(), messages.end()};
    std::map<std::string, VectorClock> clocks;
    // The senders' clocks of what is in flight. Datagrams: by their arrival, with their receiver.
    std::multimap<std::uint64_t, std::pair<std::string, VectorClock>> datagrams;
    // Requests and responses: by message, broker, and whether they go to that broker.
    std::map<std::tuple<std::uint32_t, std::uint32_t, bool>, std::list<VectorClock>> calls;
    std::string text;
    for (const Moment& moment : timeline.moments) {
        while (!datagrams.empty() && datagrams.begin()->first <= moment.event) {
            auto const arrived = datagrams.extract(datagrams.begin());
            learn(clocks[arrived.mapped().first], arrived.mapped().second);
        }
        if (moment.change == Change::flight && moment.node != 0 && moment.peer != 0 &&
            moment.took != 0) {
            datagrams.emplace(moment.event + moment.took,
                              std::pair{fmt::format("n{}", moment.peer),
                                        clocks[fmt::format("n{}", moment.node)]});
        }
        for (std::uint32_t const message : moment.messages()) {
            if (!wanted.empty() && !wanted.contains(message)) {
                continue;
            }
            std::string const host =
                timeline.place_of({.node = moment.node, .item = message, .count = 1});
            VectorClock& clock = clocks[host];
            // It is not known which retry arrived, so merge the clock of the oldest one in flight.
            // That is safe: the n-th request to arrive was sent n-th or later.
            std::list<VectorClock>& travelling =
                calls[{message, moment.node == 0 ? moment.peer : moment.node,
                       moment.change <= Change::received}];
            if ((moment.change == Change::received || moment.change == Change::acked) &&
                !travelling.empty()) {
                learn(clock, travelling.front());
                travelling.pop_front();
            }
            ++clock[host];
            if (moment.change == Change::sent || moment.change == Change::ack_sent) {
                travelling.push_back(clock);
            }
            std::string counts;
            for (const auto& [of, count] : clock) {
                counts += fmt::format("{}\"{}\":{}", counts.empty() ? "" : ", ", of, count);
            }
            text += fmt::format("{} {} event {} at {}\n{} {{{}}}\n", timeline.message_text(message),
                                name_of(moment.change), moment.event,
                                timeline.time_text(moment.time_ns), host, counts);
        }
    }
    return text;
}

}  // namespace brokersim::reports
