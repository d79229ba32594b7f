// A corpus file: the runs of a guided campaign that reached new code, the latest first.
//
//   {"format":"brokersim-corpus/1"}
//   {"scenario":"quick-swarm","seed":"0x2a","variation":"future:2500000:9f3c"}
//
// It holds no blocks, because those belong to one build. A later campaign plays the runs again.
#pragma once

#include "scenarios/src/format/variation.h"

#include <cstdint>
#include <expected>
#include <string>
#include <vector>

namespace brokersim {

struct CorpusEntry {
    std::string scenario;  // its name
    std::uint64_t seed = 0;
    Variation variation;

    friend auto operator<=>(const CorpusEntry&, const CorpusEntry&) = default;
};
using Corpus = std::vector<CorpusEntry>;

[[nodiscard]] std::string write_corpus(const Corpus& corpus);

struct ReadCorpus {
    Corpus entries;
    std::size_t damaged = 0;  // lines that were skipped
};
/// The error says why the whole file is of no use.
[[nodiscard]] std::expected<ReadCorpus, std::string> read_corpus(const std::string& path);

/// Takes one entry of each corpus in turn, so that the rarest stay first, and each only once.
[[nodiscard]] Corpus join_corpora(const std::vector<Corpus>& corpora);

}  // namespace brokersim
