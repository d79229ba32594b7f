// Faults that take a whole disk back in time, or empty it. No broker can notice the former
// (DamageClass::silent).
#include "faults/kinds/damage.h"

#include <algorithm>

namespace brokersim {
namespace arg {

constexpr Argument<bool> then_power{"then_power",
                                    "whether the broker loses power when the fault ends"};
constexpr Argument<bool> keeps_identity{
    "keeps_identity",
    "whether the empty disk keeps the identity of the old one; needs limits.unsafe_wipe"};

}  // namespace arg

namespace {

/// For a while, syncs report success without writing. When power fails, then or later, a random
/// part of the falsely synced data is lost, if the damage budget allows that; otherwise all of it
/// becomes durable.
class LostSync final : public ActiveFault {
public:
    bool begin(FaultScene& scene) override {
        for (std::uint32_t const host : scene.hosts) {
            VirtualDisk& disk = scene.disks.disk(host);
            disk.faults().lies.begin(scene.index);
            synced_before_.push_back(disk.faults().lies.synced_writes());
        }
        return !scene.hosts.empty();
    }
    bool end(FaultScene& scene) override {
        if (down_) {
            for (std::uint32_t const host : scene.hosts) {
                scene.restart(host);
            }
            return true;
        }
        bool const fails = scene.running && scene[arg::then_power] && scene.allowed;
        if (scene.running && scene[arg::then_power] && !scene.allowed) {
            scene.refuse_power_loss();
        }
        if (fails && is_by_chance(scene.element) && tried_ < tries && !would_lose_data(scene)) {
            scene.stage_in(short_wait(scene));
            return false;
        }
        for (std::uint32_t const host : scene.hosts) {
            scene.disks.disk(host).faults().lies.stop(scene.index);
            if (fails) {
                scene.processes.crash(host, CrashKind::power);
            }
        }
        if (!fails) {
            return true;
        }
        met_ = chances(scene);
        down_ = true;
        scene.end_in(Duration{scene.random.between(1'000'000, 500'000'000)});
        return false;
    }
    /// Runs after the fault's duration is over, and waits until a power loss would lose data.
    void on_stage(FaultScene& scene) override {
        if (++tried_ < tries && !would_lose_data(scene)) {
            scene.stage_in(short_wait(scene));
        } else {
            scene.end_in(Duration{});
        }
    }
    /// The number of hosts at which a power loss could have lost data that this fault falsely
    /// reported as synced.
    [[nodiscard]] std::uint64_t chances(const FaultScene& scene) const override {
        if (down_) {
            return met_;  // the count is final, because syncs have stopped lying
        }
        std::uint64_t sum = 0;
        for (std::size_t i = 0; i < synced_before_.size(); ++i) {
            sum += scene.disks.disk(scene.hosts[i]).faults().lies.lossy_up_to() > synced_before_[i]
                       ? 1U
                       : 0U;
        }
        return sum;
    }

private:
    static constexpr std::uint32_t tries = 160;

    /// Whether a power loss may now lose data that a sync falsely reported as durable.
    bool would_lose_data(FaultScene& scene) const {
        for (std::size_t i = 0; i < synced_before_.size(); ++i) {
            std::uint32_t const host = scene.hosts[i];
            bool const lied =
                scene.disks.disk(host).faults().lies.synced_writes() > synced_before_[i];
            BudgetAnswer answer = lied ? scene.damage->peek_budget(host, DamageClass::silent)
                                       : BudgetAnswer{false, "nothing was synced meanwhile"};
            if (answer.allowed) {
                return true;
            }
            scene.refusal = std::move(answer.why);
        }
        return false;
    }

    // For each of scene.hosts: synced writes when the fault began.
    std::vector<std::uint64_t> synced_before_;
    std::uint64_t met_ = 0;
    std::uint32_t tried_ = 0;
    bool down_ = false;
};

/// Takes an image of the whole disk when the fault begins, and restores the image when the fault
/// ends. The broker's term and vote must not have changed, and a quorum of other brokers must hold
/// every entry that is lost.
class StaleImage final : public BudgetedDamage {
public:
    bool begin(FaultScene& scene) override {
        if (scene.hosts.size() != 1 || !scene.cluster.is_up(scene.hosts.front())) {
            return false;
        }
        take(scene);
        return true;
    }
    bool end(FaultScene& scene) override {
        over_ = over_ || !scene.running || proceed(scene);
        if (over_) {
            image_ = {};  // the image would keep deleted files in memory
        }
        return over_;
    }
    void on_stage(FaultScene& scene) override {
        over_ = proceed(scene);
        if (over_) {
            scene.end_in(Duration{});
        }
    }

private:
    static constexpr std::uint32_t retakes = 20;
    // How often the fault checks whether restoring the image would lose data within the damage
    // budget.
    static constexpr std::uint32_t waits = 200;

