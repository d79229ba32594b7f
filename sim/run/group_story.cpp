// Translates the ids of the history into the indexes of the timeline.
#include "sim/run/group_story.h"

#include "reports/judge/group_roster.h"

#include <algorithm>

namespace brokersim {

using reports::GroupStep;
using reports::History;
using reports::OpKind;
using reports::OpType;

void GroupStory::catch_up(std::uint64_t event) {
    for (; next_op_ < history_.ops().size(); ++next_op_) {
        const History::Op& op = history_.ops()[next_op_];
        bool const is_poll = op.kind == OpKind::poll;
        if (is_poll ? op.type != OpType::ok || !clients_.contains(op.process)
                    : !reports::is_group_kind(op.kind) ||
                          history_.membership_of(op).group == History::none) {
            continue;
        }
        History::Membership const stated =
            is_poll ? History::Membership{} : history_.membership_of(op);
        Client& client = client_of(op);
        GroupStep step{.event = event,
                       .time_ns = op.time,
                       .generation = std::max<std::int64_t>(stated.generation, -1),
                       .op = next_op_,
                       .client = client.index,
                       .kind = op.kind,
                       .type = op.type,
                       .to_latest = stated.to_latest,
                       .parts = parts_of(op)};
        step.is_routine = follow(client, step);
        timeline_.group_steps.push_back(std::move(step));
    }
}

GroupStory::Client& GroupStory::client_of(const History::Op& op) {
    auto const [at, is_new] = clients_.try_emplace(
        op.process, Client{static_cast<std::uint32_t>(timeline_.group_clients.size())});
    if (is_new) {
        const reports::Names& names = history_.names;
        timeline_.group_clients.push_back(
            {names.process_is_number(op.process) ? std::to_string(names.process_number(op.process))
                                                 : std::string{names.process_text(op.process)},
             std::string{names.free_text(history_.membership_of(op).group)}});
    }
    return at->second;
}

std::uint32_t GroupStory::partition_of(reports::KeyId key) {
    auto const [at, is_new] = partitions_.try_emplace(key);
    if (is_new) {
        auto const found = std::ranges::find(timeline_.partitions, history_.names.key_text(key),
                                             &reports::Partition::label);
        at->second = static_cast<std::uint32_t>(found - timeline_.partitions.begin());
    }
    return at->second;
}

std::vector<GroupStep::Part> GroupStory::parts_of(const History::Op& op) {
    std::vector<GroupStep::Part> parts;
    if (op.kind == OpKind::poll || op.kind == OpKind::handle) {
        for (const History::StoredPart& part : history_.parts(op)) {
            if (auto const records = history_.records(part.records); !records.empty()) {
                parts.push_back(
                    {partition_of(part.key), records.front().offset, records.back().offset});
            }
        }
    } else if (op.kind == OpKind::assign || op.kind == OpKind::subscribe) {
        for (reports::KeyId const key : history_.listed(op)) {
            parts.push_back({partition_of(key)});
        }
    } else {
        for (const auto& [key, offset] : history_.key_offsets(op)) {
            parts.push_back({partition_of(key), offset, offset});
        }
    }
    return parts;
}

bool GroupStory::follow(Client& client, const GroupStep& step) {
    if (step.kind == OpKind::commit) {
        std::pair const commit{step.type, step.parts};
        return step.type == OpType::invoke || std::exchange(client.commit, commit) == commit;
    }
    if (step.kind == OpKind::assign || step.kind == OpKind::reset) {
        std::erase_if(client.reading, [&](std::uint32_t partition) {
            return step.concerns(partition) == (step.kind == OpKind::reset);
        });
        client.commit = {};
        return false;
    }
    if (step.kind == OpKind::poll) {
        std::size_t const before = client.reading.size();
        for (const GroupStep::Part& part : step.parts) {
            if (std::ranges::count(client.reading, part.partition) == 0) {
                client.reading.push_back(part.partition);
            }
        }
        return client.reading.size() == before;
    }
    bool const is_request = step.kind == OpKind::join || step.kind == OpKind::committed;
    return step.kind == OpKind::handle || step.type == OpType::invoke ||
           (is_request && step.type != OpType::ok);
}

}  // namespace brokersim
