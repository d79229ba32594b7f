// The name and the sentence of each code, and findings as JSON.
#include "reports/finding.h"

#include "broker_core/base/append_text.h"
#include "reports/check.h"
#include "reports/judge/group_report.h"
#include "reports/judge/packed_findings.h"

#include <fmt/format.h>

#include <algorithm>
#include <ostream>
#include <sstream>

namespace brokersim::reports {

namespace {

struct CodeWords {
    std::string_view name;
    /// {name} is replaced by the field of that name, or as placeholder_text() says.
    std::string_view sentence;
};

/// In the order of Code.
constexpr auto code_words = std::to_array<CodeWords>({
    {"LOST_ACKED",
     "message {key} {value} was acknowledged (offset {offset}) and is not in the log"},
    {"DUPLICATE",
     "message {key} {value} is at offsets {offsets}, more often than its attempts explain"},
    {"ABORTED_READ",
     "message {key} {value} was reported as not written or aborted, but was read at offset "
     "{offset}"},
    {"PHANTOM", "record {key} {value} at offset {offset} was sent by no client in this history"},
    {"WRONG_PARTITION", "record {key} {value} at offset {offset} was sent to {sent_key}"},
    {"READ_BEFORE_SEND", "message {key} {value} was read at offset {offset} before it was sent"},
    {"CORRUPT_RECORD", "the record of {key} at offset {offset} fails its checksum"},
    {"INCONSISTENT_OFFSET", "{key} offset {offset} was seen with different contents: {values}"},
    {"ACK_OFFSET_MISMATCH",
     "message {key} {value} was acknowledged at offset {acked} but is at {found}"},
    {"REALTIME_REORDER",
     "message {key} {value} is at offset {offset}, although offset {floor} was known before it was "
     "sent"},
    {"PRODUCER_REORDER",
     "{key}: {first} was sent before {second}, but they are at offsets {offsets}"},
    {"POLL_NONMONOTONIC", "{key}: consumer {process} was at offset {from} and then received {to}"},
    {"POLL_SKIP", "{key}: consumer {process} went from {from} to {to} and skipped {skipped}"},
    {"OFFSET_GAP", "{key}: offsets {first} to {last} are missing"},
    {"READ_THEN_LOST", "message {key} {value} was read at offset {offset} and is gone from there"},
    {"READ_ABOVE_HW",
     "record {key} {value} was served at offset {offset}, not below the high watermark {hw}"},
    {"HW_REGRESSION", "{key}: the high watermark fell from {from} to {to}"},
    {"HW_AHEAD",
     "{key}: broker {node} showed high watermark {hw}, but only {have} brokers held it; {need} are "
     "needed"},
    {"ACK_BEFORE_DURABLE",
     "message {key} {value} (offset {offset}) was acknowledged when only {have} brokers held it; "
     "{need} are needed"},
    {"REPLICA_DIVERGENCE", "{key} offset {offset} differs between brokers {nodes}"},
    {"COMMITTED_TRUNCATED",
     "{key}: broker {node} truncated its durable log from {from} to {to}, below a high watermark "
     "it had shown"},
    {"TORN_BATCH", "{key}: a batch is torn: present {present}, missing {missing}"},
    {"ACKED_AFTER_DELETION",
     "message {key} {value} (offset {offset}) was sent after its topic was deleted, but was "
     "acknowledged"},
    {"DUPLICATE_ALLOWED", "message {key} {value} is at offsets {offsets}, as its attempts explain"},
    {"RECOVERED", "message {key} {value} had an unknown outcome and was stored"},
    {"LOST_EXCUSED", "message {key} {value} was lost, which is legal here"},
    {"UNSEEN",
     "message {key} {value} was acknowledged or committed (offset {offset}) but no client read "
     "that offset"},
    {"VACUOUS", "nothing was acknowledged and nothing was read"},
    {"REMOVED", "message {key} {value} is no longer in the log: compaction may have removed it"},
    {"REWIND_ALLOWED",
     "{key}: consumer {process} was at offset {from} and then received {to}, as after a rebalance"},
    {"GAP_ALLOWED", "{key}: offsets {first} to {last} have no record"},
    {"RECEIVED_AGAIN",
     "message {value} was received {times} times: stored more than once, or delivered again"},
    {"GROUP_SKIP",
     "{key}: group {group} skipped {range}, which no commit or reset explains ({process}, op "
     "{op})"},
    {"COMMIT_LOST",
     "{key}: {process} of group {group} got {position} (op {op}), although the commit of "
     "{committed} had been acknowledged (op {acknowledged})"},
    {"DELETION_LOST",
     "{key}: {process} of group {group} got {position} (op {op}), although the deletion of the "
     "group had been acknowledged (op {acknowledged})"},
    {"PHANTOM_OFFSET",
     "{key}: {process} of group {group} got {position} (op {op}), which no client had committed"},
    {"TWO_OWNERS",
     "{key}: generation {generation} of group {group} has two owners, {other} (op {other_op}) and "
     "{process} (op {op})"},
    {"ZOMBIE_COMMIT",
     "{key}: {process} committed {offset} in generation {generation} of group {group} (op {op}), "
     "although generation {newer} had replaced it (op {newer_op})"},
    {"COMMITTED_UNHANDLED",
     "{key}: group {group} never handled {range}: a commit came before the handling ({process}, op "
     "{op})"},
    {"SKIPPED_BY_RESET",
     "{key}: group {group} never handled {range}: {process} began at the latest offset (op {op})"},
    {"SKIPPED_BY_ADMIN",
     "{key}: group {group} never handled {range}: administrator {process} set a higher offset (op "
     "{op})"},
    {"SKIPPED_BY_SEEK",
     "{key}: group {group} never handled {range}: {process} sought a higher offset (op {op})"},
    {"EXPIRED_UNHANDLED",
     "{key}: retention, compaction or a deletion removed {range} before group {group} got there"},
    {"NOT_REACHED", "{key}: group {group} has yet to handle {range}"},
    {"REPEATED_UNCOMMITTED",
     "{key}: group {group} repeated {range}: {process} did the work (op {op}), but crashed or lost "
     "the partition before a commit"},
    {"REPEATED_BY_ZOMBIE",
     "{key}: group {group} repeated {range}: {process} worked on after it had lost the partition "
     "(op {op})"},
    {"REPEATED_BY_RESET",
     "{key}: group {group} repeated {range}: {process} began again at the earliest offset (op "
     "{op})"},
    {"REPEATED_BY_REWIND",
     "{key}: group {group} repeated {range}: {process} moved the offset back (op {op})"},
    {"SUBSCRIBER_GAP", "{key}: no subscriber received {range}, although they read on both sides"},
    {"UNCOMMITTED_READ",
     "message {key} {value} was read at offset {offset} by {process} (op {op}) before its "
     "transaction began to commit{cycle}"},
    {"TORN_TRANSACTION",
     "the transaction of {process} (op {op}) is partly visible: {visible_key} {visible_value} was "
     "read, but readers passed {key} {value}"},
    {"FENCED_COMMIT",
     "{process} committed its transaction (op {op}), although {other} had taken over the "
     "transactional id {transactional_id} (op {other_op})"},
    {"INPUT_SKIPPED",
     "{key}: no committed transaction of group {group} handled offset {offset}, although {process} "
     "committed a higher one (op {op})"},
    {"INPUT_REPEATED",
     "{key}: two committed transactions of group {group} handled offset {offset}, one of {other} "
     "(op {other_op}) and one of {process} (op {op})"},
});
static_assert(code_words.size() == code_count);

std::string datum_text(const Datum& datum) {
    switch (datum.kind) {
        case Datum::Kind::null:
            return "unknown";
        case Datum::Kind::number:
            return std::to_string(datum.number);
        case Datum::Kind::text:
            break;
    }
    return visible(datum.text);
}

/// Longer lists are shortened in text; JSON has them in full.
constexpr std::size_t listed_max = 10;

std::string field_text(const Field& field) {
    if (!field.is_list) {
        return datum_text(field.values.front());
    }
    std::string text;
    for (std::size_t i = 0; i < std::min(field.values.size(), listed_max); ++i) {
        text += (i == 0 ? "" : ", ") + datum_text(field.values[i]);
    }
    if (field.values.size() > listed_max) {
        text += fmt::format(", and {} more", field.values.size() - listed_max);
    }
    return text.empty() ? "none" : text;
}

std::string placeholder_text(const Finding& finding, std::string_view name) {
    auto const number = [&](std::string_view of) {
        return finding.field(of)->values.front().number;
    };
    if (name == "range") {
        return number("first") == number("last")
                   ? fmt::format("offset {}", number("first"))
                   : fmt::format("offsets {} to {}", number("first"), number("last"));
    }
    if (name == "position") {
        return number("offset") < 0 ? "no offset" : fmt::format("offset {}", number("offset"));
    }
    if (name == "cycle") {
        return finding.field("cycle_with")->values.front().kind == Datum::Kind::null
                   ? ""
                   : ", or another message was: the transactions read from each other in a cycle";
    }
    const Field* const field = finding.field(name);
    if (field != nullptr && name == "group" && field->values.front().kind == Datum::Kind::null) {
        return "(unnamed)";
    }
    return field == nullptr ? "?" : field_text(*field);
}

void append_datum(std::string& out, const Datum& datum) {
    switch (datum.kind) {
        case Datum::Kind::null:
            out += "null";
            break;
        case Datum::Kind::number:
            broker::append_text(out, "{}", datum.number);
            break;
        case Datum::Kind::text:
            out += json_quoted(datum.text);
            break;
    }
}

void append_finding(std::string& out, const Finding& finding) {
    broker::append_text(out, R"({{"code":"{}")", code_name(finding.code));
    for (const Field& field : finding.fields) {
        broker::append_text(out, R"(,"{}":)", field.name);
        out += field.is_list ? "[" : "";
        bool first = true;
        for (const Datum& datum : field.values) {
            out += first ? "" : ",";
            first = false;
            append_datum(out, datum);
        }
        out += field.is_list ? "]" : "";
    }
    out += '}';
}

void write_list(std::ostream& out, const Judgement& judgement, std::span<const Code> codes) {
    constexpr std::size_t flush_every = 4096;  // a stream may buffer all output until flushed
    out << '[';
    std::string piece;
    std::size_t written = 0;
    for (Code const code : codes) {
        judgement.for_each(code, [&](const Finding& finding) {
            piece.clear();
            append_finding(piece, finding);
            out << (written == 0 ? "" : ",") << piece;
            if (++written % flush_every == 0) {
                out.flush();
            }
        });
    }
    out << ']';
}

}  // namespace

const std::array<NamedSum, 25> sum_names{{
    {"ops", &Sums::ops},
    {"send_ops", &Sums::send_ops},
    {"attempts", &Sums::attempts},
    {"sends", &Sums::sends},
    {"acked", &Sums::acked},
    {"handed", &Sums::handed},
    {"failed", &Sums::failed},
    {"indeterminate", &Sums::indeterminate},
    {"records", &Sums::records},
    {"unique", &Sums::unique},
    {"extra_copies", &Sums::extra_copies},
    {"extra_legal", &Sums::extra_legal},
    {"extra_illegal", &Sums::extra_illegal},
    {"acked_found", &Sums::acked_found},
    {"recovered", &Sums::recovered},
    {"aborted", &Sums::aborted},
    {"misplaced", &Sums::misplaced},
    {"phantom", &Sums::phantom},
    {"lost", &Sums::lost},
    {"excused", &Sums::excused},
    {"below_start", &Sums::below_start},
    {"unseen", &Sums::unseen},
    {"keys", &Sums::keys},
    {"drained", &Sums::drained},
    {"ignored", &Sums::ignored},
}};

std::string_view code_name(Code code) {
    return code_words[static_cast<std::size_t>(code)].name;
}

std::string in_words(const Finding& finding) {
    std::string_view rest = code_words[static_cast<std::size_t>(finding.code)].sentence;
    std::string text;
    while (!rest.empty()) {
        auto const open = rest.find('{');
        text += rest.substr(0, open);
        if (open == std::string_view::npos) {
            break;
        }
        auto const close = rest.find('}', open);
        text += placeholder_text(finding, rest.substr(open + 1, close - open - 1));
        rest.remove_prefix(close + 1);
    }
    return text;
}

std::string_view verdict_name(Verdict verdict) {
    switch (verdict) {
        case Verdict::pass:
            return "PASS";
        case Verdict::fail:
            return "FAIL";
        case Verdict::inconclusive:
            break;
    }
    return "INCONCLUSIVE";
}

const Field* Finding::field(std::string_view name) const {
    auto const found = std::find_if(fields.begin(), fields.end(),
                                    [&](const Field& field) { return field.name == name; });
    return found == fields.end() ? nullptr : &*found;
}

std::size_t Judgement::count(Code code) const {
    return packed ? packed->count(code)
                  : static_cast<std::size_t>(std::ranges::count(
                        is_anomaly(code) ? anomalies : notes, code, &Finding::code));
}

void Judgement::for_each(Code code, const std::function<void(const Finding&)>& visit,
                         std::size_t most) const {
    if (packed) {
        for (std::size_t i = 0; i < std::min(packed->count(code), most); ++i) {
            visit(packed->at(code, i));
        }
        return;
    }
    for (const Finding& finding : is_anomaly(code) ? anomalies : notes) {
        if (finding.code == code && most > 0) {
            visit(finding);
            --most;
        }
    }
}

void Judgement::unpack() {
    if (!packed) {
        return;
    }
    anomalies.clear();
    notes.clear();
    for (Code const code : all_codes) {
        for (std::size_t i = 0; i < packed->count(code); ++i) {
            (is_anomaly(code) ? anomalies : notes).push_back(packed->at(code, i));
        }
    }
    packed.reset();
}

std::string to_json(const Finding& finding) {
    std::string out;
    append_finding(out, finding);
    return out;
}

void write_json(std::ostream& out, const Judgement& judgement) {
    out << R"({"v":1,"verdict":")" << verdict_name(judgement.verdict) << R"(","anomalies":)";
    write_list(out, judgement, anomaly_codes);
    out << R"(,"notes":)";
    write_list(out, judgement, note_codes);
    std::string sums;
    for (const NamedSum& sum : sum_names) {
        broker::append_text(sums, R"({}"{}":{})", sums.empty() ? "" : ",", sum.name,
                            judgement.sums.*sum.member);
    }
    out << R"(,"accounting":{)" << sums << '}';
    if (!judgement.groups.empty()) {
        out << R"(,"groups":)" << groups_json(judgement.groups);
    }
    if (const TransactionAccount& all = judgement.transactions; all.total() > 0) {
        out << fmt::format(
            R"(,"transactions":{{"committed":{},"aborted":{},"unknown":{},"visible":{}}})",
            all.committed, all.aborted, all.unknown, all.visible);
    }
    out << '}';
}

std::string to_json(const Judgement& judgement) {
    std::ostringstream out;
    write_json(out, judgement);
    return std::move(out).str();
}

}  // namespace brokersim::reports
