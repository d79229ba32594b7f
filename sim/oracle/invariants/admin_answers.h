// AdminAnswers: a broker reacts to each request of the administrator's client as the manual says.
// Checks R31.
//
//   R31.answer  the answer has the expected parts, errors and content (sim/clients/admin_call.h)
//   R31.served  a malformed request, or one of an unknown API or version, ends its connection
//   R31.closed  a running broker keeps the connection of any other request
//   R31.harm    it closes no connection of another client because of the request
//
// The other rules see any further harm: a refused batch that is stored, a move that no client asked
// for, a broker that stops.
#pragma once

#include "sim/clients/admin_call.h"
#include "sim/devices/connection.h"
#include "sim/oracle/invariants/checker.h"

#include <cstdint>
#include <deque>
#include <optional>
#include <vector>

namespace brokersim {

class AdminAnswers : Checker {
public:
    /// calls: by RequestTag::call; must outlive the checker.
    AdminAnswers(const Evidence& evidence, const std::deque<AdminCall>& calls)
        : Checker{evidence}, calls_{calls} {}

    // Nodes are numbered from 1.
    /// The broker is about to read the request. now: by its monotonic clock.
    void on_arrival(std::uint32_t node, const RequestTag& tag, const broker::Node& state, Time now);
    /// The broker closes a connection.
    void on_close(std::uint32_t node, const Connection& connection, const broker::Node& state);
    /// The broker has read the request. state: nullptr if its process has ended meanwhile.
    void on_read(const Connection& connection, const broker::Node* state);
    /// payload: without the length prefix. Returns the move that the answer accepts, if any; a
    /// cancellation is a move to the voters that the broker knew.
    std::optional<Move> on_response(std::uint32_t node, const RequestTag& tag, ByteSpan payload,
                                    const broker::Node& state);

private:
    /// The request that a broker is reading now.
    struct Reading {
        std::uint32_t node = 0;
        std::uint32_t call = 0;
        std::vector<ExpectedPart> parts;       // for a move or a list, by the broker's view
        std::vector<broker::BrokerId> voters;  // of the partition to move, in that view
    };

    [[nodiscard]] ExpectedPart expect_move(const Move& move, const broker::Node& state,
                                           Time now) const;
    [[nodiscard]] std::optional<ExpectedPart> expect_listed(PartitionId partition,
                                                            const broker::Node& state,
                                                            Time now) const;
    /// Whether the broker may know the topic of this partition, or not, with equal right.
    [[nodiscard]] bool is_in_doubt(PartitionId partition, const broker::Node& state) const;
    void compare(std::uint32_t node, const RequestTag& tag, const std::vector<ExpectedPart>& wanted,
                 const std::vector<AnswerPart>& parts, const broker::Node& state);

    const std::deque<AdminCall>& calls_;
    std::optional<Reading> reading_;
};

}  // namespace brokersim
