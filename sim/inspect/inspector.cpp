// Collects the lines of an event, and writes the state of the hosts that it has touched.
#include "sim/inspect/inspector.h"

#include "broker_core/protocol/frame.h"
#include "faults/fault_type.h"
#include "sim/devices/operation_text.h"
#include "sim/engine/work_text.h"
#include "sim/inspect/wire_text.h"
#include "sim/kernel/machines.h"

#include <fmt/format.h>

#include <algorithm>
#include <csignal>
#include <cstdio>
#include <ranges>

namespace brokersim {

std::uint64_t failed_at(const RunResult& result) {
    return result.diagnosis.event > 0 ? result.diagnosis.event : result.events;
}

EventRange EventRange::around(std::uint64_t event) {
    constexpr std::uint64_t before = 200;
    constexpr std::uint64_t after = 20;
    return {event - std::min(event, before), event + after};
}

std::string Step::title() const {
    return work_text(std::to_underlying(work.kind), work.target);
}

RunOptions Inspector::attached(RunOptions options) {
    options.observer = this;
    options.sink = options_.lines.from <= options_.lines.to ? this : nullptr;
    options.keep_states = true;
    options.states_max = reports::event_marks_max + 1;  // the first is the initial state
    return options;
}

void Inspector::add_in_flight() {
    machines_->write_in_flight(state_);
}

std::vector<reports::EventMark> Inspector::marks(const RunResult& result) const {
    std::vector<reports::EventMark> marks = marks_;
    for (auto&& [mark, state] : std::views::zip(marks, result.states | std::views::drop(1))) {
        mark.state = static_cast<std::uint32_t>(state ^ (state >> 32U));
    }
    return marks;
}

void Inspector::reported(std::uint64_t /*event*/, Time /*time*/, std::string_view text,
                         std::string_view source) {
    step_.lines.push_back({std::string{text}, std::string{source}});
}

void Inspector::on_machines(const Machines& machines) {
    machines_ = &machines;
    seen_.resize(machines.brokers());
    after_event();
}

void Inspector::on_event(std::uint64_t number, Time time, const Work& work) {
    if (number > options_.until.value_or(UINT64_MAX)) {
        throw RunLeft{number - 1};
    }
    auto const cause =
        std::ranges::lower_bound(scheduled_, machines_->run().scheduler.scheduled_as());
    step_ = {.event = number,
             .time_ns = (time - machines_->run().config.warm_up).nanoseconds(),
             .work = work,
             .cause = static_cast<std::uint64_t>(cause - scheduled_.begin())};
    if (work.kind == WorkKind::request || work.kind == WorkKind::response) {
        step_.host = machines_->run().network.connections().at(work.target).broker;
    } else if (work.kind == WorkKind::datagram || work.kind == WorkKind::disk_done) {
        step_.host = work.target;
        const Machine& host = machines_->machine(work.target);
        if (work.kind == WorkKind::disk_done && host.up() && work.incarnation == host.incarnation) {
            step_.operation = host.disk->operations().at(work.payload).kind;
        }
    }
    if (marks_.size() < reports::event_marks_max) {
        marks_.push_back({0, std::to_underlying(work.kind), work.target, time.nanoseconds()});
    }
    if (options_.break_at == number) {
        std::fflush(nullptr);
        std::raise(SIGTRAP);
    }
}

void Inspector::after_event() {
    using enum Machines::Extent;
    scheduled_.push_back(machines_->run().scheduler.scheduled());
    bool const has_state = options_.state.has(step_.event);
    // Faults and changes of phase may alter any disk.
    bool const is_whole = std::exchange(has_fault_, false) || step_.event == options_.state.from ||
                          step_.work.kind == WorkKind::fault_fire ||
                          step_.work.kind == WorkKind::fault_end;
    for (std::uint32_t host = 0; host < seen_.size(); ++host) {
        Seen const now{machines_->activity(host).steps, machines_->incarnation(host),
                       machines_->is_running(host), machines_->disk_activity(host)};
        Seen const before = std::exchange(seen_[host], now);
        bool const is_same = now.incarnation == before.incarnation && now.is_up == before.is_up;
        step_.nodes |= is_same && now.steps == before.steps ? 0 : std::uint64_t{1} << host;
        if (now.submitted > before.submitted && wants(step_.event)) {
            add_submissions(host, before.submitted);
        }
        if (has_state) {
            machines_->write_state(state_, host,
                                   is_whole || !is_same || now.steps > before.steps + 1 ? all
                                   : now.steps > before.steps                           ? one_step
                                                                                        : no_step);
        }
    }
    if (!options_.on_step || !(has_state || wants(step_.event))) {
        return;
    }
    step_.changes = state_.take_changes();
    auto const [first, last] = remarks_.equal_range(step_.event);
    for (auto remark = first; remark != last; ++remark) {
        step_.lines.push_back({remark->second});
    }
    options_.on_step(std::exchange(step_, {.event = step_.event}));
}

void Inspector::add_submissions(std::uint32_t host, std::uint64_t before) {
    const Machine& machine = machines_->machine(host);
    std::map<std::uint64_t, std::string> texts;  // in the order of submission
    for (const DiskOperation& operation : machine.disk->operations().slots()) {
        if (operation.in_flight && operation.number > before) {
            texts[operation.number] =
                fmt::format("n{} submits: {}{}", host + 1, machine.owner_of(operation.id),
                            operation_text(*machine.disk, operation));
        }
    }
    for (std::string& text : texts | std::views::values) {
        step_.lines.push_back({std::move(text)});
    }
}

void Inspector::on_fault(std::uint32_t /*number*/, const ElementState& element, bool begins) {
    has_fault_ = true;
    if (wants(step_.event)) {
        auto const nodes =
            element.hosts | std::views::transform([](auto host) { return host + 1; });
        step_.lines.push_back(
            {.text = fmt::format("fault {} ({}){}{} {}", element.element.id,
                                 fault_text(element.element), nodes.empty() ? "" : " on n",
                                 fmt::join(nodes, ", n"), begins ? "begins" : "ends"),
             .is_fault = begins});
    }
}

std::string Inspector::client_on(std::uint32_t connection) const {
    return machines_->client_name(machines_->run().network.connections().at(connection).client);
}

void Inspector::on_request_received(std::uint32_t node, std::uint32_t /*incarnation*/,
                                    std::uint32_t connection, ByteSpan payload) {
    auto const request = broker::protocol::decode_request_frame(payload);
    if (request && request->header.api_key != 0) {
        apis_[{connection, request->header.correlation_id}] = request->header.api_key;
    }
    if (wants(step_.event)) {
        step_.lines.push_back({fmt::format("n{} gets from {}: {}", node, client_on(connection),
                                           request ? request_text(*request) : "no request")});
    }
}

void Inspector::on_answer_sent(std::uint32_t node, std::uint32_t /*incarnation*/,
                               std::uint32_t connection, const RequestTag& tag, ByteSpan payload) {
    auto const asked = apis_.extract({connection, tag.correlation_id});
    if (wants(step_.event)) {
        std::int16_t const api = asked ? asked.mapped() : tag.kind == RequestKind::produce ? 0 : -1;
        step_.lines.push_back({fmt::format("n{} answers {}: {}", node, client_on(connection),
                                           response_text(api, tag.version, payload))});
    }
}

}  // namespace brokersim
