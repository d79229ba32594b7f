// A model of Kafka's transactions, and of clients that record honestly what they see of them.
#include "history_dice.h"
#include "history_generator.h"

#include <algorithm>
#include <deque>
#include <map>
#include <set>

namespace brokersim::tests {

namespace {

class TransactionModel {
public:
    TransactionModel(std::uint64_t seed, TransactionBug bug) : dice_{seed}, bug_{bug} {}

    std::string history() {
        for (int i = 0; i < 5; ++i) {
            write_input();
        }
        for (const char* id : {"loop", "p"}) {
            start(id);
        }
        for (int steps = 30 + dice_.below(150); steps > 0; --steps) {
            step();
        }
        for (Txn& txn : txns_) {  // their timeout
            txn.fate = txn.fate == Fate::open ? Fate::aborted : txn.fate;
            while (!txn.unmarked.empty()) {
                mark(txn);
            }
        }
        add("admin", "ok", "committed", {{"group", "g"}, {"offsets", {{"in", offset_}}}});
        for (const auto& [key, log] : logs_) {
            if (dice_.chance(85)) {
                int next = 0;
                add("drain", "ok", "drain",
                    {{"key", key},
                     {"start", 0},
                     {"hw", log.size()},
                     {"records", read(key, next, std::ssize(log), true)}});
            }
        }
        return print({{"format", "brokersim-history/1"},
                      {"config", {{"acks", "all"}, {"idempotent", true}}}},
                     ops_);
    }

private:
    enum class Fate : std::uint8_t { open, committed, aborted };
    enum class Stage : std::uint8_t {
        born,
        init_sent,
        init_done,
        idle,
        open,
        end_sent,
        end_done,
        dead
    };
    static constexpr const char* offsets_log = "offsets";

    struct Txn {
        std::string id;
        Fate fate = Fate::open;
        std::set<std::string> unmarked{};  // the logs that still lack its marker
        std::set<std::string> hidden{};    // those whose marker says abort
        int offset = -1;
    };
    struct Entry {
        Json value;          // null: a marker
        Txn* txn = nullptr;  // nullptr: a plain record
    };
    struct Instance {
        std::string process;
        std::string id;
        Stage stage = Stage::born;
        int epoch = 0;
        Txn* txn = nullptr;
        bool commits = false;
        bool must_abort = false;
        bool is_accepted = false;  // its EndTxn
        int next = -1;             // of the loop; -1: it must fetch the offset
        Json batch = Json::array();
    };

    void add(const Json& process, const char* type, const char* f, Json fields = Json::object()) {
        if (has_invocations_ || std::string_view{type} != "invoke" ||
            std::string_view{f} == "send") {
            fields.update({{"process", process}, {"type", type}, {"f", f}});
            ops_.push_back(std::move(fields));
        }
    }
    bool errs(TransactionBug bug) { return bug_ == bug && dice_.chance(50); }

    void start(const std::string& id) {
        instances_.push_back({id + std::to_string(instances_.size()), id});
    }

    void step() {
        int const roll = dice_.below(100);
        Instance& one = instances_[instances_.size() - 1 -
                                   static_cast<std::size_t>(dice_.below(
                                       std::min(4, static_cast<int>(instances_.size()))))];
        if (roll < 4) {  // as a zombie, or in place of a dead one
            start(one.id);
            one.stage = dice_.chance(50) ? Stage::dead : one.stage;
        } else if (roll < 8) {
            write_input();
        } else if (roll < 18) {
            poll();
        } else if (roll < 20) {  // it does not wait for markers
            add("lister", "ok", "committed",
                {{"group", "g"},
                 {"offsets", {{"in", offset_}}},
                 {"isolation", "read_uncommitted"}});
        } else if (roll < 35) {
            for (Txn& txn : txns_) {
                if (txn.fate != Fate::open && !txn.unmarked.empty()) {
                    mark(txn);
                }
            }
        } else {
            advance(one);
        }
    }

    Json message(const std::string& key) {
        return {{"f", "send"}, {"key", key}, {"value", "m" + std::to_string(values_++)}};
    }

