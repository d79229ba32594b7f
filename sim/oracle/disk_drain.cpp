// Puts the log of a partition together from the copies of its entries on all disks.
//
// A partition whose standstill is excused has no leader to ask. The committed log says which
// entries must exist. Later entries, in the log that would win an election among all replicas, may
// have been acknowledged by a leader alone (acks=1). Any intact copy of an entry supplies its
// records, so an entry is missing only if no disk has it.
#include "broker_core/partition/record_batch.h"
#include "broker_core/wal/frame.h"
#include "sim/clients/batch_compression.h"
#include "sim/oracle/disk/intact_bytes.h"
#include "sim/oracle/oracle.h"

#include <algorithm>
#include <utility>

namespace brokersim {

namespace wal = broker::wal;

namespace {

using broker::partition::RecordBatchView;

/// The record batches of a log; entry i is at position i - 1. An element is empty for a control
/// entry, or if no disk has a copy.
using Batches = std::vector<Bytes>;

/// Adds the intact batches of one segment file to `batches`. A damaged frame does not hide the
/// frames after it. content: the file without its trailing zeros. size: the full file size.
void collect(const InfoLog& log, SegmentId segment, Bytes content, std::uint64_t size,
             Batches& batches) {
    std::uint64_t at = wal::frame_start(wal::segment_header_bytes);
    while (at + wal::frame_header_bytes <= content.size()) {
        // The last frame may end in the zeros that were left out.
        std::uint64_t const end = at + frame_size_by(ByteSpan{content}.subspan(at), segment, at);
        content.resize(std::max<std::size_t>(content.size(), std::min(end, size)));
        ByteSpan const frame = ByteSpan{content}.subspan(at);
        std::optional<wal::FrameHeader> const header = intact_frame(frame, segment, at);
        if (!header) {
            at = wal::frame_start(at + 1);
            continue;
        }
        ByteSpan const payload = frame.subspan(wal::frame_header_bytes, header->length);
        const EntryInfo* const entry = log.at(header->index);
        // Compare the length too: a misdirected write can put the intact header of another
        // partition's empty entry in front of the batch.
        bool const is_batch = (header->flags & wal::frame_entry) != 0 && entry != nullptr &&
                              !entry->control && entry->term == header->term &&
                              header->length == entry->batch_bytes;
        if (is_batch && RecordBatchView{payload}.crc() == entry->batch_crc) {
            batches[header->index.value() - 1].assign(payload.begin(), payload.end());
        }
        at = wal::frame_start(wal::frame_end(at, *header));
    }
}

}  // namespace

void Oracle::drain_from_disks(PartitionId partition) {
    // The most up-to-date log (Raft paper, section 5.4.1). If it lacks committed entries, those
    // were lost, and the partition would continue with this log.
    const PartitionModel& model = model_[partition];
    auto const rank = [](const InfoLog& of) {
        const EntryInfo* const last = of.at(of.last_index());
        return std::pair{last == nullptr ? Term{} : last->term, of.last_index()};
    };
    const InfoLog* best = &model.committed;
    for (const ReplicaModel& replica : model.replicas) {
        best = rank(replica.log) > rank(*best) ? &replica.log : best;
    }
    const InfoLog& log = *best;
    Batches batches(log.last_index().value());
    for (const Host& host : hosts) {
        for (auto& [name, content] : host.disk->files().readable()) {
            std::optional<wal::ParsedName> const parsed = wal::parse_name(name);
            if (parsed && parsed->kind == wal::ParsedName::Kind::segment &&
                parsed->partition == partition) {
                std::uint64_t const size =
                    content.size() + host.disk->files().zeros_at_end(name).size_bytes;
                collect(log, parsed->segment, std::move(content), size, batches);
            }
        }
    }
    std::int64_t const start = model.log_starts.empty() ? model.committed[LogIndex{}].end_offset
                                                        : model.log_starts.rbegin()->second;
    std::int64_t end = start;
    std::vector<reports::Record> records;
    std::vector<std::int64_t> control;
    for (LogIndex index{1}; index <= log.last_index(); ++index) {
        const EntryInfo& entry = *log.at(index);
        const Bytes& batch = batches[index.value() - 1];
        if (entry.end_offset <= start || !entry.takes_offsets()) {
            continue;
        }
        if (entry.control) {
            control.push_back(entry.end_offset - 1);
        } else if (!batch.empty()) {
            BatchRecords reader{RecordBatchView{batch}};
            for (broker::partition::Record record; reader.next(record);) {
                if (reader.offset().value() >= start) {
                    records.push_back(
                        reports::Record{reader.offset().value(),
                                        recorder.value_read(record.value.value_or(ByteSpan{}))});
                }
            }
        }
        end = entry.end_offset;
    }
    recorder.history().drain(now_ns(), reports::Drain{recorder.key(partition.value()),
                                                      start,
                                                      end,
                                                      records,
                                                      control,
                                                      {},
                                                      reports::absent,
                                                      reports::DrainSource::oracle});
}

}  // namespace brokersim
