// InitProducerId (key 22): the layouts of request and response.
#include "broker_core/protocol/init_producer_id.h"

#include "broker_core/protocol/codecs.h"

namespace broker::protocol {

template <class Codec>
static void layout(Codec& codec, typename Codec::template Ref<InitProducerIdRequest> request,
                   std::int16_t /*version: 0 and 1 are the same*/) {
    codec.nullable_string(request.transactional_id);
    codec.field(request.transaction_timeout_ms);
}

template <class Codec>
static void layout(Codec& codec, typename Codec::template Ref<InitProducerIdResponse> response,
                   std::int16_t /*version*/) {
    codec.field(response.throttle_time_ms);
    codec.field(response.error);
    codec.field(response.producer_id);
    codec.field(response.producer_epoch);
}

INSTANTIATE_CODECS(InitProducerId);

}  // namespace broker::protocol
