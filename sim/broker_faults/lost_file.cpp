// lost_file and cut_file: a file vanishes or loses its end, as after a repair of the file system or
// an incomplete copy. Most often it is a segment.
#include "sim/broker_faults/damaged_places.h"

namespace brokersim {
namespace {

class LostFile final : public DamageWithRestart {
    bool strike(FaultScene& scene, std::uint32_t host) override {
        std::optional<Spot> const spot = draw_spot(scene, host, {DamageAt::segment});
        if (!spot || !allowed(scene, host, DamageClass::detectable)) {
            return false;
        }
        scene.disks.disk(host).faults().damage.lose(scene.index, spot->inode);
        return true;
    }
};

class CutFile final : public DamageWithRestart {
    bool strike(FaultScene& scene, std::uint32_t host) override {
        std::optional<Spot> const spot =
            draw_spot(scene, host, {DamageAt::header, DamageAt::payload});
        if (!spot || spot->length == 0 || !allowed(scene, host, DamageClass::detectable)) {
            return false;
        }
        // A cut before a header leaves no torn frame.
        std::uint64_t const kept =
            scene.random.below(2) == 0 ? 0 : scene.random.below(spot->length);
        scene.disks.disk(host).faults().damage.cut(scene.index, spot->inode, spot->offset + kept);
        return true;
    }
};

}  // namespace

std::unique_ptr<ActiveFault> make_lost_file() {
    return std::make_unique<LostFile>();
}

std::unique_ptr<ActiveFault> make_cut_file() {
    return std::make_unique<CutFile>();
}

}  // namespace brokersim
