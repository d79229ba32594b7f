// Names of findings and their JSON form.
#include "reports/finding.h"

#include "broker_core/base/append_text.h"
#include "reports/judge/group_report.h"
#include "reports/judge/packed_findings.h"

#include <fmt/format.h>

#include <algorithm>
#include <ostream>
#include <sstream>

namespace brokersim::reports {

namespace {

constexpr std::array<std::string_view, code_count> code_names{"LOST_ACKED",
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
                                                              "RECEIVED_AGAIN",
                                                              "GROUP_SKIP",
                                                              "COMMIT_LOST",
                                                              "DELETION_LOST",
                                                              "PHANTOM_OFFSET",
                                                              "TWO_OWNERS",
                                                              "ZOMBIE_COMMIT",
                                                              "COMMITTED_UNHANDLED",
                                                              "SKIPPED_BY_RESET",
                                                              "SKIPPED_BY_ADMIN",
                                                              "SKIPPED_BY_SEEK",
                                                              "EXPIRED_UNHANDLED",
                                                              "NOT_REACHED",
                                                              "REPEATED_UNCOMMITTED",
                                                              "REPEATED_BY_ZOMBIE",
                                                              "REPEATED_BY_RESET",
                                                              "REPEATED_BY_REWIND",
                                                              "SUBSCRIBER_GAP"};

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
    return code_names[static_cast<std::size_t>(code)];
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
    out << '}';
}

std::string to_json(const Judgement& judgement) {
    std::ostringstream out;
    write_json(out, judgement);
    return std::move(out).str();
}

}  // namespace brokersim::reports
