// getaddrinfo for the own address, getaddrinfo_a for those of others.
#include "broker_core/posix/host_lookup.h"

#include <arpa/inet.h>
#include <cstring>
#include <netinet/in.h>

namespace broker::posix {
namespace {

addrinfo hints_for(int flags) {
    addrinfo hints{};
    hints.ai_socktype = SOCK_STREAM;
    hints.ai_flags = flags;
    return hints;
}

SocketAddress taken_from(addrinfo* found) {
    SocketAddress address;
    std::memcpy(&address.storage, found->ai_addr, found->ai_addrlen);
    address.size_bytes = found->ai_addrlen;
    ::freeaddrinfo(found);
    return address;
}

std::optional<SocketAddress> ask(const Address& host, int flags) {
    addrinfo const hints = hints_for(flags);
    addrinfo* found = nullptr;
    std::string const port = std::to_string(host.port);
    if (::getaddrinfo(host.host.c_str(), port.c_str(), &hints, &found) != 0) {
        return std::nullopt;
    }
    return taken_from(found);
}

}  // namespace

bool SocketAddress::is_loopback() const {
    if (storage.ss_family == AF_INET) {
        constexpr std::uint32_t network = 127;
        sockaddr_in v4{};
        std::memcpy(&v4, &storage, sizeof v4);
        return ntohl(v4.sin_addr.s_addr) >> 24U == network;
    }
    sockaddr_in6 v6{};
    std::memcpy(&v6, &storage, sizeof v6);
    return storage.ss_family == AF_INET6 && IN6_IS_ADDR_LOOPBACK(&v6.sin6_addr);
}

std::optional<SocketAddress> find_now(const Address& host) {
    return ask(host, 0);
}

HostLookup::HostLookup(const Address& host)
    : request_{std::make_unique<Request>()}, found_{ask(host, AI_NUMERICHOST)} {
    numeric_ = found_.has_value();
    request_->host = host.host;
    request_->port = std::to_string(host.port);
}

HostLookup::~HostLookup() {
    if (looking_ && request_ && ::gai_cancel(&request_->asked) == EAI_NOTCANCELED) {
        (void)request_.release();  // its thread still writes there; the process is about to end
    }
}

const SocketAddress* HostLookup::find() {
    if (!found_ && !looking_) {
        request_->hints = hints_for(0);
        request_->asked = gaicb{};
        request_->asked.ar_name = request_->host.c_str();
        request_->asked.ar_service = request_->port.c_str();
        request_->asked.ar_request = &request_->hints;
        gaicb* list[] = {&request_->asked};
        looking_ = ::getaddrinfo_a(GAI_NOWAIT, list, 1, nullptr) == 0;
    }
    if (looking_) {
        int const state = ::gai_error(&request_->asked);
        if (state == EAI_INPROGRESS) {
            return nullptr;
        }
        looking_ = false;
        failed_ = state != 0;
        if (state == 0) {
            found_ = taken_from(request_->asked.ar_result);
        }
    }
    return found_ ? &*found_ : nullptr;
}

void HostLookup::forget() {
    if (!numeric_) {
        found_.reset();
    }
}

}  // namespace broker::posix
