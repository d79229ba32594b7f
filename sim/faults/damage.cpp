// Disks that store or return wrong data: bit_rot, sector_error, misdirected_write, read_flip,
// misdirected_read, lost_fsync, stale_image. damaged_places.h names the files of the other kinds.
//
// A broker reads its disk when it starts, so damage comes with a restart. Only places where
// recovery can tell damage from a torn tail are damaged (DamageClass::detectable). Loss that it
// cannot detect (DamageClass::silent) comes from lost_fsync and stale_image, within their own
// budget. Every fault, scripted or not, asks the budget first.
#include "broker_core/wal/hard_state.h"
#include "sim/faults/damaged_places.h"
#include "sim/oracle/disk_truth.h"

#include <algorithm>
#include <array>

namespace brokersim {
namespace {

using broker::ByteSpan;

/// A copy of the content with one to eight bits flipped; empty if the content is empty.
Bytes with_flipped_bits(FaultScene& scene, ByteSpan content) {
    Bytes shown{content.begin(), content.end()};
    if (shown.empty()) {
        return shown;
    }
    std::uint64_t const flips = 1 + scene.random.below(8);
    for (std::uint64_t i = 0; i < flips; ++i) {
        std::uint64_t const at = scene.random.below(shown.size());
        std::uint64_t const bit = scene.random.below(8);
        shown[at] ^= static_cast<std::byte>(1U << bit);
    }
    if (std::equal(content.begin(), content.end(), shown.begin())) {
        shown.front() ^= std::byte{1};  // the flips cancelled each other
    }
    return shown;
}

std::vector<Spot> spots_for(FaultScene& scene, std::uint32_t host) {
    if (scene.element.damage_at != DamageAt::any) {
        return spots_of(scene, host, scene.element.damage_at);
    }
    constexpr std::array all = {DamageAt::payload,    DamageAt::header,   DamageAt::segment,
                                DamageAt::hard_state, DamageAt::snapshot, DamageAt::length,
                                DamageAt::padding};
    std::uint64_t const first = scene.random.below(all.size());
    for (std::size_t i = 0; i < all.size(); ++i) {
        DamageAt const where = all[(first + i) % all.size()];
        std::vector<Spot> spots = spots_of(scene, host, where);
        if (!spots.empty()) {
            scene.element.damage_at = where;  // for reports
            return spots;
        }
    }
    return {};
}

/// The number of slots in a hard-state file: 2, or 4 if they are mirrored.
std::uint64_t slots_in(const FaultScene& scene, std::uint32_t host, std::uint32_t inode) {
    std::uint64_t const size = scene.disks.disk(host).files().durable_bytes(inode).size();
    return size > broker::wal::hard_state_mirror_offset ? 4 : 2;
}

class BitRot final : public DamageWithRestart {
    bool strike(FaultScene& scene, std::uint32_t host) override {
        std::vector<Spot> const spots = spots_for(scene, host);
        if (spots.empty()) {
            return false;
        }
        Spot spot = spots[scene.random.below(spots.size())];
        DiskDamage& damage = scene.disks.disk(host).faults().damage;
        if (scene.element.damage_at == DamageAt::hard_state &&
            slots_in(scene, host, spot.inode) > 2) {
            return strike_mirrored(scene, host, spot);
        }
        Bytes shown = with_flipped_bits(scene, bytes_at(scene, host, spot));
        if (shown.empty() || !allowed(scene, host, DamageClass::detectable)) {
            return false;
        }
        damage.show(scene.index, spot.inode, spot.offset, std::move(shown));
        if (scene.element.damage_at == DamageAt::hard_state) {
            // Damage both slots of the hard-state file. One bad slot looks like a torn update, and
            // the broker would simply use the intact slot.
            spot.offset += broker::wal::hard_state_slot_stride;
            Bytes other = with_flipped_bits(scene, bytes_at(scene, host, spot));
            if (!other.empty()) {
                damage.show(scene.index, spot.inode, spot.offset, std::move(other));
            }
        }
        return true;
    }

