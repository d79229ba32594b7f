// The events that need little or no decoding.
#include "sim/oracle/event_stream.h"

#include "sim/clients/request_parts.h"
#include "sim/oracle/stream.h"

namespace brokersim {

std::int64_t term_at(const broker::Node& broker, PartitionId partition) {
    const broker::Replica* const replica = broker.replica(partition);
    return replica != nullptr && replica->serving()
               ? static_cast<std::int64_t>(replica->raft().term().value())
               : -1;
}

EventStream::EventStream(const Evidence& evidence, Model& model)
    : stream_{std::make_unique<Stream>(evidence, model)} {}

EventStream::~EventStream() = default;

void EventStream::on_request(RequestTag& request) const {
    if (request.kind != RequestKind::fetch && request.kind != RequestKind::list_offsets) {
        return;
    }
    for_each_part(request, [this](RequestTag& part, std::size_t) {
        const ClientPromises& told = stream_->model[PartitionId{part.partition}].promises;
        part.watermark_floor = told.watermark.offset;
        part.floor_epoch = told.watermark.epoch;
        part.acked_floor = told.acknowledged.offset;
        part.acked_epoch = told.acknowledged.epoch;
        part.start_floor = told.log_start.offset;
        part.start_epoch = told.log_start.epoch;
    });
}

void EventStream::on_down(std::uint32_t node) {
    for (PartitionModel& partition : stream_->model.partitions) {
        partition.forget(node);
        if (!partition.has_ended) {
            publish(DiskChanged{{node, partition, {}}});
        }
    }
    stream_->publish(ProcessEnded{node});
}

template <class Event>
void EventStream::publish(const Event& event) {
    stream_->publish(event);
}

template void EventStream::publish(const ProcessStarting&);
template void EventStream::publish(const DiskChanged&);
template void EventStream::publish(const RequestArrived&);
template void EventStream::publish(const AttemptReported&);
template void EventStream::publish(const ConnectionClosing&);
template void EventStream::publish(const ConnectionServed&);
template void EventStream::publish(const StepEnded&);
template void EventStream::publish(const ReplicaDeleted&);
template void EventStream::publish(const AdminRequestRead&);
template void EventStream::publish(const ClientGaveUp&);
template void EventStream::publish(const StoppedGracefully&);
template void EventStream::publish(const HonestPowerLoss&);
template void EventStream::publish(const DiskEmptied&);
template void EventStream::publish(const ReplicaSettled&);
template void EventStream::publish(const BrokerSettled&);
template void EventStream::publish(const MemorySpilled&);

}  // namespace brokersim
