// Retry demands and remembered refusals, by connection and partition.
#include "broker_core/broker/overtake_guard.h"

#include "broker_core/protocol/long_request.h"

namespace broker {
namespace {

/// Whether the same batch may be accepted when it comes again.
bool is_temporary(Outcome outcome) {
    return outcome == Outcome::not_leader || outcome == Outcome::too_few_replicas ||
           outcome == Outcome::disk_full || outcome == Outcome::no_room;
}

}  // namespace

using partition::ProducedRange;
using partition::ProducerVerdict;

void OvertakeGuard::on_api_versions(ConnectionId connection, std::int16_t version) {
    constexpr std::int16_t safe_retry_version = 3;
    if (version >= safe_retry_version) {
        safe_retriers_.insert(connection);
    }
}

partition::ProducerCheck OvertakeGuard::check(Time now, Stream stream, Term term,
                                              const partition::ProducerState& producers,
                                              const ProducedRange& range) {
    if (follows_refusal(now, stream, range) && !producers.knows(range.id)) {
        probes_.reached(Probe::batch_behind_refused);
        return {ProducerVerdict::out_of_order};
    }
    partition::ProducerCheck const result = producers.check(range);
    if (result.verdict != ProducerVerdict::maybe_forgotten) {
        if (!demands_.empty()) {
            demands_.erase({stream, range.id});
        }
        return result;
    }
    if (!safe_retriers_.contains(stream.first) || admit_retry(stream, term, range)) {
        probes_.reached(Probe::producer_resumed);
        return {ProducerVerdict::append};
    }
    probes_.reached(Probe::retry_demanded);
    return result;
}

void OvertakeGuard::on_refused(Time now, Stream stream, ByteSpan records, Outcome outcome) {
    if (outcome != Outcome::retry_demanded) {
        cancel_demands(stream, stream);  // this batch may be older than a demanded one
    }
    bool const gets_demands =
        tuning_.strict_unknown_producer && safe_retriers_.contains(stream.first);
    if (!is_temporary(outcome) || gets_demands) {
        return;
    }
    partition::BatchResult const batch =
        protocol::is_crowded_out(records, tuning_.message_max_bytes)
            ? partition::RecordBatchView{records}
            : partition::validate_produced(records, tuning_.message_max_bytes);
    if (!batch || !batch->has_producer()) {
        return;
    }
    ProducedRange const range = partition::range_of(*batch);
    if (!follows_refusal(now, stream, range)) {
        refusals_.insert_or_assign(stream, Refusal{range, now + tuning_.producer_expiry});
    }
}

void OvertakeGuard::forget(ConnectionId connection) {
    Stream const first{connection, PartitionId{}};
    Stream const last{connection, PartitionId{UINT32_MAX}};
    cancel_demands(first, last);
    refusals_.erase(refusals_.lower_bound(first), refusals_.upper_bound(last));
    safe_retriers_.erase(connection);
}

bool OvertakeGuard::admit_retry(Stream stream, Term term, const ProducedRange& range) {
    auto const found = demands_.find({stream, range.id});
    if (found != demands_.end() && found->second.term == term) {
        const ProducedRange& oldest = found->second.range;
        if (partition::precedes(oldest, range)) {
            return false;
        }
        if (oldest.epoch == range.epoch && oldest.first_sequence == range.first_sequence) {
            demands_.erase(found);
            return true;
        }
    }
    constexpr std::size_t demands_max = 1U << 16U;
    if (demands_.size() == demands_max) {
        demands_.clear();  // costs each of them another retry
    }
    demands_.insert_or_assign({stream, range.id}, Demand{range, term});
    return false;
}

void OvertakeGuard::cancel_demands(Stream first, Stream last) {
    demands_.erase(demands_.lower_bound({first, ProducerId{0}}),
                   demands_.upper_bound({last, ProducerId{INT64_MAX}}));
}

bool OvertakeGuard::follows_refusal(Time now, Stream stream, const ProducedRange& range) const {
    auto const found = refusals_.find(stream);
    return found != refusals_.end() && now < found->second.until &&
           partition::precedes(found->second.range, range);
}

}  // namespace broker
