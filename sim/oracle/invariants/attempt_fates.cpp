// Facts and answers, attempt by attempt.
#include "sim/oracle/invariants/attempt_fates.h"

#include "sim/clients/error_meaning.h"

#include <fmt/core.h>

namespace brokersim {

using broker::Fate;
using broker::protocol::KafkaError;

namespace {

constexpr std::string_view name_of_fate(Fate fate) {
    switch (fate) {
        case Fate::not_appended:
            return "not appended";
        case Fate::unknown:
            return "unknown";
        case Fate::appended:
            return "appended";
        case Fate::committed:
            return "committed";
    }
    return "";
}

}  // namespace

void AttemptFates::on_attempt(std::uint32_t node, const broker::Fact& fact) {
    Attempt& attempt = attempts_[fact.number];
    attempt.node = node;
    if (fact.kind == broker::FactKind::accepted) {
        attempt.accepted = true;
        if (attempt.told && attempt.fate == Fate::not_appended) {
            violations_.add("B14", node, [&] {
                return fmt::format(
                    "n{} appends an attempt after it had rejected it as not appended", node);
            });
        }
        return;
    }
    if (attempt.accepted && fact.fate == Fate::not_appended) {
        violations_.add("B14.fate", node, [&] {
            return fmt::format("n{} reports an attempt as not appended, although it appended it",
                               node);
        });
    }
    attempt.told = true;
    attempt.fate = fact.fate;
}

void AttemptFates::on_answer(std::uint32_t node, const RequestTag& tag, KafkaError error) {
    Attempt attempt;
    if (auto const at = attempts_.find(tag.attempt); at != attempts_.end()) {
        attempt = at->second;
        // A rejected attempt stays: it must never be appended later.
        if (!attempt.told || attempt.fate != Fate::not_appended) {
            attempts_.erase(at);
        }
    }
    auto const is = [&](Fate fate) { return attempt.told && attempt.fate == fate; };
    bool const success =
        error == KafkaError::none || error == KafkaError::duplicate_sequence_number;
    bool const stored = is(Fate::committed) || (is(Fate::appended) && tag.acks == 1);
    bool const refused = is(Fate::not_appended) && !attempt.accepted;
    violations_.checked(Rule::b14);
    // Answered from what had been appended before: by its offset B5 and R16 hold it to that (B9).
    violations_.checked(Rule::b9, success && !attempt.accepted ? 1 : 0);
    if ((success && !stored) || (definitely_not_appended(error) && !refused)) {
        violations_.by(Mechanisms{}
                           .add_if(success && is(Fate::appended), Mechanism::success_before_commit)
                           .add_if(success && (is(Fate::unknown) || is(Fate::not_appended)),
                                   Mechanism::failure_answered_as_success));
        violations_.add(success ? "B14.success" : "B14.refusal", node, [&] {
            return fmt::format("n{} answered a produce request with {}; {} its fate is {}", node,
                               success ? "success" : broker::protocol::name_of(error),
                               attempt.accepted ? "it had appended the batch, and" : "to it,",
                               attempt.told ? name_of_fate(attempt.fate) : "not settled");
        });
    }
}

void AttemptFates::on_down(std::uint32_t node) {
    std::erase_if(attempts_, [node](const auto& row) { return row.second.node == node; });
}

}  // namespace brokersim
