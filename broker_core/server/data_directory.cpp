// First reads and checks everything, then writes.
#include "broker_core/server/data_directory.h"

#include "broker_core/base/hash.h"
#include "broker_core/broker/tombstone.h"
#include "broker_core/server/legacy_files.h"
#include "broker_core/server/text_fields.h"
#include "broker_core/wal/frame.h"

#include <algorithm>

namespace broker::server {

namespace {

/// An empty file repeats the directory's token in its name, so that peers still know a directory
/// that has lost its manifest.
constexpr std::string_view token_file_prefix = "token";

class DirectoryOpening {
public:
    DirectoryOpening(const ServerConfig& config, BlockingDisk& files, Log& log)
        : config_{config},
          topics_{*config.topics},
          files_{files},
          log_{log},
          names_{files.disk().list()} {}

    Result<Manifest> run() {
        return read()
            .and_then([this] { return check_flags(); })
            .and_then([this] { return check_partitions(); })
            .and_then([this] { return store(); })
            .transform([this] { return manifest_; });
    }

private:
    Result<void> read() {
        files_.disk().drop_cached(manifest_name);  // a wrong read must not outlast a start
        Result<Bytes> const content = files_.disk().read_all(manifest_name);
        if (!content) {
            return content.error().code == ErrorCode::not_found ? begin_manifest()
                                                                : refuse(content.error());
        }
        if (config_.new_disk == NewDisk::forms) {
            log_.say(
                "no longer needs --new-cluster; remove it, or after the loss of this disk an empty "
                "directory would pass for it");
        }
        stored_text_ = as_text(*content);
        bool const is_legacy = is_legacy_label(stored_text_);
        Result<Manifest> decoded =
            is_legacy ? decode_legacy_label(stored_text_) : decode_manifest(stored_text_);
        if (!decoded) {
            return refuse(decoded.error());
        }
        manifest_ = std::move(*decoded);
        return is_legacy ? add_legacy_lists() : Result<void>{};
    }

    /// For a directory without a manifest. A broker writes that file first, so logs without it
    /// mean that it was lost.
    Result<void> begin_manifest() {
        bool const has_logs = std::ranges::any_of(
            names_, [](const std::string& name) { return owner_of(name).has_value(); });
        if (has_logs && config_.new_disk == NewDisk::refuse) {
            return refuse({ErrorCode::damaged,
                           "disk: has no label, but logs; restore that file. If it never had "
                           "--new-disk, you may instead start once with --new-cluster and exactly "
                           "the former --topic flags, in their order"});
        }
        if (has_logs && config_.new_disk == NewDisk::replaces) {
            return refuse(
                {ErrorCode::damaged,
                 "disk: has logs but no label; restore that file, or empty the directory"});
        }
        if (config_.new_disk == NewDisk::refuse) {
            Result<void> refusal = refuse({ErrorCode::not_found, "disk: has no label"});
            log_.say("{}", new_disk_advice);
            return refusal;
        }
        bool const founds = config_.new_disk == NewDisk::forms;
        manifest_.identity = {config_.cluster, config_.id,
                              founds ? topics_.formed_with(config_.id).disk : config_.new_disk_id};
        manifest_.topics = topic_labels(topics_);
        if (!has_logs) {
            return {};
        }
        for (const std::string& name : names_) {
            if (std::string_view rest = name; take_field(rest, '-') == token_file_prefix &&
                                              !name.ends_with(wal::temporary_suffix)) {
                manifest_.tokens = {{config_.id, take_number<std::uint64_t>(rest, hexadecimal)}};
            }
        }
        return add_legacy_lists().transform([this] { presume_held(); });
    }

    Result<void> add_legacy_lists() {
        Result<bool> const lost_held = read_legacy_lists(files_.disk(), manifest_);
        if (!lost_held) {
            return refuse(lost_held.error());
        }
        if (*lost_held) {
            presume_held();
        }
        return {};
    }

    /// Replaces a lost list of held partitions by the founding replicas. An only replica is left
    /// out: its empty log can make no other replica truncate.
    void presume_held() {
        for (const PartitionInfo& info : topics_.partitions()) {
            if (info.topic < manifest_.topics.size() && info.replicas.size() > 1 &&
                !topics_.topic_of(info.id).created_later &&
                std::ranges::binary_search(info.replicas, config_.id)) {
                manifest_.held.insert(info.id);
            }
        }
    }

