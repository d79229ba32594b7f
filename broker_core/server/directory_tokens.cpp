// Compares the tokens of two directories.
#include "broker_core/server/directory_tokens.h"

#include <algorithm>

namespace broker::server {

namespace {

std::ptrdiff_t count_of(const DirectoryTokens& tokens, BrokerId broker) {
    return std::ranges::count(tokens, broker, &DirectoryToken::broker);
}

}  // namespace

PeerDirectory classify(const DirectoryTokens& own, const DirectoryTokens& peer) {
    if (std::ranges::count(own, peer.front()) > 0) {
        return PeerDirectory::known;
    }
    if (count_of(own, peer.front().broker) == 0) {
        return PeerDirectory::first;
    }
    bool const is_foreign = count_of(peer, own.front().broker) > 0 &&
                            std::ranges::find_first_of(own, peer) == own.end();
    return is_foreign ? PeerDirectory::foreign : PeerDirectory::replaced;
}

void remember(DirectoryTokens& own, const DirectoryToken& peer) {
    constexpr std::ptrdiff_t of_broker_max = 16;
    if (count_of(own, peer.broker) < of_broker_max) {
        own.push_back(peer);
    } else {  // a stray process that restarts again and again displaces only itself
        *std::ranges::find(own.rbegin(), own.rend(), peer.broker, &DirectoryToken::broker) = peer;
    }
}

}  // namespace broker::server
