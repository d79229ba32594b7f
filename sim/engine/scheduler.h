// The event queue of a run: virtual time, and one total order that depends on the seed.
//
// Events are ordered by time, then by a tie-break drawn from the seed, then by the order of
// scheduling. So no code can rely on the order of simultaneous events, except that those of
// push_in_order() stay first in, first out. A tie-break depends only on its own event, so an
// additional event does not reorder the others.
#pragma once

#include "broker_core/base/hash.h"
#include "broker_core/base/time.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <utility>
#include <vector>

namespace brokersim {

using broker::Duration;
using broker::Time;

enum class WorkKind : std::uint8_t {
    node_start,     // target: host
    node_timer,     // target: host
    disk_done,      // target: host; payload: operation
    datagram,       // target: host; payload: datagram
    request,        // target: connection; payload: frame, towards the broker
    unread,         // target: connection: its next waiting frame may be read
    room,           // target: connection: its broker has memory for a response
    response,       // target: connection; payload: frame, towards the client
    connected,      // target: connection: the client learns that it is open
    refused,        // target: connection: the client learns that no process listens
    closed_client,  // target: connection: the client learns that it broke
    closed_node,    // target: connection: the broker learns that it broke
    client_timer,   // target: client
    resume,         // target: host: its pause is over
    backlog,        // target: host: its step is over, it can take the next event
    // The kinds above are events of machines and clients.
    fault_fire,  // target: element
    fault_end,   // target: element
    phase,       // target 0: the phase may change; else a step of the workload
};
inline constexpr std::size_t work_kinds = static_cast<std::size_t>(WorkKind::phase) + 1;

/// One scheduled event, as plain data. Work for an earlier `incarnation` of a process is dropped.
struct Work {
    WorkKind kind = WorkKind::phase;
    std::uint32_t target = 0;
    std::uint32_t incarnation = 0;
    std::uint32_t payload = 0;

    friend bool operator==(const Work&, const Work&) = default;
};

class Scheduler {
public:
    explicit Scheduler(std::uint64_t seed) : ties_{broker::mix64(seed)} {}

    /// Changes the seed that orders simultaneous events, for all work scheduled from now on.
    void reseed_ties(std::uint64_t seed) { ties_ = broker::mix64(seed); }

    [[nodiscard]] Time now() const { return now_; }
    [[nodiscard]] bool empty() const { return soon_count_ == 0 && heap_.empty(); }
    [[nodiscard]] std::uint64_t events() const { return events_; }

    /// Schedules `work` at `at` (not before now).
    void push(Time at, const Work& work) {
        std::uint64_t const who = (static_cast<std::uint64_t>(work.kind) << 56U) ^
                                  (std::uint64_t{work.target} << 32U) ^ work.payload;
        auto const when = static_cast<std::uint64_t>(std::max(at, now_).nanoseconds());
        std::uint64_t const tie = broker::mix64(broker::fold64(ties_ ^ when, who)) >> tie_shift;
        insert(at, tie << sequence_bits, work);
    }
    /// Schedules `work` before all push() events of the same instant, and after its earlier
    /// push_in_order() events.
    void push_in_order(Time at, const Work& work) { insert(at, 0, work); }