    /// Restores the disk image if the damage budget allows it. Returns whether the fault is over;
    /// if not, the fault tries again later.
    bool proceed(FaultScene& scene) {
        std::uint32_t const host = scene.hosts.front();
        if (states_of(scene) != states_ || scene.cluster.member(host) != member_) {
            // The term or vote has changed since the image was taken, and no broker may forget
            // either. Nor may a replaced disk return. So take a new image and try again later.
            take(scene);
            scene.stage_in(scene.element.lasts.value_or(Duration{50'000'000}));
            return ++retaken_ == retakes;
        }
        bool const changed = !scene.disks.disk(host).files().matches_image(image_);
        std::optional<BudgetAnswer> const answer =
            changed && scene.allowed ? before_power_loss(scene, host) : std::nullopt;
        if (!answer) {
            scene.stage_in(short_wait(scene));
            if (!scene.allowed) {
                scene.refusal = "max_down or keep_quorum did not let its broker restart";
            }
            return scene.allowed && ++waited_ == waits;
        }
        // Check the term and vote again after the power loss: a vote in flight may have become
        // durable.
        scene.processes.crash(host, CrashKind::power);
        if (states_of(scene) == states_) {
            struck(scene, host, *answer);
            scene.damage->replace_disk(host, image_, false);
            scene.effective = true;
        }
        scene.restart(host);
        return true;
    }
    void take(const FaultScene& scene) {
        image_ = scene.disks.disk(scene.hosts.front()).files().image();
        states_ = states_of(scene);
        member_ = scene.cluster.member(scene.hosts.front());
    }
    static std::vector<broker::HardState> states_of(const FaultScene& scene) {
        std::vector<broker::HardState> states;
        states.reserve(scene.cluster.partitions());
        for (std::uint32_t number = 0; number < scene.cluster.partitions(); ++number) {
            states.push_back(scene.damage->stored(scene.hosts.front(), number).state);
        }
        return states;
    }

