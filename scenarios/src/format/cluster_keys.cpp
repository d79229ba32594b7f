// The keys of the cluster: brokers, topics, network, disks, clocks and the first start.
#include "scenarios/src/format/extends.h"
#include "scenarios/src/format/key_tables.h"
#include "scenarios/src/format/run_config.h"

#include <fmt/format.h>

#include <algorithm>

namespace brokersim::key_tables {
namespace {

using broker::BrokerTuning;
using broker::TopicConfig;
using broker::WalTuning;

void read_image(Reading& in, ClusterSpec& cluster) {
    if (std::optional<std::string> const image = in.text("image")) {
        cluster.image = path_beside(in.findings().files[in.span("image").file].path, *image);
        if (!is_file(cluster.image)) {
            in.error("image", "SCN213", "there is no file " + json_quoted(*image));
        }
    }
}

std::string write_image(const Writing& /*out*/, const ClusterSpec& cluster) {
    return cluster.image.empty() ? "" : json_quoted(file_name_of(cluster.image));
}

void read_topic_name(Reading& in, TopicSpec& topic) {
    topic.name = in.text("name").value_or("");
    if (!in.has("name")) {
        return;
    }
    if (topic.name.empty() || topic.name.size() > 249 ||
        topic.name.find_first_of("/()") != std::string::npos) {
        in.error("name", "SCN014", "a topic name has 1 to 249 characters, without / ( )");
    } else if (std::ranges::count(*in.topics, topic.name, &TopicSpec::name) > 0) {
        in.error("name", "SCN223", "duplicate topic " + json_quoted(topic.name));
    }
}

void read_zones(Reading& in, ClusterSpec& cluster) {
    const JsonValue* const zones = in.value_of("zones");
    if (zones != nullptr && (!zones->is(JsonValue::Kind::object) || zones->members.empty())) {
        in.error("zones", "SCN012", "zones are an object with a list for each name",
                 R"(write {"a": ["n1", "n2"], "b": ["n3"]}, or "zone_count": 2)");
        return;
    }
    for (const JsonMember& zone :
         zones == nullptr ? std::span<const JsonMember>{} : zones->members) {
        std::string const at = pointer_to(in.pointer("zones"), zone.key);
        if (zone.key.empty() || zone.key.find_first_of("(), /") != std::string::npos) {
            in.findings().error(zone.key_span, at, "SCN239",
                                "the name of a zone has no blank, comma, slash or bracket");
        } else if (std::optional<Target> all =
                       zone.key == "comment"
                           ? std::nullopt
                           : read_target(in.findings(), zone.value, at, *in.topics)) {
            cluster.zones.push_back(
                {zone.key, all->parts.empty() ? std::vector{*all} : all->parts});
        }
    }
}

std::string write_zones(const Writing& /*out*/, const ClusterSpec& cluster) {
    std::vector<std::string> zones;
    for (const ZoneSpec& zone : cluster.zones) {
        zones.push_back(json_quoted(zone.name) + ": " + as_list(quoted_targets(zone.members)));
    }
    return zones.empty() ? "" : as_object(zones);
}

void read_replicas(Reading& in, TopicSpec& topic) {
    const JsonValue* const value = in.value_of("replicas");
    if (value == nullptr) {
        return;
    }
    bool const has_lists = !value->items.empty() && value->items.front().is(JsonValue::Kind::list);
    for (const JsonValue& list : has_lists ? std::span{value->items} : std::span{value, 1}) {
        std::vector<std::uint32_t> brokers;
        for (const JsonValue& item : list.items) {
            if (auto const target = parse_target(item.text, {});
                target && target->kind == TargetKind::node) {
                brokers.push_back(target->number);
            }
        }
        if (brokers.empty() || brokers.size() != list.items.size()) {
            topic.replicas.clear();
            return in.error(
                "replicas", "SCN012",
                R"(replicas are a list such as ["n1", "n2"], or such a list for each partition)",
                value->is(JsonValue::Kind::number) ? R"(did you mean "replication_factor"?)" : "");
        }
        topic.replicas.push_back(std::move(brokers));
    }
    if (!in.has("replication_factor")) {
        topic.replication_factor = Distribution::fixed(std::ssize(topic.replicas.front()));
    }
}

std::string write_replicas(const Writing& /*out*/, const TopicSpec& topic) {
    std::vector<std::string> lists;
    for (const std::vector<std::uint32_t>& list : topic.replicas) {
        lists.push_back(fmt::format("[\"n{}\"]", fmt::join(list, "\", \"n")));
    }
    return lists.size() == 1 ? lists.front() : as_list(lists);
}

// clang-format off
constexpr Key<ClusterSpec> cluster_rows[] = {
    key<&ClusterSpec::brokers, &RunConfig::brokers>("brokers", integer, "number of brokers")
        .range(1, 9).or_else("3"),
    key<&ClusterSpec::durability, &WalTuning::durability>("durability", word,
        "when an entry counts as stored: after its sync (fsync), or after its write, with syncs "
        "at intervals (write_cache) or only when a segment rolls (none)")
        .of("fsync write_cache none").or_else("fsync"),
    key<&ClusterSpec::strict_unknown_producer, &BrokerTuning::strict_unknown_producer>(
        "strict_unknown_producer", boolean,
        "reject an unknown producer whose first sequence number is not 0").or_else("true"),
    key<&ClusterSpec::version, &RunConfig::version>("version", word,
        "the brokerd that all brokers run at first; only `live` plays previous, with "
        "--previous-brokerd")
        .of("current previous").or_else("current").omitted(Omit::if_default),
    key<ClusterSpec>("image", text, "no effect; a path that format 1 keeps")
        .read_by(read_image).written_by(write_image),
    key<ClusterSpec>("zones", any,
        "the brokers and clients of each zone, by its name; replicas are spread over the zones")
        .read_by(read_zones).written_by(write_zones),
    key<&ClusterSpec::zone_count>("zone_count", integer,
        "number of zones (a, b, c) among which brokers and clients are divided; excludes zones")
        .range(0, 9).or_else("0").omitted(Omit::if_default),
    objects<&ClusterSpec::topics, topic_keys, as_list>("topics", "topics and their partitions"),
    group<ClusterSpec, network_keys>("network", "latencies and queues"),
    group<ClusterSpec, disk_keys>("disk", "speed, size and behaviour of the disks"),
    group<ClusterSpec, clock_keys>("clocks", "clock offset and drift"),
    group<ClusterSpec, start_keys>("start", "order of the first start and time between brokers"),
};

constexpr Key<TopicSpec> topic_rows[] = {
    key<&TopicSpec::name, &TopicConfig::name>("name", text, "name of the topic")
        .needed().read_by(read_topic_name),
    key<&TopicSpec::partitions, &TopicConfig::partitions>("partitions", integer,
        "number of partitions").range(1, 64).or_else("1"),
    key<&TopicSpec::replication_factor, &TopicConfig::replication_factor>(
        "replication_factor", integer,
        "replicas of each partition; a drawn number is at most brokers; default: the smaller of 3 "
        "and brokers").range(1, 9),
    key<TopicSpec>("replicas", any,
        "the brokers of all its partitions, or a list for each; the first is the preferred "
        "leader. Default: spread over the zones, or else partition i begins at broker i + 1, "
        "counted over all topics").read_by(read_replicas).written_by(write_replicas),
    key<&TopicSpec::min_insync_replicas, &TopicConfig::min_insync_replicas>(
        "min_insync_replicas", integer, "reject acks=all with fewer in-sync replicas; 0: off")
        .range(0, 9).or_else("0"),
    key<&TopicSpec::retention_bytes, &TopicConfig::retention_bytes>("retention_bytes", size,
        "delete the oldest records above this size; 0: use partition.retention_bytes")
        .range(0, std::int64_t{1} << 40).or_else("0B"),
    key<&TopicSpec::retention_time, &TopicConfig::retention_time>("retention_time", duration,
        "delete records older than this; 0: use partition.retention_time")
        .range(0, year).or_else("0s"),
    key<&TopicSpec::first_offset, &TopicConfig::first_offset>("first_offset", integer,
        "offset of the first record, as in a copy of a topic that keeps its offsets")
        .range(0, 9'223'372'036'000'000'000).or_else("0"),
};

constexpr Key<ClusterSpec> network_rows[] = {
    key<&ClusterSpec::latency, &RunConfig::latency>("latency", duration,
        "time of a message between brokers, drawn per message")
        .range(0, minute).or_else(R"({"uniform": ["200us", "1ms"]})"),
    key<&ClusterSpec::client_latency, &RunConfig::client_latency>("client_latency", duration,
        "time of a message between clients and brokers, drawn per message")
        .range(0, minute).or_else(R"({"uniform": ["100us", "500us"]})"),
    key<&ClusterSpec::zone_latency, &RunConfig::zone_latency>("zone_latency", duration,
        "time that a message between two zones takes longer, drawn per run")
        .range(0, minute).or_else("0s").omitted(Omit::if_default),
    key<&ClusterSpec::queue_capacity, &RunConfig::queue_capacity>("queue_capacity", integer,
        "messages in flight from one broker to another, until the faults end; with one more, a "
        "random one is dropped; 0: no limit")
        .range(0, 1'000'000).or_else("0"),
};

constexpr Key<ClusterSpec> disk_rows[] = {
    key<&ClusterSpec::disk_write, &RunConfig::disk_write>("write", duration,
        "time of a write, drawn per operation")
        .range(0, minute).or_else(R"({"uniform": ["20us", "200us"]})"),
    key<&ClusterSpec::disk_sync, &RunConfig::disk_sync>("sync", duration,
        "time of a sync, drawn per operation")
        .range(0, minute).or_else(R"({"exponential": {"mean": "2ms", "max": "200ms"}})"),
    key<&ClusterSpec::disk_read, &RunConfig::disk_read>("read", duration,
        "time of a read, also during recovery; default: as a write, and no time during recovery")
        .range(0, minute),
    key<&ClusterSpec::disk_joins_syncs, &RunConfig::disk_joins_syncs>("joins_syncs", boolean,
        "whether our broker may submit a write and its sync as one operation, as brokerd does; "
        "default: true, unless a fault is scripted, which may aim between the two"),
    key<&ClusterSpec::disk_sector>("sector", word,
        "unit that a power loss keeps or drops as a whole")
        .of("512B 4KiB").or_else("512B"),
    key<&ClusterSpec::disk_profile, &DiskOfBroker::profile>("profile", word,
        "guarantees of disk and file system: see faults/disk_profile.h")
        .of("strict ext4_ordered xfs ext4_data btrfs odirect_dsync nopsow liar slow full")
        .or_else("strict"),
    key<&ClusterSpec::disk_capacity, &DiskOfBroker::capacity>("capacity", size,
        "capacity of each disk until the faults end; 0: from the profile")
        .range(0, std::int64_t{1} << 40).or_else("0B"),
    key<&ClusterSpec::disk_reserve, &DiskOfBroker::reserve>("reserve", size,
        "space beyond the capacity that the broker may take for its file `reserve`, which it "
        "spends only to start and to free space; default: none").range(0, std::int64_t{1} << 40),
    key<&ClusterSpec::disk_mixed>("mixed", boolean,
        "true: draw profile and capacity for each broker; false: once for all of them")
        .or_else("false"),
};

constexpr Key<ClusterSpec> clock_rows[] = {
    key<&ClusterSpec::clock_offset, &NodeClock::offset>("offset", duration,
        "offset of each broker's wall clock")
        .range(-year, year).or_else(R"({"uniform": ["-1ms", "1ms"]})"),
    key<&ClusterSpec::clock_drift_ppm, &NodeClock::drift_ppm>("drift_ppm", integer,
        "drift of each broker's clocks, in parts per million; brokers that draw the same value "
        "are set 1 apart").range(-100'000, 100'000).or_else(R"({"uniform": [-200, 200]})"),
};

constexpr Key<ClusterSpec> start_rows[] = {
    key<&ClusterSpec::start_any_order>("order", word, "order in which the brokers first start")
        .of("ascending any").or_else("ascending"),
    key<&ClusterSpec::start_stagger>("stagger", duration,
        "time between two starts, within run.warm_up").range(0, minute).or_else("0s"),
};
// clang-format on

}  // namespace

constexpr Table<ClusterSpec> cluster_keys{"cluster", cluster_rows};
constexpr Table<TopicSpec> topic_keys{"cluster.topics[]", topic_rows};
constexpr Table<ClusterSpec> network_keys{"cluster.network", network_rows};
constexpr Table<ClusterSpec> disk_keys{"cluster.disk", disk_rows};
constexpr Table<ClusterSpec> clock_keys{"cluster.clocks", clock_rows};
constexpr Table<ClusterSpec> start_keys{"cluster.start", start_rows};

}  // namespace brokersim::key_tables
