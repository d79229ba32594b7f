// The definitions for what a recorder did not know: retries, rebalances and compaction.
#include "tests/reports/reference_definitions.h"

namespace brokersim::tests {

/// How many copies of a message are legal. If the attempts are unknown: all but those behind
/// a record that was sent after the acknowledgement.
Offset Reference::copies(const Msg& m) const {
    if (m.max != Msg::uncounted) {
        return m.max;
    }
    Offset explained = 0;
    for (Offset const o : offsets_of(m.key, m.value)) {
        bool const late =
            realtime && m.status == "ACKED" && !budget_before(size(), m.key) &&
            std::any_of(msgs.begin(), msgs.end(), [&](const Msg& n) {
                return n.key == m.key && n.has_inv && n.inv > m.done && low(n) && *low(n) < o;
            });
        explained += late ? 0 : 1;
    }
    return std::max<Offset>(explained, 1);
}

/// Whether the drain of a compacted log lacks a message that retention does not explain.
bool Reference::is_gone(const Msg& m) const {
    if (!compacted() || m.status == "FAILED" || !drained(m.key) || value_in_drain(m.key, m.value)) {
        return false;
    }
    const std::set<Offset>& v = offsets_of(m.key, m.value);
    Offset const s = start(m.key);
    bool const acked = m.status == "ACKED";
    bool const is_below_start = (acked && m.a && *m.a < s) || (!v.empty() && *v.begin() < s) ||
                                (acked && !m.a && s > 0 && v.empty() && side(m) == -1);
    return !is_below_start || (!v.empty() && *v.rbegin() >= s);
}

std::optional<Offset> Reference::place_of(const Msg& m) const {
    const std::set<Offset>& v = offsets_of(m.key, m.value);
    return is_acked(m) || v.empty() ? m.a : std::optional{*v.rbegin()};
}

/// Whether a record in the drain, or one that may be behind it, can be a later one of the same key.
bool Reference::is_replaced(const Msg& m) const {
    auto const mine = place_of(m);
    if (mine && *mine >= end(m.key)) {
        return false;
    }
    auto const may_share_key = [&](const Msg* n) {
        return n == nullptr || n->record_key.is_null() || m.record_key.is_null() ||
               n->record_key == m.record_key;
    };
    for (const Json& r : drains.at(m.key)["records"]) {
        const Msg* const n = msg(m.key, r[1]);
        bool const is_older = mine ? r[0].get<Offset>() <= *mine
                                   : realtime && n != nullptr && n->status == "ACKED" &&
                                         n->max == 1 && n->done < m.inv;
        if (may_share_key(n) && !is_older) {
            return true;
        }
    }
    auto const drained_at = std::find(ops.begin(), ops.end(), drains.at(m.key)) - ops.begin();
    return std::any_of(msgs.begin(), msgs.end(), [&](const Msg& n) {
        bool const is_older = mine && n.max == 1 && place_of(n) && *place_of(n) <= *mine;
        return n.key == m.key && n.status != "FAILED" && n.done > drained_at && n.done < size() &&
               may_share_key(&n) && !is_older;
    });
}

/// Whether the drain lacks a message that compaction may have removed.
bool Reference::removed(const Msg& m) const {
    auto const is_lost = [&](const Msg& n) {
        return (n.status == "ACKED" || place_of(n)) && is_gone(n) && !is_replaced(n);
    };
    if (!is_lost(m)) {
        return is_gone(m) && is_replaced(m);
    }
    return !m.record_key.is_null() && std::any_of(msgs.begin(), msgs.end(), [&](const Msg& n) {
        return n.key == m.key && n.record_key == m.record_key && is_lost(n) &&
               std::pair{place_of(n), &n} > std::pair{place_of(m), &m};
    });
}

/// Whether one consumer was given a record below x and then, next, one above it; or, if
/// rebalances or its fetch offset are known, one poll of committed records covered x.
bool Reference::carried_over(const std::string& key, Offset x) const {
    std::map<Json, Offset> position;
    for (const Json& op : ops) {
        if (op["process"] == "sim" || op["process"] == "drain") {
            continue;
        }
        if ((op["f"] == "assign" || op["f"] == "subscribe") &&
            (op["type"] == "ok" || op["type"] == "info")) {
            const auto& list = op["keys"];
            if (get(op, "seek", false) != Json(false) ||
                std::find(list.begin(), list.end(), Json(key)) == list.end()) {
                position.erase(op["process"]);
            }
        }
        if (op["f"] == "reset" && (op["type"] == "ok" || op["type"] == "info") &&
            op["offsets"].contains(key)) {
            position.erase(op["process"]);
        }
        if (op["f"] != "poll" || op["type"] != "ok") {
            continue;
        }
        for (const auto& mop : op["mops"]) {
            for (const auto& [name, records] : members(mop, "records")) {
                for (const auto& r : records) {
                    if (name != key) {
                        continue;
                    }
                    Offset const o = r[0].get<Offset>();
                    Json const from = get(get(mop, "from", Json::object()), key.c_str());
                    bool const covers = from.is_null() ? !unknown("rebalances") : from <= x;
                    if ((position.contains(op["process"]) && position[op["process"]] < x &&
                         o > x) ||
                        (covers && o >= x && !uncommitted(static_cast<int>(&op - ops.data())))) {
                        return true;
                    }
                    position[op["process"]] = o;
                }
            }
        }
    }
    return false;
}

/// Whether a rebalance that was not recorded may have sent a consumer back between two polls.
bool Reference::may_rewind(const Json& process, int since, int now) const {
    if (!unknown("rebalances")) {
        return false;
    }
    bool subscribes = false;
    bool assigns = false;
    bool assigned = false;
    for (int pos = 0; pos < size(); ++pos) {
        const Json& op = ops[static_cast<std::size_t>(pos)];
        if (op["process"] != process) {
            continue;
        }
        subscribes = subscribes || op["f"] == "subscribe";
        assigns = assigns || op["f"] == "assign";
        assigned =
            assigned || ((op["f"] == "subscribe" || op["f"] == "assign" || op["f"] == "reset") &&
                         pos > since && pos < now && (op["type"] == "ok" || op["type"] == "info"));
    }
    return !assigns || (subscribes && assigned);
}

}  // namespace brokersim::tests
