// The text of `brokersim check`: the first findings of each code, the records read, and the sums.
#include "broker_core/base/append_text.h"
#include "files/escape.h"
#include "files/installation.h"
#include "reports/check.h"
#include "reports/judge/group_report.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>

namespace brokersim::reports {

namespace {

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
    if (const TransactionAccount& all = judgement.transactions; all.total() > 0) {
        broker::append_text(
            out, "transactions {} = committed {} + aborted {} + unknown {} (visible {})\n",
            all.total(), all.committed, all.aborted, all.unknown, all.visible);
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
