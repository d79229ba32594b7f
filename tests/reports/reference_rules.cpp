// The rules about messages: lost, doubled, misplaced, in disorder, torn.
#include "tests/reports/reference_definitions.h"

namespace brokersim::tests {

void Reference::deletion_rule() {
    for (const Msg& m : msgs) {
        if (m.status == "ACKED" && m.acks == "all" && m.has_inv && deleted_before(m.key, m.inv) &&
            !budget_before(size(), m.key)) {
            Json const a = m.a ? Json(*m.a) : Json();
            add(23, {{"key", m.key}, {"value", m.value}, {"offset", a}});
        }
    }
}

void Reference::message_rules() {
    for (const Msg& m : msgs) {
        const std::set<Offset>& v = offsets_of(m.key, m.value);
        Json const a = m.a ? Json(*m.a) : Json();
        bool const alien = foreign(m.key, m.value);
        if (missing(m) && !(excused(m) && v.empty())) {
            add(1, {{"key", m.key}, {"value", m.value}, {"offset", a}});
        }
        if (!alien && static_cast<Offset>(v.size()) > copies(m)) {
            add(2, {{"key", m.key}, {"value", m.value}, {"offsets", v}});
        }
        if (m.status == "FAILED" && !v.empty()) {
            add(3, {{"key", m.key}, {"value", m.value}, {"offset", *v.begin()}});
        }
        bool early = false;
        for (const Obs& o : all_obs) {
            early = early || (o.key == m.key && o.value == m.value && o.pos < m.inv);
        }
        if (realtime && m.has_inv && early && !v.empty() && !alien) {
            add(6, {{"key", m.key}, {"value", m.value}, {"offset", *v.begin()}});
        }
        if (is_acked(m) && !v.empty() && !v.contains(*m.a) &&
            (m.max == 1 ||
             (drained(m.key) ? *m.a >= start(m.key) && !compacted() : overtaken(m.key, *m.a)))) {
            add(9, {{"key", m.key}, {"value", m.value}, {"acked", a}, {"found", v}});
        }
        if (realtime && m.status != "FAILED" && m.has_inv && low(m)) {
            Offset floor = -1;
            for (const Msg& other : msgs) {
                if (other.key == m.key && is_acked(other) && !excused(other) &&
                    other.done < m.inv) {
                    floor = std::max(floor, *other.a);
                }
            }
            for (const Obs& o : obs) {
                if (o.key == m.key && o.pos < m.inv && !budget_after(o.pos, o.key)) {
                    floor = std::max(floor, o.offset);
                }
            }
            if (*low(m) <= floor) {
                add(10,
                    {{"key", m.key}, {"value", m.value}, {"offset", *low(m)}, {"floor", floor}});
            }
        }
        if (!alien && v.size() > 1 && static_cast<Offset>(v.size()) <= copies(m)) {
            add(24, {{"key", m.key}, {"value", m.value}, {"offsets", v}});
        }
        bool const there = drained(m.key) ? value_in_drain(m.key, m.value) : !v.empty();
        if (m.status == "INDETERMINATE" && there) {
            add(25, {{"key", m.key}, {"value", m.value}});
        }
        bool const handed_loss = m.handed && drained(m.key) && !removed(m);
        if (v.empty() && ((missing(m) && excused(m)) || handed_loss)) {
            add(26, {{"key", m.key}, {"value", m.value}});
        }
        if (m.status == "ACKED" && removed(m)) {
            add(29, {{"key", m.key}, {"value", m.value}});
        }
        if (m.status == "ACKED" && !missing(m) && !removed(m) && v.empty() &&
            (drained(m.key) ? !m.a && start(m.key) > 0 && side(m) == 0
                            : !deleted_before(m.key, size()))) {
            add(27, {{"key", m.key}, {"value", m.value}, {"offset", a}});
        }
        if (realtime && m.status == "ACKED" && m.acks == "all" && m.a) {
            ack_before_durable(m);
        }
    }
    for (const auto& [key, value] : visible()) {
        if (msg(key, value) != nullptr) {
            continue;
        }
        std::set<std::string> sent;
        for (const Msg& m : msgs) {
            if (m.value == value) {
                sent.insert(m.key);
            }
        }
        Offset const first = *offsets_of(key, value).begin();
        if (sent.empty()) {
            add(4, {{"key", key}, {"value", value}, {"offset", first}});
        } else {
            add(5,
                {{"key", key}, {"sent_key", *sent.begin()}, {"value", value}, {"offset", first}});
        }
    }
}

void Reference::offset_rules() {
    for (const auto& key : keys) {
        for (Offset const o : corrupt(key)) {
            add(7, {{"key", key}, {"offset", o}});
        }
        std::set<Pair> said = pairs_seen(key);
        for (const Msg& m : msgs) {
            if (m.key == key && is_acked(m)) {
                said.insert({*m.a, m.value});
            }
        }
        if (drained(key)) {
            for (const auto& c : get(drains.at(key), "control", Json::array())) {
                said.insert({c.get<Offset>(), nullptr});
            }
        }
        std::map<Offset, std::set<Json>> by_offset;
        for (const auto& [offset, value] : said) {
            by_offset[offset].insert(value);
        }
        for (const auto& [offset, values] : by_offset) {
            if (values.size() >= 2) {
                add(8, {{"key", key}, {"offset", offset}, {"values", values}});
            }
        }
        if (drained(key)) {
            drained_rules(key, by_offset);
        }
    }
}

void Reference::gaps(const std::string& key, int rule) {
    const auto& records = drains.at(key)["records"];
    std::optional<Offset> first;
    for (Offset o = start(key); o <= end(key); ++o) {
        bool const there =
            o == end(key) || lists(key, "control", o) || lists(key, "corrupt", o) ||
            std::any_of(records.begin(), records.end(), [&](const Json& r) { return r[0] == o; });
        if (!there && !first) {
            first = o;
        }
        if (there && first) {
            add(rule, {{"key", key}, {"first", *first}, {"last", o - 1}});
            first.reset();
        }
    }
}

void Reference::drained_rules(const std::string& key,
                              const std::map<Offset, std::set<Json>>& said) {
    const auto& records = drains.at(key)["records"];
    bool const from_disks = get(drains.at(key), "source", "").get<std::string>() == "oracle";
    if (get(config, "contiguous", true).get<bool>() && !compacted() && !from_disks &&
        txns.empty()) {
        gaps(key, unknown("control") ? 31 : 14);
    }
    auto const is_lost_copy = [&](const Obs& o) {
        return !compacted() && !in_drain(key, o.offset, o.value) && said.at(o.offset).size() == 1 &&
               !corrupt(key).contains(o.offset) &&
               std::ssize(offsets_of(key, o.value)) <= copies(*msg(key, o.value));
    };
    std::set<Pair> lost;
    for (const Obs& o : obs) {
        if (o.key == key && !foreign(key, o.value) && o.offset >= start(key) &&
            (!value_in_drain(key, o.value) || is_lost_copy(o)) && !removed(*msg(key, o.value))) {
            lost.insert({o.offset, o.value});
        }
    }
    for (const auto& [offset, value] : lost) {
        add(15, {{"key", key}, {"value", value}, {"offset", offset}});
    }
    for (const auto& r : records) {
        if (r[0].get<Offset>() >= end(key)) {
            add(16, {{"key", key}, {"value", r[1]}, {"offset", r[0]}, {"hw", end(key)}});
        }
    }
}

void Reference::producer_rules() {
    std::set<std::pair<std::size_t, std::size_t>> pairs;
    auto const usable = [&](const Msg& m) { return m.status != "FAILED" && low(m); };
    std::map<Json, std::vector<std::pair<Json, std::size_t>>> groups;
    for (std::size_t i = 0; i < msgs.size(); ++i) {
        const Msg& m = msgs[i];
        if (m.idempotent && !m.seq.is_null() && usable(m)) {
            groups[Json{m.key, who(m)}].push_back({Json{m.epoch, m.seq, m.place}, i});
        }
    }
    std::map<std::pair<int, std::string>, std::vector<std::size_t>> in_op;
    for (std::size_t i = 0; i < msgs.size(); ++i) {
        const Msg& m = msgs[i];
        bool const single = get(config, "max_in_flight", 1) == 1 && m.status == "ACKED";
        if (usable(m) && (m.idempotent || single)) {
            in_op[{m.send, m.key}].push_back(i);
        }
    }
    auto const compare = [&](std::size_t first, std::size_t second) {
        const Msg& one = msgs[first];
        bool const seen = one.max == 1 || (drained(one.key) && start(one.key) == 0 && !compacted());
        if (*low(msgs[second]) <= *low(one) && seen) {
            pairs.insert({first, second});
        }
    };
    for (auto& [who, list] : groups) {
        std::sort(list.begin(), list.end(), [](const auto& x, const auto& y) {
            // Equal (epoch, seq, place) of two sends: in the order of the sends.
            return x.first != y.first ? x.first < y.first : x.second < y.second;
        });
        for (std::size_t i = 1; i < list.size(); ++i) {
            compare(list[i - 1].second, list[i].second);
        }
    }
    for (const auto& [where, list] : in_op) {
        for (std::size_t i = 1; i < list.size(); ++i) {
            compare(list[i - 1], list[i]);
        }
    }
    for (const auto& [first, second] : pairs) {
        add(11, {{"key", msgs[first].key},
                 {"first", msgs[first].value},
                 {"second", msgs[second].value},
                 {"offsets", Json{*low(msgs[first]), *low(msgs[second])}}});
    }
}

void Reference::batch_rule() {
    for (std::size_t s = 0; s < sends.size() && !compacted(); ++s) {
        std::vector<Msg const*> members;
        for (const Msg& m : msgs) {
            if (m.send == static_cast<int>(s) && m.batch && m.status != "FAILED") {
                members.push_back(&m);
            }
        }
        if (members.empty()) {
            continue;
        }
        const std::string& key = members[0]->key;
        if (std::any_of(members.begin(), members.end(),
                        [&](const Msg* m) { return m->key != key; })) {
            continue;
        }
        auto const base_min = [&](const Msg& m) {
            std::optional<Offset> least;
            auto const take = [&](Offset o) { least = std::min(least.value_or(o), o); };
            if (drained(key)) {
                for (const auto& r : drains.at(key)["records"]) {
                    if (r[1] == m.value) {
                        take(r[0].get<Offset>());
                    }
                }
            } else {
                for (const Obs& o : obs) {
                    if (o.key == key && o.value == m.value) {
                        take(o.offset);
                    }
                }
            }
            return least;
        };
        std::optional<std::size_t> i0;
        for (std::size_t i = 0; i < members.size() && !i0; ++i) {
            if (base_min(*members[i])) {
                i0 = i;
            }
        }
        if (!i0) {
            continue;
        }
        Json present = Json::array();
        Json missing_list = Json::array();
        bool displaced = false;
        for (std::size_t i = 0; i < members.size(); ++i) {
            Offset const e =
                *base_min(*members[*i0]) + static_cast<Offset>(i) - static_cast<Offset>(*i0);
            auto const at = base_min(*members[i]);
            if (at) {
                present.push_back(members[i]->value);
                bool const cut = drained(key) && *at - static_cast<Offset>(i) < start(key);
                bool const also =
                    !drained(key) && std::any_of(obs.begin(), obs.end(), [&](const Obs& o) {
                        return o.key == key && o.value == members[i]->value && o.offset == e;
                    });
                displaced = displaced || (*at != e && !cut && !also);
            } else if (drained(key) ? e >= start(key) : overtaken(key, e)) {
                missing_list.push_back(members[i]->value);
            }
        }
        if (!missing_list.empty() || displaced) {
            add(22, {{"key", key}, {"present", present}, {"missing", missing_list}});
        }
    }
}

}  // namespace brokersim::tests
