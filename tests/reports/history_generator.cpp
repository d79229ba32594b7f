// Wild histories for the comparison of two judges, and small changes to any history.
#include "history_generator.h"

#include "history_dice.h"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <sstream>

namespace brokersim::tests {

namespace {

class Wild {
public:
    Wild(std::uint64_t seed, bool has_transactions)
        : dice_{seed}, has_transactions_{has_transactions} {}

    std::string history() {
        Json config{{"acks", acks()}, {"idempotent", dice_.chance(50)}};
        maybe(config, 20, "max_in_flight", 5);
        maybe(config, 15, "contiguous", false);
        maybe(config, 10, "realtime", false);
        maybe(config, 30, "leaders_recorded", true);
        maybe(config, 40, "required_acks", 2);
        maybe(config, 20, "durable", "leo");
        maybe(config, 30, "durability", "write_cache");
        maybe(config, 15, "network_dup", 1);
        maybe(config, 15, "retention", true);
        maybe(config, 15, "compacted", true);
        maybe(config, 30, "unknown", some_unknown(dice_));
        int count = 2 + dice_.below(9);
        if (has_transactions_) {
            maybe(config, 20, "transactional", true);
            maybe(config, 10, "isolation", "read_uncommitted");
            count *= 1 + dice_.below(4);
            for (int const process : {1, 2}) {
                ops_.push_back({{"process", process}, {"type", "ok"}, {"f", "begin_transaction"}});
            }
        }
        for (int i = 0; i < count; ++i) {
            ops_.push_back(op());
        }
        for (const char* key : {"a", "b"}) {
            if (dice_.chance(45)) {
                ops_.push_back(drain(key));
            }
        }
        return print({{"format", "brokersim-history/1"}, {"config", config}}, ops_);
    }

private:
    std::string acks() {
        int const roll = dice_.below(10);
        return roll < 6 ? "all" : roll < 9 ? "1" : "0";
    }
    template <class T>
    void maybe(Json& object, int percent, const char* name, T value) {
        if (dice_.chance(percent)) {
            object[name] = value;
        }
    }
    std::string key() { return dice_.chance(75) ? "a" : "b"; }
    int offset() { return dice_.below(6); }
    Json value() {
        int const v = dice_.below(6);
        return v < 2 ? Json(v) : Json("m" + std::to_string(v));
    }
    int client() { return 1 + dice_.below(2); }
    int consumer() { return client() + 2; }
    std::string outcome() {
        int const roll = dice_.below(10);
        return roll < 7 ? "ok" : roll < 8 ? "fail" : "info";
    }

    Json records(int limit) {
        Json list = Json::array();
        int o = offset();
        for (int i = dice_.below(limit + 1); i > 0; --i) {
            list.push_back(Json::array({o, value()}));
            o = dice_.chance(80) ? o + 1 : offset();
        }
        return list;
    }

    Json op() {
        if (!has_transactions_) {
            return plain_op();
        }
        if (dice_.chance(55)) {
            return call();
        }
        Json op = plain_op();
        if (op["f"] == "send") {
            maybe(op, 10, "transactional", dice_.chance(50));
        } else if (op["f"] == "poll") {
            maybe(op, 20, "isolation", dice_.chance(50) ? "read_uncommitted" : "read_committed");
            maybe(op, 30, "process", client());
        }
        return op;
    }

    Json call() {
        static const std::vector<std::string> calls{"init_transactions",
                                                    "init_transactions",
                                                    "begin_transaction",
                                                    "begin_transaction",
                                                    "begin_transaction",
                                                    "commit_transaction",
                                                    "commit_transaction",
                                                    "commit_transaction",
                                                    "abort_transaction",
                                                    "send_offsets",
                                                    "send_offsets",
                                                    "send_offsets",
                                                    "handle",
                                                    "handle",
                                                    "handle",
                                                    "committed",
                                                    "committed",
                                                    "rare"};
        static const std::vector<std::string> rare{"commit", "delete_group", "reset"};
        std::string f =
            calls[static_cast<std::size_t>(dice_.below(static_cast<int>(calls.size())))];
        f = f == "rare" ? rare[static_cast<std::size_t>(dice_.below(3))] : f;
        Json op{{"process", client()}, {"type", dice_.chance(25) ? "invoke" : outcome()}, {"f", f}};
        if (f == "init_transactions") {
            op["transactional_id"] = dice_.chance(90) ? "x" : "y";
        } else if (f == "handle") {
            op["type"] = "ok";
            op["records"] = {{key(), records(3)}};
        } else if (!f.ends_with("_transaction")) {
            op["group"] = "g";
            op["to"] = "latest";
            maybe(op, f == "delete_group" ? 0 : 100, "offsets", Json{{key(), 1 + offset()}});
        }
        return op;
    }

