// Disks that keep or return the bytes from before a write: lost_write, stale_read.
//
// A lost write was reported as durable but never reached the media. In the middle of a log, later
// frames prove the gap, and recovery detects the damage. At the tail nothing proves it: the broker
// silently starts with a shorter log, as after stale_image. A stale read returns old bytes only
// once. Term and vote are spared: the broker would trust their older slot, and a second vote is
// never legal.
#include "broker_core/base/check.h"
#include "broker_core/wal/frame.h"
#include "sim/faults/damaged_places.h"
#include "sim/oracle/disk/proven_frames.h"
#include "sim/oracle/disk_truth.h"

#include <algorithm>
#include <span>
#include <utility>

namespace brokersim {
namespace {

constexpr std::uint64_t frames_max = 4;  // frames that one lost write may span

/// Merges up to `count` consecutive byte ranges, from index `first` on, into one range. Stops at
/// the end of the file.
Spot run_of(std::span<const Spot> spots, std::size_t first, std::uint64_t count) {
    Spot run = spots[first];
    for (std::size_t i = first + 1; i < spots.size() && i < first + count; ++i) {
        if (spots[i].inode != run.inode) {
            break;
        }
        run.length = spots[i].offset + spots[i].length - run.offset;
    }
    return run;
}

/// Widens a byte range of a file to whole sectors.
Spot sectors_of(const Spot& spot) {
    std::uint64_t const begin = spot.offset / broker::wal::sector_bytes * broker::wal::sector_bytes;
    return {spot.inode, begin, broker::wal::sector_end(spot.offset + spot.length) - begin};
}

/// The leading byte ranges that lie in the same file as the first. Requires !spots.empty().
std::span<const Spot> first_file_of(std::span<const Spot> spots) {
    auto const is_other = [&](const Spot& spot) { return spot.inode != spots.front().inode; };
    return {spots.begin(), std::ranges::find_if(spots, is_other)};
}

/// The log frames whose loss recovery can detect, because later frames prove that they were
/// durable. Ascending within each file.
std::vector<Spot> proven_spots(const FaultScene& scene, std::uint32_t host,
                               const WantedBehind& wanted = {}) {
    std::vector<Spot> spots;
    for (std::uint32_t number = 0; number < scene.cluster.partitions(); ++number) {
        for (const FrameSpan& frame : proven_frames(
                 scene.disks.truth().files(host + 1, broker::PartitionId{number}), wanted)) {
            spots.push_back(Spot{frame.inode, frame.offset, frame.end - frame.offset});
        }
    }
    return spots;
}

class LostInTheMiddle final : public DamageWithRestart {
    bool strike(FaultScene& scene, std::uint32_t host) override {
        std::vector<Spot> const spots = proven_spots(scene, host);
        if (spots.empty() || !allowed(scene, host, DamageClass::detectable)) {
            return false;
        }
        std::size_t const first = scene.random.below(spots.size());
        Spot const run = run_of(spots, first, 1 + scene.random.below(frames_max));
        scene.disks.disk(host).faults().damage.show(scene.index, run.inode, run.offset,
                                                    Bytes(run.length));
        return true;
    }
};

/// The machine loses power, and the last synced frames of a partition are missing on its media.
class LostAtTheTail final : public StagedDamage {
public:
    bool begin(FaultScene& scene) override {
        for (std::uint32_t const host : scene.hosts) {
            std::vector<Tail> const tails = tails_of(scene, host);
            bool const there = !tails.empty() && scene.cluster.is_running(host);
            std::optional<BudgetAnswer> const answer =
                there ? before_power_loss(scene, host) : std::nullopt;
            if (!answer) {
                continue;
            }
            const Tail& tail = tails[scene.random.below(tails.size())];
            std::uint64_t const kept = scene.random.below(tail.frames.size());
            scene.processes.crash(host, CrashKind::power);
            std::optional<DiskImage> const image = without(scene, host, tail, kept);
            if (image) {
                struck(scene, host, *answer);
                scene.disks.replace_disk(host, *image, false);
                scene.effective = true;
            }
            gone_ = gone_ || !image;
            struck_.push_back(host);
        }
        return stage_start(scene);
    }
    [[nodiscard]] bool had_chance(const Element& element, std::uint64_t chances) const override {
        return !gone_ && StagedDamage::had_chance(element, chances);
    }

private:
    bool gone_ = false;  // the power loss itself removed or sealed the segment