    DiskImage image_;
    std::vector<broker::HardState> states_;
    broker::Member member_;
    std::uint32_t retaken_ = 0;
    std::uint32_t waited_ = 0;
    bool over_ = false;
};

/// A script may also name a broker that is down, as after the death of its disk.
bool may_swap_disk(const FaultScene& scene, std::uint32_t host) {
    return scene.cluster.is_running(host) || !is_by_chance(scene.element);
}

void start_on_empty_disk(const FaultScene& scene, std::uint32_t host, bool new_identity) {
    if (!scene.cluster.is_running(host)) {
        scene.downtimes.end_of_host(host);
    }
    scene.damage->replace_disk(host, {}, new_identity);
    scene.restart(host);
}

/// A disk that keeps its identity starts with --new-cluster. The peers that have met the former
/// one ignore it, so after a while the operator does what their logs say, and replaces it.
class Wipe final : public BudgetedDamage {
public:
    bool begin(FaultScene& scene) override {
        bool const keeps = scene[arg::keeps_identity];
        DamageClass const damage = keeps ? DamageClass::amnesia : DamageClass::detectable;
        Hosts wiped;
        for (std::uint32_t const host : scene.hosts) {
            if (may_swap_disk(scene, host) && may_damage(scene, host, damage)) {
                start_on_empty_disk(scene, host, !keeps);
                wiped.push_back(host);
            }
        }
        scene.effective = keep_damaged_hosts(scene, wiped);
        if (keeps && scene.effective) {
            for (std::uint32_t const host : wiped) {
                impostors_.push_back(scene.cluster.member(host));
            }
            wait(scene);
        }
        return scene.effective;
    }
    void on_stage(FaultScene& scene) override {
        replace_impostors(scene);
        if (impostors_.empty()) {
            scene.end_in(Duration{});
        } else {
            wait(scene);
        }
    }
    bool end(FaultScene& scene) override {
        replace_impostors(scene);
        return true;
    }
    [[nodiscard]] bool lasting() const override { return !impostors_.empty(); }

private:
    static void wait(const FaultScene& scene) {
        scene.stage_in(Duration{scene.random.between(100'000'000, 2'000'000'000)});
    }

    void replace_impostors(const FaultScene& scene) {
        std::erase_if(impostors_, [&](const broker::Member& impostor) {
            std::uint32_t const host = impostor.id.value() - 1;
            if (scene.cluster.member(host) != impostor) {
                return true;
            }
            // Peers that had never met the former disk may rely on this one by now.
            if (holds_entries(scene, host) &&
                !scene.damage->peek_budget(host, DamageClass::detectable).allowed) {
                return false;
            }
            scene.damage->replace_disk(host, {}, true);
            scene.restart(host);
            return true;
        });
    }

    static bool holds_entries(const FaultScene& scene, std::uint32_t host) {
        return std::ranges::any_of(scene.topics.existing_partitions(), [&](std::uint32_t number) {
            return scene.damage->stored(host, number).has_written;
        });
    }

    std::vector<broker::Member> impostors_;
};

/// Gives a broker an empty disk. The fault lasts until no partition has the old disk as a member.
class Replace final : public BudgetedDamage {
public:
    bool begin(FaultScene& scene) override {
        for (std::uint32_t const host : scene.hosts) {
            if (may_swap_disk(scene, host) && is_member(scene, host) && may_damage(scene, host)) {
                start_on_empty_disk(scene, host, true);
                replaced_.push_back(host);
            }
        }
        if (!replaced_.empty()) {
            scene.stage_in(poll_interval);
        }
        scene.effective = keep_damaged_hosts(scene, replaced_);
        return scene.effective;
    }
    void on_stage(FaultScene& scene) override {
        bool over = true;
        for (std::uint32_t const host : replaced_) {
            for (std::uint32_t const number : scene.topics.existing_partitions()) {
                over = is_back(scene, host, number) && over;
            }
        }
        if (over) {
            scene.end_in(Duration{});
        } else {
            scene.stage_in(poll_interval);
        }
    }

private:
    static constexpr Duration poll_interval{20'000'000};

    /// Whether the broker is a member of any partition.
    static bool is_member(const FaultScene& scene, std::uint32_t host) {
        for (std::uint32_t number = 0; number < scene.cluster.partitions(); ++number) {
            std::optional<PartitionView> const view = scene.cluster.partition_view(number);
            if (view && view->members.contains(scene.cluster.member(host))) {
                return true;
            }
        }
        return false;
    }

    /// Whether the partition's configuration no longer names the old disk. The broker requests that
    /// change itself.
    static bool is_back(const FaultScene& scene, std::uint32_t host, std::uint32_t partition) {
        std::optional<PartitionView> const view = scene.cluster.partition_view(partition);
        if (!view || view->members.joint()) {
            return false;
        }
        broker::Member const self = scene.cluster.member(host);
        std::vector<broker::Member> const members = view->members.all();
        return std::none_of(members.begin(), members.end(), [&](const broker::Member& member) {
            return member.id == self.id && member.disk != self.disk;
        });
    }

    std::vector<std::uint32_t> replaced_;
};

void check_lost_fsync(WrittenFault& fault) {
    if (fault[arg::then_power] && !fault.ends()) {
        fault.warn("/args/then_power", "power never fails: this fault does not end",
                   R"(add "for")");
    }
}

void check_stale_image(WrittenFault& fault) {
    const ScriptElement& element = fault.element;
    Duration const age = fault[arg::age];
    if (age == Duration{} && !fault.ends()) {
        fault.warn("", "the image is never restored: this fault does not end",
                   R"(add "for" or args.age)");
    } else if (age > Duration{} && fault.written("", "for")) {
        fault.warn("/for", R"("for" has no effect beside args.age)", "remove one of them");
    }
    for (const Target& target : fault.targets) {
        if (target.kind == TargetKind::followers || target.kind == TargetKind::voters ||
            fewest_matched(fault.m, target) > 1) {
            fault.warn("/target", "stale_image has no effect on several brokers at once",
                       "use one fault for each broker");
        }
    }
    if (fault.random == nullptr && element.trigger.kind == Trigger::Kind::at &&
        element.drawn.empty() && age > element.trigger.at) {
        fault.warn("/args/age", "the image is younger: none precedes the run phase",
                   R"(choose a later "at")");
    }
}

void check_wipe(WrittenFault& fault) {
    if (fault[arg::keeps_identity] && !fault.m.scenario.faults.limits.unsafe_wipe &&
        !fault.element.may_miss && fault.m.good({fault.at, "/faults/limits"})) {
        fault.m.error(fault.at + "/args/keeps_identity", "SCN221",
                      "a wiped disk that keeps its identity needs limits.unsafe_wipe");
    }
}

}  // namespace

std::vector<FaultType> rollback_kinds() {
    using enum Trait;
    return {
        {.name = "lost_fsync",
         .text = "syncs report success and store nothing; a power loss may reveal it",
         .traits = {lasts, damage, spares_media, false_syncs},
         .args = {arg::then_power},
         .make = make<LostSync>(),
         .impact = Impact::after_chances,
         .swarm = {45, 60, 2, 50},
         // Without a power loss of its own, only an unrelated one reveals the fault.
         .draw = [](SwarmDraw& d) { d.set(arg::then_power, !d.one_in(4)); },
         .check = check_lost_fsync},
        {.name = "stale_image",
         .text = "a machine restarts with an older image of its disk",
         .traits = {lasts, damage},
         .args = {arg::age},
         .make = make<StaleImage>(),
         // The budget may forbid the restore, which is known only at the end.
         .impact = Impact::uncertain,
         .swarm = {45, 60, 2, 30},
         .check = check_stale_image},
        {.name = "wipe",
         .text = "a machine restarts with an empty disk and a new identity",
         .traits = {damage, changes_voters},
         .args = {arg::keeps_identity},
         .make = make<Wipe>(),
         .swarm = {15, 150},
         .draw =
             [](SwarmDraw& d) { d.set(arg::keeps_identity, d.one_in(2) && d.phase.unsafe_wipe); },
         .check = check_wipe},
        {.name = "replace",
         .text = "a machine gets a new disk, and its broker joins as a voter again",
         .traits = {damage, changes_voters},
         .make = make<Replace>(),
         .swarm = {35, 70}},
    };
}

}  // namespace brokersim
