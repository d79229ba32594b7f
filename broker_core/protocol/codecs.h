// Defines decode() and encode(), for the sources that have the layout() of a message.
#pragma once

#include "broker_core/protocol/wire.h"

namespace broker::protocol {

/// The layouts of frequent messages are inlined, so that the codec stays in registers. For all
/// messages that would double the time to compile them.
constexpr bool is_frequent(ApiKey api) {
    return api == ApiKey::produce || api == ApiKey::fetch || api == ApiKey::metadata ||
           api == ApiKey::list_offsets;
}

template <ApiKey Api, class Work>
void run_codec(Work work) {
    if constexpr (is_frequent(Api)) {
        [&] [[gnu::flatten]] () { work(); }();
    } else {
        work();
    }
}

template <class Message>
Result<Message> decode(ByteSpan body, std::int16_t version) {
    Result<Message> message;  // the only object that is returned, so it is never moved
    if (!offers(Message::api, version)) {
        message = fail(ErrorCode::unsupported, "protocol: version of a message");
        return message;
    }
    run_codec<Message::api>([&] {
        Decoder decoder{body};
        layout(decoder, *message, version);
        if (!decoder.finished()) {
            message = fail(ErrorCode::corrupt, "protocol: body of a message");
        }
    });
    return message;
}

template <class Message>
void encode(Bytes& target, const Message& message, std::int16_t version) {
    require_offered(Message::api, version);
    run_codec<Message::api>([&] {
        Encoder encoder{target};
        layout(encoder, message, version);
        encoder.flush();
    });
}

#define INSTANTIATE_CODECS(Api)                                      \
    template Result<Api##Request> decode(ByteSpan, std::int16_t);    \
    template Result<Api##Response> decode(ByteSpan, std::int16_t);   \
    template void encode(Bytes&, const Api##Request&, std::int16_t); \
    template void encode(Bytes&, const Api##Response&, std::int16_t)

}  // namespace broker::protocol
