// lost_file: a segment vanishes, as after a repair of the file system or an incomplete copy.
//
// Its successor names it, so a recovery must report the damage. The newest segment is spared: its
// loss is silent, like that of stale_image.
#include "sim/faults/damaged_places.h"
#include "sim/oracle/disk/proven_frames.h"
#include "sim/oracle/disk_truth.h"

namespace brokersim {
namespace {

class LostFile final : public WithRestart {
    bool strike(FaultScene& scene, std::uint32_t host) override {
        std::vector<std::uint32_t> sealed;
        for (std::uint32_t const partition : scene.topics.existing_partitions()) {
            std::vector<std::uint32_t> const chain =
                chain_files(scene.disks.truth().files(host + 1, broker::PartitionId{partition}));
            sealed.insert(sealed.end(), chain.begin(), chain.end() - (chain.empty() ? 0 : 1));
        }
        if (sealed.empty() || !allowed(scene, host, DamageClass::detectable)) {
            return false;
        }
        VirtualDisk& disk = scene.disks.disk(host);
        std::uint32_t const inode = sealed[scene.random.below(sealed.size())];
        disk.faults().damage.lose(scene.index, inode, disk.files().contents().at(inode).size);
        return true;
    }
};

}  // namespace

std::unique_ptr<ActiveFault> make_lost_file() {
    return std::make_unique<LostFile>();
}

}  // namespace brokersim
