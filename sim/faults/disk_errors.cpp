// Disks that report errors: sync_error, write_error, file_error, read_error, disk_full. Also disks
// that process only part of a request and report that, which a broker must tolerate:
// short_write, short_read.
//
// A broker that receives an error stops, because its view of the disk may be wrong. A full disk
// stops only a broker that counts entries as stored before their sync. The end of the fault stands
// for an operator: the cause is removed, and brokers that are down start again.
#include "sim/devices/disk_errors.h"

#include "sim/devices/virtual_disk.h"
#include "sim/faults/active_fault.h"

namespace brokersim {
namespace {

class ReportedError final : public ActiveFault {
public:
    explicit ReportedError(FaultKind kind) : kind_{kind} {}

    bool begin(FaultScene& scene) override {
        if (kind_ == FaultKind::file_error && scene.element.error_at == ErrorAt::any) {
            constexpr auto last = static_cast<std::uint64_t>(ErrorAt::directory_sync);
            scene.element.error_at = static_cast<ErrorAt>(1 + scene.random.below(last));
        }
        for (std::uint32_t const host : scene.hosts) {
            scene.disks.disk(host).faults().errors.add(error_of(scene));
        }
        bool const survives = kind_ == FaultKind::disk_full &&
                              (scene.element.full_at != FullAt::sync ||
                               scene.disks.durability() == broker::Durability::fsync);
        if (may_stop_brokers() && !survives) {
            scene.downtimes.doom(scene.index, scene.hosts);
        }
        return !scene.hosts.empty();
    }
    void on_host_down(const FaultScene& scene, std::uint32_t host) override {
        VirtualDisk& disk = scene.disks.disk(host);
        if (!disk.faults().errors.has(scene.index) &&
            !disk.files().owed_errors().owes(scene.index)) {
            scene.downtimes.spare(scene.index, host);  // this error cannot stop the host again
        }
    }
    bool end(FaultScene& scene) override {
        bool owed = false;
        latent_ = false;
        for (std::uint32_t const host : scene.hosts) {
            VirtualDisk& disk = scene.disks.disk(host);
            disk.faults().errors.remove(scene.index);
            owed = owed || disk.files().owed_errors().owes(scene.index);
            latent_ = latent_ || disk.files().owed_errors().forgave(scene.index);
        }
        latent_ = latent_ || owed;
        for (std::uint32_t const host : scene.hosts) {
            if (scene.running && may_stop_brokers()) {
                scene.restart(host);
            }
        }
        if (owed && scene.running) {
            // The fault injects no more errors, but a later sync may still report one and stop the
            // broker. So the fault ends later.
            constexpr Duration patience{50'000'000};
            scene.end_in(patience);
            return false;
        }
        for (std::uint32_t const host : scene.hosts) {
            scene.downtimes.spare(scene.index, host);
        }
        return true;
    }
    [[nodiscard]] std::uint64_t chances(const FaultScene& scene) const override {
        std::uint64_t sum = 0;
        for (std::uint32_t const host : scene.hosts) {
            const DiskErrors& errors = scene.disks.disk(host).faults().errors;
            sum += kind_ == FaultKind::sync_error ? errors.sync_chances(error_of(scene))
                                                  : errors.chances(error_of(scene));
        }
        return sum;
    }
    [[nodiscard]] bool had_chance(const Element& element, std::uint64_t chances) const override {
        (void)element;
        return chances > 0 && !latent_;
    }

private:
    [[nodiscard]] bool may_stop_brokers() const {
        return kind_ != FaultKind::short_write && kind_ != FaultKind::short_read;
    }
    [[nodiscard]] DiskError error_of(const FaultScene& scene) const {
        const Element& element = scene.element;
        return DiskError{scene.index,    kind_,       element.full_at, element.strikes,
                         element.during, element.nth, element.error_at};
    }

    FaultKind kind_;
    bool latent_ = false;  // a writeback failed, and no sync has reported it yet
};

}  // namespace

std::unique_ptr<ActiveFault> make_disk_error(FaultKind kind) {
    return std::make_unique<ReportedError>(kind);
}

}  // namespace brokersim
