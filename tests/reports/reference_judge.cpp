// The reference judge: from the lines of a history to the line of its judgement.
#include "tests/reports/reference_judge.h"

#include "tests/reports/reference_definitions.h"

#include <sstream>

namespace brokersim::tests {

namespace {

const std::vector<std::string> codes{"",
                                     "LOST_ACKED",
                                     "DUPLICATE",
                                     "ABORTED_READ",
                                     "PHANTOM",
                                     "WRONG_PARTITION",
                                     "READ_BEFORE_SEND",
                                     "CORRUPT_RECORD",
                                     "INCONSISTENT_OFFSET",
                                     "ACK_OFFSET_MISMATCH",
                                     "REALTIME_REORDER",
                                     "PRODUCER_REORDER",
                                     "POLL_NONMONOTONIC",
                                     "POLL_SKIP",
                                     "OFFSET_GAP",
                                     "READ_THEN_LOST",
                                     "READ_ABOVE_HW",
                                     "HW_REGRESSION",
                                     "HW_AHEAD",
                                     "ACK_BEFORE_DURABLE",
                                     "REPLICA_DIVERGENCE",
                                     "COMMITTED_TRUNCATED",
                                     "TORN_BATCH",
                                     "ACKED_AFTER_DELETION",
                                     "DUPLICATE_ALLOWED",
                                     "RECOVERED",
                                     "LOST_EXCUSED",
                                     "UNSEEN",
                                     "VACUOUS",
                                     "REMOVED",
                                     "REWIND_ALLOWED",
                                     "GAP_ALLOWED",
                                     "UNCOMMITTED_READ",
                                     "TORN_TRANSACTION",
                                     "FENCED_COMMIT",
                                     "INPUT_SKIPPED",
                                     "INPUT_REPEATED"};

/// "5" is the same value as 5.
void unify(Json& value) {
    const std::string* const text = value.get_ptr<const std::string*>();
    if (text != nullptr && !text->empty() && text->size() < 16 &&
        text->find_first_not_of("0123456789") == std::string::npos &&
        ((*text)[0] != '0' || text->size() == 1)) {
        value = std::stoll(*text);
    }
}

void unify_values(Json& op) {
    for (Json& mop : op["mops"]) {
        if (mop.contains("value")) {
            unify(mop["value"]);
        }
        if (mop.contains("records")) {
            for (Json& records : mop["records"]) {
                std::for_each(records.begin(), records.end(), [](Json& r) { unify(r[1]); });
            }
        }
    }
    if (op["f"] == "drain") {
        std::for_each(op["records"].begin(), op["records"].end(), [](Json& r) { unify(r[1]); });
    }
}

}  // namespace

void Reference::pair() {
    for (int pos = 0; pos < size(); ++pos) {
        const Json& op = ops[static_cast<std::size_t>(pos)];
        if (op["f"] != "send" || op["process"] == "sim") {
            continue;
        }
        if (op["type"] == "invoke") {
            sends.push_back({pos, -1, op["process"], op["mops"], op, "invoke"});
            continue;
        }
        SendOp* chosen = nullptr;
        SendOp* latest = nullptr;
        for (SendOp& send : sends) {
            if (send.done < 0 && send.process == op["process"]) {
                latest = &send;
                if (list_of(send.mops) == list_of(op["mops"])) {
                    chosen = &send;
                }
            }
        }
        if (chosen == nullptr) {
            chosen = latest;
        }
        if (chosen == nullptr) {
            sends.push_back({-1, pos, op["process"], op["mops"], op, op["type"]});
            continue;
        }
        chosen->done = pos;
        chosen->mops = op["mops"];
        chosen->type = op["type"];
        for (const auto& [name, value] : op.items()) {
            if (!value.is_null()) {
                chosen->fields[name] = value;
            }
        }
    }
}

void Reference::list_messages() {
    for (std::size_t s = 0; s < sends.size(); ++s) {
        const SendOp& send = sends[s];
        int place = 0;
        for (const auto& mop : send.mops) {
            Msg m;
            m.key = mop["key"];
            m.value = mop["value"];
            m.inv = send.inv;
            m.has_inv = send.inv >= 0;
            m.done = send.done >= 0 ? send.done : 1 << 30;
            m.send = static_cast<int>(s);
            m.place = place++;
            m.idempotent = get(send.fields, "idempotent", config["idempotent"]).get<bool>();
            m.batch = get(send.fields, "batch", false).get<bool>();
            m.acks = get(send.fields, "acks", config["acks"]);
            m.pid = get(send.fields, "pid");
            m.epoch = get(send.fields, "epoch", 0);
            m.seq = get(send.fields, "seq");
            m.process = send.process;
            Offset const attempts = get(send.fields, "attempts", 1).get<Offset>();
            m.max = m.idempotent ? 1 : attempts * (1 + get(config, "network_dup", 0).get<Offset>());
            if (unknown("retries") && !m.idempotent && get(send.fields, "attempts").is_null()) {
                m.max = Msg::uncounted;
            }
            m.max = get(send.fields, "max_copies", m.max).get<Offset>();
            m.record_key = get(mop, "record_key");
            if (m.record_key.is_null() && m.has_inv) {  // a completion need not repeat it
                for (const Json& invoked : ops[static_cast<std::size_t>(m.inv)]["mops"]) {
                    if (invoked["key"] == m.key && invoked["value"] == m.value) {
                        m.record_key = get(invoked, "record_key");
                    }
                }
            }
            if (send.type == "ok") {
                m.handed = m.acks == "0";
                m.status = m.handed ? "INDETERMINATE" : "ACKED";
                if (!m.handed && !get(mop, "offset").is_null()) {
                    m.a = mop["offset"].get<Offset>();
                }
            } else if (send.type == "fail") {
                m.status = "FAILED";
            }
            msgs.push_back(m);
        }
    }
}

bool Reference::double_send() const {
    for (std::size_t i = 0; i < msgs.size(); ++i) {
        for (std::size_t j = i + 1; j < msgs.size(); ++j) {
            if (msgs[i].key == msgs[j].key && msgs[i].value == msgs[j].value) {
                return true;
            }
        }
    }
    return false;
}

void Reference::observe() {
    std::map<Json, int> open;
    for (int pos = 0; pos < size(); ++pos) {
        const Json& op = ops[static_cast<std::size_t>(pos)];
        if (op["process"] == "drain") {
            drains[op["key"]] = op;
            drain_pos[op["key"]] = pos;
        }
        if (op["f"] != "poll" || op["process"] == "sim") {
            continue;
        }
        if (op["type"] == "invoke") {
            open[op["process"]] = pos;
            continue;
        }
        poll_inv[pos] = open.contains(op["process"]) ? open[op["process"]] : pos;
        open.erase(op["process"]);
        for (const auto& mop : op["mops"]) {
            for (const auto& [key, records] : members(mop, "records")) {
                for (const auto& record : records) {
                    all_obs.push_back({pos, op["type"], key, record[0].get<Offset>(), record[1]});
                }
            }
        }
    }
    for (const Obs& o : all_obs) {
        if (!is_void(o)) {
            obs.push_back(o);
        }
    }
}

void Reference::vacuous() {
    bool any = !anomalies.empty() || !all_obs.empty();
    for (const Msg& m : msgs) {
        any = any || m.status == "ACKED";
    }
    for (const auto& [key, drain] : drains) {
        any = any || !drain["records"].empty();
    }
    if (!any) {
        add(28, {});
    }
}

std::string Reference::accounting() const {
    std::map<std::string, Offset> n;
    for (const auto& op : ops) {
        static const std::set<std::string> judged{
            "crash", "restart", "leader",  "partition",       "heal",
            "hw",    "leo",     "replica", "budget_exceeded", "deleted"};
        n["ignored"] += op["process"] == "sim" && !judged.contains(op["f"]) ? 1 : 0;
    }
    n["ops"] = size();
    for (const SendOp& send : sends) {
        ++n["send_ops"];
        n["attempts"] += get(send.fields, "attempts", 1).get<Offset>();
    }
    for (const Msg& m : msgs) {
        ++n["sends"];
        ++n[m.status == "ACKED"    ? "acked"
            : m.status == "FAILED" ? "failed"
            : m.handed             ? "handed"
                                   : "indeterminate"];
        if (m.status != "ACKED") {
            continue;
        }
        const std::set<Offset>& v = offsets_of(m.key, m.value);
        bool const found = drained(m.key) ? value_in_drain(m.key, m.value) : !v.empty();
        bool const unseen = v.empty() && (drained(m.key) ? !m.a && start(m.key) > 0 && side(m) == 0
                                                         : !deleted_before(m.key, size()));
        ++n[found                                                            ? "acked_found_2"
            : missing(m) && excused(m) && offsets_of(m.key, m.value).empty() ? "excused"
            : missing(m)                                                     ? "lost"
            : removed(m)                                                     ? "excused"
            : unseen                                                         ? "unseen"
                                                                             : "below_start"];
    }
    for (const auto& key : keys) {
        std::map<Json, Offset> copies;
        if (drained(key)) {
            std::set<Pair> pairs;
            for (const auto& r : drains.at(key)["records"]) {
                pairs.insert({r[0].get<Offset>(), r[1]});
            }
            for (const auto& [offset, value] : pairs) {
                ++copies[value];
            }
        } else {
            for (const auto& [offset, value] : pairs_seen(key)) {
                ++copies[value];
            }
        }
        for (const auto& [value, count] : copies) {
            const Msg* m = msg(key, value);
            n["records"] += count;
            ++n["unique"];
            n["extra_copies"] += count - 1;
            Offset const legal = foreign(key, value) ? 0 : std::min(count, this->copies(*m)) - 1;
            n["extra_legal"] += legal;
            n["extra_illegal"] += count - 1 - legal;
            bool const sent_at_all = std::any_of(msgs.begin(), msgs.end(),
                                                 [&](const Msg& x) { return x.value == value; });
            ++n[m == nullptr            ? (sent_at_all ? "misplaced" : "phantom")
                : m->status == "ACKED"  ? "acked_found"
                : m->status == "FAILED" ? "aborted"
                                        : "recovered"];
        }
    }
    if (n["acked_found"] != n["acked_found_2"]) {
        return "the reference does not balance";
    }
    n["keys"] = static_cast<Offset>(keys.size());
    n["drained"] = static_cast<Offset>(drains.size());
    std::istringstream names{
        "ops send_ops attempts sends acked handed failed indeterminate records unique "
        "extra_copies extra_legal extra_illegal acked_found recovered aborted misplaced "
        "phantom lost excused below_start unseen keys drained ignored"};
    std::string out;
    for (std::string name; names >> name;) {
        out += (out.empty() ? "" : ",") + Json(name).dump() + ":" + std::to_string(n[name]);
    }
    return out;
}

std::string Reference::print(std::vector<Found>& list) {
    std::sort(list.begin(), list.end(), [](const Found& x, const Found& y) {
        if (x.rule != y.rule) {
            return x.rule < y.rule;
        }
        Json left = Json::array();
        Json right = Json::array();
        for (const auto& field : x.fields) {
            left.push_back(field.second);
        }
        for (const auto& field : y.fields) {
            right.push_back(field.second);
        }
        return left < right;
    });
    std::string out;
    for (const Found& found : list) {
        out += (out.empty() ? "" : ",") +
               ("{\"code\":\"" + codes[static_cast<std::size_t>(found.rule)] + "\"");
        for (const auto& [name, value] : found.fields) {
            out += ",\"" + name + "\":" + value.dump();
        }
        out += "}";
    }
    return out;
}

void Reference::collect_keys() {
    for (const auto& op : ops) {
        static const std::set<std::string> keyed{"leader",          "hw",  "leo",   "replica",
                                                 "budget_exceeded", "end", "drain", "deleted"};
        if (keyed.contains(op["f"]) && !get(op, "key").is_null()) {
            keys.insert(op["key"].get<std::string>());
        }
        if (op["process"] == "sim") {
            continue;
        }
        for (const auto& key : get(op, "keys", Json::array())) {
            keys.insert(key.get<std::string>());
        }
        for (const auto& mop : get(op, "mops", Json::array())) {
            if (mop["f"] == "send") {
                keys.insert(mop["key"].get<std::string>());
            }
            for (const auto* map : {"records", "hw", "from", "epoch", "corrupt"}) {
                if (mop["f"] == "poll") {
                    for (const auto& [key, any] : members(mop, map)) {
                        keys.insert(key);
                    }
                }
            }
        }
    }
}

std::string Reference::run(const std::string& text) {
    std::istringstream in{text};
    std::string line;
    std::getline(in, line);
    config = Json::parse(line)["config"];
    realtime = get(config, "realtime", true).get<bool>();
    while (std::getline(in, line)) {
        ops.push_back(Json::parse(line));
        unify_values(ops.back());
        if (ops.back()["process"] == "sim") {
            sim_ops.push_back(size() - 1);
        }
    }
    pair();
    list_messages();
    if (double_send()) {
        return "malformed";
    }
    if (has_stray_call()) {
        return "malformed";
    }
    find_transactions();
    collect_keys();
    observe();
    message_rules();
    offset_rules();
    producer_rules();
    poll_rules();
    if (realtime) {
        deletion_rule();
        watermark_rules();
        truncation_rule();
    }
    replica_rule();
    batch_rule();
    transaction_rules();
    vacuous();
    bool unseen_or_vacuous = false;
    for (const Found& note : notes) {
        unseen_or_vacuous = unseen_or_vacuous || note.rule == 27 || note.rule == 28;
    }
    std::string const verdict = !anomalies.empty()  ? "FAIL"
                                : unseen_or_vacuous ? "INCONCLUSIVE"
                                                    : "PASS";
    return "{\"v\":1,\"verdict\":\"" + verdict + "\",\"anomalies\":[" + print(anomalies) +
           "],\"notes\":[" + print(notes) + "],\"accounting\":{" + accounting() + "}" +
           transaction_sums() + "}";
}

std::string reference_judge(const std::string& history) {
    return Reference{}.run(history);
}

}  // namespace brokersim::tests
