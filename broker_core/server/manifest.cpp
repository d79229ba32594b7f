// Encodes and decodes the manifest.
#include "broker_core/server/manifest.h"

#include "broker_core/base/crc32c.h"
#include "broker_core/server/text_fields.h"

#include <fmt/format.h>

namespace broker::server {

namespace {

constexpr std::string_view manifest_heading = "brokerd-manifest";
constexpr std::uint32_t manifest_version = 2;  // the label of earlier releases is version 1

void read_manifest_line(std::string_view words, Manifest& manifest) {
    std::string_view const key = take_field(words, ' ');
    if (key == "cluster") {
        manifest.identity.cluster = ClusterId{take_number<std::uint64_t>(words, hexadecimal)};
    } else if (key == "broker") {
        manifest.identity.node = BrokerId{take_number(words)};
    } else if (key == "disk") {
        manifest.identity.disk = DiskUuid{take_number<std::uint64_t>(words, hexadecimal)};
    } else if (key == "brokers") {
        manifest.brokers = take_number(words);
    } else if (key == "topic") {
        manifest.topics.emplace_back(words);
    } else if (key == "held") {
        manifest.held.emplace(take_number(words));
    } else if (key == "sole" || key == "replicated") {
        manifest.moved.emplace(take_number(words),
                               key == "sole" ? Replicas::sole : Replicas::replicated);
    } else if (key == "committed") {
        EntryId& entry = manifest.committed[PartitionId{take_number(words)}];
        entry.index = LogIndex{take_number<std::uint64_t>(words)};
        entry.term = Term{take_number<std::uint64_t>(words)};
    } else if (key == "inherited-topics") {
        manifest.inherited_topics = take_number(words);
    } else if (key == "token") {
        BrokerId const broker{take_number(words)};
        manifest.tokens.push_back({broker, take_number<std::uint64_t>(words, hexadecimal)});
    }
}

}  // namespace

bool Manifest::is_sole(const PartitionInfo& info) const {
    if (auto const changed = moved.find(info.id); changed != moved.end()) {
        return changed->second == Replicas::sole;
    }
    return info.replicas.size() == 1 && info.replicas.front() == identity.node;
}

std::vector<std::string> topic_labels(const Topics& topics) {
    std::vector<std::string> labels;
    for (const TopicConfig& topic : topics.topics()) {
        labels.push_back(
            fmt::format("{}:{}:{}", topic.name, topic.partitions, topic.replication_factor));
    }
    return labels;
}

std::string encode_manifest(const Manifest& manifest) {
    const wal::DiskIdentity& identity = manifest.identity;
    std::string text = fmt::format("{} {}\ncluster {:x}\nbroker {}\ndisk {:x}\nbrokers {}\n",
                                   manifest_heading, manifest_version, identity.cluster.value(),
                                   identity.node.value(), identity.disk.value(), manifest.brokers);
    for (const std::string& topic : manifest.topics) {
        text += fmt::format("topic {}\n", topic);
    }
    for (PartitionId const partition : manifest.held) {
        text += fmt::format("held {}\n", partition.value());
    }
    for (const auto& [partition, replicas] : manifest.moved) {
        text += fmt::format("{} {}\n", replicas == Replicas::sole ? "sole" : "replicated",
                            partition.value());
    }
    for (const auto& [partition, entry] : manifest.committed) {
        text += fmt::format("committed {} {} {}\n", partition.value(), entry.index.value(),
                            entry.term.value());
    }
    text += fmt::format("inherited-topics {}\n", manifest.inherited_topics);
    for (const DirectoryToken& token : manifest.tokens) {
        text += fmt::format("token {} {:x}\n", token.broker.value(), token.number);
    }
    return text + fmt::format("crc32c {:08x}\n", crc32c(as_bytes(text)));
}

Result<Manifest> decode_manifest(std::string_view text) {
    std::string_view lines = text;
    std::string_view heading = take_field(lines, '\n');
    if (take_field(heading, ' ') == manifest_heading && take_number(heading) > manifest_version) {
        return fail(ErrorCode::unsupported,
                    "disk: a later version of brokerd has written its label");
    }
    Manifest manifest;
    while (!lines.empty()) {
        read_manifest_line(take_field(lines, '\n'), manifest);
    }
    if (text != encode_manifest(manifest) || manifest.tokens.empty()) {
        return fail(ErrorCode::damaged, "disk: its label is unreadable");
    }
    return manifest;
}

}  // namespace broker::server