    void write_input() {
        Json mop = message("in");
        mop["offset"] = logs_["in"].size();
        logs_["in"].push_back({mop["value"]});
        add("source", "ok", "send", {{"mops", {mop}}});
    }

    void mark(Txn& txn) {
        std::string const key = txn.unmarked.extract(txn.unmarked.begin()).value();
        bool const commits = txn.fate == Fate::committed;
        if (key == offsets_log) {
            bool const takes = commits ? !errs(TransactionBug::drops_offsets)
                                       : errs(TransactionBug::keeps_aborted_offsets);
            offset_ = takes ? txn.offset : offset_;
            return;
        }
        logs_[key].emplace_back();
        if (commits ? bug_ == TransactionBug::loses_committed || errs(TransactionBug::tears)
                    : !errs(TransactionBug::shows_aborted)) {
            txn.hidden.insert(key);
        }
    }

    /// Up to `most` entries from `next` on, which it moves.
    Json read(const std::string& key, int& next, std::ptrdiff_t most, bool only_committed) {
        const std::vector<Entry>& log = logs_[key];
        auto const stable = std::ranges::find_if(log, [&](const Entry& entry) {
            return only_committed && bug_ != TransactionBug::shows_open && entry.txn != nullptr &&
                   entry.txn->unmarked.contains(key);
        });
        Json records = Json::array();
        for (; next < stable - log.begin() && most-- > 0; ++next) {
            const Entry& entry = log[static_cast<std::size_t>(next)];
            if (!entry.value.is_null() &&
                !(only_committed && entry.txn != nullptr && entry.txn->hidden.contains(key))) {
                records.push_back({next, entry.value});
            }
        }
        return records;
    }

    void add_poll(const Json& process, const std::string& key, const Json& records, Json fields) {
        fields["mops"] = {{{"f", "poll"}, {"records", {{key, records}}}}};
        add(process, "ok", "poll", fields);
    }

    void poll() {
        std::string const key = dice_.chance(50) ? "a" : "b";
        int const reader = dice_.below(3);
        add_poll(reader, key, read(key, positions_[{reader, key}], 1 + dice_.below(4), reader > 0),
                 {{"isolation", reader > 0 ? "read_committed" : "read_uncommitted"}});
    }

    [[nodiscard]] bool is_current(const Instance& one) {
        return one.epoch == epochs_[one.id] || bug_ == TransactionBug::never_fences;
    }
    [[nodiscard]] bool has_unmarked(const std::string& id) const {
        return std::ranges::any_of(txns_, [&](const Txn& txn) {
            return txn.id == id && txn.fate != Fate::open && !txn.unmarked.empty();
        });
    }

    void advance(Instance& one) {
        Json const id{{"transactional_id", one.id}};
        const char* const end = one.commits ? "commit_transaction" : "abort_transaction";
        switch (one.stage) {
            case Stage::born:
                add(one.process, "invoke", "init_transactions", id);
                one.stage = Stage::init_sent;
                break;
            case Stage::init_sent:
                one.epoch = ++epochs_[one.id];
                for (Txn& txn : txns_) {
                    if (txn.id == one.id && txn.fate == Fate::open &&
                        bug_ != TransactionBug::never_fences) {
                        txn.fate = Fate::aborted;
                    }
                }
                one.stage = Stage::init_done;
                if (has_invocations_) {  // else the line must stand where the call took effect
                    break;
                }
                [[fallthrough]];
            case Stage::init_done:
                add(one.process, "ok", "init_transactions", id);
                one.stage = Stage::idle;
                break;
            case Stage::idle:
                begin(one);
                break;
            case Stage::open:
                if (dice_.chance(60) && !one.must_abort) {
                    send(one);
                } else {
                    ask_to_end(one);
                }
                break;
            case Stage::end_sent:
                one.is_accepted = is_current(one) && one.txn->fate == Fate::open;
                if (one.is_accepted) {
                    one.txn->fate = one.commits ? Fate::committed : Fate::aborted;
                }
                one.stage = Stage::end_done;
                break;
            case Stage::end_done:
                one.stage = one.is_accepted && dice_.chance(85) ? Stage::idle : Stage::dead;
                add(one.process,
                    one.stage == Stage::idle               ? "ok"
                    : !one.is_accepted && dice_.chance(50) ? "fail"
                                                           : "info",
                    end);
                one.batch = one.commits ? Json::array() : one.batch;
                if (one.stage == Stage::dead) {
                    start(one.id);
                }
                break;
            case Stage::dead:
                break;
        }
    }

