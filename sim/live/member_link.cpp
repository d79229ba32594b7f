// Writes the messages of members as JSON, and passes them through sockets.
#include "sim/live/member_link.h"

#include "sim/process/exit_code.h"

#include <nlohmann/json.hpp>

#include <array>
#include <cerrno>
#include <cstring>
#include <sys/socket.h>
#include <unistd.h>

namespace brokersim {

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(KafkaAccess, brokers, properties)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(MemberSettings, instance, access, client_id, consumer, producer,
                                   topics, commit, commits_while_handling, commit_every_ns,
                                   offset_reset, poll_records, handling_ns, run_id, payload_content,
                                   payload_bytes, transaction_ns, aborts_ppb)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(MessageIdentity, run, client, sequence)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(MemberEntry, partition, offset, message)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(MemberOrders, leaves, stalls, hurries, delays_end, dropped_topic,
                                   transactions, messages)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(MemberReport, kind, instance, entries, text, generation, op,
                                   type)

template <class Message>
std::string encode_message(const Message& message) {
    // The text of a broker's error need not be UTF-8.
    return nlohmann::json(message).dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

template <class Message>
std::optional<Message> decode_message(std::string_view text) {
    try {
        return nlohmann::json::parse(text).get<Message>();
    } catch (const nlohmann::json::exception&) {
        return std::nullopt;
    }
}

template std::string encode_message(const MemberSettings&);
template std::string encode_message(const MemberOrders&);
template std::string encode_message(const MemberReport&);
template std::optional<MemberSettings> decode_message(std::string_view);
template std::optional<MemberOrders> decode_message(std::string_view);
template std::optional<MemberReport> decode_message(std::string_view);

SocketPair::SocketPair() {
    std::array<int, 2> ends{};
    if (::socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends.data()) != 0) {
        fail_with(ExitCode::environment, "no socket for the members: {}", std::strerror(errno));
    }
    near_ = ends[0];
    far_ = ends[1];
}

SocketPair::~SocketPair() {
    ::close(near_);
    ::close(far_);
}

bool send_message(int socket, std::string_view text) {
    while (::send(socket, text.data(), text.size(), MSG_NOSIGNAL) < 0) {
        if (errno != EINTR) {
            return false;
        }
    }
    return true;
}

std::optional<std::string> receive_message(int socket) {
    ssize_t const size = ::recv(socket, nullptr, 0, MSG_DONTWAIT | MSG_PEEK | MSG_TRUNC);
    if (size <= 0) {
        return std::nullopt;
    }
    std::string text(static_cast<std::size_t>(size), '\0');
    if (::recv(socket, text.data(), text.size(), MSG_DONTWAIT) != size) {
        return std::nullopt;
    }
    return text;
}

}  // namespace brokersim
