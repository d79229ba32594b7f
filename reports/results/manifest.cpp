// Reads and writes the manifest of a campaign.
#include "reports/results/manifest.h"

#include "files/json_text.h"
#include "reports/results/hex_text.h"

#include <nlohmann/json.hpp>

namespace brokersim::reports {
namespace {

using Json = nlohmann::ordered_json;

}  // namespace

std::set<std::string> canary_hashes(const Manifest& manifest) {
    std::set<std::string> hashes;
    for (const CampaignScenario& one : manifest.scenarios) {
        if (one.is_canary()) {
            hashes.insert(one.hash);
        }
    }
    return hashes;
}

std::string to_json(const Manifest& manifest) {
    Json scenarios = Json::array();
    for (const CampaignScenario& one : manifest.scenarios) {
        scenarios.push_back({{"name", one.name},
                             {"path", one.path},
                             {"hash", one.hash},
                             {"mutant", one.mutant},
                             {"expects", one.expects},
                             {"weight", one.weight},
                             {"seeds_first", one.seeds_first},
                             {"drawn", one.drawn},
                             {"sometimes", one.sometimes},
                             {"sometimes_after", one.sometimes_after},
                             {"chunks_reserved", one.chunks_reserved},
                             {"first_chunk", one.first_chunk}});
        if (!one.system.empty()) {
            scenarios.back()["system"] = one.system;
        }
        for (std::uint64_t const seed : one.listed_seeds) {
            scenarios.back()["listed_seeds"].push_back(seed_text(seed));
        }
    }
    Json object = {{"v", 1},
                   {"campaign_seed", seed_text(manifest.campaign_seed)},
                   {"seeds", manifest.seeds},
                   {"shard", manifest.shard},
                   {"shards", manifest.shards},
                   {"source", manifest.source},
                   {"commit", manifest.commit},
                   {"dirty", manifest.dirty},
                   {"build", manifest.build},
                   {"canaries", manifest.canaries},
                   {"budget_ns", manifest.budget_ns},
                   {"note", manifest.note},
                   {"not_built", manifest.not_built},
                   {"known", manifest.known},
                   {"directory", manifest.directory},
                   {"pins", manifest.pins},
                   {"scenarios", scenarios}};
    if (manifest.is_guided) {
        object["search"] = "guided";
        object["since"] = manifest.since;
    }
    if (!manifest.began.empty()) {
        object["began"] = manifest.began;
    }
    if (!manifest.previous.empty()) {
        object["previous"] = manifest.previous;
        object["only_new"] = manifest.only_new;
    }
    if (manifest.timeout_ns) {
        object["timeout_ns"] = *manifest.timeout_ns;
    }
    if (manifest.memory_mib) {
        object["memory_mib"] = *manifest.memory_mib;
    }
    return object.dump(1, ' ', false, Json::error_handler_t::replace) + "\n";
}

std::expected<Manifest, std::string> parse_manifest(std::string_view json) {
    auto const read = parse_json(json);
    if (!read) {
        return std::unexpected(in_words(read.error(), json));
    }
    try {
        const Json& object = *read;
        Manifest manifest;
        if (object.at("v").get<int>() != 1) {
            return std::unexpected(
                std::string{"this build does not know the version of the format"});
        }
        manifest.campaign_seed = from_hex(object.at("campaign_seed").get<std::string>());
        manifest.seeds = object.at("seeds").get<std::uint64_t>();
        manifest.shard = object.at("shard").get<std::uint32_t>();
        manifest.shards = object.at("shards").get<std::uint32_t>();
        manifest.source = object.at("source").get<std::string>();
        manifest.commit = object.at("commit").get<std::string>();
        manifest.dirty = object.at("dirty").get<bool>();
        manifest.build = object.at("build").get<std::string>();
        manifest.canaries = object.at("canaries").get<bool>();
        manifest.budget_ns = object.value("budget_ns", std::int64_t{0});
        manifest.note = object.value("note", std::string{});
        manifest.not_built = object.value("not_built", std::uint64_t{0});
        manifest.known = object.value("known", std::string{});
        manifest.directory = object.value("directory", std::string{});
        manifest.pins = object.value("pins", std::vector<std::string>{});
        manifest.is_guided = object.value("search", std::string{}) == "guided";
        manifest.since = object.value("since", std::string{});
        manifest.began = object.value("began", std::string{});
        manifest.previous = object.value("previous", std::string{});
        manifest.only_new = object.value("only_new", false);
        if (object.contains("timeout_ns")) {
            manifest.timeout_ns = object.at("timeout_ns").get<std::int64_t>();
        }
        if (object.contains("memory_mib")) {
            manifest.memory_mib = object.at("memory_mib").get<std::uint64_t>();
        }
        for (const Json& one : object.at("scenarios")) {
            manifest.scenarios.push_back(CampaignScenario{
                one.at("name").get<std::string>(), one.at("path").get<std::string>(),
                one.at("hash").get<std::string>(), one.at("mutant").get<std::string>(),
                one.at("expects").get<std::string>(), one.at("weight").get<std::uint64_t>(),
                one.at("seeds_first").get<std::uint64_t>(), one.at("drawn").get<bool>(),
                one.at("sometimes").get<std::vector<std::string>>(),
                one.at("sometimes_after").get<std::uint64_t>(),
                one.value("chunks_reserved", std::uint64_t{0})});
            manifest.scenarios.back().first_chunk = one.value("first_chunk", std::uint64_t{0});
            manifest.scenarios.back().system = one.value("system", "");
            for (const std::string& seed : one.value("listed_seeds", std::vector<std::string>{})) {
                manifest.scenarios.back().listed_seeds.push_back(from_hex(seed));
            }
        }
        if (manifest.shards == 0 || manifest.shard >= manifest.shards ||
            manifest.scenarios.empty()) {
            return std::unexpected(std::string{"an invalid shard, or no scenario"});
        }
        return manifest;
    } catch (const Json::exception& error) {
        return std::unexpected(std::string{error.what()});
    }
}

}  // namespace brokersim::reports
