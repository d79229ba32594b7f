// Strips what copy and paste may have added to a signature, then looks up each of its parts.
#include "sim/campaign/signature_form.h"

#include "faults/fault.h"
#include "files/alike.h"
#include "files/encoding.h"
#include "reports/diagnosis/timeline.h"
#include "scenarios/src/format/properties.h"
#include "scenarios/src/syntax/suggest.h"

#include <fmt/core.h>

#include <algorithm>
#include <vector>

namespace brokersim {
namespace {

char lower(char c) {
    return c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
}

std::string lower_case(std::string text) {
    std::transform(text.begin(), text.end(), text.begin(), lower);
    return text;
}

std::string upper_case(std::string text) {
    std::transform(text.begin(), text.end(), text.begin(), [](char c) {
        return c >= 'a' && c <= 'z' ? static_cast<char>(c - 'a' + 'A') : c;
    });
    return text;
}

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
    for (std::size_t step = 0; step < reports::step_count; ++step) {
        all.push_back(fmt::format("stuck.{}", reports::name_of(static_cast<reports::Step>(step))));
    }
    return all;
}

/// The words that can stand in the FAULT part of a signature.
std::vector<std::string> faults() {
    std::vector<std::string> all = {
        "none",        "crash.process", "crash.power", "crash.serve_then_power",
        "crash.mixed", "power"};  // older files have "power" for "crash.power"
    all.insert(all.end(), fault_kind_names.begin(), fault_kind_names.end());
    return all;
}

/// Maps a code point to its character in a signature (Unicode spaces to ' '); 0 if it is not
/// allowed.
char in_signature(char32_t code) {
    bool const blank = code == '\t' || code == 0xa0 || (code >= 0x2000 && code <= 0x200a) ||
                       code == 0x202f || code == 0x3000;
    if (blank || code >= 0x80) {
        return blank ? ' ' : '\0';
    }
    char const c = static_cast<char>(code);
    bool const word = lower(c) >= 'a' && lower(c) <= 'z';
    bool const digit = c >= '0' && c <= '9';
    return word || digit || std::string_view{"_.-:/ "}.find(c) != std::string_view::npos ? c : '\0';
}

/// Removes spaces around the separators of a signature's parts.
std::string without_blanks_at_signs(const std::string& text) {
    auto const is_sign = [&](std::size_t at) {
        return at < text.size() && (text[at] == '/' || text[at] == ':');
    };
    std::string made;
    for (std::size_t at = 0; at < text.size(); ++at) {
        if (text[at] != ' ' || !(is_sign(at + 1) || is_sign(at - 1))) {
            made += text[at];
        }
    }
    return made;
}

/// The signature without what pasting may have added: quotes, invisible characters, a label before
/// it and remarks after it. Only a single blank may be inside, as in "ack sent".
std::string bare(std::string_view text) {
    std::string made;
    for (std::size_t at = 0; at < text.size();) {
        Character const one = character_at(text, at);
        if (char const c = in_signature(one.code); c != '\0') {
            made += c;
        }
        at += std::max<std::size_t>(one.size, 1);
    }
    constexpr std::string_view title = "signature";
    std::size_t begin = made.find_first_not_of(' ');
    if (begin != std::string::npos && made.substr(begin).starts_with(title)) {
        begin = made.find_first_not_of(": ", begin + title.size());
    }
    made.erase(0, begin);
    made.erase(std::min(made.find("  "), made.size()));
    made.erase(made.find_last_not_of(" /.:") + 1);
    return without_blanks_at_signs(made);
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
    std::optional<SignatureParts> const parts = parts_of(bare(signature));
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
