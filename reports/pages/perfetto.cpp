// Collects the slices of each track, and cuts them so that they nest.
#include "reports/diagnosis/group_explanation.h"
#include "reports/finding.h"
#include "reports/pages/exports.h"
#include "reports/pages/spans.h"

#include <fmt/core.h>

#include <algorithm>
#include <map>
#include <tuple>
#include <utility>
#include <vector>

namespace brokersim::reports {
namespace {

constexpr std::uint32_t faults_pid = 0;
constexpr std::uint32_t first_producer_pid = 100'000;
constexpr std::uint32_t first_group_pid = 200'000;
constexpr std::uint32_t process_track = 1;
constexpr std::uint32_t first_partition_track = 2;
/// The longest duration with which an instantaneous event is drawn.
constexpr std::int64_t moment_ns = 1'000;

std::string microseconds(std::int64_t nanoseconds) {
    return fmt::format("{}.{:03}", nanoseconds / 1'000, nanoseconds % 1'000);
}

struct Track {
    std::uint32_t pid = 0;
    std::uint32_t tid = 0;

    friend auto operator<=>(const Track&, const Track&) = default;
};

struct Slice {
    std::int64_t begin_ns = 0;
    std::int64_t end_ns = -1;  // -1: an instantaneous event
    std::string category;
    std::string name;
    std::uint64_t event = 0;
};

/// Assigns overlapping slices to different tracks, using as few tracks as possible.
class FreeTracks {
public:
    std::uint32_t take(std::int64_t begin_ns, std::int64_t end_ns) {
        auto lane = std::find_if(free_from_.begin(), free_from_.end(),
                                 [begin_ns](std::int64_t free) { return free <= begin_ns; });
        if (lane == free_from_.end()) {
            lane = free_from_.insert(lane, 0);
        }
        *lane = end_ns;
        return static_cast<std::uint32_t>(lane - free_from_.begin()) + 1;
    }

private:
    std::vector<std::int64_t> free_from_;
};

class Trace {
public:
    explicit Trace(const Timeline& timeline) : timeline_{timeline} {}

    std::string json() {
        name_process(faults_pid, "faults");
        for (std::uint32_t broker = 1; broker <= timeline_.brokers; ++broker) {
            name_process(broker, fmt::format("n{}", broker));
            name_track({broker, process_track}, "process");
            for (std::uint32_t i = 0; i < timeline_.partitions.size(); ++i) {
                name_track({broker, first_partition_track + i}, timeline_.partitions[i].label);
            }
        }
        add_faults();
        add_brokers();
        add_stations();
        add_groups();
        for (auto& [track, slices] : slices_) {
            write(track, slices);
        }
        return "{\"displayTimeUnit\":\"ns\",\"traceEvents\":[\n" + text_ + "\n]}\n";
    }

private:
    void line(const std::string& event) { text_ += (text_.empty() ? "" : ",\n") + event; }

    void name_process(std::uint32_t pid, const std::string& name) {
        line(fmt::format(
            R"({{"ph":"M","name":"process_name","pid":{},"tid":0,"args":{{"name":{}}}}})", pid,
            json_quoted(name)));
    }
    void name_track(const Track& track, const std::string& name) {
        line(fmt::format(
            R"({{"ph":"M","name":"thread_name","pid":{},"tid":{},"args":{{"name":{}}}}})",
            track.pid, track.tid, json_quoted(name)));
    }

    void add(const Track& track, Slice slice) { slices_[track].push_back(std::move(slice)); }

    void add_faults() {
        FreeTracks lanes;
        for (const Fault& fault : timeline_.faults) {
            std::int64_t const end = std::max(fault.end_ns < 0 ? timeline_.end_ns() : fault.end_ns,
                                              fault.time_ns + moment_ns);
            add({faults_pid, lanes.take(fault.time_ns, end)},
                Slice{fault.time_ns, end, "fault", fault.id + " " + fault.kind, fault.event});
        }
    }

    /// Adds the incarnations of brokers, their leaderships, and violated rules.
    void add_brokers() {
        for (std::uint32_t node = 1; node <= timeline_.brokers; ++node) {
            for (const auto& [kind, begin, end_ns] : spans_of(timeline_, node)) {
                if (kind == Span::Kind::runs) {
                    add({node, process_track},
                        {begin.time_ns, end_ns, "process",
                         fmt::format("runs, start {}", begin.incarnation), begin.event});
                } else if (kind == Span::Kind::leads) {
                    add({node, first_partition_track + begin.partition},
                        {begin.time_ns, end_ns, "leader",
                         fmt::format("leads in term {}", begin.term), begin.event});
                }
            }
        }
        for (const Moment& moment : timeline_.moments) {
            if (moment.change == Change::violation) {
                line(fmt::format(R"({{"ph":"i","s":"g","name":{},"cat":"violation","pid":{},)"
                                 R"("tid":{},"ts":{},"args":{{"event":{}}}}})",
                                 json_quoted(timeline_.texts[moment.item]), moment.node,
                                 process_track, microseconds(moment.time_ns), moment.event));
            }
        }
    }

