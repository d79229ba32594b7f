// Checks consumer groups: the timers of members, and references to groups, members and the offsets
// topic, which must exist in every run.
#include "faults/fault_type.h"
#include "scenarios/src/check/meaning.h"
#include "scenarios/src/format/scalar.h"

#include <fmt/format.h>

#include <algorithm>

namespace brokersim {
namespace {

/// Reports `what` unless every run has a member. Returns whether the workload is free of errors and
/// has one.
bool need_members(Meaning& m, std::string_view what, const std::string& at) {
    const WorkloadSpec& workload = m.scenario.workload;
    if (!m.good({"/workload/group", "/workload/members", "/workload/consumers", "/workload/groups",
                 at})) {
        return false;
    }
    if (workload.group.empty()) {
        m.error(at, "SCN234", fmt::format("{} needs a consumer group, but there is none", what),
                R"(name one in the workload: "group": "billing")");
    } else if (workload.member_count().smallest() == 0) {
        m.error(at, "SCN234",
                fmt::format("{} needs a member, but this scenario may have none", what), "",
                workload.members ? "/workload/members" : "/workload/consumers");
    }
    return workload.member_count().smallest() > 0;
}

/// Checks that every run has the group `name`, and in it the member `number` unless that is 0.
void check_group(Meaning& m, const std::string& name, std::int64_t number, const std::string& at) {
    const WorkloadSpec& workload = m.scenario.workload;
    std::vector<std::string> names;
    for (std::uint32_t i = 0; i < workload.groups.largest(); ++i) {
        names.push_back(workload.group_name(i));
    }
    std::int64_t const index = std::ranges::find(names, name) - names.begin();
    std::int64_t const members = workload.member_count().smallest();
    if (index == std::ssize(names)) {
        m.error(at, "SCN234", fmt::format("unknown group {}", json_quoted(name)),
                fmt::format("the workload has: {}", fmt::join(names, " ")));
    } else if (index >= std::min(workload.groups.smallest(), members)) {
        m.error(at, "SCN234",
                fmt::format("group {} does not exist in every run: this scenario may have only {}",
                            json_quoted(name), std::min(workload.groups.smallest(), members)));
    } else if (std::int64_t const fewest = (members - index - 1) / workload.groups.largest() + 1;
               number > fewest) {
        m.error(at, "SCN204",
                fmt::format("member {} of {} does not exist: the group may have only {}", number,
                            json_quoted(name), fewest));
    }
}

bool is_own_topic(const Meaning& m) {
    return std::ranges::count(m.scenario.cluster.topics, offsets_topic_name, &TopicSpec::name) > 0;
}

void check_members(Meaning& m) {
    const WorkloadSpec& workload = m.scenario.workload;
    const std::vector<TopicSpec>& topics = m.scenario.cluster.topics;
    for (std::size_t i = 0; i < topics.size(); ++i) {
        if (topics[i].name == offsets_topic_name) {
            m.error(pointer_to("/cluster/topics", i) + "/name", "SCN223",
                    fmt::format("a run with a group adds the topic {} itself", offsets_topic_name),
                    "remove this topic");
        }
    }
    if (!m.good({"/workload"})) {
        return;
    }
    if (!workload.members && workload.consumers.largest() == 0) {
        m.error("/workload/group", "SCN208", "the group has no members, because consumers is 0",
                R"(write "members": 2)");
    }
    if (workload.heartbeat_every &&
        workload.heartbeat_every->largest() >= workload.session_timeout.smallest()) {
        m.error("/workload/heartbeat_every", "SCN206",
                fmt::format("the longest heartbeat_every ({}) is not below the shortest "
                            "session_timeout ({})",
                            write_duration(workload.heartbeat_every->largest()),
                            write_duration(workload.session_timeout.smallest())));
    }
    if (m.good({"/run/virtual_time"}) && workload.join_after.smallest() > 0 &&
        workload.join_after.smallest() >= m.scenario.run.virtual_time.largest()) {
        m.findings.warn(m.span("/workload/join_after"), "/workload/join_after", "SCN109",
                        "no member starts before the end of the run phase",
                        "lower it, or raise run.virtual_time");
    }
}

/// Only a transactional producer is a process that the faults of members can strike.
void check_transactions(Meaning& m, const Element& element, const Target& target,
                        const std::string& at) {
    const WorkloadSpec& workload = m.scenario.workload;
    if (element.kind->target != TargetUse::members || !m.good({"/workload", at})) {
        return;
    }
    bool const is_producer = target.kind == TargetKind::client;
    if (is_producer && element.kind->name == "member_resubscribe") {
        m.error(at, "SCN224", "a producer has no subscription");
    } else if (is_producer && workload.transaction_records.smallest() == 0) {
        m.error(at, "SCN224",
                fmt::format("{} can strike {} only if it is transactional", element.kind->name,
                            target.text),
                R"(write "transaction_records": 5 in the workload)");
    } else if (!is_producer && element[arg::part] == StallPart::end_txn &&
               workload.commit.smallest() != to_number(CommitMode::transaction)) {
        m.error(at, "SCN224", "only a member with transactions sends an EndTxn",
                R"(write "commit": "transaction" in the workload)");
    }
}

void check_fault(Meaning& m, const Element& element, const std::string& at) {
    FaultKind const kind = element.kind;
    std::string const group{element.text(arg::group)};
    std::string_view const partition = element.text(arg::partition);
    // The check of a written target reports a missing group, too.
    bool const is_unaimed = kind->group == "consumer" && !m.written(at, "target");
    if (is_unaimed && m.good({at}) && need_members(m, name_of(kind), at) && !group.empty()) {
        check_group(m, group, 0, at + "/args/group");
    }
    check_offsets_partition(m, partition, at + "/args/partition");
    if (m.scenario.workload.group.empty()) {
        return;
    }
    bool const cuts =
        kind->has(Trait::deletes_records) && partition == fmt::format("{}/0", offsets_topic_name);
    if (cuts || element.text(arg::topic) == offsets_topic_name) {
        m.error(at + (cuts ? "/args/partition" : "/args/topic"), "SCN224",
                fmt::format("{} cannot strike {}", name_of(kind), offsets_topic_name),
                R"(delete offsets with "do": "group_admin", "args": {"action": "delete"})");
    }
}

}  // namespace

void check_group_target(Meaning& m, const Target& target, const std::string& at) {
    if (target.kind == TargetKind::coordinator || names_members(target)) {
        if (need_members(m, target.text, at)) {
            check_group(m, target.id, target.number, at);
        }
    } else if (target.kind != TargetKind::same && target.kind != TargetKind::list &&
               target.text.ends_with(')')) {
        std::size_t const begin = target.text.find('(') + 1;
        check_offsets_partition(m, target.text.substr(begin, target.text.size() - begin - 1), at);
    }
}

void check_group_name(Meaning& m, std::string_view what, const std::string& group,
                      const std::string& at) {
    if (need_members(m, what, at) && !group.empty()) {
        check_group(m, group, 0, at);
    }
}

void check_group_event(Meaning& m, std::string_view event, const std::string& at) {
    if (has_word("member_joining member_assigned offsets_committed commit_error", event)) {
        need_members(m, fmt::format("the event {}", event), at);
    }
}

void check_offsets_partition(Meaning& m, std::string_view partition, const std::string& at) {
    if (partition == fmt::format("{}/0", offsets_topic_name) && !is_own_topic(m)) {
        need_members(m, partition, at);
    }
}

void check_consumer_groups(Meaning& m) {
    if (!m.scenario.workload.group.empty()) {
        check_members(m);
    }
    for (const WrittenFault& fault : written_faults(m)) {
        if (fault.random != nullptr && fault.random->enabled.parts_per_billion == 0) {
            continue;  // it only keeps a swarm from drawing the kind
        }
        check_fault(m, fault.element, fault.at);
        for (const Target& target : fault.random == nullptr || fault.random->targets.empty()
                                        ? std::vector{fault.element.target}
                                        : fault.random->targets) {
            check_transactions(m, fault.element, target, fault.at);
        }
        for (std::size_t i = 0; fault.random != nullptr && i < fault.random->events.size(); ++i) {
            check_group_event(m, fault.random->events[i], pointer_to(fault.at + "/events", i));
        }
    }
}

}  // namespace brokersim
