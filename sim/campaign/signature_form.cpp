// Looks up each part of a signature.
#include "sim/campaign/signature_form.h"

#include "faults/fault.h"
#include "files/escape.h"
#include "files/suggest.h"
#include "reports/diagnosis/timeline.h"
#include "scenarios/src/format/properties.h"

#include <fmt/core.h>

#include <algorithm>
#include <vector>

namespace brokersim {
namespace {

/// Every rule that a signature can begin with.
std::vector<std::string> rules() {
    std::vector<std::string> all = {"CRASH", "I-02"};
    for (const PropertyRow& row : property_table()) {
        all.insert(all.end(), row.ids.begin(), row.ids.end());
    }
    all.insert(all.end(), anomaly_codes().begin(), anomaly_codes().end());
    return all;
}

/// The words that can stand in the CAUSE part of a signature, including every `stuck.STEP`. Causes
/// that belong to a single rule, such as `vote` in R9/vote, are not listed.
std::vector<std::string> causes() {
    std::vector<std::string> all = {
        "never_written", "acked_unsynced", "acked_uncommitted", "truncated_after_commit",
        "lost_on_disk",  "written_twice",  "dedup_lost",        "read_uncommitted",
        "stuck.settle",  "stuck.run",      "stuck.events",      "hang.wall_limit",
        "stuck.group"};
    for (std::size_t step = 0; step < reports::station_count; ++step) {
        all.push_back(
            fmt::format("stuck.{}", reports::name_of(static_cast<reports::Change>(step))));
    }
    return all;
}

/// The words that can stand in the FAULT part of a signature.
std::vector<std::string> faults() {
    std::vector<std::string> all = {
        "none",        "crash.process", "crash.power", "crash.serve_then_power",
        "crash.mixed", "power"};  // stored files may have "power" for "crash.power"
    for (FaultKind const kind : fault_kinds()) {
        all.emplace_back(kind->name);
    }
    return all;
}

/// The parts of NAME:RULE/CAUSE/FAULT in their usual letter case.
struct SignatureParts {
    std::string name;  // the planted bug's name and a colon; empty: no planted bug
    std::string rule;
    std::string cause;
    std::string fault;

    [[nodiscard]] std::string text() const {
        return fmt::format("{}{}/{}/{}", name, rule, cause, fault);
    }
};

/// Splits a signature; returns nothing unless the text has three parts.
std::optional<SignatureParts> parts_of(const std::string& text) {
    std::size_t const colon = text.find(':');
    std::size_t const begin = colon == std::string::npos ? 0 : colon + 1;
    std::size_t const first = text.find('/', begin);
    std::size_t const last = text.rfind('/');
    bool const three = first != std::string::npos && first != last && first > begin &&
                       last > first + 1 && last + 1 < text.size() &&
                       text.find('/', first + 1) == last;
    if (!three) {
        return std::nullopt;
    }
    std::string const cause = text.substr(first + 1, last - first - 1);
    bool const is_signal =  // such as SIGSEGV, or signal.64 if it has no name
        upper_case(cause).starts_with("SIG") && cause.find('.') == std::string::npos;
    // A failed CHECK, named by its function.
    bool const is_place = lower_case(cause).starts_with("check.");
    return SignatureParts{text.substr(0, begin), upper_case(text.substr(begin, first - begin)),
                          is_signal  ? upper_case(cause)
                          : is_place ? "check" + cause.substr(5)
                                     : lower_case(cause),
                          lower_case(text.substr(last + 1))};
}

/// Looks up one part of a signature. Returns nothing if the word is known.
std::optional<SignatureMistake> look_up(SignatureParts parts, std::string SignatureParts::* part,
                                        std::string_view what,
                                        const std::vector<std::string>& words) {
    std::string const word = parts.*part;
    std::vector<Candidate> candidates;
    for (const std::string& one : words) {
        if (one == word) {
            return std::nullopt;
        }
        candidates.push_back({one});
    }
    std::optional<std::string> const near = nearest(word, candidates);
    parts.*part = near.value_or("");
    return SignatureMistake{fmt::format("there is no {} {}", what, word), near ? parts.text() : ""};
}

}  // namespace

std::optional<SignatureMistake> mistake_in_signature(const std::string& signature) {
    std::optional<SignatureParts> const parts = parts_of(signature);
    if (!parts) {
        return SignatureMistake{
            fmt::format("\"{}\" is no whole signature: it has the parts RULE/CAUSE/FAULT, as "
                        "L1/stuck.sent/crash.power",
                        visible(signature)),
            ""};
    }
    if (auto const mistake = look_up(*parts, &SignatureParts::rule, "rule", rules())) {
        return mistake;
    }
    auto cause = look_up(*parts, &SignatureParts::cause, "cause", causes());
    if (cause && (!cause->right.empty() || parts->cause.starts_with("stuck."))) {
        return cause;
    }
    if (auto const mistake = look_up(*parts, &SignatureParts::fault, "kind of fault", faults())) {
        return mistake;
    }
    if (parts->text() != signature) {
        return SignatureMistake{
            fmt::format("no finding has the signature \"{}\"", visible(signature)), parts->text()};
    }
    return std::nullopt;
}

}  // namespace brokersim