    Json plain_op() {
        int const roll = dice_.below(100);
        if (roll < 45) {
            return send();
        }
        if (roll < 70) {
            return poll();
        }
        if (roll < 75) {
            Json op{{"process", consumer()},
                    {"type", dice_.chance(80) ? "ok" : "fail"},
                    {"f", dice_.chance(50) ? "assign" : "subscribe"},
                    {"keys", Json::array({key()})}};
            maybe(op, 30, "seek", 1);
            return op;
        }
        return sim();
    }

    Json send() {
        int const process = client();
        if (dice_.chance(40)) {
            for (const auto& op : ops_) {
                if (op["f"] == "send" && op["type"] == "invoke" && op["process"] == process &&
                    dice_.chance(60)) {
                    Json done = op;
                    return complete(std::move(done));
                }
            }
        }
        bool const batch = dice_.chance(25);
        std::string const one = key();
        Json mops = Json::array();
        int o = offset();
        for (int i = dice_.chance(60) ? 1 : 1 + dice_.below(3); i > 0; --i) {
            Json mop{{"f", "send"}, {"key", batch ? one : key()}, {"value", fresh()}};
            maybe(mop, 80, "offset", o);
            maybe(mop, 40, "record_key", dice_.chance(50) ? "x" : "y");
            o = dice_.chance(80) ? o + 1 : offset();
            mops.push_back(mop);
        }
        Json op{{"process", process}, {"type", "invoke"}, {"f", "send"}, {"mops", mops}};
        maybe(op, batch ? 100 : 0, "batch", true);
        maybe(op, 15, "pid", dice_.below(2));
        maybe(op, 20, "epoch", dice_.below(2));
        maybe(op, 60, "seq", dice_.below(4));
        maybe(op, 15, "acks", acks());
        maybe(op, 20, "idempotent", dice_.chance(60));
        maybe(op, 8, "max_copies", 1 + dice_.below(3));
        return dice_.chance(50) ? complete(std::move(op)) : op;
    }

    Json complete(Json op) {
        op["type"] = outcome();
        maybe(op, 40, "attempts", 1 + dice_.below(3));
        for (auto& mop : op["mops"]) {
            maybe(mop, 30, "offset", offset());
            if (dice_.chance(5)) {
                mop["value"] = fresh();
            }
        }
        return op;
    }

    /// Mostly a value not sent before; now and then any.
    Json fresh() {
        if (dice_.chance(has_transactions_ ? 1 : 6)) {
            return value();
        }
        int const v = next_value_++;
        return v < 2 ? Json(v) : Json("m" + std::to_string(v));
    }

    Json poll() {
        Json mops = Json::array();
        for (int i = dice_.chance(85) ? 1 : dice_.below(3); i > 0; --i) {
            Json mop{{"f", "poll"}, {"records", nullptr}};
            if (dice_.chance(90)) {
                mop["records"] = Json::object();
                for (const char* name : {"a", "b"}) {
                    if (dice_.chance(name[0] == 'a' ? 80 : 30)) {
                        mop["records"][name] = records(3);
                    }
                }
            }
            maybe(mop, 40, "hw", Json{{key(), offset()}});
            maybe(mop, 30, "from", Json{{key(), offset()}});
            maybe(mop, 30, "epoch", Json{{key(), dice_.below(3)}});
            maybe(mop, 8, "corrupt", Json{{key(), Json::array({offset()})}});
            mops.push_back(mop);
        }
        std::string const type = dice_.chance(15) ? "invoke" : dice_.chance(75) ? "ok" : outcome();
        return {{"process", consumer()}, {"type", type}, {"f", "poll"}, {"mops", mops}};
    }

    Json sim() {
        static const std::vector<char const*> kinds{
            "crash",           "leader",  "hw",      "hw",      "leo",    "leo",    "leo",
            "budget_exceeded", "replica", "replica", "restart", "gossip", "deleted"};
        std::string const f =
            kinds[static_cast<std::size_t>(dice_.below(static_cast<int>(kinds.size())))];
        Json op{{"process", "sim"}, {"type", "info"}, {"f", f}};
        if (f != "budget_exceeded") {
            op["node"] = 1 + dice_.below(3);
        }
        if (f == "crash" || f == "restart") {
            static const std::vector<char const*> disks{"kept", "lost", "wiped", "damaged"};
            op["disk"] = disks[static_cast<std::size_t>(dice_.below(4))];
        } else if (f == "leader" || f == "budget_exceeded") {
            maybe(op, 60, "key", key());
            op["epoch"] = 1;
            op["reason"] = dice_.chance(50) ? "declared" : "power_loss";
        } else if (f == "deleted") {
            op["key"] = key();
        } else if (f == "hw") {
            op["key"] = key();
            op["hw"] = offset();
            maybe(op, 50, "epoch", dice_.below(3));
        } else if (f == "leo") {
            op["key"] = key();
            op["leo"] = offset();
            op["flushed"] = offset();
        } else if (f == "replica") {
            op["key"] = "a";
            op["start"] = dice_.below(2);
            op["hw"] = offset();
            op["entries"] = Json::array();
            for (int o = dice_.below(2); o < 4; ++o) {
                if (dice_.chance(80)) {
                    op["entries"].push_back(Json::array({o, dice_.below(2), value()}));
                }
            }
        }
        return op;
    }

