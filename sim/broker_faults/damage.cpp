// Disks that store or return wrong data: bit_rot, sector_error, misdirected_write, read_flip,
// misdirected_read, lost_fsync, stale_image. damaged_places.h names the files of the other kinds.
//
// A broker reads its disk when it starts, so damage comes with a restart. Damage to a part of a
// disk leaves the rest as evidence, so a correct broker can notice it (DamageClass::detectable).
// lost_fsync and stale_image can take a whole disk back in time, which no broker can notice
// (DamageClass::silent). Every fault, scripted or not, asks the budget first.
#include "sim/broker_faults/damaged_places.h"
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

/// The places that every start reads, unless an index stands for them.
constexpr std::array read_places = {DamageAt::payload,    DamageAt::header,   DamageAt::segment,
                                    DamageAt::hard_state, DamageAt::snapshot, DamageAt::length,
                                    DamageAt::padding};

class BitRot final : public DamageWithRestart {
    bool strike(FaultScene& scene, std::uint32_t host) override {
        std::optional<Spot> const spot =
            draw_spot(scene, host, scene.element.damage_at, read_places);
        if (!spot || spot->length == 0 || !allowed(scene, host, DamageClass::detectable)) {
            return false;
        }
        auto const flip = [&](const Spot& at) {
            scene.disks.disk(host).faults().damage.show(
                scene.index, at.inode, at.offset,
                with_flipped_bits(scene, bytes_at(scene, host, at)));
        };
        flip(*spot);
        if (scene.element.damage_at == DamageAt::hard_state) {
            for (const Spot& copy : spots_of(scene, host, DamageAt::hard_state)) {
                if (copy.inode == spot->inode && copy.offset != spot->offset &&
                    scene.random.below(2) == 0) {
                    flip(copy);
                }
            }
        }
        return true;
    }
};

class SectorError final : public DamageWithRestart {
    bool strike(FaultScene& scene, std::uint32_t host) override {
        std::optional<Spot> const spot =
            draw_spot(scene, host, scene.element.damage_at, read_places);
        if (!spot || !allowed(scene, host, DamageClass::detectable)) {
            return false;
        }
        constexpr std::uint64_t unit = 512;
        std::uint64_t const sector = scene.disks.disk(host).files().spec().sector;
        std::uint64_t const run = scene.element.damage_at == DamageAt::anywhere
                                      ? spot->length
                                      : (1 + scene.random.below(8)) * unit;
        scene.disks.disk(host).faults().damage.hide(scene.index, spot->inode,
                                                    spot->offset / sector * sector,
                                                    (run + sector - 1) / sector * sector);
        return true;
    }
};

/// The bytes of `from`, cut or filled with zeros so that they fit `to`; empty if `to` has them.
Bytes moved_bytes(const FaultScene& scene, std::uint32_t host, const Spot& from, const Spot& to) {
    Bytes const right = bytes_at(scene, host, to);
    Bytes moved = bytes_at(scene, host, from);
    moved.resize(right.size());
    return moved == right ? Bytes{} : moved;
}

/// Draws places until one has other bytes than `to`, and returns it with these bytes.
std::optional<std::pair<Spot, Bytes>> draw_source(FaultScene& scene, std::uint32_t host,
                                                  const Spot& to,
                                                  std::initializer_list<DamageAt> usual) {
    constexpr int tries = 32;
    for (int i = 0; i < tries; ++i) {
        std::optional<Spot> const from = draw_spot(scene, host, usual);
        if (Bytes moved = from ? moved_bytes(scene, host, *from, to) : Bytes{}; !moved.empty()) {
            return std::pair{*from, std::move(moved)};
        }
    }
    return std::nullopt;
}

/// A write lands in another place, and zeros stay in its own. Most often both are headers of
/// frames, since the stray one then looks valid.
class MisdirectedWrite final : public DamageWithRestart {
    bool strike(FaultScene& scene, std::uint32_t host) override {
        std::optional<Spot> const met = draw_spot(scene, host, {DamageAt::header});
        auto source = met ? draw_source(scene, host, *met, {DamageAt::header}) : std::nullopt;
        if (!source || !allowed(scene, host, DamageClass::detectable)) {
            return false;
        }
        auto& [meant, content] = *source;
        DiskDamage& damage = scene.disks.disk(host).faults().damage;
        damage.show(scene.index, meant.inode, meant.offset, Bytes(meant.length));
        damage.show(scene.index, met->inode, met->offset, std::move(content));
        return true;
    }
};

/// One read from the media returns wrong data.
class WrongReading final : public DamageWithRestart {
public:
    explicit WrongReading(FaultKind kind) : kind_{kind} {}

private:
    [[nodiscard]] bool damages_media() const override { return false; }
    bool strike(FaultScene& scene, std::uint32_t host) override {
        std::initializer_list<DamageAt> const usual = {DamageAt::payload, DamageAt::header,
                                                       DamageAt::segment, DamageAt::hard_state,
                                                       DamageAt::snapshot};
        std::optional<Spot> const spot = scene.element.while_up
                                             ? draw_spot(scene, host, {DamageAt::payload})
                                             : draw_spot(scene, host, usual);
        if (!spot) {
            return false;
        }
        Bytes wrong;
        if (kind_ == FaultKind::read_flip) {
            wrong = with_flipped_bits(scene, bytes_at(scene, host, *spot));
        } else if (auto source = draw_source(scene, host, *spot, usual)) {
            wrong = std::move(source->second);
        }
        if (wrong.empty()) {
            return false;
        }
        scene.disks.disk(host).faults().damage.mislead(scene.index, spot->inode, spot->offset,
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
            states.push_back(scene.damage->truth().hard_state(scene.hosts.front() + 1,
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
