// Reads and writes a corpus as JSON lines.
#include "sim/search/corpus_file.h"

#include "files/json_text.h"
#include "files/text_input.h"

#include <fmt/core.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <charconv>
#include <optional>
#include <set>

namespace brokersim {
namespace {

constexpr std::string_view corpus_format = "brokersim-corpus/1";

/// Empty unless `json` is an object with a string under this key.
std::string string_at(const nlohmann::ordered_json& json, const char* key) {
    auto const at = json.find(key);
    return at != json.end() && at->is_string() ? at->get<std::string>() : "";
}

std::optional<CorpusEntry> corpus_entry_of(const std::string& line) {
    nlohmann::ordered_json const json = parse_json(line).value_or(nullptr);
    CorpusEntry entry{string_at(json, "scenario")};
    std::string const seed = string_at(json, "seed");
    auto variation = read_variation(string_at(json, "variation"));
    if (entry.scenario.empty() || !seed.starts_with("0x") || !variation) {
        return std::nullopt;
    }
    const char* const end = seed.data() + seed.size();
    auto const [rest, error] = std::from_chars(seed.data() + 2, end, entry.seed, 16);
    entry.variation = std::move(*variation);
    return error == std::errc{} && rest == end ? std::optional{entry} : std::nullopt;
}

}  // namespace

std::string write_corpus(const Corpus& corpus) {
    std::string text = nlohmann::ordered_json{{"format", corpus_format}}.dump() + "\n";
    for (const CorpusEntry& entry : corpus) {
        nlohmann::ordered_json const json = {{"scenario", entry.scenario},
                                             {"seed", fmt::format("{:#x}", entry.seed)},
                                             {"variation", write_variation(entry.variation)}};
        text += json.dump(-1, ' ', false, nlohmann::ordered_json::error_handler_t::replace) + "\n";
    }
    return text;
}

std::expected<ReadCorpus, std::string> read_corpus(const std::string& path) {
    auto const read = read_text(path);
    if (!read) {
        return std::unexpected(read.error());
    }
    std::istringstream lines{read->text};
    std::string line;
    std::getline(lines, line);
    if (string_at(parse_json(line).value_or(nullptr), "format") != corpus_format) {
        return std::unexpected(fmt::format("it is not of the format {}", corpus_format));
    }
    ReadCorpus corpus;
    while (std::getline(lines, line)) {
        if (std::optional<CorpusEntry> entry = corpus_entry_of(line)) {
            corpus.entries.push_back(std::move(*entry));
        } else if (line.find_first_not_of(" \t") != std::string::npos) {
            ++corpus.damaged;
        }
    }
    return corpus;
}

Corpus join_corpora(const std::vector<Corpus>& corpora) {
    Corpus joined;
    std::set<CorpusEntry> seen;
    for (std::size_t rank = 0;
         std::ranges::any_of(corpora, [&](const Corpus& each) { return rank < each.size(); });
         ++rank) {
        for (const Corpus& corpus : corpora) {
            if (rank < corpus.size() && seen.insert(corpus[rank]).second) {
                joined.push_back(corpus[rank]);
            }
        }
    }
    return joined;
}

}  // namespace brokersim
