// Decodes datagrams and frames into readable text.
#include "sim/world/message_text.h"

#include "broker_core/broker/notice.h"
#include "broker_core/broker/replica.h"
#include "broker_core/protocol/frame.h"
#include "broker_core/raft/message.h"

#include <fmt/core.h>

namespace brokersim {
namespace {

std::string message_text(const broker::raft::Message& message) {
    using broker::raft::MessageKind;
    const char* const granted = message.reject ? "refused" : "granted";
    std::uint64_t const index = message.index.value();
    switch (message.kind) {
        case MessageKind::pre_vote:
            return fmt::format("pre-vote asked, last entry {}", index);
        case MessageKind::pre_vote_reply:
            return fmt::format("pre-vote {}", granted);
        case MessageKind::vote:
            return fmt::format("vote asked, last entry {}", index);
        case MessageKind::vote_reply:
            return fmt::format("vote {}", granted);
        case MessageKind::append:
            return fmt::format("append of {} behind {}, commit {}", message.count, index,
                               message.commit.value());
        case MessageKind::append_reply:
            return message.reject ? fmt::format("append behind {} refused", index)
                                  : fmt::format("appended to {}", index);
        case MessageKind::heartbeat:
            return fmt::format("heartbeat, commit {}", message.commit.value());
        case MessageKind::heartbeat_reply:
            return "heartbeat answered";
        case MessageKind::snapshot:
            return fmt::format("snapshot of {} from byte {}", index, message.offset);
        case MessageKind::snapshot_reply:
            return fmt::format("snapshot of {} received to byte {}", index, message.offset);
        case MessageKind::timeout_now:
            return "told to start an election";
    }
    return "";
}

std::string api_text(std::int16_t key) {
    switch (key) {
        case 0:
            return "produce";
        case 1:
            return "fetch";
        case 2:
            return "list offsets";
        case 3:
            return "metadata";
        case 18:
            return "api versions";
        case 22:
            return "init producer id";
        default: {
            const broker::protocol::OfferedApi* const api = broker::protocol::find_api(key);
            return api != nullptr ? std::string{api->name} : fmt::format("api {}", key);
        }
    }
}

}  // namespace

std::string datagram_text(broker::ByteSpan datagram) {
    if (broker::is_notice(datagram, broker::NoticeKind::leader)) {
        return "a notice of the partitions that the sender leads";
    }
    if (broker::is_notice(datagram, broker::NoticeKind::sync)) {
        return "a notice of the replicas that are out of sync with the sender";
    }
    if (broker::is_notice(datagram, broker::NoticeKind::disk)) {
        return "a notice of the disk that the sender runs on now";
    }
    if (broker::is_notice(datagram, broker::NoticeKind::reassignment)) {
        return "a notice of the brokers that are to hold partitions";
    }
    broker::raft::Received received;
    if (datagram.size() < broker::datagram_header_bytes ||
        !broker::raft::decode(datagram.subspan(broker::datagram_header_bytes), received)) {
        return "an unreadable datagram";
    }
    const broker::raft::Message& message = received.message;
    return fmt::format("from n{}, term {}: {}", message.from.value(), message.term.value(),
                       message_text(message));
}

std::string request_text(broker::ByteSpan payload) {
    auto const request = broker::protocol::decode_request_frame(payload);
    return request ? fmt::format("{} request {}", api_text(request->header.api_key),
                                 request->header.correlation_id)
                   : "an unreadable request";
}

}  // namespace brokersim
