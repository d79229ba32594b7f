// Turns the blocks that runs reach into result lines and a corpus.
#include "sim/campaign/guided_search.h"

#include "files/installation.h"
#include "files/write_file.h"
#include "reports/results/merge.h"
#include "reports/results/results.h"
#include "sim/process/print.h"
#include "sim/process/wall_clock.h"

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
    for (const CodeLine& line : map) {
        bool const is_changed = changed_code.contains(&line);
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

bool ReachTracker::add(std::span<const std::uint64_t> blocks) {
    std::size_t const before = reached_.size();
    for (std::uint64_t const address : blocks) {
        if (auto const block = awaited_.extract(address)) {
            for (const reports::FileAndLine& line : block.mapped()) {
                if (reached_.insert(line).second) {
                    new_.push_back(line);
                }
            }
        }
    }
    return reached_.size() > before;
}

std::vector<reports::FileAndLine> ReachTracker::take_new() {
    return std::exchange(new_, {});
}

GuidedSearch::GuidedSearch(const reports::Manifest& manifest, const reports::Merge& before,
                           const SearchInputs& inputs, std::string corpus_path)
    : executable_{inputs.executable},
      corpus_path_{std::move(corpus_path)},
      chunks_{manifest, before},
      reach_{inputs.map, inputs.changed} {
    std::map<std::string_view, const reports::CampaignScenario*> searched;
    for (const reports::CampaignScenario& one : manifest.scenarios) {
        if (one.search_weight() > 0) {
            searched.emplace(one.name, &one);
        }
    }
    for (const CorpusEntry& entry : inputs.corpus) {
        if (auto const scenario = searched.find(entry.scenario); scenario != searched.end()) {
            carried_.emplace_back(scenario->second, entry);
        }
    }
    if (carried_.size() < inputs.corpus.size()) {
        warn("skipping {} of {} runs of the corpus: this campaign does not search their scenarios",
             inputs.corpus.size() - carried_.size(), inputs.corpus.size());
    }
}

GuidedSearch::Carried GuidedSearch::take_carried() {
    Carried first = std::move(carried_.front());
    carried_.pop_front();
    return first;
}

void GuidedSearch::on_carried(const Carried& carried, std::span<const std::uint64_t> new_blocks,
                              reports::SeedResult run) {
    if (reach_.add(new_blocks) && run.verdict == "pass") {
        kept_.push_back(carried.entry);
    }
    run.variation = write_variation(carried.entry.variation);
    chunks_.add(std::move(run));
}

void GuidedSearch::on_planned(const reports::CampaignScenario& scenario,
                              std::span<const std::uint64_t> new_blocks,
                              const reports::SeedResult& run) {
    if (reach_.add(new_blocks) && run.verdict == "pass" && scenario.search_weight() > 0) {
        kept_.push_back({scenario.name, run.seed, {}});
    }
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
    constexpr std::size_t entries_max = 5000;  // about a minute of runs
    Corpus corpus{kept_.rbegin(), kept_.rend()};
    corpus.append_range(carried_ | std::views::transform(&Carried::entry));
    corpus.resize(std::min(corpus.size(), entries_max));
    auto const written = write_file(corpus_path_, write_corpus(corpus));
    if (!written && !std::exchange(has_warned_, true)) {
        warn("cannot write {}: {}", corpus_path_, written.error());
    }
}

}  // namespace brokersim
