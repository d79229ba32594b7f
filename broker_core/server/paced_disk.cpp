// Submits held removals in their order, and gives them as much time as the broker's other work.
#include "broker_core/server/paced_disk.h"

#include "broker_core/base/check.h"

#include <algorithm>

namespace broker::server {

PacedDisk::PacedDisk(Disk& disk) : disk_{disk} {
    if (PageFile* const pages = disk.page_file()) {
        offer(*pages);
    }
}

void PacedDisk::remove(OpId op, std::string_view name) {
    held_.push_back({op, std::string{name}});
    held_names_.emplace(name);
    if (in_flight_.empty()) {
        begin_round(1);
    }
}

FileHandle PacedDisk::create(OpId op, std::string_view name) {
    submit_through(name);
    return disk_.create(op, name);
}

void PacedDisk::rename(OpId op, std::string_view from, std::string_view to) {
    submit_through(from);
    submit_through(to);
    disk_.rename(op, from, to);
}

void PacedDisk::on_done(OpId op, Duration took) {
    constexpr Duration removal_time_min = 10_ms;
    constexpr Duration removal_time_max = 200_ms;
    constexpr std::int64_t round_size_max = 64;
    auto const removal = in_flight_.find(op);
    if (removal == in_flight_.end()) {
        return;
    }
    in_flight_.erase(removal);
    removing_ += took;
    if (!in_flight_.empty()) {
        return;
    }
    Duration const allowed =
        std::clamp(now_ - round_begin_ - removing_, removal_time_min, removal_time_max);
    std::int64_t const fitting =
        round_size_ * allowed.nanoseconds() / (removing_.nanoseconds() + 1);
    // It grows step by step, since a small file says little about the next one.
    begin_round(std::clamp<std::int64_t>(fitting, 1, std::min(4 * round_size_, round_size_max)));
}

void PacedDisk::begin_round(std::int64_t size) {
    round_size_ = size;
    round_begin_ = now_;
    removing_ = Duration{};
    while (!held_.empty() && std::ssize(in_flight_) < size) {
        submit_oldest();
    }
}

void PacedDisk::submit_through(std::string_view name) {
    while (held_names_.contains(name)) {
        submit_oldest();
    }
}

void PacedDisk::submit_oldest() {
    CHECK(held_.size() == held_names_.size());
    const Removal& oldest = held_.front();
    disk_.remove(oldest.op, oldest.name);
    in_flight_.insert(oldest.op);
    held_names_.erase(held_names_.find(oldest.name));
    held_.pop_front();
}

}  // namespace broker::server
