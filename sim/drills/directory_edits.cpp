// The formats of earlier releases are written here from scratch, without the broker's readers.
#include "sim/drills/directory_edits.h"

#include "broker_core/base/crc32c.h"
#include "broker_core/broker/tombstone.h"
#include "broker_core/wal/hard_state.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

namespace brokersim {

const FileImage* find_file(const DiskImage& directory, std::string_view name) {
    auto const found = std::ranges::find(directory, name, &FileImage::name);
    return found == directory.end() ? nullptr : &*found;
}

void put_file(DiskImage& directory, FileImage file) {
    remove_file(directory, file.name);
    auto const place = std::ranges::lower_bound(directory, file.name, {}, &FileImage::name);
    directory.insert(place, std::move(file));
}

void put_text(DiskImage& directory, const std::string& name, std::string_view text) {
    FileImage file{name, {}, text.size()};
    if (!text.empty()) {
        file.written.write(0, broker::as_bytes(text));
    }
    put_file(directory, std::move(file));
}

void remove_file(DiskImage& directory, std::string_view name) {
    std::erase_if(directory, [&](const FileImage& file) { return file.name == name; });
}

void remove_partition(DiskImage& directory, broker::PartitionId partition) {
    std::erase_if(directory,
                  [=](const FileImage& file) { return broker::owner_of(file.name) == partition; });
}

std::vector<std::string> log_files(const DiskImage& directory, broker::PartitionId partition) {
    using Kind = broker::wal::ParsedName::Kind;
    std::vector<std::string> names;
    for (const FileImage& file : directory) {
        std::optional<broker::wal::ParsedName> const parsed = broker::wal::parse_name(file.name);
        if (parsed && parsed->partition == partition &&
            (parsed->kind == Kind::segment || parsed->kind == Kind::base)) {
            names.push_back(file.name);
        }
    }
    return names;
}

std::string damage_file(DiskImage& directory, const std::string& name, broker::Random& random) {
    FileImage file = *find_file(directory, name);
    std::uint64_t const way = random.below(4);
    if (way == 0 || file.written.size() == 0) {
        remove_file(directory, name);
        return name + " is removed";
    }
    std::uint64_t const at = way == 1 ? 0 : random.below(file.written.size());
    if (way == 3) {
        std::byte const flipped = file.written.span()[at] ^ (std::byte{1} << random.below(8));
        file.written.write(at, {&flipped, 1});
    } else {
        file.written.truncate(at);
        file.size = at;
    }
    put_file(directory, std::move(file));
    return fmt::format("{} {} at byte {}", name, way == 3 ? "has a flipped bit" : "is cut", at);
}

void write_first_release(DiskImage& directory, const broker::server::Manifest& manifest) {
    const broker::wal::DiskIdentity& identity = manifest.identity;
    put_text(directory, "label",
             fmt::format("brokerd-disk-1\ncluster {:x}\nbroker {}\ndisk {:x}\ntopics {}\nend\n",
                         identity.cluster.value(), identity.node.value(), identity.disk.value(),
                         fmt::join(manifest.topics, " ")));
}

std::vector<std::string> write_second_release(DiskImage& directory,
                                              const broker::server::Manifest& manifest) {
    write_first_release(directory, manifest);
    std::map<std::string, std::string> lists;
    lists["cluster-size"] = fmt::format("{}\n", manifest.brokers);
    for (broker::PartitionId const partition : manifest.held) {
        lists["held-partitions"] += fmt::format("{}\n", partition.value());
        put_text(directory, "keeps-list", "held-partitions\n");
    }
    for (const auto& [partition, replicas] : manifest.moved) {
        lists["moved-partitions"] +=
            fmt::format("{} {}\n", partition.value(),
                        replicas == broker::server::Replicas::sole ? "sole" : "replicated");
    }
    if (manifest.inherited_topics > 0) {
        lists["inherited-topics"] = fmt::format("{}\n", manifest.inherited_topics);
    }
    for (const broker::server::DirectoryToken& token : manifest.tokens) {
        lists["directory-tokens"] += fmt::format("{} {}\n", token.broker.value(), token.number);
    }
    std::vector<std::string> names;
    for (const auto& [name, text] : lists) {
        put_text(directory, name, text);
        names.push_back(name);
    }
    return names;
}

void write_third_release(DiskImage& directory, broker::server::Manifest manifest) {
    manifest.wishes.clear();
    std::string text = encode_manifest(manifest);
    text.resize(text.rfind("crc32c"));
    text.replace(0, text.find('\n'), "brokerd-manifest 2");
    text += fmt::format("crc32c {:08x}\n", broker::crc32c(broker::as_bytes(text)));
    put_text(directory, std::string{broker::server::manifest_name}, text);
}

void write_old_hard_states(DiskImage& directory, bool names_segment) {
    using namespace broker::wal;
    for (const FileImage& file : DiskImage{directory}) {
        std::optional<HardStateSlot> const slot =
            file.name.ends_with(".state") ? decode_hard_state_slot(file.content()) : std::nullopt;
        if (!slot) {
            continue;
        }
        Bytes content;
        for (std::uint64_t const sequence : {1U, 2U}) {
            Bytes bytes;
            broker::append_le(bytes, sequence, slot->state.term.value(), slot->state.vote.value(),
                              slot->boots, slot->identity.cluster.value(),
                              slot->identity.node.value(), slot->identity.disk.value(),
                              slot->partition.value(), slot->state.floor.value());
            broker::append_le(bytes, broker::crc32c(bytes));
            const FileImage* const newest =
                find_file(directory, segment_name(slot->partition, slot->synced.segment));
            if (names_segment && newest != nullptr) {
                bytes.resize(80);
                broker::append_le(bytes, slot->synced.segment.value(), newest->size);
                broker::append_le(bytes, broker::crc32c(bytes));
            }
            content.resize((sequence - 1) * hard_state_slot_stride);
            broker::append(content, bytes);
        }
        FileImage old{file.name, {}, content.size()};
        old.written.write(0, content);
        put_file(directory, std::move(old));
    }
}

}  // namespace brokersim
