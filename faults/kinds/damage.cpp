// Disks that store or return wrong data.
//
// A broker reads its disk when it starts, so damage comes with a restart. Damage to a part of a
// disk leaves the rest as evidence, so a correct broker can notice it (DamageClass::detectable).
// Every fault that changes stored bytes, scripted or not, asks the budget first.
#include "faults/kinds/damage.h"

#include "broker_core/base/check.h"

#include <algorithm>
#include <array>
#include <functional>
#include <ranges>
#include <utility>

namespace brokersim {

enum class LostAt : std::uint8_t { any, middle, tail };

namespace arg {

constexpr Argument<bool> while_up{
    "while_up",
    "whether the broker keeps running; it finds the damage when it reads its files or restarts"};
constexpr auto damage_at =
    Argument<DamageAt>{"damage_at",
                       "what is damaged; anywhere: any range of any file; any: drawn, and if the "
                       "fault must take effect, only among the places that every start reads"}
        .of("any payload header segment hard_state snapshot length padding index mark anywhere");
constexpr auto lost_at =
    Argument<LostAt>{"lost_at", "middle: any write of a log; tail: its last writes"}.of(
        "any middle tail");

}  // namespace arg

namespace {

/// The durable bytes of the spot, as far as its file reaches.
Bytes bytes_at(const FaultScene& scene, std::uint32_t host, const Spot& spot) {
    const FileBytes& file = scene.disks.disk(host).files().contents().at(spot.inode).durable;
    std::uint64_t const begin = std::min(spot.offset, file.size);
    return file.part(begin, std::min(spot.length, file.size - begin));
}

DiskDamage& damage_of(const FaultScene& scene, std::uint32_t host) {
    return scene.disks.disk(host).faults().damage;
}

/// All spots of one kind on the host's disk, over all partitions.
std::vector<Spot> spots_of(const FaultScene& scene, std::uint32_t host, DamageAt where) {
    std::vector<Spot> spots;
    for (std::uint32_t partition = 0; partition < scene.cluster.partitions(); ++partition) {
        spots.append_range(scene.damage->spots(host, partition, where));
    }
    return spots;
}

/// Any file, with the same chance whatever its size, and in it a few bytes, many, or the whole end.
std::optional<Spot> draw_range(FaultScene& scene, const DiskFiles& files) {
    if (files.names().empty()) {
        return std::nullopt;
    }
    auto const place = static_cast<std::ptrdiff_t>(scene.random.below(files.names().size()));
    std::uint32_t const inode = std::next(files.names().begin(), place)->second;
    const FileBytes& durable = files.contents().at(inode).durable;
    // Most of a preallocated file is zeros, of which the first page is enough.
    std::uint64_t const end = std::min(durable.size, durable.written.size() + disk_page);
    if (durable.written.size() == 0) {
        return std::nullopt;
    }
    std::uint64_t const offset =
        scene.random.below(scene.random.below(4) == 0 ? end : durable.written.size());
    auto const rest = static_cast<std::int64_t>(end - offset);
    std::int64_t const length =
        scene.random.below(3) == 0 ? rest : scene.random.log_uniform(1, rest);
    return Spot{inode, offset, static_cast<std::uint64_t>(length)};
}

/// Draws a spot of the kind that the argument damage_at names; nothing if the disk has none. `any`
/// first draws the kind among `usual`. A fault that may miss also draws `anywhere`, index and mark,
/// which a start need not read.
std::optional<Spot> draw_spot(FaultScene& scene, std::uint32_t host,
                              std::initializer_list<DamageAt> usual) {
    DamageAt const where = scene[arg::damage_at];
    std::vector<DamageAt> kinds{where};
    if (where == DamageAt::any) {
        kinds.assign(usual.begin(), usual.end());
        std::ranges::rotate(
            kinds, kinds.begin() + static_cast<std::ptrdiff_t>(scene.random.below(kinds.size())));
        constexpr std::array others = {DamageAt::anywhere, DamageAt::anywhere, DamageAt::index,
                                       DamageAt::mark};
        if (is_by_chance(scene.element) && scene.random.below(3) == 0) {
            kinds.insert(kinds.begin(),
                         {others.at(scene.random.below(others.size())), DamageAt::anywhere});
        }
    }
    for (DamageAt const kind : kinds) {
        std::optional<Spot> spot;
        if (kind == DamageAt::anywhere) {
            spot = draw_range(scene, scene.disks.disk(host).files());
        } else if (std::vector<Spot> const spots = spots_of(scene, host, kind); !spots.empty()) {
            spot = spots[scene.random.below(spots.size())];
            // Old places far outnumber the newest one, which is the hardest to protect.
            if (scene.random.below(3) == 0) {
                spot = spots.back();
            }
        }
        if (spot) {
            scene.element.set(arg::damage_at, kind);
            return spot;
        }
    }
    return std::nullopt;
}

/// Damages the disk of each host and restarts its broker, so that the broker reads the damage. With
/// while_up the restart comes later, and only if the running broker has not read the damage by
/// then.
class DamageWithRestart : public BudgetedDamage {
public:
    /// Damages the disk of a host. Returns whether it did.
    using Strike = std::function<bool(FaultScene& scene, std::uint32_t host)>;
    explicit DamageWithRestart(Strike strike) : strike_{std::move(strike)} {}

