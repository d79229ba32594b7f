// The watches of the rules in progress.h, which remember for how long conditions have held.
//
// ProgressWatch serves L6: a healthy majority of a partition's voters keeps committing.
//
// The rule holds for a set of brokers that stayed healthy throughout a window. They were up and
// serving, with machines, disks and clocks that nothing slowed or stopped. The links among them
// delivered. They were a quorum of each configuration in force, and no other broker led. Then
// entries were committed in that window, or a leader had nothing left to commit. Otherwise the
// cluster waits for a broker that it does not need (Raft paper, section 5.4: available as long as a
// majority is). Faults elsewhere excuse nothing. A replica that stores a backlog or receives a
// snapshot also counts as progress; snapshot_transfers.h reports transfers that restart.
//
// A configuration is in force from the moment it is in a log (Raft paper, section 6). One that is
// never committed can therefore prevent an election until a new leader truncates it.
//
// The partition is sampled many times in a window. The time between two samples is too short to
// keep a leader from leading.
#pragma once

#include "broker_core/base/ids.h"
#include "broker_core/base/time.h"
#include "broker_core/broker/node.h"
#include "sim/devices/virtual_network.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

namespace brokersim {

/// Since when something has been true in every sample.
class Lasting {
public:
    void look(bool is_so, Time now) { since_ = is_so ? std::min(since_, now) : Time::never(); }
    [[nodiscard]] bool lasted(Duration window, Time now) const {
        return since_ != Time::never() && now - since_ >= window;
    }

private:
    Time since_ = Time::never();
};

class ProgressWatch {
public:
    /// What a partition looks like; hosts are one bit each.
    struct View {
        std::uint32_t leading = 0;
        bool idle =
            false;  // a leader has committed in its own term, and has nothing left to commit
        broker::LogIndex committed;
        std::uint64_t caught_up = 0;  // committed entries that are stored, over all hosts
        /// A replica has stored more of a long tail, which an election or the next commit needs.
        bool stores_tail = false;
        std::uint64_t snapshot_bytes = 0;  // that voters have confirmed of ongoing transfers
    };

    /// window: how long a healthy majority may take for one entry.
    ProgressWatch(std::size_t hosts, std::size_t partitions, Duration window)
        : window_{window},
          hosts_{hosts},
          working_(hosts),
          lives_(hosts),
          links_(hosts * hosts),
          delays_(hosts * hosts),
          partitions_(partitions) {
        for (Partition& partition : partitions_) {
            partition.followed.resize(hosts);
        }
    }