    /// The last synced frames of a partition, whose existence nothing else on the disk proves.
    struct Tail {
        broker::PartitionId partition;
        std::vector<FrameSpan> frames;
    };

    static std::vector<Tail> tails_of(const FaultScene& scene, std::uint32_t host) {
        std::vector<Tail> tails;
        for (std::uint32_t number = 0; number < scene.cluster.partitions(); ++number) {
            broker::PartitionId const partition{number};
            Tail tail{partition, unproven_frames(scene.disks.truth().files(host + 1, partition))};
            if (!tail.frames.empty()) {
                tails.push_back(std::move(tail));
            }
        }
        return tails;
    }
    /// An image of the disk in which the frames of the log's tail are zeroed from index `kept` on.
    /// Empty if the power loss has removed or sealed the tail's segment.
    static std::optional<DiskImage> without(const FaultScene& scene, std::uint32_t host,
                                            const Tail& tail, std::uint64_t kept) {
        std::vector<std::uint32_t> const chain =
            chain_files(scene.disks.truth().files(host + 1, tail.partition));
        if (!chain.empty() && chain.back() != tail.frames[kept].inode) {
            return std::nullopt;  // a newer segment has survived the power loss
        }
        const VirtualDisk& disk = scene.disks.disk(host);
        DiskImage image = disk.files().image();
        for (FileImage& file : image) {
            std::uint64_t const begin = tail.frames[kept].offset;
            std::uint64_t const end = std::min(tail.frames.back().end, file.written.size());
            if (disk.files().inode_named(file.name) == tail.frames[kept].inode && begin < end) {
                file.written.write(begin, Bytes(end - begin));
                return image;
            }
        }
        return std::nullopt;
    }
};

/// Delegates to LostInTheMiddle or LostAtTheTail, as `lost_at` says or at random.
class LostWrite final : public ActiveFault {
public:
    bool begin(FaultScene& scene) override {
        if (scene.element.lost_at == LostAt::any) {
            scene.element.lost_at = scene.random.below(2) == 0 ? LostAt::middle : LostAt::tail;
        }
        if (!fault_) {
            bool const tail = scene.element.lost_at == LostAt::tail;
            fault_ = tail ? std::unique_ptr<ActiveFault>{std::make_unique<LostAtTheTail>()}
                          : std::make_unique<LostInTheMiddle>();
        }
        return fault_->begin(scene);
    }
    void on_stage(FaultScene& scene) override { fault_->on_stage(scene); }
    bool end(FaultScene& scene) override { return fault_->end(scene); }
    [[nodiscard]] std::optional<Duration> look_again(const FaultScene& scene) override {
        return fault_->look_again(scene);
    }
    [[nodiscard]] std::uint64_t chances(const FaultScene& scene) const override {
        return fault_ ? fault_->chances(scene) : 0;  // the fault has not begun yet
    }
    [[nodiscard]] bool had_chance(const Element& element, std::uint64_t chances) const override {
        return !fault_ || fault_->had_chance(element, chances);
    }

private:
    std::unique_ptr<ActiveFault> fault_;
};

/// Identifies the state of a disk, which changes only when an operation completes, the process
/// ends, or data is reverted.
struct DiskVersion {
    std::uint32_t host;
    std::uint32_t incarnation;
    bool is_running;
    std::uint64_t completions;
    std::uint64_t setbacks;