    bool begin(FaultScene& scene) override {
        for (std::uint32_t const host : scene.hosts) {
            if (strike_(scene, host)) {
                struck_.push_back(host);
                if (!scene[arg::while_up]) {
                    scene.processes.crash(host, CrashKind::process);
                } else if (!scene.element.kind->has(Trait::spares_media)) {
                    serving_.push_back(host);
                }
            }
        }
        if (!keep_damaged_hosts(scene, struck_)) {
            return false;
        }
        scene.stage_in(
            scene.random.between(ms, scene[arg::while_up] ? ms * 2'000 : longest_restart));
        return true;
    }
    void on_stage(FaultScene& scene) override {
        bool restarts = false;
        bool waits = false;
        for (std::uint32_t const host : struck_) {
            bool const unmet = damage_of(scene, host).chances(scene.index) == 0;
            if (!scene[arg::while_up] || !unmet) {
                continue;
            }
            if ((!scene.allowed && scene.cluster.is_up(host)) || must_delay_restart(scene, host)) {
                waits = true;
            } else if (scene.processes.crash(host, CrashKind::process)) {
                restarts = true;
            }
        }
        if (restarts) {
            scene.stage_in(scene.random.between(ms, longest_restart));
        } else if (waits) {
            scene.stage_in(short_wait(scene));
        } else {
            for (std::uint32_t const host : struck_) {
                scene.restart(host);
            }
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
            damage_of(scene, host).lift(scene.index);
        }
    }
    /// The end of its duration, or a `heal`, means that an operator has repaired the disk.
    /// Otherwise, if the heal phase begins before the broker has read the damage, a restart makes
    /// it read the damage now. The final readers must not be the first to find it: no broker is
    /// restarted by then.
    bool end(FaultScene& scene) override {
        if (scene.element.lasts || scene.running) {
            for (std::uint32_t const host : struck_) {
                damage_of(scene, host).lift(scene.index);
                scene.damage->repair(host);
                scene.restart(host);
            }
        } else if (scene[arg::while_up]) {
            for (std::uint32_t const host : struck_) {
                if (damage_of(scene, host).chances(scene.index) == 0) {
                    scene.processes.crash(host, CrashKind::process);
                }
            }
        }
        return true;
    }
    [[nodiscard]] std::uint64_t chances(const FaultScene& scene) const override {
        std::uint64_t sum = 0;
        for (std::uint32_t const host : struck_) {
            sum += damage_of(scene, host).chances(scene.index);
        }
        return sum;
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

    static constexpr Duration longest_restart = ms * 200;

    Strike strike_;
    Hosts struck_;
    Hosts serving_;  // hosts that were damaged and have not restarted since
    std::uint32_t waited_ = 0;
};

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
constexpr std::initializer_list<DamageAt> read_places = {
    DamageAt::payload,  DamageAt::header, DamageAt::segment, DamageAt::hard_state,
    DamageAt::snapshot, DamageAt::length, DamageAt::padding};

bool strike_bit_rot(FaultScene& scene, std::uint32_t host) {
    std::optional<Spot> const spot = draw_spot(scene, host, read_places);
    if (!spot || spot->length == 0 || !may_damage(scene, host)) {
        return false;
    }
    auto const flip = [&](const Spot& at) {
        damage_of(scene, host)
            .show(scene.index, at.inode, at.offset,
                  with_flipped_bits(scene, bytes_at(scene, host, at)));
    };
    flip(*spot);
    if (scene[arg::damage_at] == DamageAt::hard_state) {
        for (const Spot& copy : spots_of(scene, host, DamageAt::hard_state)) {
            if (copy.inode == spot->inode && copy.offset != spot->offset &&
                scene.random.below(2) == 0) {
                flip(copy);
            }
        }
    }
    return true;
}

bool strike_sector_error(FaultScene& scene, std::uint32_t host) {
    std::optional<Spot> const spot = draw_spot(scene, host, read_places);
    if (!spot || !may_damage(scene, host)) {
        return false;
    }
    constexpr std::uint64_t unit = 512;
    std::uint64_t const sector = scene.disks.disk(host).files().spec().sector;
    std::uint64_t const run = scene[arg::damage_at] == DamageAt::anywhere
                                  ? spot->length
                                  : (1 + scene.random.below(8)) * unit;
    damage_of(scene, host)
        .hide(scene.index, spot->inode, spot->offset / sector * sector,
              (run + sector - 1) / sector * sector);
    return true;
}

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
bool strike_misdirected_write(FaultScene& scene, std::uint32_t host) {
    std::optional<Spot> const met = draw_spot(scene, host, {DamageAt::header});
    auto source = met ? draw_source(scene, host, *met, {DamageAt::header}) : std::nullopt;
    if (!source || !may_damage(scene, host)) {
        return false;
    }
    auto& [meant, content] = *source;
    DiskDamage& damage = damage_of(scene, host);
    damage.show(scene.index, meant.inode, meant.offset, Bytes(meant.length));
    damage.show(scene.index, met->inode, met->offset, std::move(content));
    return true;
}

/// One read from the media returns flipped bits, or else the bytes of another place.
template <bool flips>
bool strike_wrong_reading(FaultScene& scene, std::uint32_t host) {
    std::initializer_list<DamageAt> const usual = {DamageAt::payload, DamageAt::header,
                                                   DamageAt::segment, DamageAt::hard_state,
                                                   DamageAt::snapshot};
    std::optional<Spot> const spot = scene[arg::while_up]
                                         ? draw_spot(scene, host, {DamageAt::payload})
                                         : draw_spot(scene, host, usual);
    if (!spot) {
        return false;
    }
    Bytes wrong;
    if constexpr (flips) {
        wrong = with_flipped_bits(scene, bytes_at(scene, host, *spot));
    } else if (auto source = draw_source(scene, host, *spot, usual)) {
        wrong = std::move(source->second);
    }
    if (wrong.empty()) {
        return false;
    }
    damage_of(scene, host).mislead(scene.index, spot->inode, spot->offset, std::move(wrong));
    return true;
}

/// Consecutive frames of one segment.
std::optional<Spot> draw_frames(FaultScene& scene, std::uint32_t host, LostAt at) {
    std::uint32_t const partitions = scene.cluster.partitions();
    std::uint64_t const drawn = scene.random.below(partitions);
    std::vector<Spot> frames;
    for (std::uint32_t i = 0; i < partitions && frames.empty(); ++i) {
        frames = scene.damage->frames(host, static_cast<std::uint32_t>(drawn + i) % partitions);
    }
    if (frames.empty()) {
        return std::nullopt;
    }
    std::size_t const last =
        at == LostAt::tail ? frames.size() - 1 : scene.random.below(frames.size());
    constexpr std::int64_t frames_max = 16;
    std::size_t first = last;
    for (std::int64_t left = scene.random.log_uniform(1, frames_max);
         left > 1 && first > 0 && frames[first - 1].inode == frames[last].inode; --left) {
        --first;
    }
    return Spot{frames[last].inode, frames[first].offset,
                frames[last].offset + frames[last].length - frames[first].offset};
}

bool strike_lost_write(FaultScene& scene, std::uint32_t host) {
    std::optional<Spot> spot;
    LostAt at = scene[arg::lost_at];
    if (at == LostAt::any && is_by_chance(scene.element) && scene.random.below(3) == 0) {
        spot = draw_range(scene, scene.disks.disk(host).files());
    } else {
        if (at == LostAt::any) {
            at = scene.random.below(2) == 0 ? LostAt::middle : LostAt::tail;
        }
        spot = draw_frames(scene, host, at);
    }
    if (!spot || is_zero(bytes_at(scene, host, *spot)) || !may_damage(scene, host)) {
        return false;
    }
    damage_of(scene, host).show(scene.index, spot->inode, spot->offset, Bytes(spot->length));
    return true;
}

/// Remembers what the media of a disk hold. A while later, one read of a run of sectors returns
/// that old content.
class StaleRead final : public DamageWithRestart {
public:
    StaleRead() : DamageWithRestart{std::bind_front(&StaleRead::strike, this)} {}

    bool begin(FaultScene& scene) override {
        for (std::uint32_t const host : scene.hosts) {
            const VirtualDisk& disk = scene.disks.disk(host);
            before_.push_back(media_bytes(disk.files(), disk.faults().lies));
        }
        scene.stage_in(Duration{scene.random.between(10'000'000, 500'000'000)});
        return !scene.hosts.empty();
    }
    void on_stage(FaultScene& scene) override {
        // Try many times: a slow log takes a while to change.
        std::uint32_t const tries = is_by_chance(scene.element) ? 320 : 40;
        if (struck_) {
            DamageWithRestart::on_stage(scene);
        } else if (scene.allowed && DamageWithRestart::begin(scene)) {
            struck_ = true;
        } else if (!scene.allowed || ++tried_ < tries) {
            scene.stage_in(short_wait(scene));
            return;
        }
        before_ = {};  // frees the disk images; a long run would keep dozens
    }

private:
    bool strike(FaultScene& scene, std::uint32_t host) {
        std::optional<Spot> const drawn =
            draw_spot(scene, host, {DamageAt::header, DamageAt::payload, DamageAt::hard_state});
        if (!drawn) {
            return false;
        }
        constexpr std::int64_t sectors_max = 32;
        std::uint64_t const sector = scene.disks.disk(host).files().spec().sector;
        auto const sectors = static_cast<std::uint64_t>(scene.random.log_uniform(1, sectors_max));
        Spot spot{drawn->inode, drawn->offset / sector * sector, sectors * sector};
        Bytes const right = bytes_at(scene, host, spot);
        spot.length = right.size();
        Bytes old = before(scene, host, spot);
        if (old == right) {
            return false;
        }
        damage_of(scene, host).mislead(scene.index, spot.inode, spot.offset, std::move(old));
        return true;
    }
    /// Returns the bytes that the media held at the spot when the fault began.
    [[nodiscard]] Bytes before(const FaultScene& scene, std::uint32_t host,
                               const Spot& spot) const {
        auto const place =
            static_cast<std::size_t>(std::ranges::find(scene.hosts, host) - scene.hosts.begin());
        CHECK(place < before_.size());
        Bytes bytes;
        if (spot.inode < before_[place].size()) {
            bytes.append_range(before_[place][spot.inode].span() | std::views::drop(spot.offset) |
                               std::views::take(spot.length));
        }
        bytes.resize(spot.length);
        return bytes;
    }

    std::vector<std::vector<SharedBytes>> before_;  // for each of scene.hosts, by inode
    std::uint32_t tried_ = 0;
    bool struck_ = false;
};

bool strike_lost_file(FaultScene& scene, std::uint32_t host) {
    std::optional<Spot> const spot = draw_spot(scene, host, {DamageAt::segment});
    if (!spot || !may_damage(scene, host)) {
        return false;
    }
    damage_of(scene, host).lose(scene.index, spot->inode);
    return true;
}

bool strike_cut_file(FaultScene& scene, std::uint32_t host) {
    std::optional<Spot> const spot = draw_spot(scene, host, {DamageAt::header, DamageAt::payload});
    if (!spot || spot->length == 0 || !may_damage(scene, host)) {
        return false;
    }
    // A cut before a header leaves no torn frame.
    std::uint64_t const kept = scene.random.below(2) == 0 ? 0 : scene.random.below(spot->length);
    damage_of(scene, host).cut(scene.index, spot->inode, spot->offset + kept);
    return true;
}

/// Removes the duration from half of the faults, which makes their damage permanent.
void draw_permanence(SwarmDraw& d) {
    if (d.one_in(2)) {
        d.element.lasts.reset();
    }
}

void draw_while_up(SwarmDraw& d) {
    d.set(arg::while_up, d.one_in(2));
}

void draw_damage(SwarmDraw& d) {
    draw_permanence(d);
    draw_while_up(d);
}

}  // namespace

std::vector<FaultType> damage_kinds() {
    using enum Trait;
    auto const striking = [](bool (*strike)(FaultScene&, std::uint32_t)) {
        return make<DamageWithRestart>(strike);
    };
    std::vector<FaultType> kinds = {
        {.name = "bit_rot",
         .text = "stored bits flip permanently; the broker restarts and reads them",
         .traits = {lasts, damage},
         .args = {arg::damage_at, arg::while_up},
         .make = striking(strike_bit_rot),
         .swarm = {20, 150, 10, 200},
         .draw = draw_damage},
        {.name = "sector_error",
         .text = "stored sectors become unreadable; the broker restarts",
         .traits = {lasts, damage},
         .args = {arg::damage_at, arg::while_up},
         .make = striking(strike_sector_error),
         .swarm = {20, 150, 10, 200},
         .draw = draw_damage},
        {.name = "misdirected_write",
         .text = "a write lands in the wrong place, so two places have wrong data",
         .traits = {lasts, damage},
         .args = {arg::while_up},
         .make = striking(strike_misdirected_write),
         .swarm = {20, 150, 10, 200},
         .draw = draw_damage},
        {.name = "lost_write",
         .text = "a synced write never reaches the disk; a restart may reveal it",
         .traits = {lasts, damage},
         .args = {arg::lost_at},
         .make = striking(strike_lost_write),
         .swarm = {20, 150, 10, 200},
         .draw = draw_permanence},
        {.name = "lost_file",
         .text = "a segment file vanishes; the broker restarts",
         .traits = {damage},
         .make = striking(strike_lost_file),
         .swarm = {15, 150}},
        {.name = "cut_file",
         .text = "a segment file loses its end; the broker restarts",
         .traits = {damage},
         .make = striking(strike_cut_file),
         .swarm = {15, 150}},
        {.name = "read_flip",
         .text = "a restarting broker reads flipped bits once",
         .traits = {damage, spares_media},
         .args = {arg::while_up},
         .make = striking(strike_wrong_reading<true>),
         .swarm = {20, 100},
         .draw = draw_while_up},
        {.name = "misdirected_read",
         .text = "a restarting broker reads data from the wrong place once",
         .traits = {damage, spares_media},
         .args = {arg::while_up},
         .make = striking(strike_wrong_reading<false>),
         .swarm = {20, 100},
         .draw = draw_while_up},
        {.name = "stale_read",
         .text = "a restarting broker reads older data once",
         .traits = {damage, spares_media},
         .make = make<StaleRead>(),
         .swarm = {30, 60}},
    };
    for (FaultType& kind : kinds) {
        kind.impact = Impact::after_chances;
    }
    kinds.append_range(rollback_kinds());
    for (FaultType& kind : kinds) {
        kind.downs = Downs::all;
        kind.unfit = "only the broker tells the simulator which damage it must survive";
    }
    return kinds;
}

}  // namespace brokersim
