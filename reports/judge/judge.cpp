// The judge: builds the tables, applies every rule, balances the sums, and sets the verdict.
#include "reports/judge.h"

#include "reports/judge/final_reads.h"
#include "reports/judge/judge_rules.h"

#include <algorithm>

namespace brokersim::reports {

namespace {

constexpr std::array rules{
    message_rules, torn_batch,       disputed_offsets, offset_gap,
    read_above_hw, realtime_reorder, producer_reorder, poll_nonmonotonic_and_skip,
    broker_rules,  generation_rules, subscriber_gap,   input_rules};

/// Sorts the findings and sets the verdict. The judgement is packed.
Judgement conclude(Findings findings, const Sums& sums) {
    PackedFindings& found = findings.found;
    bool const conclusive = found.count(Code::unseen) + found.count(Code::vacuous) == 0;
    Judgement judgement;
    judgement.sums = sums;
    judgement.verdict = findings.has_anomaly() ? Verdict::fail
                        : conclusive           ? Verdict::pass
                                               : Verdict::inconclusive;
    judgement.looked_at = findings.looked_at;
    judgement.sources = findings.sources;
    found.sort();
    for (Code const code : all_codes) {
        if (found.count(code) > 0) {
            (is_anomaly(code) ? judgement.anomalies : judgement.notes).push_back(found.at(code, 0));
        }
    }
    judgement.packed = std::make_shared<const PackedFindings>(std::move(found));
    return judgement;
}

}  // namespace

Field Findings::text(std::string_view name, std::string_view text) {
    return {name, false, {{.kind = Datum::Kind::text, .number = 0, .text = std::string{text}}}};
}

Field Findings::number(std::string_view name, std::int64_t number) {
    if (number == absent) {
        return {name, false, {Datum{}}};
    }
    return {name, false, {{.kind = Datum::Kind::number, .number = number, .text = {}}}};
}

Field Findings::numbers(std::string_view name, const std::vector<std::int64_t>& numbers) {
    Field field{name, true, {}};
    for (std::int64_t const number : numbers) {
        field.values.push_back({.kind = Datum::Kind::number, .number = number, .text = {}});
    }
    return field;
}

Datum Findings::datum(ValueId value) const {
    if (value == no_value) {
        return {};
    }
    if (names_.is_number(value)) {
        return {.kind = Datum::Kind::number, .number = names_.number(value), .text = {}};
    }
    return {.kind = Datum::Kind::text, .number = 0, .text = names_.value_text(value)};
}

Field Findings::values(std::string_view name, const std::vector<ValueId>& values) const {
    Field field{name, true, {}};
    for (ValueId const value : values) {
        field.values.push_back(datum(value));
    }
    return field;
}

Field Findings::process(ProcessId process, std::string_view name) const {
    return names_.process_is_number(process) ? number(name, names_.process_number(process))
                                             : text(name, names_.process_text(process));
}

Field Findings::group(TextId group) const {
    return group == none ? number("group", absent) : text("group", names_.free_text(group));
}

bool Findings::has_anomaly() const {
    return std::ranges::any_of(anomaly_codes, [&](Code code) { return found.count(code) > 0; });
}

std::expected<Judgement, JudgeError> judge_packed(const History& history) {
    Tables tables{history};
    if (auto flaw = tables.build()) {
        return std::unexpected{
            JudgeError{JudgeError::Kind::malformed, flaw->op, std::move(flaw->text)}};
    }
    Findings findings{history.names};
    for (auto const rule : rules) {
        rule(tables, findings);
    }
    std::vector<GroupAccount> groups = follow_groups(tables, findings);
    TransactionAccount const transactions = transaction_rules(tables, findings);
    if (!findings.has_anomaly()) {
        vacuous(tables, findings);
    }
    Sums sums;
    if (auto imbalance = account(tables, sums)) {
        return std::unexpected{
            JudgeError{JudgeError::Kind::broken_accounting, none, std::move(*imbalance)}};
    }
    Judgement judgement = conclude(std::move(findings), sums);
    judgement.groups = std::move(groups);
    judgement.transactions = transactions;
    if (judgement.verdict == Verdict::pass && final_read_gap(history).has_failed) {
        judgement.verdict = Verdict::inconclusive;
    }
    return judgement;
}

std::expected<Judgement, JudgeError> judge(const History& history) {
    std::expected<Judgement, JudgeError> judgement = judge_packed(history);
    if (judgement) {
        judgement->unpack();
    }
    return judgement;
}

}  // namespace brokersim::reports
