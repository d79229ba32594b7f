// The terms of the rules, each as a loop over the whole history. The rules themselves are in
// reference_rules.cpp and, where they are about brokers or readers, in reference_node_rules.cpp.
// reference_transactions.cpp has all about transactions.
#pragma once

#include <nlohmann/json.hpp>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace brokersim::tests {

using Json = nlohmann::json;  // orders null < numbers < strings, as the judge must
using Offset = long long;
using Pair = std::pair<Offset, Json>;

struct Msg {
    static constexpr Offset uncounted = 1LL << 40;

    std::string key;
    Json value;
    int inv = -1;
    bool has_inv = false;
    int done = 1 << 30;
    int send = 0;
    int place = 0;
    std::string status = "INDETERMINATE";
    bool handed = false;
    std::optional<Offset> a;
    Offset max = 1;
    bool idempotent = false;
    bool batch = false;
    std::string acks;
    Json pid, epoch, seq, process, record_key;
    int txn = -1;         // the position at which its transaction began; -1: it has none
    bool shares = false;  // the fate of that transaction
    Json written_at;      // the offset in its completion, whatever the outcome
};

struct Txn {
    Json process;
    bool alone = false;  // it is one send
    std::string told = "INDETERMINATE";
    int last = -1;
    int commit_invoked = -1;
    int commit_answered = -1;
};

/// A call of a group.
struct GroupCall {
    int began;
    int last;
    std::string outcome;  // with that of its transaction
    Json offsets;
};

struct Obs {
    int pos;
    std::string type;
    std::string key;
    Offset offset;
    Json value;
};

struct SendOp {
    int inv = -1;
    int done = -1;
    Json process;
    Json mops;
    Json fields;
    std::string type = "invoke";
};

struct Found {
    int rule;
    std::vector<std::pair<std::string, Json>> fields;
};

inline Json get(const Json& object, const char* name, const Json& otherwise = nullptr) {
    return object.contains(name) && !object[name].is_null() ? object[name] : otherwise;
}

/// The members of the object of that name, none if it is absent or null; by value, because a loop
/// over items() of a temporary would dangle.
inline std::vector<std::pair<std::string, Json>> members(const Json& parent, const char* name) {
    std::vector<std::pair<std::string, Json>> all;
    Json const object = get(parent, name, Json::object());
    for (const auto& [key, value] : object.items()) {
        all.emplace_back(key, value);
    }
    return all;
}

struct Reference {
    struct Place {
        Offset offset;
        int pos;
    };

    struct Shown {
        int pos;
        int asked;
        std::string key;
        Offset hw;
        Json epoch;
        Json node;
    };

    Json config;
    std::vector<Json> ops;
    std::vector<SendOp> sends;
    std::vector<Msg> msgs;
    std::map<int, Txn> txns;  // by their first position
    std::vector<Obs> all_obs;
    std::vector<Obs> obs;  // not void
    std::map<std::string, Json> drains;
    std::map<std::string, int> drain_pos;
    std::map<int, int> poll_inv;
    std::set<std::string> keys;
    std::vector<Found> anomalies;
    std::vector<Found> notes;
    bool realtime = true;
    // Only to be fast enough for very many histories: where the simulator speaks, and what the
    // definitions that are asked for again and again have answered.
    std::vector<int> sim_ops;
    mutable std::map<std::pair<std::string, Json>, std::set<Offset>> seen_at;
    mutable std::map<std::string, std::set<Offset>> known_of;

    void add(int rule, std::vector<std::pair<std::string, Json>> fields) {
        (rule <= 23 || rule >= 32 ? anomalies : notes).push_back({rule, std::move(fields)});
    }

    bool is(std::size_t pos, const char* f) const { return ops[pos]["f"] == f; }
    bool sim(std::size_t pos) const { return ops[pos]["process"] == "sim"; }
    static bool completed(const Json& op) { return op["type"] != "invoke"; }

