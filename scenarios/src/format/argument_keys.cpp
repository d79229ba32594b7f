// The keys of "args": the arguments of faults. faults/kinds.cpp says which kind takes which.
#include "scenarios/src/format/key_tables.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace brokersim::key_tables {
namespace {

/// The default of `by` for each kind.
Duration default_by(FaultKind kind) {
    if (kind == FaultKind::reorder) {
        return Duration{5 * ms};
    }
    if (kind == FaultKind::slow_cpu || kind == FaultKind::late_timer) {
        return Duration{ms};
    }
    if (kind == FaultKind::rolling_restart || kind == FaultKind::flap) {
        return Duration{500 * ms};
    }
    if (kind == FaultKind::clock_forward) {
        return Duration{hour};
    }
    return Duration{kind == FaultKind::clock_back ? second : 0};
}

/// The parts of the error message for a fault that lacks a required argument.
struct NeededArgument {
    std::string_view name;
    std::string_view what;
    std::string_view example;
};
constexpr std::array needed_arguments = {
    NeededArgument{"by", "how much delay to add", R"("50ms")"},
    NeededArgument{"offset", "how far the clock is ahead", R"("10m")"},
    NeededArgument{"ppm", "how much faster, in parts per million", "50000"},
};

void read_chance_per_message(Reading& in, Element& element) {
    if (has_word(in.rules->args, "probability")) {
        element.probability = Probability{1'000'000'000};
        read_field(in, element.probability);
    }
}

void check_new_topic(Reading& in, Element& element) {
    if (element.topic.size() > 32'000) {  // the length of a string has 15 bits on the wire
        in.error("topic", "SCN014", "this topic name is too long for Kafka's protocol");
    }
}

/// The words of "action" are those of a drill, followed by those of group_admin except "any".
constexpr auto last_drill_word = static_cast<std::int64_t>(drill_action_count);

void read_action(Reading& in, Element& element) {
    std::int64_t const action = read_number(in).value_or(0);
    bool const is_drill = in.rules->kind == FaultKind::drill;
    if (action == 0 || !has_word(in.rules->args, "action")) {
        return;
    }
    if (is_drill != (action <= last_drill_word)) {
        std::vector<std::string_view> const words = words_of(*in.row);
        auto const border = words.begin() + last_drill_word + 1;
        in.error("action", "SCN224",
                 fmt::format("{} has no action \"{}\"", name_of(in.rules->kind),
                             words[static_cast<std::size_t>(action)]),
                 fmt::format("its actions are: any {}",
                             is_drill ? fmt::join(words.begin() + 1, border, " ")
                                      : fmt::join(border, words.end(), " ")));
    } else if (is_drill) {
        element.action = from_number<DrillAction>(action);
    } else {
        element.group_action = from_number<GroupAction>(action - last_drill_word);
    }
}

std::string write_action(const Writing& out, const Element& element) {
    return write_number(out, element.group_action == GroupAction::any
                                 ? to_number(element.action)
                                 : last_drill_word + to_number(element.group_action));
}

void refuse_other_arguments(Reading& in, Element& /*element*/) {
    for (const Key<Element>& row : argument_keys.keys) {
        if (in.has(row.key) && !has_word(in.rules->args, row.key)) {
            in.error(row.key, "SCN224",
                     fmt::format("{} has no argument \"{}\"", name_of(in.rules->kind), row.key),
                     fmt::format("its arguments are: {}", in.rules->args));
        }
    }
}

// clang-format off
constexpr Key<Element> argument_rows[] = {
    key<&Element::crash>("kind", word, "crash: what survives on the disk")
        .of("process power serve_then_power mixed").or_else("mixed"),
    key<&Element::crash_shape>("shape", word,
        "crash: which unsynced sectors survive a power loss; prefix: the first ones")
        .of("drawn drop_all keep_all prefix suffix_only all_but_one only_one random_subset")
        .or_else("drawn").omitted(Omit::if_default),
    key<&Element::grace>("grace", duration,
        "shutdown: time until the process is killed; it ends by itself after broker.shutdown_grace")
        .range(0, hour).drawn_as(ElementField::grace).omitted(Omit::if_below_range),
    key<&Element::probability>("probability", probability,
        "drop, duplicate, reorder: probability per message")
        .range(0, 1'000'000'000).or_else("1").read_by(read_chance_per_message),
    key<&Element::by>("by", duration,
        "delay: added time; reorder, late_timer: mean delay; slow_cpu: time per step; clock "
        "jumps: size of the jump; rolling_restart: time down; all_down, start_order: longest gap "
        "between starts, where 0 means one election timeout, for start_order five; flap: mean "
        "time of each state").range(0, 24 * hour).drawn_as(ElementField::by),
    key<&Element::offset>("offset", duration, "clock_skew: how far the wall clock is ahead")
        .range(-24 * hour, 24 * hour),
    key<&Element::ppm>("ppm", integer,
        "clock_drift, monotonic_drift: how much faster, in parts per million")
        .range(-500'000, 1'000'000),
    key<&Element::times>("times", integer, "crash_loop: number of crashes after the first one")
        .range(2, 100).or_else("3"),
    key<&Element::counts_suspend>("counts_suspend", boolean,
        "suspend: whether the monotonic clock keeps running meanwhile").or_else("false"),
    key<&Element::graceful>("graceful", boolean,
        "rolling_restart: whether brokers stop gracefully; else they crash").or_else("true"),
    key<&Element::waits>("waits", boolean,
        "rolling_restart: whether each broker must serve again before the next one goes down")
        .or_else("true"),
    key<&Element::retract>("retract", boolean,
        "crash: whether it comes in the middle of a step, whose last I/O then never happens")
        .or_else("false"),
    key<&Element::factor>("factor", integer, "slow_disk, slow_link: how many times slower")
        .range(1, 1'000'000).or_else("10").drawn_as(ElementField::factor),
    key<&Element::bytes_per_second>("bytes_per_second", integer,
        "bandwidth: limit for each direction of a link").range(1, 1'000'000'000).or_else("100000"),
    key<&Element::queue>("queue", integer,
        "bandwidth: maximum messages that wait; further ones are lost")
        .range(1, 1'000'000).or_else("8"),
    key<&Element::point>("point", word,
        "reset: requests in transit are lost (before), arrive (after), or arrive in part; pending "
        "responses are always lost").of("before after any mid_frame").or_else("any"),
    key<&Element::full_at>("full_at", word, "disk_full: operation that fails; any: all but syncs")
        .of("any write sync create rename").or_else("any"),
    key<&Element::error_at>("error_at", word,
        "file_error: operation that fails, and may take effect anyway; any: drawn")
        .of("any create rename remove resize directory_sync").or_else("any"),
    key<&Element::damage_at>("damage_at", word,
        "bit_rot, sector_error: what is damaged; anywhere: any range of any file; any: drawn, "
        "and if the fault must take effect, only among the places that every start reads")
        .of("any payload header segment hard_state snapshot length padding index mark anywhere")
        .or_else("any"),
    key<&Element::lost_at>("lost_at", word,
        "lost_write: middle: any write of a log; tail: its last writes")
        .of("any middle tail").or_else("any"),
    key<Element>("action", word,
        "drill: what the operator does; group_admin: what the administrator does, from list to "
        "wrong_join, a stranger's requests that the coordinator must refuse; any: drawn")
        .of("any incomplete_copy wrong_flags migration other_flags foreign_directory added_topic "
            "repair wrong_repair older_copy full_disk restart list describe delete set_offsets "
            "remove_member wrong_join")
        .or_else("any").read_by(read_action).written_by(write_action),
    key<&Element::destroys>("destroys", boolean,
        "partition, flap: whether the datagrams between brokers that are in flight on a cut link "
        "are lost, too").or_else("false").omitted(Omit::if_default),
    key<&Element::version>("version", word,
        "crash, shutdown, restart, rolling_restart: the brokerd that the targets run from their "
        "next start on; only `live` plays it")
        .of("current previous same").or_else("same").omitted(Omit::if_default),
    key<&Element::asks_early>("asks_early", boolean,
        "membership changes: whether to ask even a leader that has not committed an entry in its "
        "term").or_else("false"),
    key<&Element::reassigns>("reassigns", boolean,
        "changes of voters: whether a client asks any broker for a reassignment; else an operator "
        "orders the change from the leader").or_else("false").omitted(Omit::if_default),
    key<&Element::then>("then", word,
        "changes of voters: what the client does once a broker has accepted its reassignment; "
        "cancel and replace imply `reassigns`")
        .of("wait cancel replace").or_else("wait").omitted(Omit::if_default),
    key<&Element::then_after>("then_after", duration,
        "changes of voters: time until the client cancels or replaces its reassignment")
        .range(0, hour).or_else("0s").omitted(Omit::if_default),
    key<&Element::any_shape>("any_shape", boolean,
        "joint_change: whether each broker draws if it becomes a voter, a learner or no member; "
        "else the learners and the number of voters stay").or_else("false")
        .omitted(Omit::if_default),
    key<&Element::asks>("asks", word, "request: what the client sends; any: drawn for each request")
        .of("any api_versions metadata describe_configs create_topics delete_topics "
            "create_partitions list_reassignments cancel_reassignment wrong_reassignment "
            "unsupported_feature invalid_batch too_long other_version unknown_api malformed")
        .or_else("any"),
    key<&Element::requests>("requests", integer, "request: number of requests to each target")
        .range(1, 1'000).or_else("1"),
    key<&Element::gives_up>("gives_up", boolean,
        "delete_topic: whether the administrator stops asking once a leader has accepted; the "
        "next leader may then keep the partition").or_else("false").omitted(Omit::if_default),
    key<&Element::while_up>("while_up", boolean,
        "disk damage: whether the broker keeps running; it finds the damage when it reads its "
        "files or restarts").or_else("false"),
    key<&Element::bytes>("bytes", size,
        "memory_limit: maximum bytes of produce requests in memory; fetches that may return more "
        "wait a moment")
        .range(1, 1'073'741'824).or_else("4KiB"),
    key<&Element::declared>("declared", boolean,
        "start_conflict: whether the failed start is declared; if not, it ends the run (only for "
        "demonstrations)").or_else("true"),
    key<&Element::then_power>("then_power", boolean,
        "lost_fsync: whether the broker loses power when the fault ends").or_else("false"),
    key<&Element::keeps_identity>("keeps_identity", boolean,
        "wipe: whether the empty disk keeps the identity of the old one; needs limits.unsafe_wipe")
        .or_else("false"),
    key<&Element::age>("age", duration,
        "stale_image: age of the image that is restored; default: as `for`")
        .range(ms, hour).omitted(Omit::if_below_range),
    key<&Element::strikes>("strikes", word,
        "disk errors: once: only the next operation fails; all: every operation until the fault "
        "ends").of("once all").or_else("once"),
    key<&Element::during>("during", word,
        "sync_error: whether the sync itself fails, or the writeback before it")
        .of("sync writeback").or_else("sync"),
    key<&Element::nth>("nth", integer,
        "sync_error: which sync of a file fails, counted from the start of the fault")
        .range(1, 1'000'000).or_else("1"),
    key<Element>("partition", text,
        "administration: partition, as topic/number; default: drawn, for force_reconfigure all "
        "that lack a quorum, for force_leader the first of them")
        .read_by(read_partition_key).written_by(write_partition_key),
    key<&Element::percent>("percent", integer,
        "delete_records: share of the readable records to delete, in percent")
        .range(1, 100).or_else("50"),
    key<&Element::topic>("topic", text,
        "create_topic: name of the topic, default: a new one; delete_topic: the topic to delete, "
        "default: drawn, but never the last one").checked_by(check_new_topic),
    key<&Element::phase>("phase", word,
        "faults of members: the fault waits until its member joins, syncs, handles a record or "
        "commits; any: until it runs").of("any joining syncing handling committing").or_else("any"),
    key<&Element::part>("part", word,
        "member_stall: the whole process stalls, or only the application while heartbeats go on "
        "(handling), or the member heartbeats but sends no SyncGroup (sync)")
        .of("process handling sync").or_else("process"),
    key<&Element::replaced>("replaced", boolean,
        "member_stall: whether a new instance starts while the old one stalls").or_else("false"),
    key<&Element::consumer_group>("group", text, "group_admin: name of the group; default: drawn"),
    key<&Element::heals>("fault", text, "heal: id of the fault to end; default: all"),
};
// clang-format on

}  // namespace

constexpr Table<Element> argument_keys{"args", argument_rows, refuse_other_arguments};

void read_arguments(Reading& in, Element& element) {
    if (in.rules == nullptr || in.rules->args.empty()) {
        return;
    }
    // Defaults that differ from the initial values of an Element.
    element.by = default_by(in.rules->kind);
    element.factor = has_word(in.rules->args, "factor") ? 10 : 1;
    element.bytes_per_second = 100'000;
    element.queue = 8;
    read_inner(in, "args", argument_keys, element);
}

void need_argument(Reading& in) {
    std::string_view const name = needed_argument(in.rules->kind);
    const JsonValue* const args = in.value_of("args");
    if (name.empty() || in.findings().broken(in.pointer("args")) ||
        (args != nullptr && args->find(name) != nullptr)) {
        return;
    }
    auto const* const needed = std::ranges::find(needed_arguments, name, &NeededArgument::name);
    in.error("args", "SCN013",
             fmt::format("argument \"{}\" is missing: {}", needed->name, needed->what),
             fmt::format(R"(write "args": {{"{}": {}}})", needed->name, needed->example));
}

std::string write_arguments(const Writing& out, FaultKind kind, const Element& element) {
    std::vector<std::string> members;
    for (const Key<Element>& row : argument_keys.keys) {
        if (has_word(rules_of(kind).args, row.key)) {
            write_key(members, out, row, element);
        }
    }
    return members.empty() ? "" : as_object(members);
}

}  // namespace brokersim::key_tables
