// Looks up offsets, at once or after the disk or a proof of leadership.
#include "broker_core/broker/offset_lookups.h"

#include "broker_core/broker/fetch.h"
#include "broker_core/partition/time_lookup.h"

#include <algorithm>

namespace broker {
namespace {

using protocol::KafkaError;

/// Once a request has opened so many bytes of records, a look-up returns the first record of its
/// batch. Otherwise one request could block the broker for longer than an election timeout.
constexpr std::size_t lookup_bytes_max = partition::decompressed_max_bytes;

/// The leader epoch of the record at `offset`; behind the last readable one, the current epoch.
std::int32_t epoch_of(const Replica& leader, Offset offset) {
    Term term = leader.raft().term();
    if (offset < leader.high_watermark()) {
        term = leader.raft().log().term_at(leader.offsets().index_of(offset));
    }
    return static_cast<std::int32_t>(term.value());
}

}  // namespace

std::optional<partition::TimedOffset> OffsetLookups::find_by_time(Lookup& lookup, Replica& replica,
                                                                  std::int64_t timestamp_ms) {
    Offset const start = replica.records().log_start();
    const raft::Log& log = replica.raft().log();
    auto const candidate = [&](LogIndex from) {
        return replica.offsets().times().first_candidate(from, timestamp_ms);
    };
    for (LogIndex index = candidate(replica.offsets().index_of(start));
         index <= replica.raft().commit(); index = candidate(index.next())) {
        const raft::Entry& entry = log.at(index);
        if (entry.control || partition::RecordBatchView{entry.payload}.latest_ms() < timestamp_ms) {
            continue;
        }
        if (lookup.opened_bytes >= lookup_bytes_max) {
            partition::RecordBatchView const head{entry.payload};
            return partition::TimedOffset{std::max(head.base_offset(), start),
                                          head.base_timestamp_ms()};
        }
        ByteSpan batch = entry.payload;
        if (!log.is_whole(index)) {
            // One batch from the disk is enough; or two, if the log start lies within the first.
            const std::vector<wal::RecoveredEntry>* const from_disk =
                read_from_disk(lookup.reads, replica, index, 0);
            if (from_disk == nullptr) {
                return std::nullopt;
            }
            env_.probes.reached(Probe::time_from_disk);
            batch = from_disk->front().payload;
        }
        partition::RecordBatchView const view{batch};
        if (view.is_compressed() && env_.config.decompressor != nullptr) {
            env_.probes.reached(Probe::time_in_compressed);
        }
        if (std::optional<partition::TimedOffset> const found = partition::find_by_time(
                view, timestamp_ms, start, env_.config.decompressor, &lookup.opened_bytes)) {
            return found;
        }
    }
    return partition::TimedOffset{};
}

void OffsetLookups::on_list_offsets(Instant now, const ClientRequest& request,
                                    const protocol::ListOffsetsRequest& list) {
    Lookup lookup;
    lookup.connection = request.connection;
    lookup.slot = connections_.open_slot(request);
    lookup.version = request.header.api_version;
    for (const protocol::ListOffsetsTopic& topic : list.topics) {
        for (const protocol::ListOffsetsPartition& asked : topic.partitions) {
            std::optional<PartitionId> const partition = replicas_.find(topic.name, asked.index);
            if (!partition || replicas_.leading(*partition) == nullptr) {
                continue;
            }
            if (auto const proof = replicas_.confirm_leadership(now.monotonic, *partition)) {
                lookup.proofs.insert(*proof);
            }
        }
    }
    if (lookup.proofs.empty() && serve_list_offsets(lookup, list)) {
        return;
    }
    lookup.request.assign(request.body.begin(), request.body.end());
    connections_.hold(lookup.connection, lookup.slot,
                      {.requests_bytes = sizeof lookup + lookup.request.size()});
    parked_.push_back(std::move(lookup));
}

bool OffsetLookups::serve_list_offsets(Lookup& lookup, const protocol::ListOffsetsRequest& list) {
    if (connections_.find(lookup.connection, lookup.slot) == nullptr) {
        return true;
    }
    bool waits = false;
    lookup.opened_bytes = 0;
    protocol::ListOffsetsResponse response;
    for (const protocol::ListOffsetsTopic& topic : list.topics) {
        protocol::ListOffsetsTopicResponse& topic_response = response.topics.add();
        topic_response.name = topic.name;
        for (const protocol::ListOffsetsPartition& asked : topic.partitions) {
            protocol::ListOffsetsPartitionResponse& part = topic_response.partitions.add();
            part.index = asked.index;
            std::optional<PartitionId> const partition = replicas_.find(topic.name, asked.index);
            Replica* const replica = partition ? replicas_.leading(*partition) : nullptr;
            if (!partition) {
                part.error = KafkaError::unknown_topic_or_partition;
            } else if (replica == nullptr || !env_.running() || lookup.lost) {
                part.error = KafkaError::not_leader_or_follower;
            } else if (KafkaError const fenced =
                           epoch_error(asked.current_leader_epoch, replica->raft().term());
                       fenced != KafkaError::none) {
                part.error = fenced;
            } else if (!replica->watermark_known()) {
                part.error = KafkaError::leader_not_available;
            } else if (asked.timestamp_ms == protocol::timestamp_latest) {
                part.offset = replica->high_watermark();
            } else if (asked.timestamp_ms == protocol::timestamp_earliest) {
                part.offset = replica->records().log_start();
            } else if (protocol::is_special_timestamp(asked.timestamp_ms)) {
                part.error = KafkaError::unsupported_version;
            } else {
                std::optional<partition::TimedOffset> const found =
                    find_by_time(lookup, *replica, asked.timestamp_ms);
                waits = waits || !found;
                part.offset = found ? found->offset : Offset{-1};
                part.timestamp_ms = found ? found->timestamp_ms : -1;
            }
            if (part.offset >= Offset{}) {
                part.leader_epoch = epoch_of(*replica, part.offset);
            }
        }
    }
    if (waits) {
        return false;
    }
    connections_.respond(lookup.connection, lookup.slot, response);
    return true;
}

void OffsetLookups::serve_parked() {
    std::erase_if(parked_, [&](Lookup& lookup) {
        if (lookup.waits() && env_.running()) {
            return false;
        }
        return serve_list_offsets(lookup, *protocol::decode<protocol::ListOffsetsRequest>(
                                              lookup.request, lookup.version));
    });
}

void OffsetLookups::on_entries_read(PartitionId partition,
                                    std::vector<wal::EntriesRead>& finished) {
    for (Lookup& lookup : parked_) {
        take_finished(lookup.reads, partition, finished);
    }
    serve_parked();
}

void OffsetLookups::on_proofs(const std::vector<raft::ReadReady>& proofs) {
    for (const raft::ReadReady& proof : proofs) {
        for (Lookup& lookup : parked_) {
            if (lookup.proofs.erase(proof.id) > 0) {
                lookup.lost = lookup.lost || proof.lost;
            }
        }
    }
    serve_parked();
}

void OffsetLookups::on_stepped_down(PartitionId partition) {
    // The reads may take long: a stalled disk is one reason for a leader to step down.
    for (Lookup& lookup : parked_) {
        lookup.reads.forget(partition);
    }
    serve_parked();
}

void OffsetLookups::on_replica_removed(PartitionId partition) {
    // Its disk reads and leadership proofs will never complete.
    for (Lookup& lookup : parked_) {
        lookup.lost = true;
        lookup.proofs.clear();
        lookup.reads.forget(partition);
    }
    serve_parked();
}

void OffsetLookups::forget(ConnectionId connection) {
    std::erase_if(parked_, [=](const Lookup& each) { return each.connection == connection; });
}

}  // namespace broker