    bool budget(const Json& op) const {
        return op["f"] == "budget_exceeded" && (get(op, "reason", "") != "power_loss" ||
                                                get(config, "durability", "fsync") != "fsync");
    }
    bool covers(std::size_t pos, const std::string& key) const {
        return budget(ops[pos]) && get(ops[pos], "key", key) == key;
    }
    bool budget_between(int after, int before, const std::string& key) const {
        return std::any_of(sim_ops.begin(), sim_ops.end(), [&](int p) {
            return p > after && p < before && covers(static_cast<std::size_t>(p), key);
        });
    }
    int size() const { return static_cast<int>(ops.size()); }
    bool budget_after(int pos, const std::string& key) const {
        return budget_between(pos, size(), key);
    }
    bool budget_before(int pos, const std::string& key) const {
        return budget_between(-1, pos, key);
    }

    static Json list_of(const Json& mops) {
        Json list = Json::array();
        for (const auto& mop : mops) {
            list.push_back({mop["key"], mop["value"]});
        }
        return list;
    }

    void pair();

    void list_messages();

    bool double_send() const;

    const Json& at(int pos) const { return ops[static_cast<std::size_t>(pos)]; }
    /// The lines of a process with this `f` in [from, to).
    std::vector<int> lines(const Json& process, const char* f, int from, int to) const;
    int latest_begin(int pos) const;
    int open_txn(int pos) const;
    bool has_stray_call() const;
    void find_transactions();
    void decide_transaction(int began);
    bool uncommitted(int pos) const;
    std::vector<Obs> committed_reads(const Msg& m) const;
    bool passed(const Msg& m) const;
    bool has_fetched_offsets(int began) const;
    std::string outcome(int began, bool by_offsets = true) const;
    int fenced_by(const Json& process, int pos) const;
    bool precedes_commit(int pos, int began) const;
    /// The transaction that this read puts after that of `m`, or -1.
    int dependent(const Msg& m, const Obs& read) const;
    void early_read(const Msg& m);
    void transaction_rules();
    std::vector<GroupCall> calls(const std::string& f, bool by_offsets = true) const;
    void input_rules(const std::string& key);
    std::string transaction_sums() const;

    void observe();

    bool drained(const std::string& key) const { return drains.contains(key); }
    bool deleted_before(const std::string& key, int pos) const {
        for (int p = 0; p < pos; ++p) {
            auto const at = static_cast<std::size_t>(p);
            if (sim(at) && is(at, "deleted") && ops[at]["key"] == key) {
                return true;
            }
        }
        return false;
    }
    void deletion_rule();
    Offset start(const std::string& key) const {
        return std::min(drains.at(key)["start"].get<Offset>(), end(key));
    }
    Offset end(const std::string& key) const { return drains.at(key)["hw"].get<Offset>(); }

    bool in_drain(const std::string& key, Offset offset, const Json& value) const {
        if (!drained(key)) {
            return false;
        }
        for (const auto& r : drains.at(key)["records"]) {
            if (r[0] == offset && r[1] == value) {
                return true;
            }
        }
        return false;
    }
    bool value_in_drain(const std::string& key, const Json& value) const {
        if (!drained(key)) {
            return false;
        }
        const auto& records = drains.at(key)["records"];
        return std::any_of(records.begin(), records.end(),
                           [&](const Json& r) { return r[1] == value; });
    }
    bool lists(const std::string& key, const char* what, Offset offset) const {
        if (!drained(key) || get(drains.at(key), what).is_null()) {
            return false;
        }
        const auto& list = drains.at(key)[what];
        return std::find(list.begin(), list.end(), Json(offset)) != list.end();
    }

    const Msg* msg(const std::string& key, const Json& value) const {
        for (const Msg& m : msgs) {
            if (m.key == key && m.value == value) {
                return &m;
            }
        }
        return nullptr;
    }

    bool is_void(const Obs& o) const {
        const Msg* m = msg(o.key, o.value);
        if (m != nullptr && m->txn >= 0 && m->status != "ACKED" && uncommitted(o.pos)) {
            return true;
        }
        int const sent = m == nullptr || !m->has_inv ? 0 : m->inv;
        int const since = std::min(std::max(poll_inv.at(o.pos), sent), o.pos);
        return budget_after(since, o.key) && m != nullptr && m->status != "FAILED" &&
               !in_drain(o.key, o.offset, o.value);
    }

