// The text of `brokersim check`: a sentence per code, the records read, and the sums.
#include "broker_core/base/append_text.h"
#include "files/escape.h"
#include "files/installation.h"
#include "reports/check.h"
#include "reports/judge/group_report.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <iterator>

namespace brokersim::reports {

namespace {

/// The sentence for each code; {name} is replaced by the field of that name, or as
/// placeholder_text() says.
constexpr std::array<std::string_view, code_count> sentences{
    "message {key} {value} was acknowledged (offset {offset}) and is not in the log",
    "message {key} {value} is at offsets {offsets}, more often than its attempts explain",
    "message {key} {value} was reported as not written, but was read at offset {offset}",
    "record {key} {value} at offset {offset} was sent by no client in this history",
    "record {key} {value} at offset {offset} was sent to {sent_key}",
    "message {key} {value} was read at offset {offset} before it was sent",
    "the record of {key} at offset {offset} fails its checksum",
    "{key} offset {offset} was seen with different contents: {values}",
    "message {key} {value} was acknowledged at offset {acked} but is at {found}",
    "message {key} {value} is at offset {offset}, although offset {floor} was known before it was "
    "sent",
    "{key}: {first} was sent before {second}, but they are at offsets {offsets}",
    "{key}: consumer {process} was at offset {from} and then received {to}",
    "{key}: consumer {process} went from {from} to {to} and skipped {skipped}",
    "{key}: offsets {first} to {last} are missing",
    "message {key} {value} was read at offset {offset} and is gone from there",
    "record {key} {value} was served at offset {offset}, not below the high watermark {hw}",
    "{key}: the high watermark fell from {from} to {to}",
    "{key}: broker {node} showed high watermark {hw}, but only {have} brokers held it; {need} are "
    "needed",
    "message {key} {value} (offset {offset}) was acknowledged when only {have} brokers held "
    "it; {need} are needed",
    "{key} offset {offset} differs between brokers {nodes}",
    "{key}: broker {node} truncated its durable log from {from} to {to}, below a high watermark it "
    "had shown",
    "{key}: a batch is torn: present {present}, missing {missing}",
    "message {key} {value} (offset {offset}) was sent after its topic was deleted, but was "
    "acknowledged",
    "message {key} {value} is at offsets {offsets}, as its attempts explain",
    "message {key} {value} had an unknown outcome and was stored",
    "message {key} {value} was lost, which is legal here",
    "message {key} {value} was acknowledged (offset {offset}) but no client read that offset",
    "nothing was acknowledged and nothing was read",
    "message {key} {value} is no longer in the log: compaction may have removed it",
    "{key}: consumer {process} was at offset {from} and then received {to}, as after a rebalance",
    "{key}: offsets {first} to {last} have no record",
    "message {value} was received {times} times: stored more than once, or delivered again",
    "{key}: group {group} skipped {range}, which no commit or reset explains ({process}, op {op})",
    "{key}: {process} of group {group} got {position} (op {op}), although the commit of "
    "{committed} had been acknowledged (op {acknowledged})",
    "{key}: {process} of group {group} got {position} (op {op}), although the deletion of the "
    "group had been acknowledged (op {acknowledged})",
    "{key}: {process} of group {group} got {position} (op {op}), which no client had committed",
    "{key}: generation {generation} of group {group} has two owners, {other} (op {other_op}) and "
    "{process} (op {op})",
    "{key}: {process} committed {offset} in generation {generation} of group {group} (op {op}), "
    "although generation {newer} had replaced it (op {newer_op})",
    "{key}: group {group} never handled {range}: a commit came before the handling ({process}, "
    "op {op})",
    "{key}: group {group} never handled {range}: {process} began at the latest offset (op {op})",
    "{key}: group {group} never handled {range}: administrator {process} set a higher offset "
    "(op {op})",
    "{key}: group {group} never handled {range}: {process} sought a higher offset (op {op})",
    "{key}: retention, compaction or a deletion removed {range} before group {group} got there",
    "{key}: group {group} has yet to handle {range}",
    "{key}: group {group} repeated {range}: {process} did the work (op {op}), but crashed or lost "
    "the partition before a commit",
    "{key}: group {group} repeated {range}: {process} worked on after it had lost the partition "
    "(op {op})",
    "{key}: group {group} repeated {range}: {process} began again at the earliest offset (op {op})",
    "{key}: group {group} repeated {range}: {process} moved the offset back (op {op})",
    "{key}: no subscriber received {range}, although they read on both sides",
};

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
    const Field* const field = finding.field(name);
    if (field != nullptr && name == "group" && field->values.front().kind == Datum::Kind::null) {
        return "(unnamed)";
    }
    return field == nullptr ? "?" : field_text(*field);
}

constexpr std::size_t examples_max = 10;

/// Whether this PHANTOM is a record of another run, which the report lists separately.
bool of_other_run(const Finding& phantom, const Trust& trust) {
    const std::string& value = phantom.field("value")->values.front().text;
    return std::any_of(trust.foreign_runs.begin(), trust.foreign_runs.end(),
                       [&](const ForeignRun& run) { return value.starts_with(run.run + "/"); });
}

void append_findings(std::string& out, const Judgement& judgement, Code code, const Trust& trust) {
    bool const is_filtered = code == Code::phantom && !trust.foreign_runs.empty();
    std::size_t count = judgement.count(code);
    std::vector<std::string> examples;
    judgement.for_each(
        code,
        [&](const Finding& finding) {
            if (is_filtered && of_other_run(finding, trust)) {
                --count;
            } else if (examples.size() < examples_max) {
                examples.push_back(in_words(finding));
            }
        },
        is_filtered ? SIZE_MAX : examples_max);
    if (count == 0) {
        return;
    }
    bool const doubted = code == Code::lost_acked && !trust.trustworthy();
    broker::append_text(out, "{} {}{}\n", code_name(code), count,
                        doubted ? "   (not trustworthy)" : "");
    for (const std::string& example : examples) {
        broker::append_text(out, "  {}\n", example);
    }
    if (count > examples.size()) {
        broker::append_text(out, "  and {} more\n", count - examples.size());
    }
}

std::string joined(const std::vector<std::string>& texts, std::string_view between) {
    return fmt::format("{}", fmt::join(texts, between));
}

/// The remark in parentheses after the verdict; empty if `text` is empty.
std::string remark(std::string_view text) {
    return text.empty() ? "" : fmt::format("   ({})", text);
}

void append_bare_ids(std::string& out, const BareIds& bare) {
    broker::append_text(out, "by bare id  received {}, missing {}, duplicates {}", bare.received,
                        bare.missing, bare.duplicates);
    std::int64_t const total = bare.received + bare.missing;
    std::int64_t const sent = bare.sent + bare.unacknowledged;
    if (total > sent) {
        broker::append_text(out, "   (received + missing = {} > sent {}: at least {} foreign ids)",
                            total, sent, total - sent);
    }
    out += '\n';
}

}  // namespace

