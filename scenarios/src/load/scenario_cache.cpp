// Separates the variation from the path, and sets it in the cached scenario.
#include "scenarios/src/load/scenario_cache.h"

#include "files/varied_path.h"
#include "scenarios/parser.h"

#include <utility>

namespace brokersim {

std::expected<Scenario*, std::string> ScenarioCache::get(const std::string& path) {
    ChildPath child = split_child(path);
    auto variation = read_variation(take_path_option(child.suffix, variation_mark));
    if (!variation) {
        return std::unexpected(variation.error() + "\n");
    }
    std::string const plain = child.suffix.empty() ? child.path : child.path + "@" + child.suffix;
    auto at = entries_.find(plain);
    if (at == entries_.end()) {
        ParseOutcome outcome = parse_scenario(plain);
        if (!outcome.scenario) {
            return std::unexpected(render_text(outcome.diagnostics, 1));
        }
        Variation own = outcome.scenario->run.variation;
        at = entries_.emplace(plain, Entry{std::move(*outcome.scenario), std::move(own)}).first;
    }
    Entry& entry = at->second;
    entry.scenario.run.variation = variation->empty() ? entry.own : std::move(*variation);
    return &entry.scenario;
}

}  // namespace brokersim