    const std::set<Offset>& offsets_of(const std::string& key, const Json& value) const {
        auto const [at, fresh] = seen_at.try_emplace({key, value});
        std::set<Offset>& offsets = at->second;
        if (!fresh) {
            return offsets;
        }
        for (const Obs& o : obs) {
            if (o.key == key && o.value == value) {
                offsets.insert(o.offset);
            }
        }
        if (drained(key)) {
            for (const auto& r : drains.at(key)["records"]) {
                if (r[1] == value) {
                    offsets.insert(r[0].get<Offset>());
                }
            }
        }
        return offsets;
    }
    std::set<Pair> pairs_seen(const std::string& key) const {
        std::set<Pair> pairs;
        for (const Obs& o : obs) {
            if (o.key == key) {
                pairs.insert({o.offset, o.value});
            }
        }
        if (drained(key)) {
            for (const auto& r : drains.at(key)["records"]) {
                pairs.insert({r[0].get<Offset>(), r[1]});
            }
        }
        return pairs;
    }
    /// All (key, value) that are visible.
    std::set<std::pair<std::string, Json>> visible() const {
        std::set<std::pair<std::string, Json>> all;
        for (const auto& key : keys) {
            for (const auto& [offset, value] : pairs_seen(key)) {
                all.insert({key, value});
            }
        }
        return all;
    }

    template <class Wanted>
    bool event_after_inv(const Msg& m, Wanted wanted) const {
        return std::any_of(sim_ops.begin(), sim_ops.end(), [&](int p) {
            return (!realtime || p > m.inv) && wanted(ops[static_cast<std::size_t>(p)], m);
        });
    }
    bool excused(const Msg& m) const {
        if (m.status != "ACKED") {
            return false;
        }
        bool const budget = event_after_inv(m, [this](const Json& op, const Msg& msg) {
            return this->budget(op) && get(op, "key", msg.key) == msg.key;
        });
        bool const lone =
            m.acks == "1" && event_after_inv(m, [this](const Json& op, const Msg& msg) {
                bool const harmless = get(config, "leaders_recorded", false) == true &&
                                      get(op, "disk", "kept") == "kept";
                return (op["f"] == "crash" && !harmless) ||
                       (op["f"] == "leader" && get(op, "key", msg.key) == msg.key);
            });
        return budget || lone;
    }
    bool void_ack(const Msg& m) const {
        return excused(m) && m.a &&
               (drained(m.key) ? !in_drain(m.key, *m.a, m.value)
                               : !offsets_of(m.key, m.value).contains(*m.a));
    }
    bool is_acked(const Msg& m) const { return m.status == "ACKED" && m.a && !void_ack(m); }

