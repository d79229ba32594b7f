// Connects the searcher with the campaign's scenarios, results and corpus.
#include "sim/campaign/guided_search.h"

#include "broker_core/base/hash.h"
#include "files/write_file.h"
#include "reports/results/merge.h"
#include "sim/process/print.h"
#include "sim/process/wall_clock.h"
#include "sim/search/feedback.h"
#include "sim/search/search_input.h"

#include <algorithm>
#include <map>
#include <string_view>
#include <utility>

namespace brokersim {

std::vector<std::uint64_t> search_weights(const reports::Manifest& manifest) {
    std::vector<std::uint64_t> weights;
    for (const reports::CampaignScenario& one : manifest.scenarios) {
        weights.push_back(one.drawn && !one.is_canary() ? one.weight : 0);
    }
    return weights;
}

std::vector<SearchInput> inputs_of(const Corpus& corpus, const reports::Manifest& manifest) {
    std::vector<std::uint64_t> const weights = search_weights(manifest);
    std::map<std::string_view, std::uint32_t> searched;
    for (std::uint32_t i = 0; i < weights.size(); ++i) {
        if (weights[i] > 0) {
            searched.emplace(manifest.scenarios[i].name, i);
        }
    }
    std::vector<SearchInput> inputs;
    for (const CorpusEntry& entry : corpus) {
        if (auto const scenario = searched.find(entry.scenario); scenario != searched.end()) {
            inputs.push_back({scenario->second, entry.seed, entry.variation});
        }
    }
    if (inputs.size() < corpus.size()) {
        warn(
            "skipping {} of {} runs of the corpus: this campaign does not "
            "search their scenarios",
            corpus.size() - inputs.size(), corpus.size());
    }
    return inputs;
}

// The number of the next chunk differs between shards and between attempts, so their seeds do.
GuidedSearch::GuidedSearch(const reports::Manifest& manifest, const reports::Merge& before,
                           const SearchInputs& inputs, std::string corpus_path)
    : manifest_{manifest},
      executable_{inputs.executable},
      corpus_path_{std::move(corpus_path)},
      chunks_{manifest, before},
      searcher_{broker::fold64(broker::mix64(manifest.campaign_seed), chunks_.next_number()),
                search_weights(manifest)},
      reach_{inputs.map, inputs.changed} {
    searcher_.carry(inputs_of(inputs.corpus, manifest));
    searcher_.aim_at(reach_.aims());
}

void GuidedSearch::on_trial(const Searcher::Trial& trial, const Feedback& feedback,
                            reports::SeedResult run) {
    reach_.add(feedback);
    searcher_.learn(trial, feedback, run.verdict == "pass");
    run.variation = write_variation(trial.input.variation);
    chunks_.add(run);
}

void GuidedSearch::on_planned(std::size_t scenario, const Feedback& feedback,
                              const reports::SeedResult& run) {
    reach_.add(feedback);
    searcher_.learn({{static_cast<std::uint32_t>(scenario), run.seed}, Searcher::Origin::planned},
                    feedback, run.verdict == "pass");
}

GuidedSearch::News GuidedSearch::take_news(std::int64_t elapsed_ns, Flush flush) {
    constexpr std::int64_t parts = 20;
    constexpr std::int64_t shortest_ns = 2 * second_ns;
    constexpr std::int64_t longest_ns = 300 * second_ns;
    News news;
    if (!flushed_ns_) {
        news.lines.push_back(reports::code_line(reach_.code()));
        flushed_ns_ = elapsed_ns;
    }
    if (std::vector<reports::FileAndLine> const reached = reach_.take_new(); !reached.empty()) {
        news.lines.push_back(reports::reached_line(elapsed_ns, reached));
    }
    if (flush == Flush::now ||
        elapsed_ns - *flushed_ns_ >= std::clamp(elapsed_ns / parts, shortest_ns, longest_ns)) {
        flushed_ns_ = elapsed_ns;
        chunks_.close_all();
        save_corpus();
    }
    news.chunks = chunks_.take_closed();
    return news;
}

void GuidedSearch::save_corpus() {
    Corpus corpus;
    for (SearchInput& input : searcher_.corpus()) {
        corpus.push_back(
            {manifest_.scenarios[input.scenario].name, input.seed, std::move(input.variation)});
    }
    auto const written = write_file(corpus_path_, write_corpus(corpus));
    if (!written && !std::exchange(has_warned_, true)) {
        warn("cannot write {}: {}", corpus_path_, written.error());
    }
}

}  // namespace brokersim
