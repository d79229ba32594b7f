// Marks a partition as deleted and removes its files.
#include "broker_core/broker/tombstone.h"

#include "broker_core/base/check.h"

#include <fmt/compile.h>

#include <algorithm>
#include <charconv>

namespace broker {
namespace {

constexpr Duration space_interval = 100_ms;

}  // namespace

std::string deletion_mark_name(PartitionId partition) {
    return fmt::format(FMT_COMPILE("p{}.deleted"), partition.value());
}

std::optional<PartitionId> owner_of(std::string_view name) {
    if (!name.starts_with('p')) {
        return std::nullopt;
    }
    const char* const end = name.data() + name.size();
    std::uint32_t partition = 0;
    auto const number = std::from_chars(name.data() + 1, end, partition);
    bool const whole =
        number.ec == std::errc{} && number.ptr != end && (*number.ptr == '.' || *number.ptr == '-');
    return whole ? std::optional{PartitionId{partition}} : std::nullopt;
}

void Tombstone::begin() {
    CHECK(phase_ == Phase::marking);
    CHECK(pending_ == OpId{});
    retry_at_ = Time::never();
    pending_ = ids_.draw();
    disk_.close(disk_.create(pending_, deletion_mark_name(partition_)));
}

void Tombstone::resume() {
    phase_ = Phase::linking;
    pending_ = ids_.draw();
    disk_.sync_dir(pending_);
}

bool Tombstone::on_disk_done(Time now, const DiskDone& done) {
    if (done.op == pending_) {
        pending_ = OpId{};
        if (phase_ == Phase::marking && done.outcome == DiskOutcome::no_space) {
            retry_at_ = now + space_interval;
        } else if (done.outcome != DiskOutcome::ok) {
            failed_ = true;
        } else if (phase_ == Phase::marking) {
            resume();
        } else {
            phase_ = Phase::clearing;
        }
        return true;
    }
    auto const removal = std::find_if(removals_.begin(), removals_.end(),
                                      [&](const Removal& each) { return each.op == done.op; });
    if (removal == removals_.end()) {
        return false;
    }
    failed_ = failed_ || done.outcome != DiskOutcome::ok;
    removals_.erase(removal);
    return true;
}

void Tombstone::clear() {
    CHECK(durable());
    for (const std::string& name : disk_.list()) {
        bool const on_its_way = std::any_of(removals_.begin(), removals_.end(),
                                            [&](const Removal& each) { return each.name == name; });
        if (owner_of(name) == partition_ && name != deletion_mark_name(partition_) && !on_its_way) {
            removals_.push_back(Removal{ids_.draw(), name});
            disk_.remove(removals_.back().op, name);
        }
    }
}

}  // namespace broker
