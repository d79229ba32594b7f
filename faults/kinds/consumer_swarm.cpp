// The part of a swarm that strikes consumer groups: members, administrators and coordinators.
//
// The bugs of a coordinator need several things at once, such as a member that dies during a join,
// or a failover right after a deletion. So a seed draws episodes: short sequences of faults that
// belong together. Each class of episodes has its own stream and is on in most seeds.
#include "faults/kinds/consumers.h"
#include "scenarios/src/format/scalar.h"
#include "scenarios/src/format/targets.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace brokersim {
namespace {

/// Appends the faults of one episode to a plan. A returned element is valid until the next one.
class Episode {
public:
    /// name: unique in the plan. at: when the episode begins.
    Episode(broker::Random& random, const FaultPhase& phase, std::string name, Duration at,
            std::vector<Element>& plan)
        : random_{random}, phase_{phase}, name_{std::move(name)}, at_{at}, plan_{plan} {
        const MemberConfig& member = phase.members[random.below(phase.members.size())];
        group_ = phase.groups[member.group].name;
        session_ = member.session_timeout;
        rebalance_ = member.max_poll_interval;
    }

    bool one_in(std::uint64_t times) { return random_.below(times) == 0; }
    template <class Value>
    Value one_of(std::initializer_list<Value> values) {
        return values.begin()[random_.below(values.size())];
    }
    /// A time well within a session; mostly a few round trips.
    Duration draw_moment() {
        constexpr std::int64_t shortest = 100'000;
        return Duration{random_.log_uniform(shortest, session_.nanoseconds() / 4)};
    }
    /// A time that ends within the session, beyond it, or beyond the rebalance timeout as well.
    Duration draw_absence() {
        Duration const limit = one_of({Duration{}, session_, session_, rebalance_});
        return limit + random_.between(session_ / 100, session_);
    }
    [[nodiscard]] Duration session() const { return session_; }
    void wait(Duration time) { at_ += time; }

    Element& strike_member(std::string_view kind, MemberPhase phase = MemberPhase::any) {
        Element& element = add(kind, group_target(TargetKind::member, group_));
        element.lasts = draw_absence();
        element.set(arg::phase, phase);
        return element;
    }
    Element& strike_members(std::string_view kind, Duration lasts) {
        Element& element = add(kind, group_target(TargetKind::members, group_));
        element.lasts = lasts;
        return element;
    }
    void administer(GroupAction action) {
        Element& element = add("group_admin", plain_target(TargetKind::all));
        element.set(arg::group.key, 0, group_);
        element.set(arg::group_action, action);
    }
    /// Makes another broker, or the same one after a restart, load the log of offsets.
    Element& strike_coordinator() {
        std::string_view const kind =
            one_of({"crash", "crash", "crash", "shutdown", "pause", "partition"});
        Target const coordinator = group_target(TargetKind::coordinator, group_);
        Element& element = add(kind, coordinator);
        element.lasts = random_.between(phase_.timeout / 10, phase_.timeout * 5);
        if (kind == "partition") {
            // Clients reach both sides, so that the old coordinator goes on answering.
            element.target = plain_target(TargetKind::all);
            element.shape = Shape::groups;
            element.groups = {{coordinator}, {plain_target(TargetKind::rest)}};
        }
        return element;
    }
    /// Cuts a member off from its coordinator, while it goes on fetching from other brokers.
    void cut_member_off() {
        Element& element = add("partition", plain_target(TargetKind::all));
        element.lasts = draw_absence();
        element.shape = Shape::groups;
        element.groups = {{group_target(TargetKind::member, group_)},
                          {group_target(TargetKind::coordinator, group_)}};
    }
    void break_connections() {
        add(one_of({"reset", "reset", "half_open"}), group_target(TargetKind::member, group_));
    }
    /// Makes `element` wait for an event of a member, for one session at most.
    void await(Element& element, std::string_view event) {
        element.trigger = {.kind = Trigger::Kind::when, .event = std::string{event}};
        element.trigger.not_before = at_;
        element.trigger.not_after = std::max(at_, std::min(at_ + session_, phase_.end));
        element.trigger.after = one_in(2) ? Duration{} : draw_moment() / 10;
    }

private:
    Element& add(std::string_view kind, Target target) {
        Element& element = plan_.emplace_back();
        element.id = fmt::format("{}#{}.{}", kind, name_, ++faults_);
        element.kind = fault_kind(kind);
        element.scripted = false;
        element.target = std::move(target);
        element.trigger.at = at_;
        return element;
    }

