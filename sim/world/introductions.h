// Introductions: the datagrams with which a broker process opens each of its links to a peer.
//
// A real link is a TCP connection, so they arrive before all else. Simulated datagrams are lost and
// reordered one by one. So the receiver gets the introduction together with the first datagram that
// reaches it from that process, which may have ended by then.
#pragma once

#include "broker_core/base/bytes.h"
#include "broker_core/base/ids.h"

#include <cstdint>
#include <map>
#include <utility>
#include <vector>

namespace brokersim {

/// The link from one process of a broker. Ids of client connections are below 2^32.
constexpr broker::ConnectionId link_of(broker::BrokerId from, std::uint32_t incarnation) {
    return broker::ConnectionId{std::uint64_t{from.value()} << 32U | incarnation};
}

/// The introductions of a host's ended processes.
class PastIntroductions {
public:
    void keep(std::uint32_t incarnation, broker::BrokerId receiver,
              std::vector<broker::Bytes> introduction) {
        kept_[{incarnation, receiver}] = std::move(introduction);
    }

    [[nodiscard]] std::vector<broker::Bytes> of(std::uint32_t incarnation,
                                                broker::BrokerId receiver) const {
        return kept_.at({incarnation, receiver});
    }

private:
    std::map<std::pair<std::uint32_t, broker::BrokerId>, std::vector<broker::Bytes>> kept_;
};

}  // namespace brokersim