    [[nodiscard]] bool due(Time now) const { return now >= next_look_; }
    void begin_look(Time now) { next_look_ = now + window_ / 64; }
    /// life: another one than at the last look is a break.
    void look_at_host(std::uint32_t host, bool works, std::uint32_t life, Time now) {
        working_[host].look(works && life == lives_[host], now);
        lives_[host] = life;
    }
    void look_at_link(std::uint32_t from, std::uint32_t to, LinkState state, Time now) {
        links_[from * hosts_ + to].look(state != LinkState::fails, now);
        if (state == LinkState::loses) {
            lost_at_ = now;
        }
    }
    /// Faults add so much to the travel of a message over a link that still delivers. more: by how
    /// much that extends the window.
    void look_at_delay(std::uint32_t from, std::uint32_t to, Duration added, Duration more,
                       Time now) {
        Delay& delay = delays_[from * hosts_ + to];
        delay.unchanged.look(std::exchange(delay.last, added) == added, now);
        bool const forgets =
            now >= delay.counts_until || delay.unchanged.lasted(window(now, more), now);
        delay.largest = forgets ? added : std::max(delay.largest, added);
        delay.counts_until = now + window(now);
    }
    /// The largest such delay between two of these hosts. It counts until a smaller one, or none,
    /// has lasted for its own window.
    [[nodiscard]] Duration delay_among(std::uint32_t set, Time now) const {
        Duration largest;
        for (std::size_t link = 0; link < delays_.size(); ++link) {
            if (now < delays_[link].counts_until &&
                ((set >> (link / hosts_)) & (set >> (link % hosts_)) & 1U) != 0) {
                largest = std::max(largest, delays_[link].largest);
            }
        }
        return largest;
    }
    void look_at_partition(std::uint32_t partition, const View& view, Time now) {
        Partition& state = partitions_[partition];
        for (std::uint32_t host = 0; host < hosts_; ++host) {
            state.followed[host].look(((view.leading >> host) & 1U) == 0, now);
        }
        bool const moved = view.committed != state.committed || view.caught_up != state.caught_up ||
                           view.idle || view.stores_tail ||
                           view.snapshot_bytes > state.snapshot_bytes;
        state.waiting.look(!moved, now);
        state.committed = view.committed;
        state.caught_up = view.caught_up;
        state.snapshot_bytes = view.snapshot_bytes;
    }
    /// Whether the partition made no progress before the last look.
    [[nodiscard]] bool waits(std::uint32_t partition, Time now) const {
        return partitions_[partition].waiting.lasted(Duration{}, now);
    }
    /// These hosts are no quorum at this look, so their window begins with the next one.
    void note_no_quorum(std::uint32_t partition, std::uint32_t set) {
        std::vector<Time>& since = partitions_[partition].quorum_since;
        since.resize(std::size_t{1} << hosts_);
        since[set] = next_look_;
    }
    /// An administrator interferes with the partition: its window starts again.
    void disturb(std::uint32_t partition) { partitions_[partition].waiting = Lasting{}; }

    /// Whether a link has lost some messages lately.
    [[nodiscard]] bool is_lossy(Time now) const {
        return lost_at_ && now - *lost_at_ < window_ * 2;
    }
    /// Links that lose some messages cause elections: the window is twice as long.
    [[nodiscard]] Duration window(Time now, Duration more = {}) const {
        return (window_ + more) * (is_lossy(now) ? 2 : 1);
    }
    /// Nothing was committed for a whole window, and an entry waits. more: extends the window.
    [[nodiscard]] bool is_stuck(std::uint32_t partition, Time now, Duration more = {}) const {
        return partitions_[partition].waiting.lasted(window(now, more), now);
    }
    /// Hosts that worked for a whole window, one bit each.
    [[nodiscard]] std::uint32_t steady(Time now) const {
        std::uint32_t set = 0;
        for (std::uint32_t host = 0; host < hosts_; ++host) {
            set |= working_[host].lasted(window(now), now) ? 1U << host : 0U;
        }
        return set;
    }
    /// At the last look: whether the host worked, and is still the same process.
    [[nodiscard]] bool works(std::uint32_t host, Time now) const {
        return working_[host].lasted(Duration{}, now);
    }
    /// At the last look: whether the links between the two delivered.
    [[nodiscard]] bool exchange(std::uint32_t host, std::uint32_t other, Time now) const {
        return links_[host * hosts_ + other].lasted(Duration{}, now) &&
               links_[other * hosts_ + host].lasted(Duration{}, now);
    }
    /// Whether these hosts could commit entries of the partition without the others for a whole
    /// window. more: extends the window.
    [[nodiscard]] bool can_progress(std::uint32_t partition, std::uint32_t set, Time now,
                                    Duration more = {}) const {
        Duration const whole = window(now, more);
        const std::vector<Time>& quorum_since = partitions_[partition].quorum_since;
        if (!quorum_since.empty() && now < quorum_since[set] + whole) {
            return false;
        }
        for (std::uint32_t host = 0; host < hosts_; ++host) {
            if (((set >> host) & 1U) == 0) {
                if (!partitions_[partition].followed[host].lasted(whole, now)) {
                    return false;
                }
                continue;
            }
            for (std::uint32_t other = 0; other < hosts_; ++other) {
                const Lasting& needed =
                    other == host ? working_[host] : links_[host * hosts_ + other];
                if (((set >> other) & 1U) != 0 && !needed.lasted(whole, now)) {
                    return false;
                }
            }
        }
        return true;
    }

