// Disks that keep or return the bytes from before a write: lost_write, stale_read.
//
// A lost write was reported as durable but never reached the media. If it takes the last writes of
// a segment, the file equals an older copy. A stale read returns old bytes only once.
#include "broker_core/base/check.h"
#include "sim/broker_faults/damaged_places.h"
#include "sim/oracle/disk/log_places.h"
#include "sim/oracle/disk_truth.h"

#include <algorithm>
#include <utility>

namespace brokersim {
namespace {

class LostWrite final : public DamageWithRestart {
    bool strike(FaultScene& scene, std::uint32_t host) override {
        std::optional<Spot> spot;
        LostAt at = scene.element.lost_at;
        if (at == LostAt::any && is_by_chance(scene.element) && scene.random.below(3) == 0) {
            DamageAt anywhere = DamageAt::anywhere;
            spot = draw_spot(scene, host, anywhere, {});
        } else {
            if (at == LostAt::any) {
                at = scene.random.below(2) == 0 ? LostAt::middle : LostAt::tail;
            }
            spot = draw_frames(scene, host, at);
        }
        if (!spot || is_zero(bytes_at(scene, host, *spot)) ||
            !allowed(scene, host, DamageClass::detectable)) {
            return false;
        }
        scene.disks.disk(host).faults().damage.show(scene.index, spot->inode, spot->offset,
                                                    Bytes(spot->length));
        return true;
    }

    /// Consecutive frames of one segment.
    static std::optional<Spot> draw_frames(FaultScene& scene, std::uint32_t host, LostAt at) {
        std::uint32_t const partitions = scene.cluster.partitions();
        std::uint64_t const drawn = scene.random.below(partitions);
        std::vector<FrameSpan> frames;
        for (std::uint32_t i = 0; i < partitions && frames.empty(); ++i) {
            broker::PartitionId const partition{static_cast<std::uint32_t>(drawn + i) % partitions};
            frames = durable_frames(scene.damage->truth().files(host + 1, partition));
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
                    frames[last].end - frames[first].offset};
    }
};

/// Remembers what the media of a disk hold. A while later, one read of a run of sectors returns
/// that old content.
class StaleRead final : public DamageWithRestart {
public:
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
            scene.stage_in(Duration{scene.random.between(1'000'000, 50'000'000)});
            return;
        }
        before_ = {};  // frees the disk images; a long run would keep dozens
    }

private:
    [[nodiscard]] bool damages_media() const override { return false; }
    bool strike(FaultScene& scene, std::uint32_t host) override {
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
        scene.disks.disk(host).faults().damage.mislead(scene.index, spot.inode, spot.offset,
                                                       std::move(old));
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
            broker::append(bytes, part_of(before_[place][spot.inode].span(), spot));
        }
        bytes.resize(spot.length);
        return bytes;
    }

    std::vector<std::vector<SharedBytes>> before_;  // for each of scene.hosts, by inode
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
