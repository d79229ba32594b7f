// ManualDisk: the simulated disk of one broker, with a test instead of a world around it.
#pragma once

#include "sim/devices/virtual_disk.h"

#include <cstdint>
#include <vector>

namespace brokersim::test {

inline Bytes filled(std::size_t size, char with) {
    return Bytes(size, static_cast<std::byte>(with));
}

/// Notes which operations are on their way; the test says when each completes.
class ManualTimer final : public DiskTimer {
public:
    void schedule(Op op, std::uint32_t slot) override {
        (void)op;
        slots.push_back(slot);
    }
    std::vector<std::uint32_t> slots;  // in order of submission
};

class ManualDisk {
public:
    explicit ManualDisk(std::uint64_t seed, const DiskSpec& spec = {})
        : disk{seed, 1, timer_, nobody_, spec} {}
    ManualDisk(std::uint64_t seed, DiskWatcher& watcher) : ManualDisk{seed, 1, watcher} {}
    ManualDisk(std::uint64_t seed, std::uint32_t node, DiskWatcher& watcher,
               const DiskSpec& spec = {})
        : disk{seed, node, timer_, watcher, spec} {}

    [[nodiscard]] std::size_t pending() const { return timer_.slots.size(); }
    broker::DiskDone complete_at(std::size_t place) {
        std::uint32_t const slot = timer_.slots.at(place);
        timer_.slots.erase(timer_.slots.begin() + static_cast<std::ptrdiff_t>(place));
        return disk.complete(slot);
    }
    void complete_all() {
        while (pending() > 0) {
            complete_at(0);
        }
    }
    CrashReport crash_process() {
        timer_.slots.clear();
        return disk.crash_process();
    }
    CrashReport crash_power(std::optional<SurvivalShape> shape = std::nullopt,
                            LieFate lies = LieFate::come_true) {
        timer_.slots.clear();
        return disk.crash_power(shape, lies);
    }

private:
    ManualTimer timer_;
    NullDiskWatcher nobody_;

public:
    VirtualDisk disk;
};

}  // namespace brokersim::test