    /// Whether a window is over in which the partition may have had to make progress, to count it.
    [[nodiscard]] bool counts(std::uint32_t partition, Time now) const {
        return now >= partitions_[partition].count_at;
    }
    /// had_to: the answer.
    void count(std::uint32_t partition, bool had_to, Time now) {
        windows_ += had_to ? 1 : 0;
        partitions_[partition].count_at = now + (had_to ? window(now) : window(now) / 8);
    }
    /// Whole windows in which a partition had to make progress: how often the rule applied.
    [[nodiscard]] std::uint64_t windows() const { return windows_; }

private:
    struct Partition {
        broker::LogIndex committed;
        std::uint64_t caught_up = 0;
        std::uint64_t snapshot_bytes = 0;
        Lasting waiting;
        std::vector<Lasting> followed;   // by host: it did not lead
        std::vector<Time> quorum_since;  // by set of hosts
        Time count_at;
    };
    struct Delay {
        Duration largest;
        Duration last;
        Lasting unchanged;
        Time counts_until;
    };
    Duration window_;
    std::size_t hosts_;
    std::vector<Lasting> working_;
    std::vector<std::uint32_t> lives_;
    std::vector<Lasting> links_;  // by pair
    std::vector<Delay> delays_;   // by pair
    std::vector<Partition> partitions_;
    std::optional<Time> lost_at_;
    Time next_look_;
    std::uint64_t windows_ = 0;
};

/// L7: how long a leader has led although only its own disk keeps entries from being stored.
struct StallWatch {
    broker::Term term;
    broker::LogIndex stored;  // the end of its own log on its disk, as it believes
    Lasting stalled;

    /// should_leave: another entry waits for its disk, and a quorum of the others stores that one.
    void look(broker::Term leads_in, broker::LogIndex stored_now, bool should_leave, Time now) {
        if (leads_in != term || stored_now != stored) {
            *this = {leads_in, stored_now, {}};  // its disk works, or it was elected again
        }
        stalled.look(should_leave, now);
    }
};

/// L11: how long a broker has been in its graceful stop, and in the current phase of it. While
/// admitted batches wait for replicas or for their group commit, only the whole stop is limited.
class ShutdownWatch {
public:
    struct View {
        std::uint32_t incarnation = 0;
        broker::NodeState state = broker::NodeState::running;
        bool is_delayed = false;     // by a fault: its steps or its timers
        std::uint64_t disk_ops = 0;  // submitted so far
        bool is_disk_busy = false;
        bool has_open_batches = true;  // they wait for replicas, or for the window of their group
    };
    struct Windows {
        Duration stop;
        Duration handover;
        Duration idle_disk;
    };
    enum class Overdue : std::uint8_t { no, stop, handover, idle_disk };

    /// To be called only while the broker is stopping.
    Overdue look(const View& view, const Windows& windows, Time now) {
        using broker::NodeState;
        bool const is_bound = !view.is_delayed && view.incarnation == last_.incarnation;
        bool const drains = view.state == NodeState::stopping || view.state == NodeState::draining;
        bool const needs_disk = view.state == NodeState::final_commit ||
                                view.state == NodeState::syncing ||
                                (drains && !view.has_open_batches);
        bool const uses_disk = view.is_disk_busy || view.disk_ops != last_.disk_ops;
        stop_.look(is_bound, now);
        handover_.look(is_bound && view.state == NodeState::handover, now);
        idle_disk_.look(is_bound && needs_disk && !uses_disk && view.state == last_.state, now);
        last_ = view;
        return idle_disk_.lasted(windows.idle_disk, now) ? Overdue::idle_disk
               : handover_.lasted(windows.handover, now) ? Overdue::handover
               : stop_.lasted(windows.stop, now)         ? Overdue::stop
                                                         : Overdue::no;
    }

private:
    View last_;
    Lasting stop_;
    Lasting handover_;
    Lasting idle_disk_;
};

}  // namespace brokersim
