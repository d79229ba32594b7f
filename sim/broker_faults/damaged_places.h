// Common parts of all kinds of damage: places that can be damaged, the budget, and the restart that
// makes a broker read the damage.
#pragma once

#include "sim/broker_faults/broker_faults.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <span>
#include <vector>

namespace brokersim {

/// Bytes of a file that are to be damaged.
struct Spot {
    std::uint32_t inode = 0;
    std::uint64_t offset = 0;
    std::uint64_t length = 0;
};

/// The bytes of a file at this place, as far as the file reaches.
inline ByteSpan part_of(ByteSpan file, const Spot& spot) {
    std::uint64_t const begin = std::min<std::uint64_t>(spot.offset, file.size());
    return file.subspan(begin, std::min<std::uint64_t>(spot.length, file.size() - begin));
}
/// The durable bytes of the spot.
Bytes bytes_at(const FaultScene& scene, std::uint32_t host, const Spot& spot);

/// All spots of one kind on the host's disk, over all partitions.
std::vector<Spot> spots_of(const FaultScene& scene, std::uint32_t host, DamageAt where);
/// Draws a spot of one kind; nothing if the disk has none. `any` first draws the kind among
/// `usual`, and stores it in `where`. A fault that may miss also draws `anywhere`, index and mark,
/// which a start need not read.
std::optional<Spot> draw_spot(FaultScene& scene, std::uint32_t host, DamageAt& where,
                              std::span<const DamageAt> usual);
/// The same for a fault that has no argument for the kind.
inline std::optional<Spot> draw_spot(FaultScene& scene, std::uint32_t host,
                                     std::initializer_list<DamageAt> usual) {
    DamageAt where = DamageAt::any;
    return draw_spot(scene, host, where, usual);
}

/// Base of the faults that must stay within the damage budget. A refused fault retries for a while,
/// because the number of replicas that hold an entry changes with every append. A random fault also
/// waits for something to damage, and draws another broker each time if its target is `one`.
class BudgetedDamage : public ActiveFault {
public:
    [[nodiscard]] std::optional<Duration> look_again(const FaultScene& scene) override {
        constexpr std::uint32_t scripted_tries = 40;
        constexpr std::uint32_t random_tries = 80;
        bool const drawn = is_by_chance(scene.element);
        bool const waits = drawn || !scene.refusal.empty();
        if (!waits || ++tried_ >= (drawn ? random_tries : scripted_tries)) {
            return std::nullopt;
        }
        if (drawn && scene.element.target.kind == TargetKind::one) {
            scene.hosts = scene.targets.hosts(scene.element.target);
        }
        return Duration{scene.random.between(1'000'000, 50'000'000)};
    }

protected:
    static bool allowed(FaultScene& scene, std::uint32_t host, DamageClass damage) {
        BudgetAnswer const answer = scene.damage->ask_budget(host, damage, scene.element.id);
        if (!answer.allowed) {
            scene.refusal = answer.why;
        }
        return answer.allowed;
    }
    /// Asks the damage budget about silent damage that begins with a power loss, without recording
    /// it; empty if the damage is forbidden. The caller must pass the answer to struck() once the
    /// damage is done.
    static std::optional<BudgetAnswer> before_power_loss(FaultScene& scene, std::uint32_t host) {
        BudgetAnswer answer = scene.damage->peek_budget(host, DamageClass::silent);
        if (answer.allowed || (scene.damage->may_exceed_budget() && !answer.always)) {
            return answer;
        }
        scene.refusal = answer.why;
        return std::nullopt;
    }
    static void struck(FaultScene& scene, std::uint32_t host, const BudgetAnswer& answer) {
        if (!answer.allowed) {
            scene.damage->pass_budget(host, DamageClass::silent, scene.element.id, answer.why);
        }
    }
    /// Narrows scene.hosts to the hosts that the fault has damaged. Returns whether there are any.
    static bool keep_damaged_hosts(FaultScene& scene, const std::vector<std::uint32_t>& hosts) {
        if (!hosts.empty()) {
            scene.refused_in_part = !scene.refusal.empty();
            scene.hosts = hosts;
        }
        return !hosts.empty();
    }

private:
    std::uint32_t tried_ = 0;
};

/// Takes hosts down, damages their disks, and starts them a while later.
class StagedDamage : public BudgetedDamage {
public:
    void on_stage(FaultScene& scene) override {
        for (std::uint32_t const host : struck_) {
            scene.restart(host);
        }
        has_restarted_ = true;
    }
    /// Restarts the damaged hosts if they are still down, because FaultEngine calls no on_stage()
    /// after end().
    bool end(FaultScene& scene) override {
        if (scene.running && !has_restarted_) {
            StagedDamage::on_stage(scene);
        }
        return true;
    }

protected:
    /// Schedules the next stage, for example a restart.
    static void next_stage(const FaultScene& scene) {
        scene.stage_in(Duration{scene.random.between(1'000'000, 200'000'000)});
    }
    /// Schedules the restart of the damaged hosts. Returns whether there are any.
    bool stage_start(FaultScene& scene) const {
        if (!keep_damaged_hosts(scene, struck_)) {
            return false;
        }
        next_stage(scene);
        return true;
    }

