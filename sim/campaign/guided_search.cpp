// Connects the searcher with the campaign's scenarios, chunks, reached lines and corpus.
#include "sim/campaign/guided_search.h"

#include "broker_core/base/hash.h"
#include "files/installation.h"
#include "files/write_file.h"
#include "reports/results/merge.h"
#include "reports/results/results.h"
#include "sim/process/print.h"
#include "sim/process/wall_clock.h"
#include "sim/search/feedback.h"
#include "sim/search/searcher.h"

#include <algorithm>
#include <map>
#include <ranges>
#include <string_view>
#include <utility>

namespace brokersim {

SearchChunks::SearchChunks(const reports::Manifest& manifest, const reports::Merge& before)
    : shards_{manifest.shards},
      next_{(reports::first_search_chunk / shards_ + 1) * shards_ + manifest.shard} {
    for (std::uint64_t const chunk : before.begun_chunks()) {
        if (chunk >= next_ && chunk % shards_ == manifest.shard) {
            next_ = chunk + shards_;
        }
    }
}

void SearchChunks::add(reports::SeedResult run) {
    auto const at = open_.try_emplace({run.scenario, run.scenario_hash}).first;
    reports::ChunkResult& chunk = at->second.chunk;
    chunk.scenario = run.scenario;
    chunk.scenario_hash = run.scenario_hash;
    run.k = chunk.seeds;
    at->second.add(run);
    if (chunk.seeds == reports::seeds_per_chunk || run.verdict == "fail") {
        close(std::move(open_.extract(at).mapped()));
    }
}

void SearchChunks::close(ClosedChunk open) {
    open.chunk.chunk = std::exchange(next_, next_ + shards_);
    for (reports::SeedResult& seed : open.seeds) {
        seed.k += open.chunk.chunk * reports::seeds_per_chunk;
    }
    closed_.push_back(std::move(open));
}

void SearchChunks::close_all() {
    for (auto& [scenario, open] : std::exchange(open_, {})) {
        close(std::move(open));
    }
}

std::vector<ClosedChunk> SearchChunks::take_closed() {
    return std::exchange(closed_, {});
}

ReachTracker::ReachTracker(const CodeMap& map, const ChangedLines& changed) {
    std::set<const CodeLine*> const changed_code =
        code_of_changes(changed, map, shared_files()).code;
    const CodeLine* next_change = nullptr;
    for (const CodeLine& line : map | std::views::reverse) {
        bool const is_changed = changed_code.contains(&line);
        next_change = is_changed ? &line : next_change;
        if (next_change != nullptr && next_change->place.function == line.place.function) {
            aims_.insert(line.blocks.begin(), line.blocks.end());
        }
        if (!line.begins_block && !is_changed) {
            continue;
        }
        reports::FileAndLine const at{line.place.file, line.place.line};
        code_[at] = {line.place.function, is_changed};
        for (std::uint64_t const block : line.blocks) {
            awaited_[block].push_back(at);
        }
    }
}

void ReachTracker::add(const Feedback& feedback) {
    for (const Sighting& sighting : feedback.sightings) {
        if (auto const block = awaited_.extract(sighting.feature.address())) {
            for (const reports::FileAndLine& line : block.mapped()) {
                if (reached_.insert(line).second) {
                    new_.push_back(line);
                }
            }
        }
    }
}

std::vector<reports::FileAndLine> ReachTracker::take_new() {
    return std::exchange(new_, {});
}

std::vector<std::uint64_t> search_weights(const reports::Manifest& manifest) {
    std::vector<std::uint64_t> weights;
    for (const reports::CampaignScenario& one : manifest.scenarios) {
        weights.push_back(one.search_weight());
    }
    return weights;
}

std::vector<SearchInput> inputs_of(const Corpus& corpus, const reports::Manifest& manifest) {
    std::map<std::string_view, std::uint32_t> searched;
    for (std::uint32_t i = 0; i < manifest.scenarios.size(); ++i) {
        if (manifest.scenarios[i].search_weight() > 0) {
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
