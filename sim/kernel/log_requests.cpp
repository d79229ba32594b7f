// The frames on a connection are empty: requests and answers wait here.
#include "sim/kernel/log_requests.h"

#include "broker_core/base/hash.h"
#include "sim/observer.h"
#include "sim/rules/report.h"

#include <fmt/core.h>

#include <algorithm>
#include <memory>

namespace brokersim {

using reports::Change;

void LogRequests::rung(const Request& request, const reports::Rung& rung) const {
    if (request.message && run_.trace.observer() != nullptr) {
        run_.trace.observer()->on_rung(*request.message, rung);
    }
}

void LogRequests::send(std::uint32_t connection, const Request& request) {
    requests_[connection] = request;
    run_.network.connections().request(
        connection,
        {.kind = request.message ? RequestKind::produce : RequestKind::fetch, .acks = -1}, {});
}

LogRequests::Answer LogRequests::on_response(const Work& work) {
    run_.network.connections().take_frame(work.payload);
    return std::move(answers_.extract(work.target).mapped());
}

void LogRequests::on_request(const Work& work) {
    Connections& connections = run_.network.connections();
    std::uint32_t const id = work.target;
    SystemNode& node = nodes_[connections.at(id).broker];
    bool const arrives = node.host.up() && connections.at(id).reaches(node.host.incarnation);
    if (arrives && nodes_.defers(node, work)) {
        return;
    }
    connections.take_frame(work.payload);
    Request const request = requests_.extract(id).mapped();
    if (!arrives) {
        return;
    }
    run_.trace.line([&] {
        return request.message ? fmt::format("n{} is asked to append message {}/{}", node.id(),
                                             request.message->producer, request.message->sequence)
                               : fmt::format("n{} is asked for records from offset {}", node.id(),
                                             request.from);
    });
    rung(request,
         {.change = Change::received, .node = node.id(), .incarnation = node.host.incarnation});
    node.life.open_requests += request.message ? 1U : 0U;
    nodes_.step(node, [this, &node, id, request] {
        auto const done = [this, &node, id, request,
                           is_answered = std::make_shared<bool>()](Answer made) {
            answer(node, id, request, std::move(made), *is_answered);
        };
        if (request.message) {
            node.life.process->append(values_.of(*request.message), [done](auto offset) {
                done(offset ? Answer{.offset = *offset} : Answer{offset.error()});
            });
        } else {
            node.life.process->read(request.from, [done](auto records) {
                done(records ? Answer{.records = std::move(*records)} : Answer{records.error()});
            });
        }
    });
}

void LogRequests::answer(SystemNode& node, std::uint32_t connection, const Request& request,
                         Answer answer, bool& is_answered) {
    if (!node.takes_call() || !require(run_.violations, "B13", !std::exchange(is_answered, true),
                                       node.id(), "answers a request twice")) {
        return;
    }
    node.life.open_requests -= request.message ? 1U : 0U;
    std::uint64_t next = request.from;
    for (const sys::Record& record : answer.records) {
        run_.trace.fold(broker::hash_bytes(broker::as_bytes(record.value)) ^ record.offset);
        if (!require(run_.violations, "B7.order", record.offset >= next, node.id(),
                     "answers a read from offset {} with offset {}, where {} or more is due",
                     request.from, record.offset, next)) {
            answer.failure = sys::Failure::unknown;
        }
        next = record.offset + 1;
    }
    if (std::max(answer.offset, next) > reports::number_max) {
        node.broken("interface", "an offset must be below 2^62");
        answer.failure = sys::Failure::unknown;
    }
    run_.trace.fold(answer.offset);
    node.add_answer([this, &node, connection, request, answer = std::move(answer)] {
        if (request.message && !answer.failure) {
            run_.trace.line([&] {
                return fmt::format("n{} acknowledges message {}/{} at offset {}", node.id(),
                                   request.message->producer, request.message->sequence,
                                   answer.offset);
            });
            rung(request, {.change = Change::ack_sent,
                           .node = node.id(),
                           .incarnation = node.host.incarnation,
                           .offset = static_cast<std::int64_t>(answer.offset)});
            run_.announce("ack_sent", node.id(), 0);
        }
        Connections& connections = run_.network.connections();
        connections.at(connection).expected.clear();
        if (connections.respond(connection, {}, -1)) {
            answers_[connection] = answer;
        }
    });
}

}  // namespace brokersim
