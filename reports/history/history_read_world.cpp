// Parses the ops that describe the cluster: crashes, leader changes, watermarks and replica logs.
#include "reports/history/history_reader.h"
#include "reports/history/op_names.h"

namespace brokersim::reports {

using namespace json_fields;

namespace {

constexpr std::int64_t node_max = 1'000'000'000;
constexpr std::array sim_kinds{
    OpKind::crash,  OpKind::restart, OpKind::leader,  OpKind::partition, OpKind::heal,
    OpKind::hw,     OpKind::leo,     OpKind::replica, OpKind::end,       OpKind::budget_exceeded,
    OpKind::deleted};

}  // namespace

std::uint32_t HistoryReader::node(Object json) const {
    return static_cast<std::uint32_t>(integer_within(required(json, "node"), "node", 0, node_max));
}

Disk HistoryReader::disk(Object json) {
    auto const found = given(json, "disk");
    if (!found) {
        return Disk::kept;
    }
    std::string_view const word = text(*found, "disk");
    if (word == "kept") {
        return Disk::kept;
    }
    if (word == "lost") {
        return Disk::lost;
    }
    if (word == "wiped") {
        return Disk::wiped;
    }
    if (word != "damaged") {
        refuse("'disk' must be \"kept\", \"lost\", \"wiped\" or \"damaged\"");
    }
    return Disk::damaged;
}

KeyId HistoryReader::optional_key(Object json) {
    auto const found = given(json, "key");
    return !found ? no_key : key(*found);
}

void HistoryReader::read_sim_op(Object json, std::string_view f) {
    auto const known = std::ranges::find(sim_kinds, f, kind_text);
    OpKind const kind = known == sim_kinds.end() ? OpKind::ignored : *known;
    if (kind != OpKind::ignored && type_ != OpType::info) {
        refuse("ops of process \"sim\" have the type \"info\"");
    }
    switch (kind) {
        case OpKind::crash:
            history_.crash(time_, node(json), disk(json));
            break;
        case OpKind::restart:
            history_.restart(time_, node(json), disk(json));
            break;
        case OpKind::leader:
            history_.leader(time_, optional_key(json), node(json), optional_integer(json, "epoch"));
            break;
        case OpKind::partition:
            history_.partition(time_, nodes(json));
            break;
        case OpKind::heal:
            history_.heal(time_, nodes(json));
            break;
        case OpKind::hw:
            history_.hw(time_, key(required(json, "key")), node(json),
                        offset_in(required(json, "hw"), "hw"), optional_integer(json, "epoch"));
            break;
        case OpKind::leo:
            history_.leo(time_, key(required(json, "key")), node(json),
                         offset_in(required(json, "leo"), "leo"),
                         offset_in(required(json, "flushed"), "flushed"));
            break;
        case OpKind::replica:
            read_replica(json);
            break;
        case OpKind::budget_exceeded: {
            auto const reason = find(json, "reason");
            history_.budget_exceeded(time_, optional_key(json),
                                     !reason ? "" : text(*reason, "reason"));
            break;
        }
        case OpKind::deleted:
            history_.deleted(time_, key(required(json, "key")));
            break;
        case OpKind::end:
            read_end(json);
            break;
        case OpKind::ignored:
            history_.ignored(time_, f);
            break;
        case OpKind::send:
        case OpKind::poll:
        case OpKind::assign:
        case OpKind::subscribe:
        case OpKind::drain:
        case OpKind::failed_drain:
        case OpKind::join:
        case OpKind::leave:
        case OpKind::handle:
        case OpKind::commit:
        case OpKind::committed:
        case OpKind::reset:
        case OpKind::delete_group:
            break;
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
