// The rules about what brokers held and showed, and what readers were given.
#include "tests/reports/reference_definitions.h"

namespace brokersim::tests {

std::optional<Offset> Reference::end_at(const std::string& key, const Json& node, int pos) const {
    std::optional<Offset> last;
    for (int p = 0; p < pos; ++p) {
        const Json& op = ops[static_cast<std::size_t>(p)];
        if (op["process"] == "sim" && op["f"] == "leo" && op["key"] == key && op["node"] == node) {
            last = op[end_name()].get<Offset>();
        }
    }
    return last;
}

std::set<Json> Reference::leo_nodes(const std::string& key, int before) const {
    std::set<Json> nodes;
    for (int p = 0; p < before; ++p) {
        const Json& op = ops[static_cast<std::size_t>(p)];
        if (op["process"] == "sim" && op["f"] == "leo" && op["key"] == key) {
            nodes.insert(op["node"]);
        }
    }
    return nodes;
}

void Reference::ack_before_durable(const Msg& m) {
    auto const nodes = leo_nodes(m.key, m.done);
    if (nodes.empty() || budget_before(m.done, m.key)) {
        return;
    }
    Offset have = 0;
    for (const Json& node : nodes) {
        bool held = false;
        // The value at a position is the last one recorded up to it.
        for (int p = std::max(m.inv, 0); p <= m.done; ++p) {
            auto const end = end_at(m.key, node, p + 1);
            held = held || (end && *end > *m.a);
        }
        have += held ? 1 : 0;
    }
    if (have < need()) {
        add(19, {{"key", m.key},
                 {"value", m.value},
                 {"offset", *m.a},
                 {"have", have},
                 {"need", need()}});
    }
}

void Reference::poll_rules() {
    std::map<std::pair<Json, std::string>, Place> position;
    for (int pos = 0; pos < size(); ++pos) {
        const Json& op = ops[static_cast<std::size_t>(pos)];
        if (op["process"] == "sim" || !completed(op)) {
            continue;
        }
        if ((op["f"] == "assign" || op["f"] == "subscribe") && op["type"] != "fail") {
            bool const seek = get(op, "seek", false) != Json(false);
            std::erase_if(position, [&](const auto& entry) {
                const auto& list = op["keys"];
                bool const kept =
                    std::find(list.begin(), list.end(), Json(entry.first.second)) != list.end();
                return entry.first.first == op["process"] && (seek || !kept);
            });
        }
        if (op["f"] == "reset" && op["type"] != "fail") {
            for (const auto& [key, offset] : members(op, "offsets")) {
                position.erase({op["process"], key});
            }
        }
        if (op["f"] != "poll") {
            continue;
        }
        std::map<std::string, Offset> last_in_op;
        for (const auto& mop : op["mops"]) {
            for (const auto& [key, records] : members(mop, "records")) {
                for (const auto& r : records) {
                    poll_record(pos, op, mop, key, r[0].get<Offset>(), r[1], last_in_op, position);
                    last_in_op[key] = r[0].get<Offset>();
                }
            }
        }
        if (op["type"] == "ok") {
            for (const auto& [key, offset] : last_in_op) {
                position[{op["process"], key}] = {offset, pos};
            }
        }
    }
}

void Reference::poll_record(int pos, const Json& op, const Json& mop, const std::string& key,
                            Offset o, const Json& value,
                            const std::map<std::string, Offset>& last_in_op,
                            std::map<std::pair<Json, std::string>, Place> const& position) {
    Json const hw = get(get(mop, "hw", Json::object()), key.c_str());
    if (!hw.is_null() && o >= hw.get<Offset>()) {
        add(16, {{"key", key}, {"value", value}, {"offset", o}, {"hw", hw}});
    }
    std::optional<Offset> prev;
    int since = pos;
    Json const from = get(get(mop, "from", Json::object()), key.c_str());
    if (last_in_op.contains(key)) {
        prev = last_in_op.at(key);
    } else if (position.contains({op["process"], key})) {
        prev = position.at({op["process"], key}).offset;
        since = position.at({op["process"], key}).pos;
    } else if (!from.is_null()) {
        prev = from.get<Offset>() - 1;
    }
    if (!prev) {
        return;
    }
    if (o <= *prev && since != pos && may_rewind(op["process"], since, pos)) {
        add(30, {{"key", key}, {"process", op["process"]}, {"from", *prev}, {"to", o}});
        return;
    }
    if (o <= *prev) {
        add(12, {{"key", key}, {"process", op["process"]}, {"from", *prev}, {"to", o}});
        return;
    }
    // The commits of its group decide where a member may begin.
    bool const has_commits = std::ranges::any_of(
        ops, [](const Json& one) { return one["f"] == "commit" || one["f"] == "send_offsets"; });
    bool const is_member = std::ranges::any_of(ops, [&](const Json& one) {
        return one["process"] == op["process"] &&
               (one["f"] == "subscribe" || one["f"] == "handle" || one.contains("group"));
    });
    if (has_commits && is_member && since != pos && may_rewind(op["process"], since, pos)) {
        return;
    }
    std::set<Offset> skipped = known(key);
    std::erase_if(skipped, [&](Offset k) { return k <= *prev || k >= o; });
    std::erase_if(skipped, [&](Offset k) {
        Json const records = drained(key) ? drains.at(key)["records"] : Json::array();
        bool const stays =
            std::any_of(records.begin(), records.end(), [&](const Json& r) { return r[0] == k; });
        bool const read = std::any_of(obs.begin(), obs.end(), [&](const Obs& other) {
            return other.key == key && other.offset == k && other.type != "fail";
        });
        bool const expired = retention() && (!drained(key) || *prev + 1 < start(key));
        return (compacted() && !stays) ||
               (unknown("rebalances") && since != pos &&
                (expired || (read && may_rewind(op["process"], since, pos))));
    });
    if (!skipped.empty() && !budget_after(since, key) &&
        !is_void({pos, op["type"], key, o, value})) {
        add(13, {{"key", key},
                 {"process", op["process"]},
                 {"from", *prev},
                 {"to", o},
                 {"skipped", skipped}});
    }
}

std::vector<Reference::Shown> Reference::all_shown() const {
    std::vector<Shown> shown;
    for (int pos = 0; pos < size(); ++pos) {
        const Json& op = ops[static_cast<std::size_t>(pos)];
        bool const drained_by_client =
            op["process"] == "drain" && op.value("source", "") != "oracle";
        if (drained_by_client || (op["process"] == "sim" && op["f"] == "hw")) {
            shown.push_back(
                {pos, pos, op["key"], op["hw"].get<Offset>(), get(op, "epoch"), get(op, "node")});
        } else if (op["process"] != "sim" && op["f"] == "poll" && completed(op)) {
            for (const auto& mop : op["mops"]) {
                for (const auto& [key, hw] : members(mop, "hw")) {
                    shown.push_back({pos, poll_inv.at(pos), key, hw.get<Offset>(),
                                     get(get(mop, "epoch", Json::object()), key.c_str()), nullptr});
                }
            }
        }
    }
    return shown;
}

void Reference::watermark_rules() {
    auto const shown = all_shown();
    for (const Shown& x : shown) {
        std::optional<Offset> largest;
        bool above_all = true;
        for (const Shown& y : shown) {
            if (y.key != x.key || budget_between(y.pos, x.pos, x.key)) {
                continue;
            }
            bool const comparable = x.epoch.is_null() || y.epoch.is_null() || y.epoch <= x.epoch;
            if (y.pos < x.asked && comparable) {
                largest = std::max(largest.value_or(y.hw), y.hw);
            }
            above_all = above_all && (y.pos >= x.pos || y.hw < x.hw);
        }
        if (largest && x.hw < *largest) {
            add(17, {{"key", x.key}, {"from", *largest}, {"to", x.hw}});
        }
        auto const nodes = leo_nodes(x.key, x.pos);
        if (x.node.is_null() || !above_all || nodes.empty() || budget_before(x.pos, x.key)) {
            continue;
        }
        Offset have = 0;
        for (const Json& node : nodes) {
            have += *end_at(x.key, node, x.pos) >= x.hw ? 1 : 0;
        }
        if (have < need()) {
            add(18,
                {{"key", x.key}, {"node", x.node}, {"hw", x.hw}, {"have", have}, {"need", need()}});
        }
    }
}

void Reference::truncation_rule() {
    for (int pos = 0; pos < size(); ++pos) {
        const Json& op = ops[static_cast<std::size_t>(pos)];
        if (op["process"] != "sim" || op["f"] != "leo" || budget_before(pos, op["key"])) {
            continue;
        }
        std::optional<Offset> flushed;
        std::optional<Offset> shown;
        for (int p = 0; p < pos; ++p) {
            const Json& past = ops[static_cast<std::size_t>(p)];
            if (past["process"] != "sim" || get(past, "node") != op["node"]) {
                continue;
            }
            if (past["f"] == "crash" &&
                (get(past, "disk") == "wiped" || get(past, "disk") == "damaged")) {
                shown.reset();
            } else if (past["f"] == "leo" && past["key"] == op["key"]) {
                flushed = past["flushed"].get<Offset>();
            } else if (past["f"] == "hw" && past["key"] == op["key"]) {
                Offset const hw = past["hw"].get<Offset>();
                shown = std::max(shown.value_or(hw), hw);
            }
        }
        if (flushed && shown && op["flushed"].get<Offset>() < std::min(*flushed, *shown)) {
            add(21, {{"key", op["key"]},
                     {"node", op["node"]},
                     {"from", std::min(*flushed, *shown)},
                     {"to", op["flushed"]}});
        }
    }
}

void Reference::replica_rule() {
    std::map<std::pair<std::string, Json>, Json> dumps;
    for (const auto& op : ops) {
        if (op["process"] == "sim" && op["f"] == "replica") {
            dumps[{op["key"], op["node"]}] = op;
        }
    }
    for (const auto& [one, a] : dumps) {
        for (const auto& [two, b] : dumps) {
            if (one.first != two.first || !(one.second < two.second) ||
                budget_after(-1, one.first)) {
                continue;
            }
            Offset const from = std::max(a["start"].get<Offset>(), b["start"].get<Offset>());
            Offset const to = std::min(a["hw"].get<Offset>(), b["hw"].get<Offset>());
            for (Offset o = from; o < to; ++o) {
                auto const at = [o](const Json& dump) {
                    std::multiset<Json> found;
                    for (const auto& e : dump["entries"]) {
                        if (e[0] == o) {
                            found.insert(Json{e[1], e[2]});
                        }
                    }
                    return found;
                };
                if (at(a) != at(b)) {
                    add(20, {{"key", one.first},
                             {"offset", o},
                             {"nodes", Json{one.second, two.second}}});
                }
            }
        }
    }
}

}  // namespace brokersim::tests
