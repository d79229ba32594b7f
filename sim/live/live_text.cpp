// The report of a live round.
#include "sim/live/live_text.h"

#include "broker_core/base/append_text.h"
#include "files/escape.h"
#include "reports/check.h"
#include "reports/pages/charts.h"
#include "sim/findings/run_text.h"

#include <fmt/format.h>

#include <algorithm>

namespace brokersim {

void LiveSums::add(const reports::Judgement& judgement) {
    const reports::Sums& sums = judgement.sums;
    sent += sums.sends;
    acked += sums.acked;
    lost += sums.lost;
    duplicated += sums.extra_illegal;
    lost_legally += judgement.count(reports::Code::lost_excused);
    duplicated_legally += sums.extra_legal;
    transactions += judgement.transactions.total();
    committed += judgement.transactions.committed;
}

std::string sums_text(const LiveSums& sums) {
    std::string text = fmt::format("{} sent  {} acknowledged  {} lost  {} duplicated", sums.sent,
                                   sums.acked, sums.lost, sums.duplicated);
    if (sums.lost_legally > 0) {
        broker::append_text(text, "  {} lost legally", sums.lost_legally);
    }
    if (sums.duplicated_legally > 0) {
        broker::append_text(text, "  {} duplicated legally", sums.duplicated_legally);
    }
    if (sums.transactions > 0) {
        broker::append_text(text, "  {} of {} transactions committed", sums.committed,
                            sums.transactions);
    }
    return text;
}

std::string remarks_text(const LiveOutcome& outcome) {
    const std::string& final_read = outcome.result.trust.final_read;
    const reports::AckGap& gap = outcome.result.ack_gap;
    return (gap.partition.empty()
                ? ""
                : fmt::format("  {} ms without an ack at most", gap.length_ns() / 1'000'000)) +
           (final_read.empty() ? "" : fmt::format("  ({})", final_read)) +
           (outcome.had_failover == false ? "  (no failover: no leader changed)" : "");
}

std::string round_line(const LiveOutcome& outcome, std::uint64_t scenario_hash) {
    std::string line = seed_line(outcome.result, scenario_hash);
    if (outcome.had_failover) {
        line.insert(line.rfind('}'), fmt::format(R"(,"failover":{})", *outcome.had_failover));
    }
    return line;
}

std::string live_page(const LiveOutcome& outcome) {
    const RunResult& result = outcome.result;
    std::vector<reports::FaultMark> marks;
    for (const FaultLine& fault : result.faults) {
        auto const planned = std::ranges::find(result.plan, fault.id, &Element::id);
        if (fault.fate == ElementFate::effective && planned != result.plan.end()) {
            marks.push_back({fmt::format("{} {}", name_of(fault.kind), fault.target),
                             fault.fired_at.nanoseconds(),
                             (fault.fired_at + planned->lasts.value_or(Duration{})).nanoseconds()});
        }
    }
    std::ranges::stable_sort(marks, {}, &reports::FaultMark::from_ns);
    using reports::Document;
    Document page{Document::Html{.style = "body{overflow-wrap:anywhere}"}};
    page.title(result.verdict == RunVerdict::pass ? Document::Tone::good : Document::Tone::bad,
               name_of(result.verdict), result.scenario + " on real brokers");
    reports::write_clients(page, result.send_rates, result.ack_gap, marks);
    page.heading("Report");
    page.code("", live_report(outcome));
    return page.finish();
}

std::string live_report(const LiveOutcome& outcome) {
    const RunResult& result = outcome.result;
    std::string text;
    for (const std::string& reason : result.void_reasons) {
        broker::append_text(text, "  void: {}\n", reason);
    }
    for (const std::string& reason : result.inconclusive_reasons) {
        broker::append_text(text, "  inconclusive: {}\n", reason);
    }
    if (outcome.had_failover == false) {
        text +=
            "  no failover: no leader changed. A partition needs a second replica, and the "
            "cluster must notice the fault; --stretch makes faults last longer\n";
    }
    for (const Violation& violation : result.violations) {
        broker::append_text(text, "  {}: {}\n", violation.id, violation.text);
    }
    if (result.stuck) {
        broker::append_text(text, "  STUCK {}: {}\n", result.stuck->id, result.stuck->text);
    }
    text += ack_gap_line(result, "  ");
    if (result.judged) {
        bool const differs = result.judgement.verdict == reports::Verdict::pass &&
                             result.verdict != RunVerdict::pass;
        text += differs ? "the history alone: " : "";
        text += reports::report_text(result.judgement, result.trust);
    }
    return text + fate_table(result);
}

}  // namespace brokersim
