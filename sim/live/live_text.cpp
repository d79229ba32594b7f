// The report of a live round.
#include "sim/live/live_text.h"

#include "broker_core/base/append_text.h"
#include "reports/judge/check.h"
#include "sim/harness/run_text.h"

#include <fmt/format.h>

namespace brokersim {

void LiveSums::add(const reports::Judgement& judgement) {
    const reports::Sums& sums = judgement.sums;
    sent += sums.sends;
    acked += sums.acked;
    lost += sums.lost;
    duplicated += sums.extra_illegal;
    lost_legally += judgement.count(reports::Code::lost_excused);
    duplicated_legally += sums.extra_legal;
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
    return text;
}

std::string remarks_text(const LiveOutcome& outcome) {
    const std::string& final_read = outcome.result.trust.final_read;
    return (final_read.empty() ? "" : fmt::format("  ({})", final_read)) +
           (outcome.had_failover == false ? "  (no failover: no leader changed)" : "");
}

std::string round_line(const LiveOutcome& outcome, std::uint64_t scenario_hash) {
    std::string line = seed_line(outcome.result, scenario_hash);
    if (outcome.had_failover) {
        line.insert(line.rfind('}'), fmt::format(R"(,"failover":{})", *outcome.had_failover));
    }
    return line;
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
    if (result.judged) {
        bool const differs = result.judgement.verdict == reports::Verdict::pass &&
                             result.verdict != RunVerdict::pass;
        text += differs ? "the history alone: " : "";
        text += reports::report_text(result.judgement, result.trust);
    }
    return text + fate_table(result);
}

}  // namespace brokersim
