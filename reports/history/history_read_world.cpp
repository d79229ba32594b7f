// Parses the ops that describe the cluster: crashes, leader changes, watermarks and replica logs.
#include "reports/history/history_reader.h"

namespace brokersim::reports {

using namespace json_fields;

namespace {

constexpr std::int64_t node_max = 1'000'000'000;

Disk disk_after(Object json) {
    auto const found = given(json, "disk");
    return found ? one_of<Disk>(*found, "disk") : Disk::kept;
}

}  // namespace

std::uint32_t HistoryReader::node(Object json) const {
    return static_cast<std::uint32_t>(integer_within(required(json, "node"), "node", 0, node_max));
}

KeyId HistoryReader::optional_key(Object json) {
    auto const found = given(json, "key");
    return !found ? no_key : key(*found);
}

void HistoryReader::read_sim_op(Object json, std::string_view f) {
    OpKind const kind = op_kind_named(f);
    if (kind < OpKind::crash || kind > OpKind::end) {
        history_.ignored(time_, f);
    } else if (type_ != OpType::info) {
        refuse("ops of process \"sim\" have the type \"info\"");
    } else if (kind == OpKind::crash) {
        history_.crash(time_, node(json), disk_after(json));
    } else if (kind == OpKind::restart) {
        history_.restart(time_, node(json), disk_after(json));
    } else if (kind == OpKind::leader) {
        history_.leader(time_, optional_key(json), node(json), optional_integer(json, "epoch"));
    } else if (kind == OpKind::partition) {
        history_.partition(time_, nodes(json));
    } else if (kind == OpKind::heal) {
        history_.heal(time_, nodes(json));
    } else if (kind == OpKind::hw) {
        history_.hw(time_, key(required(json, "key")), node(json),
                    offset_in(required(json, "hw"), "hw"), optional_integer(json, "epoch"));
    } else if (kind == OpKind::leo) {
        history_.leo(time_, key(required(json, "key")), node(json),
                     offset_in(required(json, "leo"), "leo"),
                     offset_in(required(json, "flushed"), "flushed"));
    } else if (kind == OpKind::replica) {
        read_replica(json);
    } else if (kind == OpKind::budget_exceeded) {
        auto const reason = find(json, "reason");
        history_.budget_exceeded(time_, optional_key(json), !reason ? "" : text(*reason, "reason"));
    } else if (kind == OpKind::deleted) {
        history_.deleted(time_, key(required(json, "key")));
    } else {
        read_end(json);
    }
}

void HistoryReader::read_end(Object json) {
    auto const name = find(json, "key");
    auto const end = find(json, "end");
    if (!name || !name->is_string() || !end || !as_integer(*end)) {
        history_.ignored(time_, "end");
        return;
    }
    std::int64_t const start = optional_offset(json, "start");
    std::int64_t const control = optional_integer(json, "control");
    history_.end(time_, key(*name), start == absent ? 0 : start, offset_in(*end, "end"),
                 control == absent ? 0 : control);
}

std::vector<std::uint32_t> HistoryReader::nodes(Object json) {
    std::vector<std::uint32_t> read;
    auto const found = find(json, "nodes");
    if (found && found->is_array()) {
        for (Json const node : list(*found, "nodes")) {
            if (as_integer(node)) {
                read.push_back(
                    static_cast<std::uint32_t>(integer_within(node, "nodes", 0, node_max)));
            }
        }
    }
    return read;
}

void HistoryReader::read_replica(Object json) {
    std::vector<ReplicaEntry> entries;
    for (Json const entry : list(required(json, "entries"), "entries")) {
        auto const [offset, epoch, payload] =
            tuple<3>(entry, "an entry must be [offset, epoch, value]");
        entries.push_back({offset_in(offset, "offset"), integer(epoch, "epoch"),
                           payload.is_null() ? no_value : value(payload)});
    }
    history_.replica(time_, {.key = key(required(json, "key")),
                             .node = node(json),
                             .start = offset_in(required(json, "start"), "start"),
                             .hw = offset_in(required(json, "hw"), "hw"),
                             .entries = entries});
}

}  // namespace brokersim::reports