    /// Removes the next event and advances the time to it. Requires !empty().
    Work pop() {
        Item const item = heap_is_next() ? take_from_heap() : soon_[--soon_count_];
        now_ = item.at;
        order_ = item.order;
        ++events_;
        return item.work;
    }
    /// How many events were scheduled so far, and the place of the present one among them.
    [[nodiscard]] std::uint64_t scheduled() const { return sequence_; }
    [[nodiscard]] std::uint64_t scheduled_as() const { return order_ % (1ULL << sequence_bits); }
    /// All scheduled work, in the order in which it is due.
    [[nodiscard]] std::vector<std::pair<Time, Work>> pending() const {
        std::vector<Item> items = all_items();
        std::ranges::sort(items, [](const Item& a, const Item& b) { return Later{}(b, a); });
        std::vector<std::pair<Time, Work>> due;
        due.reserve(items.size());
        for (const Item& item : items) {
            due.emplace_back(item.at, item.work);
        }
        return due;
    }
    /// Advances the time without an event, for runs on real brokers. Requires now <= next_time().
    void pass_to(Time now) { now_ = std::max(now_, now); }
    /// Delays all scheduled work for which `is_delayed` returns true.
    template <class IsDelayed>
    void postpone(Duration by, IsDelayed is_delayed) {
        std::vector<Item> items = all_items();
        heap_.clear();
        far_.clear();
        soon_count_ = 0;
        for (Item& item : items) {
            item.at = is_delayed(item.work) ? item.at + by : item.at;
            add_to_heap(item);
        }
    }
    [[nodiscard]] Time next_time() const {
        return empty() ? Time::never()
                       : (heap_is_next() ? heap_.front() : soon_[soon_count_ - 1]).at;
    }

private:
    static constexpr unsigned sequence_bits = 40;
    /// The random tie-break takes the 24 bits above the sequence number.
    static constexpr unsigned tie_shift = sequence_bits;
    static constexpr Duration soon_within{20'000'000};
    static constexpr std::size_t soon_max = 24;
    static constexpr Duration far_beyond{1'000'000'000};

    struct Item {
        Time at;
        std::uint64_t order;
        Work work;
    };
    struct Later {
        bool operator()(const Item& a, const Item& b) const {
            return a.at != b.at ? a.at > b.at : a.order > b.order;
        }
    };

    [[nodiscard]] std::vector<Item> all_items() const {
        std::vector<Item> items = heap_;
        items.insert(items.end(), far_.begin(), far_.end());
        items.insert(items.end(), soon_.data(), soon_.data() + soon_count_);
        return items;
    }
    void insert(Time at, std::uint64_t tie, const Work& work) {
        ++sequence_;
        Item const item{std::max(at, now_), tie | sequence_, work};
        if (item.at - now_ > soon_within || soon_count_ == soon_max) {
            add_to_heap(item);
            return;
        }
        Item* place = &soon_[soon_count_++];
        for (; place != soon_.data() && Later{}(item, place[-1]); --place) {
            *place = place[-1];
        }
        *place = item;
    }
    [[gnu::noinline, gnu::flatten]] void add_to_heap(Item item) {
        bool const is_far =
            item.at - now_ > far_beyond && !heap_.empty() && Later{}(item, heap_.front());
        add(is_far ? far_ : heap_, item);
    }
    [[gnu::noinline, gnu::flatten]] Item take_from_heap() {
        Item const item = take(heap_);
        if (!far_.empty() && (heap_.empty() || Later{}(heap_.front(), far_.front()))) {
            add(heap_, take(far_));
        }
        return item;
    }
    static void add(std::vector<Item>& heap, const Item& item) {
        heap.push_back(item);
        std::push_heap(heap.begin(), heap.end(), Later{});
    }
    static Item take(std::vector<Item>& heap) {
        std::pop_heap(heap.begin(), heap.end(), Later{});
        Item const item = heap.back();
        heap.pop_back();
        return item;
    }
    [[nodiscard]] bool heap_is_next() const {
        return soon_count_ == 0 ||
               (!heap_.empty() && Later{}(soon_[soon_count_ - 1], heap_.front()));
    }

    std::uint64_t ties_;  // seed of the tie-breaks
    // Most events are due within milliseconds, but the queue is full of later timeouts and faults.
    // This short sorted list lets near events bypass the heap; the order is the same.
    std::array<Item, soon_max> soon_{};  // the earliest is last
    std::size_t soon_count_ = 0;
    std::vector<Item> heap_;
    // A second heap for distant events: a plan schedules thousands of faults at once, which would
    // make heap_ deep. Invariant: unless far_ is empty, heap_ has an item that precedes all of
    // far_.
    std::vector<Item> far_;
    std::uint64_t sequence_ = 0;  // counts the scheduled events; below 2^40 in any run
    std::uint64_t events_ = 0;
    std::uint64_t order_ = 0;  // of the present event
    Time now_;
};

/// Reusable slots for messages and operations in flight.
template <class T>
class Pool {
public:
    std::uint32_t put(T&& value) {
        if (free_.empty()) {
            items_.push_back(std::move(value));
            return static_cast<std::uint32_t>(items_.size() - 1);
        }
        std::uint32_t const slot = free_.back();
        free_.pop_back();
        items_[slot] = std::move(value);
        return slot;
    }
    T& at(std::uint32_t slot) { return items_[slot]; }
    [[nodiscard]] const T& at(std::uint32_t slot) const { return items_[slot]; }
    /// Free slots hold moved-from values.
    [[nodiscard]] const std::vector<T>& slots() const { return items_; }
    T take(std::uint32_t slot) {
        free_.push_back(slot);
        return std::move(items_[slot]);
    }

private:
    std::vector<T> items_;
    std::vector<std::uint32_t> free_;
};

}  // namespace brokersim