    Json drain(const char* key) {
        int const start = dice_.chance(65) ? 0 : dice_.below(4);
        Json list = Json::array();
        int const hw = start + dice_.below(5);
        for (int o = start; o < hw; ++o) {
            if (dice_.chance(85)) {
                list.push_back(Json::array({dice_.chance(92) ? o : offset(), value()}));
            }
        }
        Json op{{"process", "drain"}, {"type", "ok"}, {"f", "drain"},   {"key", key},
                {"start", start},     {"hw", hw},     {"records", list}};
        maybe(op, 25, "control", Json::array({offset()}));
        maybe(op, 10, "corrupt", Json::array({offset()}));
        maybe(op, 20, "epoch", dice_.below(3));
        return op;
    }

    Dice dice_;
    bool has_transactions_;
    std::vector<Json> ops_;
    int next_value_ = 0;
};

/// Every place of an op that holds a small number and may be moved.
void collect_numbers(Json& json, std::vector<Json*>& places) {
    static const std::vector<std::string> fixed{"process", "attempts", "node", "max_copies"};
    if (json.is_number_integer()) {
        places.push_back(&json);
    } else if (json.is_array()) {
        for (auto& element : json) {
            collect_numbers(element, places);
        }
    } else if (json.is_object()) {
        for (auto& [name, element] : json.items()) {
            if (std::find(fixed.begin(), fixed.end(), name) == fixed.end()) {
                collect_numbers(element, places);
            }
        }
    }
}

}  // namespace

std::string wild_history(std::uint64_t seed) {
    return Wild{seed, false}.history();
}

std::string wild_transactions(std::uint64_t seed) {
    return Wild{seed, true}.history();
}

std::string entangled_transactions(std::uint64_t seed) {
    Dice dice{seed};
    int const count = 2 + dice.below(5);
    std::vector<Json> ops;
    auto const add = [&](int process, const char* type, const char* f, const Json& mop = {}) {
        ops.push_back({{"process", process}, {"type", type}, {"f", f}});
        if (!mop.is_null()) {
            ops.back()["mops"] = {mop};
        }
    };
    for (int i = 0; i < count; ++i) {
        add(i, "ok", "begin_transaction");
        add(i, "ok", "send", {{"f", "send"}, {"key", std::to_string(i)}, {"value", i}});
    }
    for (int i = 0; i < count; ++i) {
        if (dice.chance(10)) {
            add(i, "invoke", "commit_transaction");
        }
        for (int reads = dice.below(3); reads > 0; --reads) {
            int const other = dice.below(count);
            add(i, "ok", "poll",
                {{"f", "poll"},
                 {"records", {{std::to_string(other), Json::array({Json::array({0, other})})}}}});
        }
        add(i, dice.chance(80) ? "ok" : dice.chance(50) ? "info" : "fail", "commit_transaction");
    }
    return print(
        {{"format", "brokersim-history/1"}, {"config", {{"acks", "all"}, {"idempotent", true}}}},
        ops);
}

std::string mutated(const std::string& history, std::uint64_t seed, int count) {
    Dice dice{seed};
    std::istringstream in{history};
    std::string line;
    std::getline(in, line);
    Json const header = Json::parse(line);
    std::vector<Json> ops;
    while (std::getline(in, line)) {
        ops.push_back(Json::parse(line));
    }
    // Drains stay last; only what is before them is moved about.
    auto const body = static_cast<int>(std::count_if(
        ops.begin(), ops.end(), [](const Json& op) { return op["process"] != "drain"; }));
    for (int i = 0; i < count && body > 1; ++i) {
        auto const at = static_cast<std::size_t>(dice.below(static_cast<int>(ops.size())));
        auto const other = static_cast<std::size_t>(dice.below(body));
        int const roll = dice.below(10);
        if (roll < 7) {
            std::vector<Json*> places;
            collect_numbers(ops[at], places);
            if (!places.empty()) {
                Json& number =
                    *places[static_cast<std::size_t>(dice.below(static_cast<int>(places.size())))];
                number = std::max(0, number.get<int>() + (dice.chance(50) ? 1 : -1));
            }
        } else if (at < static_cast<std::size_t>(body)) {
            if (roll == 7 && ops[at]["f"] != "send") {
                ops[at] = ops[other];
            } else {
                std::swap(ops[at], ops[other]);
            }
        } else if (!ops[at]["records"].empty()) {
            ops[at]["records"].erase(
                static_cast<std::size_t>(dice.below(static_cast<int>(ops[at]["records"].size()))));
        }
    }
    return print(header, ops);
}

}  // namespace brokersim::tests
