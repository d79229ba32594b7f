// Finds things in a timeline, and puts its moments into words.
#include "reports/diagnosis/timeline.h"

#include <fmt/core.h>

#include <charconv>

namespace brokersim::reports {
namespace {

using Identity = std::pair<std::uint32_t, std::uint32_t>;  // producer, sequence

/// Parses "PRODUCER/SEQUENCE" or "RUN/PRODUCER/SEQUENCE"; nullopt if it is malformed or names
/// another run.
std::optional<Identity> identity_of(std::string_view name, const std::string& run) {
    name.remove_prefix(
        std::ranges::count(name, '/') == 2 && name.starts_with(run + "/") ? run.size() + 1 : 0);
    auto const read = [](std::string_view text, std::uint32_t& number) {
        auto const [at, error] = std::from_chars(text.data(), text.data() + text.size(), number);
        return error == std::errc{} && at == text.data() + text.size();
    };
    Identity identity;
    std::size_t const slash = name.find('/');
    bool const is_read = slash != std::string_view::npos &&
                         read(name.substr(0, slash), identity.first) &&
                         read(name.substr(slash + 1), identity.second);
    return is_read ? std::optional{identity} : std::nullopt;
}

}  // namespace

std::string_view name_of(Change station) {
    constexpr std::array<std::string_view, station_count> names = {
        "sent",      "received", "admitted", "appended",  "written", "synced",
        "committed", "ack sent", "acked",    "truncated", "lost"};
    return names.at(static_cast<std::size_t>(station));
}

const Moment* Timeline::first(Change change) const {
    auto const found = std::ranges::find(moments, change, &Moment::change);
    return found == moments.end() ? nullptr : &*found;
}

std::optional<std::uint32_t> Timeline::find(std::string_view name) const {
    std::vector<std::uint32_t> const found = find_all({std::string{name}});
    return found.empty() ? std::nullopt : std::optional{found.front()};
}

std::vector<std::uint32_t> Timeline::find_all(const std::vector<std::string>& names) const {
    std::multimap<Identity, std::size_t> wanted;  // with the position of each name
    for (std::size_t i = 0; i < names.size(); ++i) {
        if (std::optional<Identity> const identity = identity_of(names[i], run)) {
            wanted.emplace(*identity, i);
        }
    }
    std::vector<std::uint32_t> found(names.size(), UINT32_MAX);
    for (std::uint32_t i = 0; i < messages.size() && !wanted.empty(); ++i) {
        while (auto const name = wanted.extract({messages[i].producer, messages[i].sequence})) {
            found[name.mapped()] = i;
        }
    }
    std::erase(found, UINT32_MAX);
    return found;
}

std::optional<std::uint32_t> Timeline::partition_in(std::string_view text) const {
    std::optional<std::uint32_t> found;
    for (std::uint32_t i = 0; i < partitions.size(); ++i) {
        const std::string& label = partitions[i].label;
        if (text.contains(label) && (!found || label.size() > partitions[*found].label.size())) {
            found = i;
        }
    }
    return found;
}

std::string Timeline::message_text(std::uint32_t message) const {
    const TracedMessage& one = messages[message];
    return fmt::format("{} #{} of producer-{}", partitions[one.partition].label, one.sequence,
                       one.producer);
}

std::string Timeline::message_id(std::uint32_t message) const {
    return fmt::format("{}/{}", messages[message].producer, messages[message].sequence);
}

std::string Timeline::place_of(const Moment& moment) const {
    if (moment.node == 0) {
        return moment.count > 0 ? fmt::format("producer-{}", messages[moment.item].producer) : "";
    }
    return moment.incarnation == 0 ? fmt::format("n{}", moment.node)
                                   : fmt::format("n{}/{}", moment.node, moment.incarnation);
}

std::string Timeline::words_of(const Moment& moment) const {
    std::string const entry = fmt::format("entry {} of term {}", moment.index, moment.term);
    std::string const of =
        moment.partition < partitions.size() ? partitions[moment.partition].label : "";
    switch (moment.change) {
        case Change::sent:
            return fmt::format("request to n{}", moment.peer);
        case Change::received:
            return "the request reached the broker";
        case Change::admitted:
            return "it passed all checks and is about to be appended";
        case Change::appended:
            return entry + ", in memory";
        case Change::written:
            return "its write completed; a power loss can still destroy it";
        case Change::synced:
            return "synced: it survives a power loss of this broker";
        case Change::committed:
            return "this broker knows that it is committed";
        case Change::ack_sent:
            return moment.offset < 0
                       ? "the broker answered DUPLICATE_SEQUENCE_NUMBER, which means success"
                       : fmt::format("the broker sent success for offset {}", moment.offset);
        case Change::acked:
            return "the producer received the success";
        case Change::truncated:
            return entry + " was truncated from the log";
        case Change::lost:
            return entry + " is not on the broker's disk any more";
        case Change::phase: {
            const std::string& name = texts[moment.item];
            return name == "heal"    ? "all faults end, and the cluster has time to recover"
                   : name == "drain" ? "the final read begins"
                   : name == "run"   ? "the workload begins"
                                     : "the " + name + " phase begins";
        }
        case Change::started:
            return "starts";
        case Change::start_failed:
            return "could not start";
        case Change::crashed:
            return "the process dies; written data stays";
        case Change::lost_power:
            return "power is lost; unsynced data may be gone";
        case Change::stopped:
            return "stops on request";
        case Change::broke:
            return "stops after an error";
        case Change::became_leader:
            return fmt::format("leads {} in term {}", of, moment.term);
        case Change::stepped_down:
            return "no longer leads " + of;
        case Change::serving:
            return fmt::format("has recovered its log of {}, up to entry {}", of, moment.last);
        case Change::deleted:
            return "has deleted its replica of " + of;
        case Change::fault_began:
            return fmt::format("fault {} begins{} ({})", faults[moment.item].kind,
                               faults[moment.item].effective ? "" : " without effect",
                               faults[moment.item].meaning);
        case Change::fault_ended:
            return fmt::format("fault {} ends", faults[moment.item].kind);
        case Change::violation:
            return "VIOLATED " + texts[moment.item];
        case Change::commit_moved:
        case Change::opened:
        case Change::stored:
        case Change::flight:
        case Change::group:
            break;
    }
    return "";
}

std::string seconds_text(std::int64_t nanoseconds) {
    std::int64_t const micros = std::abs(nanoseconds / 1'000);
    return fmt::format("{}{}.{:06} s", nanoseconds < 0 ? "-" : "", micros / 1'000'000,
                       micros % 1'000'000);
}

std::string Timeline::time_text(std::int64_t time_ns) const {
    return seconds_text(time_ns - origin_ns);
}

}  // namespace brokersim::reports