    /// Damages one of the four slot copies in a mirrored hard-state file, or all four. Damage to
    /// both copies of just one slot would look like a torn update.
    static bool strike_mirrored(FaultScene& scene, std::uint32_t host, Spot spot) {
        DiskDamage& damage = scene.disks.disk(host).faults().damage;
        if (!allowed(scene, host, DamageClass::detectable)) {
            return false;
        }
        std::uint64_t const slots = slots_in(scene, host, spot.inode);
        std::uint64_t const drawn = scene.random.below(slots + 1);
        bool const all = drawn == slots || damage.is_damaged(spot.inode);
        for (std::uint64_t slot = 0; slot < slots; ++slot) {
            spot.offset = slot * broker::wal::hard_state_slot_stride;
            if (all || slot == drawn) {
                damage.show(scene.index, spot.inode, spot.offset,
                            with_flipped_bits(scene, bytes_at(scene, host, spot)));
            }
        }
        return true;
    }
};

/// Moves a spot in a hard-state file to a random slot, because any slot may hold the newest vote.
/// Returns other spots unchanged.
Spot in_either_slot(FaultScene& scene, std::uint32_t host, Spot spot) {
    std::vector<Spot> const states = spots_of(scene, host, DamageAt::hard_state);
    if (std::ranges::count(states, spot.inode, &Spot::inode) > 0) {
        spot.offset += scene.random.below(slots_in(scene, host, spot.inode)) *
                       broker::wal::hard_state_slot_stride;
    }
    return spot;
}

class SectorError final : public DamageWithRestart {
    bool strike(FaultScene& scene, std::uint32_t host) override {
        std::vector<Spot> const spots = spots_for(scene, host);
        if (spots.empty() || !allowed(scene, host, DamageClass::detectable)) {
            return false;
        }
        constexpr std::uint64_t unit = 512;
        std::uint64_t const sector = scene.disks.disk(host).files().spec().sector;
        Spot const spot = in_either_slot(scene, host, spots[scene.random.below(spots.size())]);
        std::uint64_t const run = (1 + scene.random.below(8)) * unit;
        std::uint64_t const begin = spot.offset / sector * sector;
        scene.disks.disk(host).faults().damage.hide(scene.index, spot.inode, begin,
                                                    (run + sector - 1) / sector * sector);
        return true;
    }
};

/// A misdirected write: the header of one log frame lands on the header of another, and zeros stay
/// in its intended place. Recovery can detect the loss of either frame.
class MisdirectedWrite final : public DamageWithRestart {
    bool strike(FaultScene& scene, std::uint32_t host) override {
        std::vector<Spot> const spots = spots_of(scene, host, DamageAt::header);
        if (spots.size() < 2 || !allowed(scene, host, DamageClass::detectable)) {
            return false;
        }
        std::uint64_t const meant = scene.random.below(spots.size());
        std::uint64_t const other = scene.random.below(spots.size() - 1);
        std::uint64_t const met = other + (other >= meant ? 1 : 0);
        DiskDamage& damage = scene.disks.disk(host).faults().damage;
        ByteSpan const content = bytes_at(scene, host, spots[meant]);
        damage.show(scene.index, spots[met].inode, spots[met].offset,
                    Bytes{content.begin(), content.end()});
        damage.show(scene.index, spots[meant].inode, spots[meant].offset, Bytes(content.size()));
        return true;
    }
};

/// One read from the media returns wrong data. Any place may be chosen, because another read from
/// the media shows the right data.
class WrongReading final : public DamageWithRestart {
public:
    explicit WrongReading(FaultKind kind) : kind_{kind} {}

private:
    [[nodiscard]] bool damages_media() const override { return false; }
    bool strike(FaultScene& scene, std::uint32_t host) override {
        std::vector<Spot> spots;
        for (DamageAt const where : {DamageAt::payload, DamageAt::header, DamageAt::segment,
                                     DamageAt::hard_state, DamageAt::snapshot}) {
            std::vector<Spot> const some = spots_of(scene, host, where);
            spots.insert(spots.end(), some.begin(), some.end());
        }
        if (spots.size() < 2) {
            return false;
        }
        std::uint64_t const at = scene.random.below(spots.size());
        Spot const spot = in_either_slot(scene, host, spots[at]);
        ByteSpan const right = bytes_at(scene, host, spot);
        Bytes wrong;
        if (kind_ == FaultKind::read_flip) {
            wrong = with_flipped_bits(scene, right);
        } else {
            std::uint64_t const other = scene.random.below(spots.size() - 1);
            ByteSpan const from = bytes_at(scene, host, spots[other + (other >= at ? 1 : 0)]);
            wrong.assign(from.begin(), from.end());
            wrong.resize(right.size());
            if (std::equal(right.begin(), right.end(), wrong.begin())) {
                return false;
            }
        }
        if (wrong.empty()) {
            return false;
        }
        scene.disks.disk(host).faults().damage.mislead(scene.index, spot.inode, spot.offset,
                                                       std::move(wrong));
        return true;
    }

