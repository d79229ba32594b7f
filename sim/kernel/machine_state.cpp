// What the kernel knows of the state of a run: machines, files, and all that is in flight.
#include "sim/devices/operation_text.h"
#include "sim/kernel/machines.h"

#include <fmt/format.h>

#include <map>
#include <ranges>
#include <tuple>

namespace brokersim {
namespace {

using Name = StateTree::Name;

void write_machine(StateTree& out, const Machine& host, Time now) {
    constexpr std::array states = {"down", "up", "failed", "refuses_to_start"};
    out.open("process");
    out.set("is", states.at(std::to_underlying(host.state)));
    out.set_number("incarnation", host.incarnation);
    out.set("waits_for", !host.up()                    ? ""
                         : host.inbox.pauses.any()     ? "the end of a pause"
                         : !host.inbox.backlog.empty() ? "its processor"
                         : host.limits.stalls.at(now)  ? "a stalled disk"
                                                       : "");
    out.close();
}

void write_files(StateTree& out, const DiskFiles& files) {
    out.open("files");
    for (const auto& [name, inode] : files.names()) {
        const DiskFile& file = files.contents().at(inode);
        // One number, so that the text is made only for a file that has changed.
        constexpr std::uint64_t unsynced_max = 1000;
        out.set(Name{name},
                file.written_end * unsynced_max + std::min(file.unsynced.size(), unsynced_max - 1),
                [](std::uint64_t both) {
                    return fmt::format("{}B{}", both / unsynced_max,
                                       both % unsynced_max == 0
                                           ? ""
                                           : fmt::format("({} unsynced)", both % unsynced_max));
                });
    }
    out.close();
}

}  // namespace

void Machines::write_state(StateTree& out, std::uint32_t index, Extent extent) const {
    const Machine& host = *machines_[index];
    out.open(Name{fmt::format("n{}", host.number)});
    write_machine(out, host, context_.now());
    if (extent != Extent::no_step) {
        if (host.up()) {
            write_process(out, index, extent);
        }
        out.open("disk");
        write_disk(out, index);
        write_files(out, host.disk->files());
        out.close();
    }
    out.close(extent != Extent::all);
}

void Machines::write_in_flight(StateTree& out) const {
    std::vector<std::string> texts;
    auto const write = [&](const char* group) {
        out.open(group);
        for (std::size_t i = 0; i < texts.size(); ++i) {
            out.set(Name{std::to_string(i + 1)}, texts[i]);
        }
        out.close();
        texts.clear();
    };
    std::map<std::tuple<WorkKind, std::uint32_t, std::uint32_t>, Time> due;
    for (const auto& [at, work] : context_.scheduler.pending()) {
        if (work.kind != WorkKind::disk_done ||
            work.incarnation == machines_[work.target]->incarnation) {
            due.emplace(std::tuple{work.kind, work.target, work.payload}, at);
        }
    }
    auto const when = [&](WorkKind kind, std::uint32_t target, std::size_t slot) {
        auto const found = due.find({kind, target, static_cast<std::uint32_t>(slot)});
        return found == due.end()
                   ? "held up"
                   : "due in " + value_text(MeasureUnit::duration,
                                            (found->second - run().now()).nanoseconds());
    };
    out.open("in_flight");
    for (const auto& [slot, datagram] :
         std::views::enumerate(context_.network.datagrams().in_flight())) {
        if (!datagram.bytes.empty() && !datagram.evicted) {
            texts.push_back(fmt::format(
                "to n{}: {}; {}", datagram.to + 1, text_of(datagram.from, datagram.bytes),
                when(WorkKind::datagram, datagram.to, static_cast<std::size_t>(slot))));
        }
    }
    write("datagrams");
    const Connections& connections = context_.network.connections();
    for (std::uint32_t const id : connections.live()) {
        const Connection& connection = connections.at(id);
        constexpr std::array kinds = {"ApiVersions", "Metadata", "InitProducerId", "ListOffsets",
                                      "Produce",     "Fetch",    "admin",          "group"};
        for (const auto& [place, tag] : std::views::enumerate(connection.expected)) {
            texts.push_back(fmt::format(
                "{} request {} of {} {} n{}{}", kinds.at(std::to_underlying(tag.kind)),
                tag.correlation_id, client_name(connection.client),
                std::cmp_less(place, connection.arrived) ? "waits in" : "is on its way to",
                connection.broker + 1, connection.carries_answers() ? "" : "; no answer can come"));
        }
    }
    for (const auto& [work, at] : due) {
        if (const auto& [kind, id, slot] = work; kind == WorkKind::response) {
            texts.push_back(fmt::format("an answer of n{} to {}; {}", connections.at(id).broker + 1,
                                        client_name(connections.at(id).client),
                                        when(kind, id, slot)));
        }
    }
    write("requests");
    for (const Machine* const host : machines_) {
        for (const auto& [slot, operation] :
             std::views::enumerate(host->disk->operations().slots())) {
            if (operation.in_flight) {
                texts.push_back(fmt::format(
                    "n{} {}{}; {}", host->number, host->owner_of(operation.id),
                    operation_text(*host->disk, operation),
                    when(WorkKind::disk_done, host->index(), static_cast<std::size_t>(slot))));
            }
        }
    }
    write("disk_operations");
    out.close();
}

}  // namespace brokersim
