// AttemptFates: what a broker answers to an attempt, against what it has stated of the attempt's
// fate. Checks this half of B14; entry_rules.h checks that an accepted batch is appended once.
#pragma once

#include "sim/clients/error_meaning.h"
#include "sim/oracle/invariants/checker.h"

#include <array>
#include <map>

namespace brokersim {

class AttemptFates : Checker {
public:
    using Checker::Checker;

    void on(const AttemptReported& e) {
        Attempt& attempt = attempts_[e.fact.number];
        attempt.node = e.node;
        if (e.fact.kind == broker::FactKind::accepted) {
            attempt.accepted = true;
            require("B14", attempt.fate != Fate::not_appended, e.node,
                    "appends an attempt after it had rejected it as not appended");
        } else {
            attempt.fate = e.fact.fate;
            require("B14.fate", !attempt.accepted || attempt.fate != Fate::not_appended, e.node,
                    "reports an attempt as not appended, although it appended it");
        }
    }

    void on(const PartAnswered& e) {
        if (e.request.kind != RequestKind::produce) {
            return;
        }
        auto row = attempts_.extract(e.request.attempt);
        Attempt const attempt = row.empty() ? Attempt{} : row.mapped();
        if (attempt.fate == Fate::not_appended) {
            attempts_.insert(std::move(row));  // it must never be appended later
        }
        auto const demand = [&](RuleId id, bool holds) {
            require(id, holds, e.node, "answered a produce request with {}; {} its fate is {}",
                    is_success(e.error) ? "success" : broker::protocol::name_of(e.error),
                    attempt.accepted ? "it had appended the batch, and" : "to it,",
                    name_of(attempt.fate));
        };
        if (is_success(e.error)) {
            // For a batch that was appended before, B5 and R16 check the offset.
            violations_.checked(Rule::b9, attempt.accepted ? 0 : 1);
            demand("B14.success", attempt.fate == Fate::committed ||
                                      (attempt.fate == Fate::appended && e.request.acks == 1));
        } else if (definitely_not_appended(e.error)) {
            demand("B14.refusal", attempt.fate == Fate::not_appended && !attempt.accepted);
        }
    }

    void on(const ProcessEnded& e) {
        std::erase_if(attempts_, [&](const auto& row) { return row.second.node == e.node; });
    }

private:
    using Fate = broker::Fate;
    struct Attempt {
        std::uint32_t node = 0;
        bool accepted = false;
        std::optional<Fate> fate;
    };

    static const char* name_of(std::optional<Fate> fate) {
        return !fate                        ? "not settled"
               : fate == Fate::not_appended ? "not appended"
               : fate == Fate::appended     ? "appended"
               : fate == Fate::committed    ? "committed"
                                            : "unknown";
    }

    std::map<std::uint64_t, Attempt> attempts_;  // in flight or rejected; by attempt_number()
};

}  // namespace brokersim