    broker::Random& random_;
    const FaultPhase& phase_;
    std::string name_;
    Duration at_;
    std::vector<Element>& plan_;
    std::string group_;
    Duration session_;
    Duration rebalance_;
    std::uint32_t faults_ = 0;
};

MemberPhase draw_steady_phase(Episode& episode) {
    return episode.one_of(
        {MemberPhase::any, MemberPhase::any, MemberPhase::handling, MemberPhase::committing});
}

void restart_member(Episode& episode) {
    std::string_view const kind = episode.one_of({"member_crash", "member_leave"});
    episode.strike_member(kind, draw_steady_phase(episode));
}

void make_zombie(Episode& episode) {
    Element& stall = episode.strike_member("member_stall", draw_steady_phase(episode));
    stall.set(arg::part,
              episode.one_of({StallPart::process, StallPart::process, StallPart::handling}));
    stall.set(arg::replaced, episode.one_in(3));
}

/// Begins a rebalance, and strikes a member or the coordinator in the middle of it.
void disturb_rebalance(Episode& episode) {
    std::string_view const cause = episode.one_of({"member_leave", "member_resubscribe"});
    episode.strike_member(cause).lasts = episode.draw_moment();
    if (episode.one_in(4)) {
        std::string_view const event = episode.one_of({"member_joining", "member_assigned"});
        episode.await(episode.strike_coordinator(), event);
        return;
    }
    std::string_view const kind =
        episode.one_of({"member_crash", "member_crash", "member_leave", "member_stall",
                        "member_stall", "member_resubscribe"});
    Element& element =
        episode.strike_member(kind, episode.one_of({MemberPhase::joining, MemberPhase::syncing}));
    if (kind == "member_stall" && element[arg::phase] == MemberPhase::joining) {
        element.set(arg::part,
                    episode.one_of({StallPart::process, StallPart::sync, StallPart::sync}));
    }
    if (kind == "member_crash" && episode.one_in(2)) {
        element.lasts = episode.draw_moment();  // a static member returns within its session
    }
}

/// A rebalance is over in a few round trips, so little else happens during one. Here slow members
/// hold one of its two phases open, while others come and go.
void hold_rebalance(Episode& episode) {
    bool const holds_sync = !episode.one_in(3);
    Element& stall = holds_sync && episode.one_in(2)
                         ? episode.strike_members("member_stall", episode.draw_absence())
                         : episode.strike_member("member_stall");
    stall.set(arg::part, holds_sync ? StallPart::sync : StallPart::handling);
    episode.strike_member(episode.one_of({"member_leave", "member_resubscribe"})).lasts =
        episode.draw_moment();
    for (int left = episode.one_of({1, 2, 4}); left > 0; --left) {
        episode.wait(episode.draw_moment());
        if (episode.one_in(4)) {
            episode.administer(GroupAction::any);
        } else {
            episode
                .strike_member(episode.one_of({"member_crash", "member_leave"}),
                               holds_sync ? MemberPhase::syncing : MemberPhase::joining)
                .lasts = episode.draw_moment();
        }
    }
}

void isolate_member(Episode& episode) {
    if (episode.one_in(2)) {
        episode.cut_member_off();
    } else {
        episode.break_connections();
    }
}

void administer(Episode& episode) {
    episode.administer(GroupAction::any);
    // The monitor lists and describes groups anyway, but sends nothing wrong.
    episode.administer(GroupAction::wrong_join);
    episode.administer(GroupAction::wrong_join);
}

/// Empties a group, because a coordinator deletes a group or sets its offsets only then. The
/// administrator's requests may overlap, and a failover may follow before the members return.
void empty_group(Episode& episode) {
    std::string_view const kind =
        episode.one_of({"member_leave", "member_leave", "member_crash", "member_stall"});
    // The coordinator waits out the session of a member that does not leave, or that is static.
    bool const is_quick = kind == "member_leave" && !episode.one_in(3);
    Duration const until_empty =
        episode.draw_moment() + (is_quick ? Duration{} : episode.session());
    Duration const until_failover = episode.draw_moment();
    Duration const rest = episode.draw_moment();
    episode.strike_members(kind, until_empty + until_failover + rest + episode.session() / 4);
    episode.wait(until_empty + episode.session() / 8);
    for (int left = episode.one_of({1, 2, 4}); left > 0; --left) {
        episode.administer(episode.one_of({GroupAction::delete_group, GroupAction::delete_group,
                                           GroupAction::set_offsets, GroupAction::set_offsets,
                                           GroupAction::wrong_join}));
        episode.wait(episode.one_in(2) ? Duration{} : episode.draw_moment() / 10);
    }
    episode.wait(episode.one_in(3) ? Duration{} : until_failover);
    if (!episode.one_in(3)) {
        episode.strike_coordinator();
    }
}

/// Leaves a group without members for some sessions, so that its offsets can expire. Meanwhile an
/// administrator commits, as a consumer without a generation would, and coordinators fail.
void abandon_group(Episode& episode) {
    int const sessions = episode.one_of({2, 3, 5});
    episode.strike_members(episode.one_of({"member_leave", "member_crash"}),
                           episode.session() * sessions);
    for (int left = sessions * 2; left > 0; --left) {
        episode.wait(episode.session() / 4 + episode.draw_moment());
        if (episode.one_in(3)) {
            episode.administer(GroupAction::set_offsets);
        } else if (episode.one_in(3)) {
            episode.strike_coordinator();
        }
    }
}

/// Strikes the coordinator, often right after it has acknowledged a commit. A member may restart
/// then, so that it asks the next coordinator for the offsets.
void fail_over(Episode& episode) {
    Element& element = episode.strike_coordinator();
    if (episode.one_in(2)) {
        episode.await(element, "offsets_committed");
    }
    if (episode.one_in(2)) {
        episode.wait(episode.draw_moment());
        episode.strike_member("member_crash").lasts = episode.draw_moment();
    }
}

struct EpisodeClass {
    std::string_view name;
    std::uint32_t on_percent;  // probability that a seed enables the class
    std::int64_t every;        // the mean interval, in longest election timeouts
    void (*draw)(Episode&);
};

constexpr std::array episode_classes = {
    EpisodeClass{"restart", 70, 8, restart_member},
    EpisodeClass{"zombie", 70, 8, make_zombie},
    EpisodeClass{"rebalance", 70, 8, disturb_rebalance},
    EpisodeClass{"held_rebalance", 60, 10, hold_rebalance},
    EpisodeClass{"isolation", 50, 10, isolate_member},
    EpisodeClass{"admin", 60, 4, administer},
    EpisodeClass{"empty", 60, 20, empty_group},
    EpisodeClass{"failover", 70, 10, fail_over},
    EpisodeClass{"abandoned", 30, 40, abandon_group},
};

/// Draws the times at which the episodes of a class begin: at least one.
std::vector<Duration> draw_times(broker::Random& random, std::span<const Window> windows,
                                 Duration mean) {
    constexpr std::size_t at_most = 200;
    auto const gap = [&] {
        return shortest_fault_gap +
               Duration{random.exponential(mean.nanoseconds(), mean.nanoseconds() * 10)};
    };
    std::vector<Duration> times;
    for (const Window& window : windows) {
        for (Duration at = window.begin + gap(); at < window.end && times.size() < at_most;
             at += gap()) {
            times.push_back(at);
        }
    }
    if (times.empty()) {
        const Window& window = windows[random.below(windows.size())];
        times.push_back(window.begin + random.between(Duration{}, (window.end - window.begin) / 2));
    }
    return times;
}

}  // namespace

void draw_group_swarm(Draws& draws, std::span<const Window> windows, const FaultPhase& phase,
                      std::int64_t pace, std::vector<Element>& plan) {
    constexpr std::int64_t pace_max = 400;  // an episode needs about a session
    std::vector<Element> drawn;
    for (const EpisodeClass& row : episode_classes) {
        std::string const at = fmt::format("/faults/swarm/groups/{}", row.name);
        broker::Random random = draws.stream(at);
        if (random.below(100) >= row.on_percent) {
            continue;
        }
        std::int64_t const own_pace =
            pace > 100 ? random.log_uniform(100, std::min(pace, pace_max)) : 100;
        Duration const mean = phase.timeout * row.every * random.log_uniform(50, 200) / own_pace;
        draws.remember(at + "/every", write_duration(mean.nanoseconds()));
        std::size_t number = 0;
        for (Duration const begin : draw_times(random, windows, mean)) {
            Episode episode{random, phase, fmt::format("{}{}", row.name, ++number), begin, drawn};
            row.draw(episode);
        }
    }
    for (Element& element : drawn) {
        if (element.trigger.earliest() < phase.end) {
            plan.push_back(std::move(element));
        }
    }
}

}  // namespace brokersim
