// Reads the known findings with the position of each value, so that errors name their place.
#include "sim/campaign/known_file.h"

#include "files/file_kind.h"
#include "files/suggest.h"
#include "files/text_input.h"
#include "reports/results/bugs.h"
#include "scenarios/src/syntax/json_reader.h"
#include "sim/campaign/signature_form.h"
#include "sim/process/exit_code.h"
#include "sim/process/print.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <filesystem>
#include <format>
#include <optional>
#include <string_view>

namespace brokersim {
namespace {

constexpr const char* copy_entry = "copy the entry from the campaign's report";
constexpr const char* usual_path = "scenarios/known-findings.json";
constexpr std::array<std::string_view, 8> keys = {
    "bug", "symptoms", "consequences", "signature", "scenario", "issue", "until", "note"};

/// The numbers in a text, at most three.
std::vector<unsigned> numbers_in(std::string_view text) {
    std::vector<unsigned> numbers;
    bool inside = false;
    for (char const c : text) {
        bool const digit = c >= '0' && c <= '9';
        if (digit && !inside && numbers.size() == 3) {
            break;
        }
        if (digit && !inside) {
            numbers.push_back(0);
        }
        if (digit) {
            numbers.back() = std::min(numbers.back() * 10 + static_cast<unsigned>(c - '0'), 9999U);
        }
        inside = digit;
    }
    return numbers;
}

/// The day that was probably meant, as 2027-02-28 for 2027-02-30 or 28.2.2027; empty: none.
std::string nearest_date(std::string_view text) {
    constexpr unsigned first_year = 1000;
    std::vector<unsigned> parts = numbers_in(text);
    if (parts.size() == 3 && parts.back() >= first_year) {
        std::reverse(parts.begin(), parts.end());
    }
    if (parts.size() != 3 || parts.front() < first_year) {
        return "";
    }
    if (parts[1] > 12 && parts[2] <= 12) {
        std::swap(parts[1], parts[2]);  // the text has the day before the month
    }
    std::chrono::year const year{static_cast<int>(parts[0])};
    std::chrono::month const month{std::clamp(parts[1], 1U, 12U)};
    auto const last = static_cast<unsigned>((year / month / std::chrono::last).day());
    return std::format("{:%F}", year / month / std::chrono::day{std::clamp(parts[2], 1U, last)});
}

class KnownReader {
public:
    KnownReader(std::string path, std::string text) : source_{std::move(path), std::move(text)} {}

    /// Returns the entries; prints the mistakes and returns nothing if there are any.
    std::optional<std::vector<reports::KnownFinding>> read() {
        JsonDocument const document = read_json(source_, 0, true);
        for (const JsonError& error : document.errors) {
            refuse(error.span, error.message, error.help);
        }
        if (!document.root || wrong_) {
            return std::nullopt;
        }
        if (!document.root->is(JsonValue::Kind::list)) {
            std::string_view const other = describe(kind_of(source_.text));
            refuse(document.root->span,
                   fmt::format("known findings are a JSON array, as [{{\"signature\": ..}}]{}{}",
                               other.empty() ? "" : "; this is ", other));
            return std::nullopt;
        }
        std::vector<reports::KnownFinding> list;
        for (const JsonValue& entry : document.root->items) {
            ++entry_;
            list.push_back(read_entry(entry));
        }
        return wrong_ ? std::nullopt : std::optional{std::move(list)};
    }

private:
    void refuse(const Span& at, const std::string& message, const std::string& help = "") {
        wrong_ = true;
        std::string const entry = entry_ > 0 ? fmt::format("entry {}: ", entry_) : "";
        warn("{}:{}:{}: {}{}{}{}", source_.path, at.line, at.column, entry, message,
             help.empty() ? "" : ": ", help);
    }

    reports::KnownFinding read_entry(const JsonValue& entry) {
        reports::KnownFinding known;
        if (!entry.is(JsonValue::Kind::object)) {
            refuse(entry.span, fmt::format("this is {}, not an object", describe(entry.kind)),
                   R"(write {"signature": "..", "until": "2027-03-31"})");
            return known;
        }
        for (const JsonMember& member : entry.members) {
            if (member.key == "symptoms" || member.key == "consequences") {
                (member.key == "symptoms" ? known.bug.symptoms : known.bug.consequences) =
                    read_symptoms(member);
                continue;
            }
            std::string* const field = member.key == "signature"  ? &known.signature
                                       : member.key == "bug"      ? &known.bug.name
                                       : member.key == "scenario" ? &known.scenario
                                       : member.key == "issue"    ? &known.issue
                                       : member.key == "until"    ? &known.until
                                       : member.key == "note"     ? &known.note
                                                                  : nullptr;
            if (field == nullptr) {
                refuse_key(member);
            } else if (!member.value.is(JsonValue::Kind::string)) {
                refuse(member.value.span,
                       fmt::format("\"{}\" is {}, not a string", member.key,
                                   describe(member.value.kind)),
                       member.key == "until"
                           ? R"(write the last day on which it is tolerated, as "2027-03-31")"
                       : member.value.is(JsonValue::Kind::number)
                           ? fmt::format("write \"{}\"", member.value.text)
                           : "write a text in double quotes");
            } else {
                *field = member.value.text;
            }
        }
        if (entry.find("bug") != nullptr || entry.find("symptoms") != nullptr ||
            entry.find("consequences") != nullptr) {
            check_bug(entry, known.bug);
        } else {
            check_signature(entry, known.signature);
        }
        check_date(entry, known.until);
        return known;
    }

