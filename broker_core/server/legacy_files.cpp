// One row for each file: how a line is read, and which text a release would have written.
#include "broker_core/server/legacy_files.h"

#include "broker_core/server/text_fields.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace broker::server {

namespace {

constexpr std::string_view legacy_heading = "brokerd-disk-1\n";
constexpr std::string_view held_marker = "keeps-list";

struct LegacyList {
    std::string_view name;
    const char* error;
    /// Adds one line to the manifest. Returns the line as a release writes it.
    std::string (*read_line)(std::string_view words, Manifest& manifest);
};

constexpr std::array legacy_lists = {
    LegacyList{"cluster-size", "disk: its file cluster-size is unreadable",
               [](std::string_view words, Manifest& manifest) {
                   manifest.brokers = take_number(words);
                   return fmt::format("{}\n", manifest.brokers);
               }},
    LegacyList{"held-partitions",
               "disk: its file held-partitions is unreadable; delete it if no other is missing",
               [](std::string_view words, Manifest& manifest) {
                   std::uint32_t const id = take_number(words);
                   manifest.held.emplace(id);
                   return fmt::format("{}\n", id);
               }},
    LegacyList{"moved-partitions",
               "disk: its file moved-partitions is unreadable; restore it, or delete it and do not "
               "use --accept-loss until the partitions have leaders",
               [](std::string_view words, Manifest& manifest) {
                   std::uint32_t const id = take_number(words);
                   bool const is_sole = words == "sole";
                   manifest.moved.emplace(id, is_sole ? Replicas::sole : Replicas::replicated);
                   return fmt::format("{} {}\n", id, is_sole ? "sole" : "replicated");
               }},
    LegacyList{"inherited-topics", "disk: its file inherited-topics is unreadable",
               [](std::string_view words, Manifest& manifest) {
                   manifest.inherited_topics = take_number(words);
                   return fmt::format("{}\n", manifest.inherited_topics);
               }},
    LegacyList{"directory-tokens", "disk: its file directory-tokens is unreadable; delete it",
               [](std::string_view words, Manifest& manifest) {
                   std::uint32_t const broker = take_number(words);
                   auto const number = take_number<std::uint64_t>(words);
                   manifest.tokens.push_back({BrokerId{broker}, number});
                   return fmt::format("{} {}\n", broker, number);
               }},
};

Result<void> read_legacy_list(Disk& disk, const LegacyList& list, Manifest& manifest) {
    Result<Bytes> const content = disk.read_all(list.name);
    if (!content) {
        return content.error().code == ErrorCode::not_found ? Result<void>{}
                                                            : std::unexpected{content.error()};
    }
    std::string understood;
    for (std::string_view lines = as_text(*content); !lines.empty();) {
        understood += list.read_line(take_field(lines, '\n'), manifest);
    }
    // No release wrote an empty list, but a copy that stops early leaves empty files.
    if (content->empty() || understood != as_text(*content)) {
        return fail(ErrorCode::damaged, list.error);
    }
    return {};
}

}  // namespace

bool is_legacy_label(std::string_view text) {
    return text.starts_with(legacy_heading);
}

Result<Manifest> decode_legacy_label(std::string_view text) {
    std::string_view lines = text;
    take_field(lines, '\n');
    auto const next_value = [&lines] {
        std::string_view words = take_field(lines, '\n');
        take_field(words, ' ');
        return words;
    };
    std::string_view cluster = next_value();
    std::string_view broker = next_value();
    std::string_view disk = next_value();
    Manifest manifest;
    manifest.identity = {ClusterId{take_number<std::uint64_t>(cluster, hexadecimal)},
                         BrokerId{take_number(broker)},
                         DiskUuid{take_number<std::uint64_t>(disk, hexadecimal)}};
    for (std::string_view topics = next_value(); !topics.empty();) {
        manifest.topics.emplace_back(take_field(topics, ' '));
    }
    const wal::DiskIdentity& identity = manifest.identity;
    if (text != fmt::format("{}cluster {:x}\nbroker {}\ndisk {:x}\ntopics {}\nend\n",
                            legacy_heading, identity.cluster.value(), identity.node.value(),
                            identity.disk.value(), fmt::join(manifest.topics, " "))) {
        return fail(ErrorCode::damaged, "disk: its label is unreadable");
    }
    return manifest;
}

Result<bool> read_legacy_lists(Disk& disk, Manifest& manifest) {
    for (const LegacyList& list : legacy_lists) {
        if (Result<void> const read = read_legacy_list(disk, list, manifest); !read) {
            return std::unexpected{read.error()};
        }
    }
    return manifest.held.empty() && !disk.list_with_prefix(held_marker).empty();
}

bool is_legacy_list(std::string_view name) {
    constexpr std::string_view unfinished = ".new";
    if (name.ends_with(unfinished)) {
        name.remove_suffix(unfinished.size());
        if (name == manifest_name) {
            return true;
        }
    }
    return name == held_marker || std::ranges::count(legacy_lists, name, &LegacyList::name) > 0;
}

}  // namespace broker::server
