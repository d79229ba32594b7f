// Checks zones and lists of replicas against the brokers of every run.
#include "scenarios/src/check/meaning.h"

#include <fmt/format.h>

#include <algorithm>
#include <ranges>
#include <set>

namespace brokersim {
namespace {

void check_named_zones(Meaning& m) {
    const ClusterSpec& cluster = m.scenario.cluster;
    if (cluster.zone_count.largest() > 0) {
        m.error("/cluster/zone_count", "SCN015", R"(write "zones" or "zone_count", not both)");
    }
    std::set<std::string> placed;
    for (const ZoneSpec& zone : cluster.zones) {
        std::string const at = pointer_to("/cluster/zones", zone.name);
        for (const Target& member : zone.members) {
            if (member.kind != TargetKind::node && !names_clients(member)) {
                m.error(at, "SCN239", fmt::format("{} cannot be in a zone", member.text),
                        "write n1, client(p1), client(c1), members(GROUP) or clients");
            } else if (!placed.insert(member.text).second) {
                m.error(at, "SCN239", fmt::format("{} is in two zones", member.text));
            } else {
                check_target_exists(m, member, at);
            }
        }
    }
    for (std::int64_t broker = 1; broker <= m.most_brokers() && m.good({"/cluster/zones"});
         ++broker) {
        if (!placed.contains(fmt::format("n{}", broker))) {
            m.error("/cluster/zones", "SCN239", fmt::format("n{} is in no zone", broker), "",
                    "/cluster/brokers");
        }
    }
}

void check_replicas(Meaning& m, const TopicSpec& topic, const std::string& at) {
    auto const size = std::ssize(topic.replicas.front());
    for (const std::vector<std::uint32_t>& list : topic.replicas) {
        if (std::ranges::max(list) > m.fewest_brokers()) {
            return m.error(
                at, "SCN204",
                fmt::format(
                    "n{} does not exist in the smallest cluster this scenario can draw ({})",
                    std::ranges::max(list), m.fewest_brokers()),
                "", "/cluster/brokers");
        }
        if (std::ssize(std::set{std::from_range, list}) != size || std::ssize(list) != size) {
            return m.error(at, "SCN239",
                           fmt::format("each partition needs {} different brokers", size));
        }
    }
    if (topic.replication_factor != Distribution::fixed(size)) {
        m.error(at, "SCN239",
                fmt::format("these are {} replicas, but replication_factor differs", size),
                "remove replication_factor");
    } else if (topic.replicas.size() > 1 &&
               topic.partitions != Distribution::fixed(std::ssize(topic.replicas))) {
        m.error(
            at, "SCN239",
            fmt::format("there are {} lists, but not as many partitions", topic.replicas.size()),
            "write one list for each partition, or one for all");
    }
}

}  // namespace

void check_zones(Meaning& m) {
    const ClusterSpec& cluster = m.scenario.cluster;
    if (!m.good({"/cluster/brokers", "/cluster/zones", "/cluster/zone_count"})) {
        return;
    }
    if (!cluster.zones.empty()) {
        check_named_zones(m);
    } else if (cluster.zone_count.largest() == 0 && cluster.zone_latency.largest() > 0) {
        m.findings.warn(m.span("/cluster/network/zone_latency"), "/cluster/network/zone_latency",
                        "SCN109", "the cluster has no zones", R"(add "zones" to "cluster")");
    }
    for (std::size_t i = 0; i < cluster.topics.size(); ++i) {
        std::string const at = pointer_to("/cluster/topics", i);
        if (!cluster.topics[i].replicas.empty() && m.good({at})) {
            check_replicas(m, cluster.topics[i], at + "/replicas");
        }
    }
}

void check_zone_target(Meaning& m, const Target& target, const std::string& at) {
    const ClusterSpec& cluster = m.scenario.cluster;
    if (!m.good({"/cluster/brokers", "/cluster/zones", "/cluster/zone_count"})) {
        return;
    }
    std::vector<std::string> names{std::from_range,
                                   cluster.zones | std::views::transform(&ZoneSpec::name)};
    for (std::int64_t i = 0; i < std::min(cluster.zone_count.smallest(), m.fewest_brokers()); ++i) {
        names.push_back(numbered_zone(i));
    }
    if (names.empty()) {
        m.error(at, "SCN239", target.text + " needs zones, but a run may have none",
                R"(write in "cluster": "zones": {"a": ["n1"], "b": ["n2", "n3"]})");
    } else if (!target.id.empty() && !contains(names, target.id)) {
        m.error(at, "SCN239", fmt::format("unknown zone {}", json_quoted(target.id)),
                fmt::format("the cluster has: {}", fmt::join(names, " ")));
    }
}

}  // namespace brokersim