    std::vector<std::string> read_symptoms(const JsonMember& member) {
        const JsonValue& list = member.value;
        std::vector<std::string> symptoms;
        for (const JsonValue& item : list.items) {
            symptoms.push_back(item.is(JsonValue::Kind::string) ? item.text : "");
        }
        if (!list.is(JsonValue::Kind::list) || std::ranges::count(symptoms, "") > 0) {
            refuse(list.span, fmt::format("\"{}\" is not a list of names", member.key), copy_entry);
        }
        return symptoms;
    }

    void check_bug(const JsonValue& entry, reports::BugMarks& bug) {
        if (const JsonMember* const signature = entry.find("signature")) {
            refuse(signature->key_span, "an entry names a bug or a signature, not both");
        } else if (bug.name.empty()) {
            refuse(entry.span, "it needs the name of a \"bug\"", copy_entry);
        } else if (std::ranges::count(bug.name, '/') > 1) {
            refuse(entry.find("bug")->value.span, "this is a signature",
                   R"(write "signature" instead of "bug")");
        } else if (entry.find("symptoms") == nullptr) {
            bug.symptoms = {bug.name};
        }
    }

    void refuse_key(const JsonMember& member) {
        std::vector<Candidate> words;
        for (std::string_view const key : keys) {
            words.push_back({key});
        }
        std::optional<std::string> const near = nearest(member.key, words);
        refuse(member.key_span, fmt::format("\"{}\" is unknown", member.key),
               near ? fmt::format("write \"{}\"", *near)
                    : "an entry has bug, symptoms and consequences or a signature, and scenario, "
                      "issue, until and note");
    }

    void check_signature(const JsonValue& entry, const std::string& signature) {
        const JsonMember* const member = entry.find("signature");
        if (member == nullptr) {
            refuse(entry.span, "it needs a \"signature\" or a \"bug\"", copy_entry);
            return;
        }
        auto const mistake = member->value.is(JsonValue::Kind::string)
                                 ? mistake_in_signature(signature)
                                 : std::nullopt;
        if (mistake) {
            refuse(member->value.span, mistake->message,
                   mistake->right.empty() ? "copy it from the campaign's report"
                                          : fmt::format("write \"{}\"", mistake->right));
        }
    }

    void check_date(const JsonValue& entry, const std::string& until) {
        const JsonMember* const member = entry.find("until");
        if (member == nullptr) {
            refuse(entry.span, "it needs \"until\"",
                   R"(write the last day on which it is tolerated, as "until": "2027-03-31")");
            return;
        }
        std::string const right = nearest_date(until);
        bool const good = !right.empty() && until == right;
        if (good || !member->value.is(JsonValue::Kind::string)) {
            return;
        }
        refuse(member->value.span, fmt::format("\"{}\" is no date", until),
               right.empty() ? R"(write year, month and day, as "2027-03-31")"
                             : fmt::format("write \"{}\"", right));
    }

    SourceFile source_;
    std::size_t entry_ = 0;  // the entry being read, from 1; 0: none yet
    bool wrong_ = false;
};

}  // namespace

std::vector<reports::KnownFinding> read_known(const std::string& path) {
    std::error_code error;
    if (path.empty() && !std::filesystem::exists(usual_path, error)) {
        return std::vector<reports::KnownFinding>{};
    }
    std::string const from = path.empty() ? usual_path : path;
    Text read = value_or_fail(read_text(from, SizeLimit{max_document_bytes}), ExitCode::usage,
                              from + " cannot be read");
    auto known = KnownReader{from, std::move(read.text)}.read();
    if (!known) {
        throw CommandError{ExitCode::usage, ""};
    }
    return std::move(*known);
}

std::string known_path_of(const reports::Manifest& manifest) {
    std::error_code error;
    if (manifest.known.empty()) {
        std::filesystem::path const there = std::filesystem::path{manifest.directory} / usual_path;
        bool const is_only_there =
            !std::filesystem::exists(usual_path, error) && std::filesystem::exists(there, error);
        return is_only_there ? there.string() : "";
    }
    if (std::filesystem::is_regular_file(manifest.known, error)) {
        return manifest.known;
    }
    warn("the known findings of this campaign are no longer in {}", manifest.known);
    return "";
}

}  // namespace brokersim