    std::vector<std::uint32_t> struck_;

private:
    bool has_restarted_ = false;
};

/// Damages the disk of each host and restarts its broker, so that the broker reads the damage. With
/// while_up the restart comes later, and only if the running broker has not read the damage by
/// then.
class DamageWithRestart : public StagedDamage {
public:
    bool begin(FaultScene& scene) override {
        for (std::uint32_t const host : scene.hosts) {
            if (strike(scene, host)) {
                struck_.push_back(host);
                if (!scene.element.while_up) {
                    scene.processes.crash(host, CrashKind::process);
                } else if (damages_media()) {
                    serving_.push_back(host);
                }
            }
        }
        if (scene.element.while_up && keep_damaged_hosts(scene, struck_)) {
            constexpr std::int64_t longest_ns = 2'000'000'000;
            scene.stage_in(Duration{scene.random.between(1'000'000, longest_ns)});
            return true;
        }
        return stage_start(scene);
    }
    void on_stage(FaultScene& scene) override {
        bool restarts = false;
        bool waits = false;
        for (std::uint32_t const host : struck_) {
            bool const unmet = scene.disks.disk(host).faults().damage.chances(scene.index) == 0;
            if (!scene.element.while_up || !unmet) {
                continue;
            }
            if ((!scene.allowed && scene.cluster.is_up(host)) || must_delay_restart(scene, host)) {
                waits = true;
            } else if (scene.processes.crash(host, CrashKind::process)) {
                restarts = true;
            }
        }
        if (restarts) {
            next_stage(scene);
        } else if (waits) {
            scene.stage_in(Duration{scene.random.between(1'000'000, 50'000'000)});
        } else {
            StagedDamage::on_stage(scene);
        }
    }
    /// Asks the damage budget again, because the broker may have acknowledged more entries since
    /// its disk was damaged, and will read the damage at its next start. Undoes damage that is no
    /// longer allowed.
    void on_host_down(const FaultScene& scene, std::uint32_t host) override {
        if (std::erase(serving_, host) == 0) {
            return;
        }
        BudgetAnswer const answer = scene.damage->peek_budget(host, DamageClass::detectable);
        if (answer.allowed) {
            return;
        }
        if (scene.damage->may_exceed_budget() && !answer.always) {
            scene.damage->pass_budget(host, DamageClass::detectable, scene.element.id, answer.why);
        } else {
            scene.disks.disk(host).faults().damage.lift(scene.index);
        }
    }
    /// The end of its duration, or a `heal`, means that an operator has repaired the disk.
    /// Otherwise, if the heal phase begins before the broker has read the damage, a restart makes
    /// it read the damage now. The final readers must not be the first to find it: no broker is
    /// restarted by then.
    bool end(FaultScene& scene) override {
        if (scene.element.lasts || scene.running) {
            for (std::uint32_t const host : struck_) {
                scene.disks.disk(host).faults().damage.lift(scene.index);
                scene.damage->repair(host);
                scene.restart(host);
            }
        } else if (scene.element.while_up) {
            for (std::uint32_t const host : struck_) {
                if (scene.disks.disk(host).faults().damage.chances(scene.index) == 0) {
                    scene.processes.crash(host, CrashKind::process);
                }
            }
        }
        return true;
    }
    [[nodiscard]] std::uint64_t chances(const FaultScene& scene) const override {
        std::uint64_t sum = 0;
        for (std::uint32_t const host : struck_) {
            sum += scene.disks.disk(host).faults().damage.chances(scene.index);
        }
        return sum;
    }
    [[nodiscard]] bool had_chance(const Element& element, std::uint64_t chances) const override {
        (void)element;
        return chances > 0;
    }

private:
    /// Whether the damage now exceeds the budget, because the broker has just acknowledged an entry
    /// that too few others hold. The restart then waits, for a limited time.
    bool must_delay_restart(const FaultScene& scene, std::uint32_t host) {
        constexpr std::uint32_t waits_max = 40;
        bool const serves = std::find(serving_.begin(), serving_.end(), host) != serving_.end();
        return serves && !scene.damage->may_exceed_budget() &&
               !scene.damage->peek_budget(host, DamageClass::detectable).allowed &&
               ++waited_ <= waits_max;
    }

    std::vector<std::uint32_t> serving_;  // hosts that were damaged and have not restarted since
    std::uint32_t waited_ = 0;

    /// Whether the damage is persistent. If not, the budget does not apply.
    [[nodiscard]] virtual bool damages_media() const { return true; }
    /// Damages the host's disk. Returns whether it did.
    virtual bool strike(FaultScene& scene, std::uint32_t host) = 0;
};

// The next two factories are defined in empty_disk.cpp.
std::unique_ptr<ActiveFault> make_wipe();
std::unique_ptr<ActiveFault> make_replace();
// The next two factories are defined in lost_file.cpp.
std::unique_ptr<ActiveFault> make_lost_file();
std::unique_ptr<ActiveFault> make_cut_file();
// The next two factories are defined in old_bytes.cpp.
std::unique_ptr<ActiveFault> make_lost_write();
std::unique_ptr<ActiveFault> make_stale_read();

}  // namespace brokersim
