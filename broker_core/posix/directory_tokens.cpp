// The file has a broker id and a token on each line.
#include "broker_core/posix/directory_tokens.h"

#include <fmt/core.h>

#include <algorithm>

namespace broker::posix {

Result<DirectoryTokens> DirectoryTokens::read(PosixDisk& disk, BrokerId self, std::uint32_t brokers,
                                              std::uint64_t random) {
    DirectoryTokens found;
    auto const parse = [&](std::istream& lines) {
        std::uint32_t broker = 0;
        for (std::uint64_t number = 0; lines >> broker >> number;) {
            found.tokens_.push_back({BrokerId{broker}, number});
        }
    };
    if (Result<void> const read = found.file_.read(disk, parse, [&] { return found.text(); });
        !read) {
        return tl::unexpected{read.error()};
    }
    if (found.tokens_.empty() || found.tokens_.front().broker != self) {
        found.tokens_ = {{self, random}};
        if (brokers > 1) {
            found.file_.mark_stale();
        }
    }
    return found;
}

PeerDirectory DirectoryTokens::hear(std::span<const DirectoryToken> heard) {
    constexpr std::ptrdiff_t of_broker_max = 16;
    DirectoryToken const peer = heard.front();
    if (std::ranges::count(tokens_, peer) > 0) {
        return PeerDirectory::expected;
    }
    auto const met = std::ranges::count(tokens_, peer.broker, &DirectoryToken::broker);
    if (met > 0 && std::ranges::count(heard, tokens_.front().broker, &DirectoryToken::broker) > 0 &&
        std::ranges::find_first_of(tokens_, heard) == tokens_.end()) {
        return PeerDirectory::foreign;
    }
    if (met < of_broker_max) {
        tokens_.push_back(peer);
    } else {  // a stray process that restarts again and again displaces only itself
        *std::ranges::find(tokens_.rbegin(), tokens_.rend(), peer.broker, &DirectoryToken::broker) =
            peer;
    }
    file_.mark_stale();
    return met > 0 ? PeerDirectory::replaced : PeerDirectory::expected;
}

Result<void> DirectoryTokens::store(PosixDisk& disk) {
    return file_.store(disk, [this] { return text(); });
}

std::string DirectoryTokens::text() const {
    std::string lines;
    for (const DirectoryToken& token : tokens_) {
        lines += fmt::format("{} {}\n", token.broker.value(), token.number);
    }
    return lines;
}

}  // namespace broker::posix