    FaultKind kind_;
};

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
        bool const fails = scene.running && scene.element.then_power && scene.allowed;
        if (scene.running && scene.element.then_power && !scene.allowed) {
            scene.refuse_power_loss();
        }
        if (fails && is_by_chance(scene.element) && tried_ < tries && !would_lose_data(scene)) {
            wait(scene);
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
            wait(scene);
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
    [[nodiscard]] bool had_chance(const Element& element, std::uint64_t chances) const override {
        (void)element;
        return chances > 0;
    }

private:
    static constexpr std::uint32_t tries = 160;

    static void wait(const FaultScene& scene) {
        scene.stage_in(Duration{scene.random.between(1'000'000, 50'000'000)});
    }

    /// Whether a power loss may now lose data that a sync falsely reported as durable.
    bool would_lose_data(FaultScene& scene) const {
        for (std::size_t i = 0; i < synced_before_.size(); ++i) {
            std::uint32_t const host = scene.hosts[i];
            bool const lied =
                scene.disks.disk(host).faults().lies.synced_writes() > synced_before_[i];
            BudgetAnswer answer = lied ? scene.disks.peek_budget(host, DamageClass::silent)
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
    /// No effect is expected: the budget may forbid the restore, which is known only at the end.
    [[nodiscard]] bool had_chance(const Element& element, std::uint64_t chances) const override {
        (void)element;
        return chances > 0;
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
            scene.stage_in(Duration{scene.random.between(1'000'000, 50'000'000)});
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
            scene.disks.replace_disk(host, image_, false);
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
            states.push_back(scene.disks.truth().hard_state(scene.hosts.front() + 1,
                                                            broker::PartitionId{number}));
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

}  // namespace

std::unique_ptr<ActiveFault> make_damage(FaultKind kind) {
    if (kind == FaultKind::bit_rot) {
        return std::make_unique<BitRot>();
    }
    if (kind == FaultKind::sector_error) {
        return std::make_unique<SectorError>();
    }
    if (kind == FaultKind::misdirected_write) {
        return std::make_unique<MisdirectedWrite>();
    }
    if (kind == FaultKind::lost_write) {
        return make_lost_write();
    }
    if (kind == FaultKind::lost_file) {
        return make_lost_file();
    }
    if (kind == FaultKind::cut_file) {
        return make_cut_file();
    }
    if (kind == FaultKind::stale_read) {
        return make_stale_read();
    }
    if (kind == FaultKind::lost_fsync) {
        return std::make_unique<LostSync>();
    }
    if (kind == FaultKind::stale_image) {
        return std::make_unique<StaleImage>();
    }
    if (kind == FaultKind::wipe) {
        return make_wipe();
    }
    if (kind == FaultKind::replace) {
        return make_replace();
    }
    return std::make_unique<WrongReading>(kind);
}

}  // namespace brokersim