    /// A process for each group, with a track for each of its clients.
    void add_groups() {
        std::map<std::string, std::uint32_t> pids;
        std::vector<Track> tracks;
        for (const GroupClient& client : timeline_.group_clients) {
            auto const [at, is_new] = pids.try_emplace(
                client.group, first_group_pid + static_cast<std::uint32_t>(pids.size()));
            if (is_new) {
                name_process(at->second, "group " + client.group);
            }
            tracks.push_back({at->second, static_cast<std::uint32_t>(tracks.size()) + 1});
            name_track(tracks.back(), client.name);
        }
        for (const GroupStep& step : timeline_.group_steps) {
            add(tracks[step.client],
                Slice{step.time_ns, -1, "group", step_text(timeline_, step), step.event});
        }
    }

    void add_stations() {
        std::vector<std::vector<const Rung*>> by_message(timeline_.messages.size());
        std::vector<std::uint32_t> order;  // FreeTracks needs slices in the order of their start
        for (const Moment& moment : timeline_.moments) {
            for (std::uint32_t const message : moment.messages()) {
                if (by_message[message].empty()) {
                    order.push_back(message);
                }
                by_message[message].push_back(&moment);
            }
        }
        std::map<std::uint32_t, FreeTracks> lanes;  // by producer
        for (std::uint32_t const message : order) {
            add_message(message, by_message[message], lanes);
        }
    }

    void add_message(std::uint32_t message, const std::vector<const Rung*>& rungs,
                     std::map<std::uint32_t, FreeTracks>& lanes) {
        std::uint32_t const producer = timeline_.messages[message].producer;
        std::uint32_t const pid = first_producer_pid + producer;
        std::int64_t const begin = rungs.front()->time_ns;
        // A message that was never acknowledged ends at its last station, because the timeline does
        // not say when its producer gave up.
        auto const acked = std::ranges::find(rungs, Change::acked, &Rung::change);
        bool const is_acked = acked != rungs.end();
        std::int64_t const end =
            std::max((is_acked ? *acked : rungs.back())->time_ns, begin) + moment_ns;
        if (!lanes.contains(producer)) {
            name_process(pid, fmt::format("producer-{}", producer));
        }
        Track const own{pid, lanes[producer].take(begin, end)};
        std::string const text = timeline_.message_text(message);
        add(own, Slice{begin, end, "message", is_acked ? text : text + " (not acknowledged)",
                       rungs.front()->event});
        std::vector<std::pair<Track, const Rung*>> way;
        for (const Rung* const rung : rungs) {
            if (rung->node == 0 && rung->time_ns >= end) {
                continue;  // a late answer to an earlier attempt
            }
            Track const track =
                rung->node == 0 ? own : Track{rung->node, first_partition_track + rung->partition};
            add(track, Slice{rung->time_ns, -1, "station",
                             fmt::format("{} {}", name_of(rung->change), text), rung->event});
            if (rung->change <= Change::received || rung->change == Change::ack_sent ||
                rung->change == Change::acked) {
                way.emplace_back(track, rung);
            }
        }
        for (std::size_t i = 0; way.size() > 1 && i < way.size(); ++i) {
            const auto& [track, rung] = way[i];
            bool const is_last = i + 1 == way.size();
            line(fmt::format(R"({{"ph":"{}","id":{},"name":"message","cat":"message","pid":{},)"
                             R"("tid":{},"ts":{}{}}})",
                             i == 0    ? "s"
                             : is_last ? "f"
                                       : "t",
                             message + 1, track.pid, track.tid, microseconds(rung->time_ns),
                             is_last ? R"(,"bp":"e")" : ""));
        }
    }

    void write(const Track& track, std::vector<Slice>& slices) {
        std::stable_sort(slices.begin(), slices.end(), [](const Slice& a, const Slice& b) {
            bool const a_is_moment = a.end_ns < 0;
            bool const b_is_moment = b.end_ns < 0;
            return std::tie(a.begin_ns, a_is_moment, b.end_ns) <
                   std::tie(b.begin_ns, b_is_moment, a.end_ns);
        });
        std::vector<std::int64_t> around;  // end times of the slices that enclose the next one
        for (std::size_t i = 0; i < slices.size(); ++i) {
            const Slice& slice = slices[i];
            std::int64_t end = slice.end_ns;
            if (end < 0) {
                end = slice.begin_ns + moment_ns;
                // An instantaneous event ends where the next slice begins; simultaneous ones nest.
                auto const next = std::find_if(
                    slices.begin() + static_cast<std::ptrdiff_t>(i), slices.end(),
                    [&](const Slice& other) { return other.begin_ns > slice.begin_ns; });
                end = next == slices.end() ? end : std::min(end, next->begin_ns);
            }
            while (!around.empty() && around.back() <= slice.begin_ns) {
                around.pop_back();
            }
            end = around.empty() ? end : std::min(end, around.back());
            around.push_back(end);
            line(fmt::format(
                R"({{"ph":"X","name":{},"cat":"{}","pid":{},"tid":{},"ts":{},"dur":{},)"
                R"("args":{{"event":{}}}}})",
                json_quoted(slice.name), slice.category, track.pid, track.tid,
                microseconds(slice.begin_ns), microseconds(end - slice.begin_ns), slice.event));
        }
    }

    const Timeline& timeline_;
    std::map<Track, std::vector<Slice>> slices_;
    std::string text_;
};

}  // namespace

std::string perfetto_json(const Timeline& timeline) {
    return Trace{timeline}.json();
}

}  // namespace brokersim::reports
