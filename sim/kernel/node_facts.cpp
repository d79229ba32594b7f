// Each fact counts as a call of the process.
#include "sim/kernel/node_facts.h"

#include "sim/kernel/system_node.h"

#include <algorithm>

namespace brokersim {

void NodeFacts::leads(std::uint64_t term) {
    if (node_.takes_call()) {
        model_.leads(node_.id(), term);
    }
}

void NodeFacts::follows(std::uint64_t term) {
    if (node_.takes_call()) {
        model_.follows(node_.id(), term);
    }
}

void NodeFacts::appended(std::uint64_t index, std::uint64_t term, std::string_view data) {
    if (node_.takes_call()) {
        model_.appended(node_.id(), index, term, data);
    }
}

void NodeFacts::truncated(std::uint64_t index) {
    if (node_.takes_call()) {
        model_.truncated(node_.id(), index);
    }
}

void NodeFacts::snapshot(std::uint64_t index, std::uint64_t term) {
    if (node_.takes_call()) {
        model_.snapshot(node_.id(), index, term);
    }
}

void NodeFacts::stored(std::uint64_t index) {
    if (node_.takes_call()) {
        model_.stored(node_.id(), index);
    }
}

void NodeFacts::committed(std::uint64_t index) {
    if (node_.takes_call()) {
        model_.committed(node_.id(), index);
    }
}

void NodeFacts::applied(std::uint64_t index) {
    if (node_.takes_call()) {
        model_.applied(node_.id(), index);
    }
}

void NodeFacts::members(const sys::Members& members) {
    auto const exists = [this](sys::NodeId node) { return node >= 1 && node <= node_.nodes(); };
    if (node_.takes_call() && node_.allows(std::ranges::all_of(members.voters, exists) &&
                                               std::ranges::all_of(members.learners, exists),
                                           "members", "a node that does not exist")) {
        model_.members(node_.id(), members);
    }
}

}  // namespace brokersim