    Result<void> check_flags() {
        if (manifest_.identity.cluster != config_.cluster ||
            manifest_.identity.node != config_.id) {
            return refuse({ErrorCode::foreign, "disk: belongs to another cluster or broker"});
        }
        if (manifest_.brokers != 0 && manifest_.brokers != topics_.brokers()) {
            log_.say(
                "did not start: {} belongs to a cluster of {} brokers, and --broker names {}. The "
                "number decides which brokers hold a partition, so it stays. To have more brokers, "
                "form a new cluster and copy the topics to it",
                config_.directory, manifest_.brokers, topics_.brokers());
            return fail(ErrorCode::invalid, "disk: belongs to a cluster of another size");
        }
        std::vector<std::string> topics = topic_labels(topics_);
        if (std::ranges::mismatch(manifest_.topics, topics).in1 != manifest_.topics.end()) {
            log_.say("has these topics: {}", fmt::join(manifest_.topics, " "));
            return refuse({ErrorCode::invalid, "disk: topics can only be appended to the list"});
        }
        manifest_.brokers = topics_.brokers();
        manifest_.topics = std::move(topics);
        return {};
    }

    Result<void> check_partitions() {
        std::vector<PartitionId> missing;
        for (PartitionId const partition : manifest_.held) {
            if (!std::ranges::binary_search(names_, wal::hard_state_name(partition)) &&
                !std::ranges::binary_search(names_, deletion_mark_name(partition))) {
                missing.push_back(partition);
            }
        }
        if (std::ranges::all_of(missing, [this](PartitionId id) { return may_begin_anew(id); })) {
            for (PartitionId const partition : missing) {
                log_.say("{} has no files, and begins anew without records",
                         topics_.label(partition));
                manifest_.held.erase(partition);
            }
            return {};
        }
        for (PartitionId const partition : missing) {
            log_.say("did not start: {} has held {}, and its file {} is missing", config_.directory,
                     is_known(partition) ? topics_.label(partition) : "an unknown partition",
                     wal::hard_state_name(partition));
        }
        log_.say(
            "restore the files as they last were, never an older copy, or start on an empty "
            "directory with --new-disk. A partition that never had another replica begins anew if "
            "you delete its other files and start once with --accept-loss; then reset the offsets "
            "of its consumer groups");
        return fail(ErrorCode::corrupt, "disk: the files of a partition are missing");
    }

    [[nodiscard]] bool is_known(PartitionId partition) const {
        return partition.value() < topics_.partitions().size();
    }

    [[nodiscard]] bool may_begin_anew(PartitionId partition) const {
        auto const is_its_file = [=](const std::string& name) {
            return owner_of(name) == partition;
        };
        return config_.repairs.accept_loss && is_known(partition) &&
               manifest_.is_sole(topics_.partition(partition)) &&
               !manifest_.moved.contains(partition) && std::ranges::none_of(names_, is_its_file);
    }

    Result<void> store() {
        if (manifest_.tokens.empty() || manifest_.tokens.front().broker != config_.id) {
            manifest_.tokens = {{config_.id, fold64(config_.seed, hash_text("token"))}};
        }
        std::string const text = encode_manifest(manifest_);
        // An unchanged manifest may be one that a crashed process has renamed, but not synced.
        Result<void> stored = text == stored_text_ ? files_.sync_directory()
                                                   : files_.replace(manifest_name, as_bytes(text));
        std::string const token_file =
            fmt::format("{}-{:x}", token_file_prefix, manifest_.tokens.front().number);
        if (stored && !std::ranges::binary_search(names_, token_file)) {
            stored = files_.replace(token_file, {});
        }
        if (stored && !stored_text_.empty() && !is_current_manifest(stored_text_)) {
            log_.say("has migrated {}: earlier versions of brokerd refuse it from now on",
                     config_.directory);
        }
        for (const std::string& name : names_) {
            if (stored && is_legacy_list(name)) {
                stored = files_.remove(name);
            }
        }
        return stored ? stored : refuse(stored.error());
    }

    Result<void> refuse(const Error& error) {
        log_.say("did not start: {}: {}", error.where, config_.directory);
        return std::unexpected{error};
    }

    const ServerConfig& config_;
    const Topics& topics_;
    BlockingDisk& files_;
    Log& log_;
    std::vector<std::string> names_;  // of all files before any change, ascending
    std::string stored_text_;         // of the file manifest_name; empty: there is none
    Manifest manifest_;
};

}  // namespace

Result<Manifest> open_directory(const ServerConfig& config, BlockingDisk& files, Log& log) {
    return DirectoryOpening{config, files, log}.run();
}

std::vector<std::string> recorded_topics(std::string_view text) {
    return (is_legacy_label(text) ? decode_legacy_label(text) : decode_manifest(text))
        .value_or(Manifest{})
        .topics;
}

}  // namespace broker::server
