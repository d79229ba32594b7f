// Stamps each row with the present event and time.
#include "sim/run/chronicle.h"

#include "faults/kinds.h"
#include "sim/faults/fault_engine.h"

namespace brokersim {

using reports::Change;
using reports::Step;

void Chronicle::on_event(std::uint64_t number, Time time, const Work& /*work*/) {
    event_ = number;
    time_ns_ = time.nanoseconds();
    record_.outline.events = number;
}

void Chronicle::on_phase(std::string_view name) {
    moment(Change::phase, 0, 0, 0, 0, std::string{name});
}

void Chronicle::moment(Change change, std::uint32_t node, std::uint32_t incarnation,
                       std::uint32_t partition, std::uint64_t term, std::string text) {
    reports::Moment one{change, event_, time_ns_, node, incarnation, partition, term};
    add_positions(one);
    one.text = std::move(text);
    record_.outline.moments.push_back(std::move(one));
}

void Chronicle::rung(Step step, std::span<const std::uint32_t> messages,
                     const reports::Rung& facts) {
    for (std::uint32_t const message : messages) {
        reports::Rung one = facts;
        one.step = step;
        one.event = event_;
        one.time_ns = time_ns_;
        one.message = message;
        record_.rungs.push_back(one);
    }
}

void Chronicle::on_fault(std::uint32_t number, const ElementState& element, bool begins) {
    if (faults_.size() <= number) {
        faults_.resize(number + std::size_t{1}, SIZE_MAX);
    }
    if (begins) {
        if (faults_[number] != SIZE_MAX) {
            return;  // this fault is already recorded as active
        }
        reports::Fault fault;
        fault.id = element.element.id;
        fault.kind = fault_text(element.element);
        fault.meaning = meaning_of(element.element.kind);
        fault.group = group_of(element.element.kind);
        for (std::uint32_t const host : element.hosts) {
            fault.nodes.push_back(host + 1);
        }
        fault.event = event_;
        fault.time_ns = time_ns_;
        faults_[number] = record_.outline.faults.size();
        record_.outline.faults.push_back(std::move(fault));
    } else if (faults_[number] != SIZE_MAX) {
        record_.outline.faults[faults_[number]].end_ns = time_ns_;
    }
    if (faults_[number] != SIZE_MAX) {
        moment(begins ? Change::fault_began : Change::fault_ended,
               element.hosts.empty() ? 0 : element.hosts.front() + 1, 0, 0, 0, element.element.id);
        record_.outline.moments.back().fault = static_cast<std::uint32_t>(faults_[number]);
    }
}

void Chronicle::on_fault_over(std::uint32_t number) {
    record_.outline.faults[faults_[number]].end_ns = time_ns_;
}

void Chronicle::on_cut_off(std::uint32_t number, std::span<const std::uint32_t> nodes) {
    record_.outline.faults[faults_[number]].cut_off.assign(nodes.begin(), nodes.end());
}

void Chronicle::on_instant_fault(std::uint32_t number) {
    reports::Fault& fault = record_.outline.faults[faults_[number]];
    fault.instant = true;
    fault.end_ns = time_ns_;
}

void Chronicle::begin_logs(std::uint32_t nodes, std::span<const std::string> labels,
                           std::string_view run) {
    for (const std::string& label : labels) {
        record_.outline.partitions.push_back({label, nodes});
    }
    record_.outline.brokers = nodes;
    record_.outline.run = run;
    for (Step const step :
         {Step::admitted, Step::appended, Step::written, Step::synced, Step::committed}) {
        record_.outline.hidden_steps[static_cast<std::size_t>(step)] = true;  // until a fact has it
    }
}

void Chronicle::on_moment(const reports::Moment& moment) {
    if (moment.change == Change::committed) {
        record_.commits.push_back({event_, time_ns_, moment.node, moment.incarnation,
                                   moment.partition,
                                   static_cast<std::uint32_t>(record_.outline.moments.size()),
                                   moment.term, moment.committed, moment.synced, moment.appended});
        return;
    }
    reports::Moment& kept = record_.outline.moments.emplace_back(moment);
    kept.event = event_;
    kept.time_ns = time_ns_;
}

void Chronicle::on_rung(const reports::TracedMessage& message, const reports::Rung& facts) {
    std::uint32_t const id = messages_->id_of(message);
    record_.outline.producer_acks[message.producer] = reports::Acks::all;
    record_.outline.hidden_steps[static_cast<std::size_t>(facts.step)] = false;
    rung(facts.step, {&id, 1}, facts);
}

}  // namespace brokersim