    friend bool operator==(const DiskVersion&, const DiskVersion&) = default;
};

/// Remembers the content of a disk. A while later, one read of a run of sectors returns that old
/// content.
class StaleRead final : public DamageWithRestart {
public:
    bool begin(FaultScene& scene) override {
        for (std::uint32_t const host : scene.hosts) {
            before_.push_back(all_durable_bytes(scene.disks.disk(host).files()));
        }
        scene.stage_in(Duration{scene.random.between(10'000'000, 500'000'000)});
        return !scene.hosts.empty();
    }
    void on_stage(FaultScene& scene) override {
        // Try many times: a slow log takes a while to write the later frames by which recovery can
        // detect the stale sectors.
        std::uint32_t const tries = is_by_chance(scene.element) ? 320 : 40;
        if (struck_) {
            DamageWithRestart::on_stage(scene);
        } else if (scene.allowed && DamageWithRestart::begin(scene)) {
            struck_ = true;
        } else if (!scene.allowed || ++tried_ < tries) {
            scene.stage_in(Duration{scene.random.between(1'000'000, 50'000'000)});
            return;
        }
        before_ = {};  // frees the disk images; a long run would keep dozens
        changed_ = std::vector<Spot>{};
    }

private:
    bool strike(FaultScene& scene, std::uint32_t host) override {
        std::vector<Spot> const spots = stale_spots(scene, host);
        if (spots.empty()) {
            return false;
        }
        const Spot& spot = spots[scene.random.below(spots.size())];
        scene.disks.disk(host).faults().damage.mislead(scene.index, spot.inode, spot.offset,
                                                       before(scene, host, spot));
        return true;
    }
    /// The durable bytes of a file when the fault began, without its unwritten end.
    [[nodiscard]] SharedBytes file_before(const FaultScene& scene, std::uint32_t host,
                                          std::uint32_t inode) const {
        auto const place = static_cast<std::size_t>(
            std::find(scene.hosts.begin(), scene.hosts.end(), host) - scene.hosts.begin());
        CHECK(place < before_.size());
        return inode < before_[place].size() ? before_[place][inode] : SharedBytes{};
    }
    [[nodiscard]] Bytes before(const FaultScene& scene, std::uint32_t host,
                               const Spot& spot) const {
        SharedBytes const file = file_before(scene, host, spot.inode);
        ByteSpan const written = part_of(file.span(), spot);
        Bytes bytes{written.begin(), written.end()};
        bytes.resize(spot.length);
        return bytes;
    }
    /// The frames that may have changed since the fault began, and whose loss recovery can detect.
    /// The result is cached, because the disk is usually unchanged between two attempts.
    std::span<const Spot> changed_frames(const FaultScene& scene, std::uint32_t host) {
        DiskVersion const version{
            host, scene.cluster.incarnation(host), scene.cluster.is_running(host),
            scene.cluster.disk_completions(host), scene.disks.truth().setbacks(host + 1)};
        if (std::exchange(changed_in_, version) == version) {
            return changed_;
        }
        const DiskFiles& files = scene.disks.disk(host).files();
        // If a file has only grown, as logs mostly do, only the frames from its former last sector
        // on have changed.
        changed_ = proven_spots(scene, host, [&](std::uint32_t inode) {
            SharedBytes const then = file_before(scene, host, inode);
            bool const has_grown = files.durable_bytes(inode).starts_with(then);
            return has_grown ? sectors_of({inode, then.size(), 0}).offset : 0;
        });
        return changed_;
    }
    /// The runs of sectors that have changed since the fault began and are followed by a frame
    /// known to be durable, so that recovery can detect their old content.
    [[nodiscard]] std::vector<Spot> stale_spots(FaultScene& scene, std::uint32_t host) {
        std::vector<Spot> spots;
        const DiskFiles& files = scene.disks.disk(host).files();
        for (std::span<const Spot> left = changed_frames(scene, host); !left.empty();) {
            std::span<const Spot> const frames = first_file_of(left);
            left = left.subspan(frames.size());
            const SharedBytes& now = files.durable_bytes(frames[0].inode);
            SharedBytes const then = file_before(scene, host, frames[0].inode);
            for (std::size_t i = 0; i < frames.size(); ++i) {
                std::uint64_t const count = 1 + scene.random.below(frames_max);
                Spot const whole = sectors_of(run_of(frames, i, count));
                std::uint64_t const end = whole.offset + whole.length;
                if (end <= frames.back().offset && end <= now.size() &&
                    !same_bytes(part_of(now.span(), whole), whole.length,
                                part_of(then.span(), whole), whole.length)) {
                    spots.push_back(whole);
                }
            }
        }
        return spots;
    }

    std::vector<std::vector<SharedBytes>> before_;  // for each of scene.hosts, by inode
    std::optional<DiskVersion> changed_in_;
    std::vector<Spot> changed_;
    std::uint32_t tried_ = 0;
    bool struck_ = false;
};

}  // namespace

std::unique_ptr<ActiveFault> make_lost_write() {
    return std::make_unique<LostWrite>();
}

std::unique_ptr<ActiveFault> make_stale_read() {
    return std::make_unique<StaleRead>();
}

}  // namespace brokersim
