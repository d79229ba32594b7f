// Encodes and decodes the manifest.
#include "broker_core/server/manifest.h"

#include "broker_core/base/crc32c.h"
#include "broker_core/server/text_fields.h"

#include <fmt/format.h>

namespace broker::server {

namespace {

constexpr std::string_view manifest_heading = "brokerd-manifest";
constexpr std::uint32_t manifest_version = 3;  // legacy_files.h has version 1

std::vector<BrokerId> take_brokers(std::string_view& words) {
    std::vector<BrokerId> brokers;
    for (std::string_view list = take_field(words, ' '); !list.empty();) {
        std::string_view id = take_field(list, ',');
        brokers.emplace_back(take_number(id));
    }
    return brokers;
}

std::string list_of(const std::vector<BrokerId>& brokers) {
    std::string list;
    for (BrokerId const id : brokers) {
        list += fmt::format("{}{}", list.empty() ? "" : ",", id.value());
    }
    return list;
}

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
    } else if (key == "wish") {
        PartitionId const partition{take_number(words)};
        NewestWish& newest = manifest.wishes[partition];
        newest.wish.partition = partition;
        newest.wish.number = take_number<std::uint64_t>(words);
        newest.is_over = take_field(words, ' ') == "over";
        newest.wish.from = take_brokers(words);
        newest.wish.to = take_brokers(words);
    } else if (key == "inherited-topics") {
        manifest.inherited_topics = take_number(words);
    } else if (key == "token") {
        BrokerId const broker{take_number(words)};
        manifest.tokens.push_back({broker, take_number<std::uint64_t>(words, hexadecimal)});
    }
}

std::string encode(const Manifest& manifest, std::uint32_t version) {
    const wal::DiskIdentity& identity = manifest.identity;
    std::string text = fmt::format("{} {}\ncluster {:x}\nbroker {}\ndisk {:x}\nbrokers {}\n",
                                   manifest_heading, version, identity.cluster.value(),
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
    for (const auto& [partition, newest] : manifest.wishes) {
        text += fmt::format("wish {} {} {} {} {}\n", partition.value(), newest.wish.number,
                            newest.is_over ? "over" : "due", list_of(newest.wish.from),
                            list_of(newest.wish.to));
    }
    text += fmt::format("inherited-topics {}\n", manifest.inherited_topics);
    for (const DirectoryToken& token : manifest.tokens) {
        text += fmt::format("token {} {:x}\n", token.broker.value(), token.number);
    }
    return text + fmt::format("crc32c {:08x}\n", crc32c(as_bytes(text)));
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
            fmt::format("{}:{}:{}{}{}", topic.name, topic.partitions, topic.replication_factor,
                        topic.replicas.empty() ? "" : ":replicas=", replicas_text(topic)));
    }
    return labels;
}

bool is_current_manifest(std::string_view text) {
    return text.starts_with(fmt::format("{} {}\n", manifest_heading, manifest_version));
}

std::string encode_manifest(const Manifest& manifest) {
    return encode(manifest, manifest_version);
}

Result<Manifest> decode_manifest(std::string_view text) {
    std::string_view lines = text;
    std::string_view heading = take_field(lines, '\n');
    std::uint32_t const version =
        take_field(heading, ' ') == manifest_heading ? take_number(heading) : 0;
    if (version > manifest_version) {
        return fail(ErrorCode::unsupported,
                    "disk: a later version of brokerd has written its label");
    }
    Manifest manifest;
    while (!lines.empty()) {
        read_manifest_line(take_field(lines, '\n'), manifest);
    }
    if (text != encode(manifest, version) || manifest.tokens.empty()) {
        return fail(ErrorCode::damaged, "disk: its label is unreadable");
    }
    return manifest;
}

}  // namespace broker::server