    void begin(Instance& one) {
        if (has_unmarked(one.id)) {
            return;  // CONCURRENT_TRANSACTIONS, and UNSTABLE_OFFSET_COMMIT
        }
        if (one.id == "loop" && (one.next < 0 || dice_.chance(30))) {
            add(one.process, "ok", "subscribe", {{"group", "g"}, {"keys", {"in"}}, {"seek", true}});
            add(one.process, "ok", "committed", {{"offsets", {{"in", offset_}}}});
            one.next = std::max(offset_, 0);
            one.batch = Json::array();
        }
        if (one.id == "loop" && one.batch.empty()) {
            one.batch = read("in", one.next, 1 + dice_.below(2), true);
            add_poll(one.process, "in", one.batch, Json::object());
        }
        add(one.process, "ok", "begin_transaction");
        if (!one.batch.empty()) {
            add(one.process, "ok", "handle", {{"records", {{"in", one.batch}}}});
        }
        one.txn = &txns_.emplace_back(Txn{one.id, is_current(one) ? Fate::open : Fate::aborted});
        one.must_abort = false;
        one.stage = Stage::open;
    }

    void send(Instance& one) {
        std::string const key = dice_.chance(50) ? "a" : "b";
        Json mop = message(key);
        add(one.process, "invoke", "send", {{"mops", {mop}}});
        bool const is_stored = one.txn->fate == Fate::open && dice_.chance(95);
        if (is_stored) {
            if (dice_.chance(90)) {
                mop["offset"] = logs_[key].size();
            }
            logs_[key].push_back({mop["value"], one.txn});
            one.txn->unmarked.insert(key);
        }
        if (is_stored && dice_.chance(90)) {
            if (dice_.chance(90)) {  // some recorders leave the answer to the commit
                add(one.process, "ok", "send", {{"mops", {mop}}});
            }
            return;
        }
        mop.erase("offset");
        add(one.process, is_stored || dice_.chance(50) ? "info" : "fail", "send",
            {{"mops", {mop}}});
        one.must_abort = dice_.chance(70);  // not every client insists
    }

    void ask_to_end(Instance& one) {
        if (!one.batch.empty() && !one.must_abort) {
            Json const fields{{"group", "g"}, {"offsets", {{"in", one.next}}}};
            one.must_abort = one.txn->fate != Fate::open;
            add(one.process, "invoke", "send_offsets", fields);
            add(one.process, one.must_abort ? "fail" : "ok", "send_offsets", fields);
            if (!one.must_abort) {
                one.txn->offset = one.next;
                one.txn->unmarked.insert(offsets_log);
            }
        }
        one.commits = !one.must_abort && dice_.chance(75);
        add(one.process, "invoke", one.commits ? "commit_transaction" : "abort_transaction");
        one.stage = Stage::end_sent;
    }

    Dice dice_;
    TransactionBug bug_;
    bool has_invocations_ = dice_.chance(80);
    std::vector<Json> ops_;
    std::map<std::string, std::vector<Entry>> logs_;
    std::deque<Txn> txns_;
    std::deque<Instance> instances_;
    std::map<std::string, int> epochs_;  // by transactional id
    std::map<std::pair<int, std::string>, int> positions_;
    int offset_ = -1;  // of the group
    int values_ = 0;
};

}  // namespace

std::string transactional_history(std::uint64_t seed, TransactionBug bug) {
    return TransactionModel{seed, bug}.history();
}

}  // namespace brokersim::tests
