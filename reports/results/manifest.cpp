// Reads and writes the manifest of a campaign.
#include "reports/results/manifest.h"

#include "reports/results/stored_members.h"

namespace brokersim::reports {

void members(StoredMembers& json, CampaignScenario& one) {
    json.required("name", one.name);
    json.required("path", one.path);
    json.required("hash", one.hash);
    json.required("mutant", one.mutant);
    json.required("expects", one.expects);
    json.required("weight", one.weight);
    json.required("seeds_first", one.seeds_first);
    json.required("drawn", one.drawn);
    json.required("sometimes", one.sometimes);
    json.required("sometimes_after", one.sometimes_after);
    json.optional("chunks_reserved", one.chunks_reserved);
    json.optional("first_chunk", one.first_chunk);
    json.sparse("system", one.system);
    json.hex("listed_seeds", one.listed_seeds, seed_text);
}

void members(StoredMembers& json, Manifest& manifest) {
    json.hex("campaign_seed", manifest.campaign_seed, seed_text);
    json.required("seeds", manifest.seeds);
    json.required("shard", manifest.shard);
    json.required("shards", manifest.shards);
    json.required("source", manifest.source);
    json.required("commit", manifest.commit);
    json.required("dirty", manifest.dirty);
    json.required("build", manifest.build);
    json.required("canaries", manifest.canaries);
    json.optional("budget_ns", manifest.budget_ns);
    json.optional("note", manifest.note);
    json.optional("not_built", manifest.not_built);
    json.optional("known", manifest.known);
    json.optional("directory", manifest.directory);
    json.optional("pins", manifest.pins);
    json.list("scenarios", manifest.scenarios);
    std::string search = manifest.is_guided ? "guided" : "";
    json.sparse("search", search);
    if (json.is_reading()) {
        manifest.is_guided = search == "guided";
    }
    json.optional("since", manifest.since);
    json.sparse("began", manifest.began);
    json.sparse("previous", manifest.previous);
    json.optional("only_new", manifest.only_new);
    json.sparse("timeout_ns", manifest.timeout_ns);
    json.sparse("memory_mib", manifest.memory_mib);
}

std::string to_json(const Manifest& manifest) {
    return json_text(StoredMembers::write(manifest, {{"v", 1}}), 1) + "\n";
}

std::expected<Manifest, std::string> parse_manifest(std::string_view json) {
    auto manifest = parse_stored(json).and_then(StoredMembers::read<Manifest>);
    if (manifest && (manifest->shard >= manifest->shards || manifest->scenarios.empty())) {
        return std::unexpected(std::string{" an invalid shard, or no scenario"});
    }
    return manifest;
}

}  // namespace brokersim::reports
