// FaultEngine: triggers the faults of a plan, applies the limits, and records the effects. The
// kinds of fault are in faults/kinds/.
#include "faults/engine/fault_engine.h"

#include "faults/engine/cut.h"
#include "sim/observer.h"

#include <fmt/core.h>

#include <algorithm>
#include <utility>

namespace brokersim {
namespace {

constexpr Duration role_poll_interval{10'000'000};  // retried for two election timeouts

/// The disk operations of a host that this trigger counts.
std::uint64_t io_count(const Trigger& trigger, const ClusterView& cluster, std::uint32_t host) {
    return trigger.on == ArmOn::io_done ? cluster.disk_completions(host)
                                        : cluster.disk_activity(host);
}

StepWatcher armed_watcher(std::uint32_t number, const Element& element) {
    StepWatcher watcher{.element = number};
    // A fault of members without `arm` looks after every step of a broker: each phase of a member
    // begins or ends with a request.
    bool const awaits_work =
        element.trigger.kind == Trigger::Kind::arm || element.kind->target != TargetUse::members;
    if (awaits_work && !element.trigger.counts_operations()) {
        watcher.waits_for = bit_of(element.trigger.on);
    }
    TargetKind const role = element.target.kind;
    if (role == TargetKind::leader) {
        watcher.leads = element.target.partition;
    } else if (role == TargetKind::follower || role == TargetKind::followers ||
               role == TargetKind::learner || role == TargetKind::lagging) {
        watcher.needs_leader = element.target.partition;
    }
    return watcher;
}

/// Whether the fault strikes members, and none that it may strike is in its phase now.
bool lacks_member(const Element& element, const MemberControl* members) {
    return element.kind->target == TargetUse::members && members != nullptr &&
           members->candidates(element.target, element[arg::phase]).empty();
}

/// Describes the limit that forbids taking `hosts` down; empty if none does. Hosts that another
/// fault may still stop (Downtimes::doomed()) count as down.
std::string exceeded_limit(const FaultLimits& limits, const FaultReach& reach,
                           const Downtimes& downtimes, FaultKind kind,
                           std::span<const std::uint32_t> hosts) {
    Downs const downs = kind->downs;
    if (downs == Downs::none || (!limits.keep_quorum && !limits.max_down)) {
        return "";
    }
    std::vector<std::uint32_t> doomed = downtimes.doomed();
    if (downs == Downs::all) {
        doomed.insert(doomed.end(), hosts.begin(), hosts.end());
    }
    // A rolling restart needs room within the limits for one more host to be down.
    std::uint32_t const next = downs == Downs::one_by_one ? 1 : 0;
    std::uint32_t const quorum = reach.cluster.brokers() / 2 + 1;
    if (limits.keep_quorum &&
        largest_group(reach.cluster, reach.network, doomed, {}) < quorum + next) {
        return "keep_quorum: no majority would be up and connected";
    }
    std::uint32_t down = next;
    for (std::uint32_t host = 0; host < reach.cluster.brokers(); ++host) {
        down += std::ranges::count(doomed, host) > 0 || !reach.cluster.is_up(host) ? 1U : 0U;
    }
    return !limits.max_down || down <= *limits.max_down
               ? ""
               : fmt::format("max_down: {} brokers would be down at a time", down);
}

}  // namespace

FaultEngine::FaultEngine(const RunConfig& config, Scheduler& scheduler, Trace& trace)
    : seed_{config.seed},
      limits_{config.limits},
      zones_{config.zones},
      scheduler_{scheduler},
      trace_{trace} {
    states_.reserve(config.plan.size());
    for (Element element : config.plan) {
        if (Duration const age = element[arg::age]; age > Duration{}) {
            // A stale_image fault with an `age` must take its disk image that long before its
            // trigger time. So it begins earlier, if the trigger is a fixed time.
            bool const timed = element.trigger.kind == Trigger::Kind::at;
            element.lasts = timed ? std::min(age, element.trigger.at) : age;
            element.trigger.at = timed ? element.trigger.at - *element.lasts : element.trigger.at;
        }
        auto const number = static_cast<std::uint32_t>(states_.size());
        ElementState& state = states_.emplace_back(std::move(element), seed_);
        if (state.element.trigger.kind == Trigger::Kind::when) {
            listen(state.element.trigger, state.random, Work{WorkKind::fault_fire, number, 0, 0});
        }
    }
}

void FaultEngine::begin() {
    began_ = scheduler_.now();
    running_ = true;
    for (std::uint32_t i = 0; i < states_.size(); ++i) {
        if (states_[i].element.trigger.kind != Trigger::Kind::when) {
            scheduler_.push(began_ + states_[i].element.trigger.at,
                            Work{WorkKind::fault_fire, i, 0, 0});
        }
    }
}

void FaultEngine::end(const std::vector<bool>& behind) {
    running_ = false;
    ended_ = scheduler_.now();
    watchers_.remove_armed();
    for (std::uint32_t i = 0; i < states_.size(); ++i) {
        ElementState& state = states_[i];
        if (state.active) {
            bool const stays = !behind.empty() && !state.hosts.empty() &&
                               std::all_of(state.hosts.begin(), state.hosts.end(),
                                           [&](std::uint32_t host) { return behind[host]; });
            finish(i, stays ? Told::no : Told::yes);
        }
        if (state.fate == ElementFate::scheduled) {
            state.fate = state.looks_since ? ElementFate::no_target : ElementFate::not_reached;
        }
        state.done = true;
    }
}

void FaultEngine::withdraw_random(std::size_t count) {
    for (std::uint32_t i = 0; i < std::min(count, states_.size()); ++i) {
        ElementState& state = states_[i];
        if (!state.element.scripted && state.fate == ElementFate::scheduled && !state.active) {
            watchers_.remove(i);
            state.fate = ElementFate::not_reached;
            state.done = true;
        }
    }
}

bool FaultEngine::is_done() const {
    return std::all_of(states_.begin(), states_.end(),
                       [](const ElementState& state) { return state.done; });
}

void FaultEngine::mark_effective(std::uint32_t element) {
    if (element >= states_.size() || states_[element].fate == ElementFate::effective) {
        return;
    }
    states_[element].fate = ElementFate::effective;
    states_[element].effective_at = scheduler_.now();
}

void FaultEngine::on_fire(std::uint32_t element) {
    ElementState& state = states_[element];
    if (!running_ || state.done) {
        return;
    }
    if (state.active) {
        FaultScene scene = scene_of(element);  // a later stage of an active fault
        state.fault->on_stage(scene);
        settle(scene);
        return;
    }
    // Some kinds of fault have no effect on an idle machine. A random fault of such a kind waits
    // for a write.
    bool const needs_work = state.element.kind->waits == Waits::always;
    if (state.element.trigger.kind == Trigger::Kind::arm ||
        (needs_work && is_by_chance(state.element)) ||
        lacks_member(state.element, reach_->members)) {
        state.io_before.clear();
        for (std::uint32_t host = 0; host < reach_->cluster.brokers(); ++host) {
            state.io_before.push_back(io_count(state.element.trigger, reach_->cluster, host));
        }
        watchers_.add(armed_watcher(element, state.element));
        for (std::uint32_t host = 0; host < reach_->cluster.brokers(); ++host) {
            look(host);
        }
        return;
    }
    trigger(element);
}

void FaultEngine::look(std::uint32_t host) {
    watchers_.for_each_concerned(reach_->cluster, host, [&](const StepWatcher& watcher) {
        if (!watcher.is_active) {
            return try_armed(watcher.element, host);
        }
        FaultScene scene = scene_of(watcher.element);
        states_[watcher.element].fault->on_step(scene, host);
        settle(scene);
        return true;
    });
}

bool FaultEngine::try_armed(std::uint32_t element, std::uint32_t host) {
    ElementState& state = states_[element];
    const Trigger& armed = state.element.trigger;
    if (armed.kind == Trigger::Kind::arm && !armed.awaits_at(scheduler_.now() - began_)) {
        return false;
    }
    if (armed.counts_operations() &&
        io_count(armed, reach_->cluster, host) < state.io_before[host] + armed.nth) {
        return false;
    }
    if (lacks_member(state.element, reach_->members)) {
        return false;
    }
    // Resolve the fault's target again on each attempt, because roles change. The target `one`
    // accepts any broker that has the awaited work in flight.
    const Target& target = state.element.target;
    bool const strikes_members =
        names_members(target) || state.element.kind->target == TargetUse::members;
    std::vector<std::uint32_t> hosts = target.kind == TargetKind::one || strikes_members
                                           ? std::vector{host}
                                           : finder(state.random, state.source).hosts(target);
    if (!std::ranges::contains(hosts, host)) {
        return false;
    }
    if (state.element.kind->target != TargetUse::none && !strikes_members) {
        state.hosts = std::move(hosts);
    }
    watchers_.remove(element);
    trigger(element);
    return true;
}

void FaultEngine::tell(std::string_view event, std::uint32_t host, std::uint64_t times,
                       std::string_view of, std::optional<std::uint32_t> partition) {
    if (!running_) {
        return;
    }
    for (Listener& listener : listeners_) {
        const Trigger& awaited = *listener.trigger;
        ElementState* const fault =
            listener.work.kind == WorkKind::fault_fire ? &states_[listener.work.target] : nullptr;
        if (listener.seen >= awaited.nth || (fault != nullptr && fault->done) ||
            awaited.event != event || awaited.partition != partition ||
            (!awaited.of.empty() && awaited.of != of) ||
            !awaited.awaits_at(scheduler_.now() - began_)) {
            continue;
        }
        std::optional<std::uint32_t> const source = source_of(awaited, host, of, *listener.random);
        listener.seen += source ? times : 0;
        if (listener.seen < awaited.nth) {
            continue;
        }
        if (fault != nullptr &&
            (!event.starts_with("fault_") || !resolved(std::string{of}).empty())) {
            fault->source = source;
        }
        scheduler_.push(scheduler_.now() + awaited.after, listener.work);
    }
}

std::optional<std::uint32_t> FaultEngine::source_of(const Trigger& trigger, std::uint32_t host,
                                                    std::string_view of, broker::Random& random) {
    if (!trigger.target) {
        return host;
    }
    std::vector<std::uint32_t> const wanted = finder(random).candidates(*trigger.target);
    std::vector<std::uint32_t> hosts{host};
    if (trigger.event.starts_with("fault_")) {
        hosts = resolved(std::string{of});
        if (hosts.empty()) {
            hosts = wanted;  // a fault without target hosts concerns all hosts
        }
    }
    auto const found = std::ranges::find_first_of(hosts, wanted);
    return found == hosts.end() ? std::nullopt : std::optional{*found};
}

void FaultEngine::trigger(std::uint32_t element) {
    ElementState& state = states_[element];
    const Element& what = state.element;
    if (what.kind->name == "heal") {
        state.fired_at = scheduler_.now();
        state.fate = ElementFate::fired;
        state.ended_at = state.fired_at;
        if (heal(what.text(arg::fault))) {
            mark_effective(element);
        }
        state.done = true;
        return;
    }
    // A link fault acts on the links of its target. With the target `all`, no hosts are resolved.
    TargetUse const use = what.kind->target;
    // Administrative requests resolve their own targets, from the state of the leader.
    bool const on_hosts = (use == TargetUse::brokers && !what.kind->has(Trait::asks_leader)) ||
                          (use == TargetUse::links && what.target.kind != TargetKind::all);
    if (use == TargetUse::none && what.kind->downs == Downs::all) {
        state.hosts = finder(state.random).draw_some(reach_->cluster.brokers());
    }
    if (on_hosts && state.hosts.empty()) {
        state.hosts = finder(state.random, state.source).hosts(what.target);
    }
    if (on_hosts && state.hosts.empty()) {
        // No broker has the role now, for example during an election. Try again soon.
        Time const now = scheduler_.now();
        state.unresolved_since = state.unresolved_since.value_or(now);
        if (now < *state.unresolved_since + reach_->cluster.largest_election_timeout() * 2) {
            scheduler_.push(now + role_poll_interval, Work{WorkKind::fault_fire, element, 0, 0});
            return;
        }
        state.fate = ElementFate::no_target;
        state.done = true;
        return;
    }
    std::string limit = exceeded_limit(limits_, *reach_, downtimes_, what.kind, state.hosts);
    if (!limit.empty()) {
        state.fate = ElementFate::refused;
        state.refusal = std::move(limit);
        state.done = true;
        return;
    }
    fire(element);
}

FaultScene FaultEngine::scene_of(std::uint32_t element) {
    ElementState& state = states_[element];
    bool const allowed =
        exceeded_limit(limits_, *reach_, downtimes_, state.element.kind, state.hosts).empty();
    return FaultScene{
        *reach_,      state.element, element, state.hosts, finder(state.random, state.source),
        state.random, downtimes_,    seed_,   state.name,  limits_.keep_quorum,
        allowed,      running_};
}

void FaultEngine::settle(const FaultScene& scene) {
    if (scene.effective) {
        mark_effective(scene.index);
    }
    if (!scene.refusal.empty()) {
        states_[scene.index].refusal = scene.refusal;
        states_[scene.index].refused_in_part |= scene.refused_in_part;
    }
}

void FaultEngine::fire(std::uint32_t element) {
    ElementState& state = states_[element];
    state.fired_at = scheduler_.now();
    bool const looks_again = state.fault != nullptr;
    if (!looks_again) {
        state.fault = state.element.kind->make();
        if (state.fault->watches_leaders()) {
            leader_watchers_.add(element);
        }
    }
    if (trace_.observer() != nullptr &&
        !looks_again) {  // report now, before the fault changes the brokers' roles
        trace_.observer()->on_fault(element, state, true);
    }
    FaultScene scene = scene_of(element);
    state.refusal.clear();
    // Mark the fault as active before it acts, because events that it causes at once may refer to
    // it.
    state.active = true;
    active_.add(element);
    if (BrokerVersion const version = scene.element[arg::version]; version != BrokerVersion::same) {
        for (std::uint32_t const host : scene.hosts) {
            reach_->processes.install(host, version);
        }
    }
    bool const acted = state.fault->begin(scene);
    settle(scene);
    if (!acted) {
        deactivate(element);
        Time const now = scheduler_.now();
        scene.waited = now - state.looks_since.value_or(now);
        scene.attempts = ++state.attempts;
        if (std::optional<Duration> const wait = state.fault->look_again(scene)) {
            // Back off, so that a fault that never finds anything to act on costs few events.
            constexpr std::int64_t share = 32;
            state.looks_since = state.looks_since.value_or(now);
            scene.stage_in(std::max(*wait, scene.waited / share));
            return;
        }
        state.refusal = scene.refusal;
        state.fate = state.refusal.empty() ? ElementFate::no_target : ElementFate::refused;
        end_at_once(element);
        return;
    }
    if (state.fate == ElementFate::scheduled) {
        state.fate = ElementFate::fired;
    }
    if (trace_.observer() != nullptr) {
        trace_.observer()->on_cut_off(element, state.fault->cut_off(scene));
    }
    state.chances_before = state.fault->chances(scene);
    if (state.fault->watches_steps()) {
        watchers_.add({.element = element, .is_active = true});
    }
    std::uint32_t const host = state.hosts.empty() ? 0 : state.hosts.front();
    tell("fault_started", host, 1, state.element.id);
    if (!state.fault->lasting()) {
        state.had_chance = state.fault->had_chance(state.element, 0);
        watchers_.remove(element);
        deactivate(element);
        end_at_once(element);
        tell("fault_ended", host, 1, state.element.id);
        active_.for_each([this](std::uint32_t i) {
            if (const ElementState& other = states_[i];
                other.active && !other.element.lasts &&
                other.fault->ends_with_restart(other.element) &&
                std::ranges::all_of(other.hosts,
                                    [this](auto one) { return reach_->cluster.is_up(one); })) {
                finish(i);
            }
        });
    } else if (state.element.lasts) {
        scene.end_in(*state.element.lasts);
    }
}

void FaultEngine::deactivate(std::uint32_t element) {
    states_[element].active = false;
    active_.remove(element);
}

void FaultEngine::end_at_once(std::uint32_t element) {
    states_[element].done = true;
    states_[element].ended_at = scheduler_.now();
    if (trace_.observer() != nullptr) {
        trace_.observer()->on_instant_fault(element);
    }
}

void FaultEngine::on_leader(std::uint32_t host, std::uint32_t partition) {
    elections_.resize(std::max<std::size_t>(elections_.size(), partition + 1));
    ++elections_[partition];
    ++all_elections_;
    // Only the latest leadership transfer gets credit for the new leader: a leader accepts a
    // transfer only after abandoning the previous one.
    std::optional<std::uint32_t> latest;
    leader_watchers_.for_each([&](std::uint32_t i) {
        if (states_[i].fate == ElementFate::effective) {
            leader_watchers_.remove(i);
        } else if (states_[i].fate == ElementFate::fired) {
            FaultScene scene = scene_of(i);
            states_[i].fault->on_leader(scene, host, partition);
            if (scene.effective && (!latest || states_[i].fired_at > states_[*latest].fired_at)) {
                latest = i;
            }
        }
    });
    if (latest) {
        mark_effective(*latest);
    }
}

void FaultEngine::on_end(std::uint32_t element) {
    if (running_ && states_[element].active) {
        finish(element);
    }
}

void FaultEngine::finish(std::uint32_t element, Told told) {
    ElementState& state = states_[element];
    bool const tells = told == Told::yes && trace_.observer() != nullptr;
    if (tells && !std::exchange(state.told_over, true)) {
        trace_.observer()->on_fault(element, state, false);
    }
    FaultScene scene = scene_of(element);
    std::uint64_t const chances = state.fault->chances(scene) - state.chances_before;
    bool const over = state.fault->end(scene);
    settle(scene);
    if (!over && running_) {
        return;
    }
    if (tells) {
        trace_.observer()->on_fault_over(element);
    }
    state.had_chance = state.fault->had_chance(state.element, chances);
    watchers_.remove(element);
    deactivate(element);
    state.done = true;
    state.ended_at = scheduler_.now();
    tell("fault_ended", state.hosts.empty() ? 0 : state.hosts.front(), 1, state.element.id);
}

void FaultEngine::on_host_down(std::uint32_t down) {
    active_.for_each([&](std::uint32_t i) {
        const ElementState& state = states_[i];
        if (std::ranges::find(state.hosts, down) != state.hosts.end()) {
            states_[i].fault->on_host_down(scene_of(i), down);
        }
        bool const over =
            state.active && state.fault->ends_with_hosts() &&
            std::none_of(state.hosts.begin(), state.hosts.end(),
                         [this](std::uint32_t host) { return reach_->cluster.is_up(host); });
        if (over) {
            finish(i);
        }
    });
}

bool FaultEngine::heal(std::string_view id) {
    bool ended = false;
    active_.for_each([&](std::uint32_t i) {
        // A heal without an id skips a stale_image fault with an `age`, because that fault does its
        // damage when it ends.
        if (id.empty() ? states_[i].element[arg::age] == Duration{} : states_[i].element.id == id) {
            states_[i].fault->skip_later_stages();
            finish(i);
            ended = true;
        }
    });
    return ended;
}

std::vector<std::uint32_t> FaultEngine::resolved(const std::string& id) const {
    for (const ElementState& state : states_) {
        if (state.element.id == id) {
            return state.hosts;
        }
    }
    return {};
}

}  // namespace brokersim
