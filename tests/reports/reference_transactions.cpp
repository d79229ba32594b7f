// J20 to J23 and rules 30 to 34, each as a search through the history. It knows one group only.
#include "tests/reports/reference_definitions.h"

#include <climits>

namespace brokersim::tests {

namespace {

enum Rule : int { unseen = 27, uncommitted_read = 32, torn, fenced, input_skipped, input_repeated };

}  // namespace

std::vector<int> Reference::lines(const Json& process, const char* f, int from, int to) const {
    std::vector<int> found;
    for (int pos = from; pos < to; ++pos) {
        if (at(pos)["process"] == process && at(pos)["f"] == f) {
            found.push_back(pos);
        }
    }
    return found;
}

int Reference::latest_begin(int pos) const {
    int latest = -1;
    for (int const begin : lines(at(pos)["process"], "begin_transaction", 0, pos)) {
        latest = at(begin)["type"] == "ok" ? begin : latest;
    }
    return latest;
}

int Reference::open_txn(int pos) const {
    int const began = latest_begin(pos);
    for (int p = began; began >= 0 && p < pos; ++p) {
        bool const ends = at(p)["f"] == "commit_transaction" || at(p)["f"] == "abort_transaction";
        if (at(p)["process"] == at(pos)["process"] &&
            (at(p)["f"] == "init_transactions" || (ends && completed(at(p))))) {
            return -1;
        }
    }
    return began;
}

bool Reference::has_stray_call() const {
    for (int pos = 0; pos < size(); ++pos) {
        if ((at(pos)["f"] == "commit_transaction" || at(pos)["f"] == "send_offsets") &&
            latest_begin(pos) < 0) {
            return true;
        }
    }
    return false;
}

void Reference::decide_transaction(int began) {
    Txn& txn = txns[began] = {.process = at(began)["process"], .last = began};
    int open = 0;
    bool doubt = false;
    for (int pos = began + 1; pos < size() && txn.told == "INDETERMINATE"; ++pos) {
        const Json& op = at(pos);
        bool const commits = op["f"] == "commit_transaction";
        if ((!commits && op["f"] != "abort_transaction") || latest_begin(pos) != began) {
            continue;
        }
        txn.last = pos;
        txn.told = op["type"] != "ok" ? txn.told : commits ? "ACKED" : "FAILED";
        if (commits && txn.commit_answered < 0) {
            int& first = completed(op) ? txn.commit_answered : txn.commit_invoked;
            first = first < 0 ? pos : first;
        }
        open = !commits ? open : completed(op) ? std::max(open - 1, 0) : open + 1;
        doubt = doubt || (commits && op["type"] == "info");
    }
    bool const has_invocations = std::ranges::any_of(
        ops, [](const Json& op) { return op["f"] == "commit_transaction" && !completed(op); });
    if (txn.told == "INDETERMINATE" && open == 0 && !doubt &&
        (txn.last != began || has_invocations)) {
        txn.told = "FAILED";
    }
}

void Reference::find_transactions() {
    for (int pos = 0; pos < size(); ++pos) {
        if (at(pos)["f"] == "begin_transaction" && at(pos)["type"] == "ok") {
            decide_transaction(pos);
        }
    }
    for (Msg& m : msgs) {
        const SendOp& send = sends[static_cast<std::size_t>(m.send)];
        int const first = m.has_inv ? send.inv : send.done;
        Json const stated = get(send.fields, "transactional");
        int began = stated == false ? -1 : open_txn(first);
        if (began < 0 && get(send.fields, "transactional", get(config, "transactional")) == true) {
            began = first;
            txns[began] = {.process = m.process,
                           .alone = true,
                           .told = send.type == "ok"     ? "ACKED"
                                   : send.type == "fail" ? "FAILED"
                                                         : "INDETERMINATE",
                           .last = std::max(send.inv, send.done)};
        }
        if (began < 0 || (send.type == "fail" && !txns[began].alone)) {
            continue;
        }
        m.txn = began;
        m.shares = send.type != "info" || txns[began].alone;
        m.status = txns[began].told == "ACKED" && !m.shares ? "INDETERMINATE" : txns[began].told;
        m.idempotent = true;
        m.handed = false;
        m.max = get(send.fields, "max_copies", 1).get<Offset>();
        m.written_at =
            send.done < 0 ? Json() : get(send.mops[static_cast<std::size_t>(m.place)], "offset");
        m.a = m.status == "ACKED" && !m.written_at.is_null()
                  ? std::optional{m.written_at.get<Offset>()}
                  : std::nullopt;
    }
}

bool Reference::uncommitted(int pos) const {
    Json level = get(config, "isolation");
    for (int p = 0; p <= pos; ++p) {
        level = at(p)["process"] == at(pos)["process"] ? get(at(p), "isolation", level) : level;
    }
    return level == "read_uncommitted";
}

std::vector<Obs> Reference::committed_reads(const Msg& m) const {
    std::vector<Obs> reads;
    std::ranges::copy_if(all_obs, std::back_inserter(reads), [&](const Obs& o) {
        return o.key == m.key && o.value == m.value && !uncommitted(o.pos);
    });
    for (const Json& r : drained(m.key) ? drains.at(m.key)["records"] : Json::array()) {
        if (r[1] == m.value) {
            reads.push_back({drain_pos.at(m.key), "ok", m.key, r[0].get<Offset>(), m.value});
        }
    }
    return reads;
}

bool Reference::passed(const Msg& m) const {
    if (!m.shares || !offsets_of(m.key, m.value).empty() || compacted() ||
        budget_before(size(), m.key) || deleted_before(m.key, size())) {
        return false;
    }
    if (drained(m.key)) {
        return m.written_at.is_null() ? start(m.key) == 0 : m.written_at >= start(m.key);
    }
    return !m.written_at.is_null() && overtaken(m.key, m.written_at.get<Offset>());
}

bool Reference::has_fetched_offsets(int began) const {
    std::vector<GroupCall> writes = calls("send_offsets", false);
    writes.append_range(calls("commit", false));
    std::erase_if(writes, [](const GroupCall& call) { return call.outcome == "fail"; });
    std::vector<GroupCall> answers = calls("committed");
    std::erase_if(answers,
                  [&](const auto& call) { return call.outcome != "ok" || uncommitted(call.last); });
    if (!realtime || std::ranges::any_of(writes, [](auto& call) { return call.offsets.empty(); })) {
        return false;
    }
    for (const GroupCall& answer : answers) {
        for (const auto& [key, offset] : answer.offsets.items()) {
            const GroupCall& first = *std::ranges::find_if(
                answers, [&](const GroupCall& call) { return call.offsets.contains(key); });
            std::vector<int> writers;
            for (const GroupCall& write : writes) {
                bool const is_plain = at(write.last)["f"] == "commit";
                if (get(write.offsets, key.c_str()) == offset &&
                    (is_plain || write.began < answer.last)) {
                    writers.push_back(is_plain ? -1 : latest_begin(write.began));
                }
            }
            if (first.offsets[key] != offset && first.last < answer.began &&
                writers == std::vector{began}) {
                return true;
            }
        }
    }
    return false;
}

std::string Reference::outcome(int began, bool by_offsets) const {
    auto const any = [&](auto holds) {
        return std::ranges::any_of(msgs, [&](const Msg& m) { return m.txn == began && holds(m); });
    };
    const std::string& told = txns.at(began).told;
    if (told != "INDETERMINATE") {
        return told == "ACKED" ? "ok" : "fail";
    }
    return any([&](const Msg& m) { return !committed_reads(m).empty(); }) ? "ok"
           : any([&](const Msg& m) { return passed(m); })                 ? "fail"
           : by_offsets && has_fetched_offsets(began)                     ? "ok"
                                                                          : "info";
}

int Reference::fenced_by(const Json& process, int pos) const {
    std::vector<int> const own = lines(process, "init_transactions", 0, pos);
    if (own.empty() || at(own.back())["type"] != "ok") {
        return -1;
    }
    std::pair newest{own.back(), -1};  // its beginning and its answer
    for (int p = 0; p < pos; ++p) {
        if (at(p)["f"] == "init_transactions" && at(p)["type"] == "ok" &&
            at(p)["transactional_id"] == at(own.back())["transactional_id"]) {
            std::vector<int> const before = lines(at(p)["process"], "init_transactions", 0, p);
            int const began = !before.empty() && !completed(at(before.back())) ? before.back() : p;
            newest = began > newest.first ? std::pair{began, p} : newest;
        }
    }
    return newest.second;
}

bool Reference::precedes_commit(int pos, int began) const {
    const Txn& txn = txns.at(began);
    bool const is_own = !txn.alone && at(pos)["process"] == txn.process;
    return txn.commit_invoked >= 0
               ? pos < txn.commit_invoked
               : is_own && (txn.commit_answered < 0 || pos < txn.commit_answered);
}

int Reference::dependent(const Msg& m, const Obs& read) const {
    int const reader = open_txn(read.pos);
    return m.txn >= 0 && m.status != "FAILED" && reader >= 0 && precedes_commit(read.pos, reader) &&
                   !precedes_commit(read.pos, m.txn)
               ? reader
               : -1;
}

void Reference::early_read(const Msg& m) {
    std::vector<Obs> const reads = committed_reads(m);
    auto const closes_cycle = [&](const Obs& read) {
        std::set<int> reached{dependent(m, read)};
        for (std::size_t known = 0; !reached.contains(-1) && known != reached.size();) {
            known = reached.size();
            for (const Msg& other : msgs) {
                for (const Obs& o :
                     reached.contains(other.txn) ? committed_reads(other) : std::vector<Obs>{}) {
                    reached.insert(dependent(other, o) < 0 ? other.txn : dependent(other, o));
                }
            }
        }
        return reached.contains(m.txn);
    };
    auto const early =
        std::ranges::find_if(reads, [&](const Obs& o) { return precedes_commit(o.pos, m.txn); });
    auto const read = early != reads.end() ? early : std::ranges::find_if(reads, closes_cycle);
    if (realtime && read != reads.end() && m.status != "FAILED") {
        add(uncommitted_read, {{"key", m.key},
                               {"value", m.value},
                               {"offset", read->offset},
                               {"process", at(read->pos)["process"]},
                               {"op", read->pos},
                               {"cycle_with", read == early ? Json() : m.process}});
    }
}

void Reference::transaction_rules() {
    for (const auto& [began, txn] : txns) {
        const Msg* shown = nullptr;
        const Msg* lacking = nullptr;
        bool writes = std::ranges::any_of(
            lines(txn.process, "send_offsets", began, size()),
            [&](int p) { return at(p)["type"] == "ok" && latest_begin(p) == began; });
        bool is_invoked = true;
        for (const Msg& m : msgs) {
            if (m.txn != began) {
                continue;
            }
            writes = writes || m.shares;
            is_invoked = !txn.alone || m.has_inv;
            shown = shown == nullptr && !offsets_of(m.key, m.value).empty() ? &m : shown;
            lacking = lacking == nullptr && passed(m) ? &m : lacking;
            early_read(m);
        }
        for (const Msg& m : msgs) {
            if (m.txn == began && m.shares && txn.told == "INDETERMINATE" && lacking == nullptr &&
                outcome(began) == "ok" && !drained(m.key) && offsets_of(m.key, m.value).empty() &&
                !deleted_before(m.key, size())) {
                add(unseen, {{"key", m.key}, {"value", m.value}, {"offset", nullptr}});
            }
        }
        if (shown != nullptr && lacking != nullptr) {
            add(torn, {{"key", lacking->key},
                       {"value", lacking->value},
                       {"visible_key", shown->key},
                       {"visible_value", shown->value},
                       {"process", txn.process},
                       {"op", began}});
        }
        int const fence = fenced_by(txn.process, std::max(began, txn.commit_invoked));
        if (realtime && writes && is_invoked && fence >= 0 && outcome(began) == "ok") {
            add(fenced, {{"transactional_id", at(fence)["transactional_id"]},
                         {"process", txn.process},
                         {"op", txn.last},
                         {"other", at(fence)["process"]},
                         {"other_op", fence}});
        }
    }
    bool const lost_offsets = std::ranges::any_of(
        ops, [&](const Json& op) { return budget(op) && get(op, "key").is_null(); });
    for (const std::string& key : keys) {
        if (!lost_offsets && !budget_before(size(), key) && !deleted_before(key, size())) {
            input_rules(key);
        }
    }
}

std::vector<GroupCall> Reference::calls(const std::string& f, bool by_offsets) const {
    std::vector<GroupCall> found;
    for (int pos = 0; pos < size(); ++pos) {
        if (at(pos)["f"] != f) {
            continue;
        }
        Json const offsets = get(at(pos), "offsets", Json::object());
        GroupCall* chosen = nullptr;  // the latest open one, if possible with the same offsets
        for (GroupCall& call : found) {
            if (completed(at(pos)) && !completed(at(call.last)) &&
                at(call.last)["process"] == at(pos)["process"] &&
                (chosen == nullptr || call.offsets == offsets || chosen->offsets != offsets)) {
                chosen = &call;
            }
        }
        chosen = chosen != nullptr ? chosen : &found.emplace_back(pos);
        *chosen = {chosen->began, pos, completed(at(pos)) ? at(pos)["type"] : "info", offsets};
    }
    for (GroupCall& call : found) {
        int const began = f == "send_offsets" ? latest_begin(call.began)
                          : f == "handle"     ? open_txn(call.began)
                                              : -1;
        if (began >= 0 && call.outcome != "fail" && outcome(began, by_offsets) != "ok") {
            call.outcome = outcome(began, by_offsets);
        }
    }
    std::ranges::sort(found, {}, &GroupCall::last);
    return found;
}

void Reference::input_rules(const std::string& key) {
    std::vector<GroupCall> sent = calls("send_offsets");
    std::erase_if(sent,
                  [&](auto& call) { return call.outcome != "ok" || !call.offsets.contains(key); });
    std::vector<GroupCall> moves = calls("commit");
    moves.append_range(calls("delete_group"));
    std::erase_if(moves, [](const GroupCall& call) { return call.outcome == "fail"; });
    Offset lowest = LLONG_MAX;
    std::map<Offset, std::vector<GroupCall>> handlings;
    for (const GroupCall& call : calls("handle")) {
        for (const Json& r : get(at(call.last)["records"], key.c_str(), Json::array())) {
            handlings[r[0].get<Offset>()].push_back(call);
            lowest = open_txn(call.began) >= 0 ? std::min(lowest, r[0].get<Offset>()) : lowest;
        }
    }
    std::vector<GroupCall> settings = calls("reset");
    settings.append_range(moves);
    for (const GroupCall& call : settings) {
        lowest = call.outcome == "fail" ? lowest
                 : at(call.last)["f"] == "delete_group"
                     ? LLONG_MAX
                     : std::max(lowest, get(call.offsets, key.c_str(), 0).get<Offset>());
    }
    std::set<Offset> read;
    for (const auto& [offset, value] : pairs_seen(key)) {
        read.insert(offset);
    }
    for (Offset const x : read) {
        auto const passes = [&](const GroupCall& call) { return call.offsets[key] > x; };
        auto const pass = std::ranges::find_if(sent, passes);
        bool const stayed = drained(key)
                                ? std::ranges::any_of(drains.at(key)["records"],
                                                      [&](const Json& r) { return r[0] == x; })
                                : !retention() && !compacted();
        if (x >= lowest && stayed && pass != sent.end() &&
            std::ranges::all_of(handlings[x], [](auto& call) { return call.outcome == "fail"; })) {
            add(input_skipped, {{"key", key},
                                {"group", at(pass->last)["group"]},
                                {"offset", x},
                                {"process", at(pass->last)["process"]},
                                {"op", pass->last}});
        }
        int previous = -1;
        for (const GroupCall& call : handlings[x]) {
            auto const own = std::ranges::find_last_if(sent, [&](const GroupCall& offsets) {
                return latest_begin(offsets.began) == open_txn(call.began);
            });
            if (own.empty() || !passes(own.front())) {
                continue;
            }
            int const first = std::exchange(previous, call.began);
            if (first >= 0 && open_txn(first) != open_txn(call.began) &&
                std::ranges::none_of(moves, [&](const GroupCall& move) {
                    return !realtime || (move.began < call.began &&
                                         (move.outcome != "ok" || move.last > open_txn(first)));
                })) {
                add(input_repeated, {{"key", key},
                                     {"group", at(own.front().last)["group"]},
                                     {"offset", x},
                                     {"process", at(call.began)["process"]},
                                     {"op", call.began},
                                     {"other", at(first)["process"]},
                                     {"other_op", first}});
            }
        }
    }
}

std::string Reference::transaction_sums() const {
    std::map<std::string, int> n;
    for (const auto& [began, txn] : txns) {
        ++n[txn.told];
        n["visible"] += txn.told == "INDETERMINATE" && outcome(began) == "ok" ? 1 : 0;
    }
    return txns.empty() ? ""
                        : R"(,"transactions":{"committed":)" + std::to_string(n["ACKED"]) +
                              R"(,"aborted":)" + std::to_string(n["FAILED"]) + R"(,"unknown":)" +
                              std::to_string(n["INDETERMINATE"]) + R"(,"visible":)" +
                              std::to_string(n["visible"]) + "}";
}

}  // namespace brokersim::tests
