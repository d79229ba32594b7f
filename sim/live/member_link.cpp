// Writes the messages of members as words separated by blanks, and passes them through sockets.
#include "sim/live/member_link.h"

#include "sim/live/live_error.h"

#include <array>
#include <cerrno>
#include <cstring>
#include <iomanip>
#include <sstream>
#include <sys/socket.h>
#include <tuple>
#include <type_traits>
#include <unistd.h>

namespace brokersim {
namespace {

// The fields of each struct, in their order in a message.
auto fields_of(MemberSettings& of) {
    return std::tie(of.instance, of.brokers, of.client_id, of.kafka, of.topics, of.commit,
                    of.commits_while_handling, of.commit_every_ns, of.offset_reset, of.poll_records,
                    of.handling_ns);
}
auto fields_of(MemberOrders& of) {
    return std::tie(of.leaves, of.stalls, of.hurries, of.dropped_topic);
}
auto fields_of(MemberEntry& of) {
    return std::tie(of.partition, of.offset, of.message.run, of.message.client,
                    of.message.sequence);
}
auto fields_of(MemberReport& of) {
    return std::tie(of.kind, of.instance, of.entries, of.text, of.generation);
}
template <class First, class Second>
auto fields_of(std::pair<First, Second>& of) {
    return std::tie(of.first, of.second);
}

template <class Value>
void put(std::ostream& out, Value& value) {
    if constexpr (std::is_enum_v<Value>) {
        out << static_cast<int>(value) << ' ';
    } else if constexpr (std::is_integral_v<Value>) {
        out << value << ' ';
    } else if constexpr (std::is_same_v<Value, std::string>) {
        out << std::quoted(value) << ' ';
    } else if constexpr (requires { value.size(); }) {
        out << value.size() << ' ';
        for (auto& item : value) {
            put(out, item);
        }
    } else {
        std::apply([&](auto&... fields) { (put(out, fields), ...); }, fields_of(value));
    }
}

template <class Value>
void take(std::istream& in, Value& value) {
    if constexpr (std::is_enum_v<Value>) {
        int number = 0;
        in >> number;
        value = static_cast<Value>(number);
    } else if constexpr (std::is_integral_v<Value>) {
        in >> value;
    } else if constexpr (std::is_same_v<Value, std::string>) {
        in >> std::quoted(value);
    } else if constexpr (requires { value.size(); }) {
        std::size_t size = 0;
        for (in >> size; in && value.size() < size;) {
            take(in, value.emplace_back());
        }
    } else {
        std::apply([&](auto&... fields) { (take(in, fields), ...); }, fields_of(value));
    }
}

}  // namespace

template <class Message>
std::string encode_message(Message message) {
    std::ostringstream out;
    put(out, message);
    return out.str();
}

template <class Message>
std::optional<Message> decode_message(std::string_view text) {
    std::istringstream in{std::string{text}};
    Message message;
    take(in, message);
    return in ? std::optional{std::move(message)} : std::nullopt;
}

template std::string encode_message(MemberSettings);
template std::string encode_message(MemberOrders);
template std::string encode_message(MemberReport);
template std::optional<MemberSettings> decode_message(std::string_view);
template std::optional<MemberOrders> decode_message(std::string_view);
template std::optional<MemberReport> decode_message(std::string_view);

SocketPair::SocketPair() {
    std::array<int, 2> ends{};
    if (::socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends.data()) != 0) {
        throw LiveError{ExitCode::environment,
                        std::string{"no socket for the members: "} + std::strerror(errno)};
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
