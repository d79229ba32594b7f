// Every rule of the judge as a function that adds its findings, and the class that collects them.
#pragma once

#include "reports/finding.h"
#include "reports/judge/judge_tables.h"
#include "reports/judge/packed_findings.h"

#include <array>
#include <initializer_list>
#include <optional>
#include <span>
#include <vector>

namespace brokersim::reports {

/// Collects findings and replaces ids by names.
class Findings {
public:
    explicit Findings(const Names& names) : names_{names} {}

    PackedFindings found;
    std::array<std::uint64_t, code_count> looked_at{};
    std::array<std::source_location, code_count> sources{};

    /// Counts that the rule of this code compared something, whatever the result.
    void look(Code code, std::uint64_t times = 1) {
        looked_at[static_cast<std::size_t>(code)] += times;
    }
    [[gnu::noinline]] void add(Code code, const std::vector<Field>& fields,
                               std::source_location where = std::source_location::current()) {
        sources[static_cast<std::size_t>(code)] = where;
        found.add(code, fields);
    }
    [[nodiscard]] bool has_anomaly() const;

    [[nodiscard]] Field key(KeyId key, std::string_view name = "key") const {
        return text(name, names_.key_text(key));
    }
    [[nodiscard]] Field value(std::string_view name, ValueId value) const {
        return {name, false, {datum(value)}};
    }
    /// A list field with the values in the given order.
    [[nodiscard]] Field values(std::string_view name, const std::vector<ValueId>& values) const;
    [[nodiscard]] Field process(ProcessId process, std::string_view name = "process") const;
    /// Null for the group of a history that names none.
    [[nodiscard]] Field group(TextId group) const;
    /// A number field, which is null if the number is `absent`.
    [[nodiscard]] static Field number(std::string_view name, std::int64_t number);
    [[nodiscard]] static Field numbers(std::string_view name,
                                       const std::vector<std::int64_t>& numbers);
    [[nodiscard]] static Field text(std::string_view name, std::string_view text);

private:
    [[nodiscard]] Datum datum(ValueId value) const;  // no_value: null

    const Names& names_;
};

// judge_messages.cpp: what happened to each message.
/// Rules 1 to 6, 9, 15 and 23 and the notes about messages share one walk over Tables::unusual.
void message_rules(const Tables& tables, Findings& findings);
void torn_batch(const Tables& tables, Findings& findings);
/// Adds VACUOUS if it applies; call it only without anomalies.
void vacuous(const Tables& tables, Findings& findings);

// judge_offsets.cpp: the records at each offset.
/// Rules 7 and 8 share one walk over the offsets.
void disputed_offsets(const Tables& tables, Findings& findings);
void offset_gap(const Tables& tables, Findings& findings);
void read_above_hw(const Tables& tables, Findings& findings);

// judge_order.cpp: the order of writes and reads.
void realtime_reorder(const Tables& tables, Findings& findings);
void producer_reorder(const Tables& tables, Findings& findings);
/// Rules 12 and 13 share one walk over the positions of consumers.
void poll_nonmonotonic_and_skip(const Tables& tables, Findings& findings);

// judge_nodes.cpp, judge_replicas.cpp: what brokers showed and stored.
/// Rules 17 to 21 share one walk over the ops.
void broker_rules(const Tables& tables, Findings& findings);
/// Rule 20. positions: the replica ops of the keys without a budget_exceeded.
void replica_divergence(const History& history, std::span<const std::uint32_t> positions,
                        Findings& findings);

// judge_groups.cpp, judge_generations.cpp: consumer groups.
/// Rules 24 to 27 and the notes about applications share one walk over the calls of each group.
[[nodiscard]] std::vector<GroupAccount> follow_groups(const Tables& tables, Findings& findings);
void subscriber_gap(const Tables& tables, Findings& findings);
/// Rules 28 and 29 share one walk over the generations of each group.
void generation_rules(const Tables& tables, Findings& findings);

// judge_transactions.cpp, judge_inputs.cpp
/// Rules 30 to 32.
[[nodiscard]] TransactionAccount transaction_rules(const Tables& tables, Findings& findings);
/// Rules 33 and 34 share one walk over the calls of each group.
void input_rules(const Tables& tables, Findings& findings);

// judge_accounting.cpp
/// Fills the sums; returns the identity that does not hold (A1 to A6), if any.
[[nodiscard]] std::optional<std::string> account(const Tables& tables, Sums& sums);

}  // namespace brokersim::reports
