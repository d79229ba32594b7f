// Finds a word in the texts of keys, faults, properties and catalogues.
#include "faults/fault_type.h"
#include "scenarios/src/doc/doc.h"
#include "scenarios/src/format/catalogue.h"
#include "scenarios/src/format/keys.h"
#include "scenarios/src/format/knobs.h"
#include "scenarios/src/format/properties.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cctype>

namespace brokersim {
namespace {

/// A word that users may search for, and the word that scenario files use instead.
struct OtherWord {
    std::string_view word;
    std::string_view ours;
};
constexpr OtherWord other_words[] = {
    {"handover", "transfer"}, {"failover", "transfer"}, {"reboot", "restart"},
    {"kill", "crash"},        {"outage", "power"},      {"netsplit", "partition"},
    {"corruption", "flip"},   {"hang", "pause"},        {"freeze", "pause"},
};

/// Whether a word of `text` begins with `word`, in any case.
bool mentions(std::string_view text, std::string_view word) {
    auto const same = [](char a, char b) {
        return std::tolower(static_cast<unsigned char>(a)) ==
               std::tolower(static_cast<unsigned char>(b));
    };
    for (auto at = text.begin(); at != text.end(); ++at) {
        at = std::search(at, text.end(), word.begin(), word.end(), same);
        if (at == text.end()) {
            return false;
        }
        if (at == text.begin() || std::isalnum(static_cast<unsigned char>(*std::prev(at))) == 0) {
            return true;
        }
    }
    return false;
}

}  // namespace

std::string mentions_of(std::string_view word) {
    constexpr std::size_t shortest = 3;
    if (word.size() < shortest) {
        return "";
    }
    for (const OtherWord& one : other_words) {
        word = one.word == word ? one.ours : word;
    }
    std::string found;
    auto const look = [&](std::string_view name, std::string_view text) {
        if (mentions(text, word) || mentions(name, word)) {
            found += fmt::format("    {:<24} {}\n", name, text);
        }
    };
    for (FaultKind const kind : fault_kinds()) {
        look(kind->name, kind->text);
    }
    for (const KeyRow& row : key_table()) {
        if (row.place == "faults.random") {
            continue;  // its keys are the kinds
        }
        look(
            row.place.empty() ? std::string{row.key} : fmt::format("{}.{}", row.place, row.key),
            row.words.empty() ? std::string{row.text} : fmt::format("{}: {}", row.text, row.words));
    }
    for (const KnobRow& knob : knob_table()) {
        look(fmt::format("tuning.{}", knob.key.key), knob.key.text);
    }
    for (const PropertyRow& row : property_table()) {
        look(row.name, row.text);
    }
    for (const LegalityRow& row : legality_table()) {
        look(row.id, row.text);
    }
    for (const FaultRow& row : fault_rows()) {
        look(row.id, row.text);
    }
    for (const TrapRow& row : trap_table()) {
        look(fmt::format("trap:{}", row.name), row.text);
    }
    return found;
}

}  // namespace brokersim