std::string in_words(const Finding& finding) {
    std::string_view rest = sentences[static_cast<std::size_t>(finding.code)];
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

std::string trust_text(const Judgement& judgement, const Trust& trust) {
    std::string out;
    if (!trust.foreign_runs.empty()) {
        std::vector<std::string> runs;
        for (const ForeignRun& run : trust.foreign_runs) {
            runs.push_back(fmt::format("{} {}", run.run, run.records));
        }
        broker::append_text(out, "PHANTOM     {} records of other runs: {}\n", trust.foreign,
                            joined(runs, ", "));
    }
    out += fmt::format("read        {}", trust.read);
    if (trust.sampled != absent) {
        out += fmt::format(" of {} (sampled end)", trust.sampled);
    }
    broker::append_text(out, ": own {}, extra copies {}, foreign {}, corrupt {}\n", trust.own,
                        trust.extra_copies, trust.foreign + trust.unknown, trust.corrupt);
    if (trust.trustworthy()) {
        const Sums& sums = judgement.sums;
        broker::append_text(out, "loss        {} of {} acked, {} excused\n", sums.lost, sums.acked,
                            sums.excused);
        return out;
    }
    broker::append_text(out, "loss        not trustworthy: {}\n", joined(trust.reasons, "; "));
    append_bare_ids(out, trust.bare);
    return out;
}

std::string report_text(const Judgement& judgement, const Trust& trust) {
    std::string out =
        fmt::format("{}{}\n", verdict_name(judgement.verdict), remark(trust.final_read));
    for (Code const code : all_codes) {
        append_findings(out, judgement, code, trust);
    }
    out += groups_text(judgement.groups) + trust_text(judgement, trust);
    const Sums& s = judgement.sums;
    broker::append_text(out,
                        "sums        {} ops; sends {} = acked {} + handed {} + failed {} + "
                        "indeterminate {}; {} attempts of {} sends\n",
                        s.ops, s.sends, s.acked, s.handed, s.failed, s.indeterminate, s.attempts,
                        s.send_ops);
    broker::append_text(
        out, "            records {} = unique {} + extra copies {} (legal {}, illegal {})\n",
        s.records, s.unique, s.extra_copies, s.extra_legal, s.extra_illegal);
    broker::append_text(
        out,
        "            unique {} = acked {} + recovered {} + aborted {} + misplaced {} + "
        "phantom {}\n",
        s.unique, s.acked_found, s.recovered, s.aborted, s.misplaced, s.phantom);
    broker::append_text(out,
                        "            acked {} = found {} + lost {} + excused {} + below start {} + "
                        "unseen {}\n",
                        s.acked, s.acked_found, s.lost, s.excused, s.below_start, s.unseen);
    broker::append_text(out, "            keys {}, drained {}, ignored ops {}\n", s.keys, s.drained,
                        s.ignored);
    return out;
}

std::string closing_block(const Judgement& judgement, std::string_view path, std::size_t ops,
                          std::string_view final_read) {
    std::string_view what = "no anomaly";
    if (!judgement.anomalies.empty()) {
        what = code_name(judgement.anomalies.front().code);
    } else if (judgement.verdict == Verdict::inconclusive) {
        what = judgement.count(Code::unseen) > 0    ? "UNSEEN"
               : judgement.count(Code::vacuous) > 0 ? "VACUOUS"
                                                    : what;
    }
    std::string out = fmt::format("{}  {}   {}   ({} ops){}\n", verdict_name(judgement.verdict),
                                  path, what, ops, remark(final_read));
    if (judgement.verdict == Verdict::fail) {
        out += fmt::format("  {}\nto reproduce it:\n    {} check {}\n",
                           in_words(judgement.anomalies.front()), program_call(), path);
    }
    return out;
}

}  // namespace brokersim::reports
