// Stream: what the decoders behind EventStream share.
// clang-format off
#pragma once

#include "checker_headers.inc"
#include "sim/oracle/event_stream.h"
#include "sim/oracle/groups/group_checks.h"
#include "sim/oracle/subscribers.h"

namespace brokersim {

using AllCheckers = CheckerSet<>
#define RULE(name, id, kind, properties, source, sentence, ...) ::With<__VA_ARGS__>
#include "reports/terms/rule_table.h"
    ::AsSubscribers;
// clang-format on

struct Stream : AllCheckers {
    Stream(const Evidence& evidence, Model& updated)
        : AllCheckers{evidence}, topics{evidence.topics}, model{updated} {}

    const broker::Topics& topics;
    Model& model;
    Time now;  // of the node that made the last step
    // The results of the last calls, kept for their capacity.
    broker::raft::Received received;
    std::vector<PartitionId> replaced;
    DecodedResponse response;
};

// fact_events.cpp
void publish_facts(Stream& stream, const AtBroker& at, const BrokerStep& step);

}  // namespace brokersim
