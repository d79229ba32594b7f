// getaddrinfo for the own address, getaddrinfo_a for those of others.
#include "broker_core/posix/host_lookup.h"

#include <algorithm>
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

std::vector<SocketAddress> taken_from(addrinfo* found) {
    std::vector<SocketAddress> addresses;
    for (const addrinfo* one = found; one != nullptr; one = one->ai_next) {
        SocketAddress& address = addresses.emplace_back();
        std::memcpy(&address.storage, one->ai_addr, one->ai_addrlen);
        address.size_bytes = one->ai_addrlen;
    }
    ::freeaddrinfo(found);
    return addresses;
}

std::vector<SocketAddress> ask(const Address& host, int flags) {
    addrinfo const hints = hints_for(flags);
    addrinfo* found = nullptr;
    std::string const port = std::to_string(host.port);
    if (::getaddrinfo(host.host.c_str(), port.c_str(), &hints, &found) != 0) {
        return {};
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

bool SocketAddress::operator==(const SocketAddress& other) const {
    return size_bytes == other.size_bytes &&
           std::memcmp(generic(), other.generic(), size_bytes) == 0;
}

std::vector<SocketAddress> find_now(const Address& host) {
    return ask(host, 0);
}

HostLookup::HostLookup(const Address& host)
    : request_{std::make_unique<Request>()}, untried_{ask(host, AI_NUMERICHOST)} {
    numeric_ = !untried_.empty();
    request_->host = host.host;
    request_->port = std::to_string(host.port);
}

HostLookup::~HostLookup() {
    if (looking_ && request_ && ::gai_cancel(&request_->asked) == EAI_NOTCANCELED) {
        (void)request_.release();  // its thread still writes there; the process is about to end
    }
}

const SocketAddress* HostLookup::find() {
    if (untried_.empty() && !looking_) {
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
            untried_ = taken_from(request_->asked.ar_result);
            std::rotate(untried_.begin(), std::ranges::find(untried_, confirmed_), untried_.end());
        }
    }
    return untried_.empty() ? nullptr : &untried_.front();
}

void HostLookup::confirm() {
    confirmed_ = untried_.front();
    untried_.resize(1);
}

void HostLookup::forget() {
    if (!numeric_ && !untried_.empty()) {
        untried_.erase(untried_.begin());
    }
}

}  // namespace broker::posix