    std::optional<Offset> low(const Msg& m) const {
        auto offsets = offsets_of(m.key, m.value);
        if (is_acked(m)) {
            offsets.insert(*m.a);
        }
        return offsets.empty() ? std::nullopt : std::optional{*offsets.begin()};
    }
    bool retention() const { return get(config, "retention", false).get<bool>(); }
    bool compacted() const { return get(config, "compacted", false).get<bool>(); }
    bool unknown(const char* what) const {
        Json const list = get(config, "unknown", Json::array());
        return std::find(list.begin(), list.end(), Json(what)) != list.end();
    }
    Offset copies(const Msg& m) const;
    bool is_gone(const Msg& m) const;
    std::optional<Offset> place_of(const Msg& m) const;
    bool is_replaced(const Msg& m) const;
    bool removed(const Msg& m) const;
    bool carried_over(const std::string& key, Offset x) const;
    bool may_rewind(const Json& process, int since, int now) const;
    bool overtaken(const std::string& key, Offset x) const {
        bool const forgot = budget_before(size(), key);
        if (compacted() || !carried_over(key, x)) {
            return false;
        }
        return !retention() && !forgot && std::any_of(obs.begin(), obs.end(), [&](const Obs& o) {
            return o.key == key && o.type == "ok" && o.offset > x;
        });
    }
    static Json who(const Msg& m) {
        return m.pid.is_null() ? Json{"process", m.process} : Json{"pid", m.pid};
    }
    /// Where an ack without an offset stands by what is known of its neighbours: -1 below the start
    /// of the log, 1 from there on, 0 unknown.
    int side(const Msg& m) const {
        auto const numbered = [&](const Msg& n) {
            return n.key == m.key && n.idempotent && !n.seq.is_null() && n.max == 1 &&
                   n.status != "FAILED" && who(n) == who(m);
        };
        if (!numbered(m)) {
            return 0;
        }
        // The order of several messages with one number is unknown: all of them have to agree.
        auto const name = [](const Msg& n) { return Json{n.epoch, n.seq, n.place}; };
        std::map<Json, std::set<Offset>> line;
        for (const Msg& n : msgs) {
            if (numbered(n) && low(n)) {
                line[name(n)].insert(*low(n));
            }
        }
        std::optional<Offset> before;
        std::optional<Offset> after;
        for (const auto& [number, offsets] : line) {
            if (number < name(m)) {
                before = *offsets.begin();
            } else if (number > name(m) && !after) {
                after = *offsets.rbegin();
            }
        }
        Offset const s = start(m.key);
        return after && *after <= s ? -1 : before && *before >= s - 1 ? 1 : 0;
    }
    bool missing(const Msg& m) const {
        if (m.status != "ACKED" || removed(m)) {
            return false;
        }
        const std::set<Offset>& v = offsets_of(m.key, m.value);
        if (!drained(m.key)) {
            return v.empty() && m.a && overtaken(m.key, *m.a);
        }
        Offset const s = start(m.key);
        return !value_in_drain(m.key, m.value) && !(m.a && *m.a < s) &&
               !(!v.empty() && *v.begin() < s) && !(!m.a && s > 0 && v.empty() && side(m) < 1);
    }
    bool foreign(const std::string& key, const Json& value) const {
        const Msg* m = msg(key, value);
        return !offsets_of(key, value).empty() && (m == nullptr || m->status == "FAILED");
    }
    std::set<Offset> corrupt(const std::string& key) const {
        std::set<Offset> all;
        for (const auto& op : ops) {
            if (op["process"] == "drain" && op["key"] == key) {
                for (const auto& o : get(op, "corrupt", Json::array())) {
                    all.insert(o.get<Offset>());
                }
            } else if (op["process"] != "sim" && op["f"] == "poll" && completed(op)) {
                for (const auto& mop : op["mops"]) {
                    for (const auto& o :
                         get(get(mop, "corrupt", Json::object()), key.c_str(), Json::array())) {
                        all.insert(o.get<Offset>());
                    }
                }
            }
        }
        return all;
    }
    const std::set<Offset>& known(const std::string& key) const {
        auto const [at, fresh] = known_of.try_emplace(key);
        std::set<Offset>& all = at->second;
        if (!fresh) {
            return all;
        }
        all = corrupt(key);
        for (const auto& [offset, value] : pairs_seen(key)) {
            all.insert(offset);
        }
        for (const Msg& m : msgs) {
            if (m.key == key && is_acked(m)) {
                all.insert(*m.a);
            }
        }
        std::erase_if(all, [&](Offset o) { return lists(key, "control", o); });
        return all;
    }

    void message_rules();

    std::string end_name() const {
        return get(config, "durable", "flushed") == "leo" ? "leo" : "flushed";
    }
    Offset need() const { return get(config, "required_acks", 1).get<Offset>(); }
    /// The end of a node of a key as recorded before `pos`.
    std::optional<Offset> end_at(const std::string& key, const Json& node, int pos) const;
    std::set<Json> leo_nodes(const std::string& key, int before) const;
    void ack_before_durable(const Msg& m);

    void offset_rules();

    void gaps(const std::string& key, int rule);

    void drained_rules(const std::string& key, const std::map<Offset, std::set<Json>>& said);

    void producer_rules();

    void poll_rules();

    void poll_record(int pos, const Json& op, const Json& mop, const std::string& key, Offset o,
                     const Json& value, const std::map<std::string, Offset>& last_in_op,
                     std::map<std::pair<Json, std::string>, Place> const& position);

    std::vector<Shown> all_shown() const;

    void watermark_rules();

    void truncation_rule();

    void replica_rule();

    void batch_rule();

    void vacuous();

    std::string accounting() const;

    static std::string print(std::vector<Found>& list);

    void collect_keys();

    std::string run(const std::string& text);
};

}  // namespace brokersim::tests
