// A contradiction holds for one connection: the peer may restart with other flags.
#include "broker_core/posix/peer_screen.h"

#include <fmt/core.h>

#include <algorithm>
#include <utility>

namespace broker::posix {
namespace {

TopicSettings settings_of(const TopicConfig& topic, const Tuning& tuning) {
    std::uint64_t const bytes =
        topic.retention_bytes != 0 ? topic.retention_bytes : tuning.broker.retention_bytes;
    Duration const time =
        topic.retention_time != Duration{} ? topic.retention_time : tuning.broker.retention_time;
    TopicSettings settings{.min_insync_replicas = topic.min_insync_replicas};
    if (bytes != 0 && bytes != TopicConfig::unlimited_bytes) {
        settings.retention_bytes = static_cast<std::int64_t>(bytes);
    }
    if (time != Duration{} && time != TopicConfig::unlimited_time) {
        settings.retention_ms = time.nanoseconds() / (1_ms).nanoseconds();
    }
    return settings;
}

std::string settings_text(const TopicSettings& settings) {
    return fmt::format("retention.bytes={}:retention.ms={}:min.insync.replicas={}",
                       settings.retention_bytes, settings.retention_ms,
                       settings.min_insync_replicas);
}

}  // namespace

PeerScreen::PeerScreen(const Log& log, const NodeConfig& node, ClusterLayout layout,
                       const SocketNetwork& network, DirectoryTokens& tokens,
                       InheritedTopics& inherited)
    : log_{log},
      identity_{node.identity},
      topics_{*node.topics},
      layout_{std::move(layout)},
      network_{network},
      tokens_{tokens},
      inherited_{inherited} {
    for (const TopicConfig& topic : topics_.topics()) {
        settings_.push_back(settings_of(topic, node.tuning));
    }
}

std::vector<Bytes> PeerScreen::introduction(BrokerId peer) const {
    PeerNotice const notice{peer, identity_.disk, tokens_.known(), settings_};
    return {encode_layout_notice(layout_), encode_peer_notice(layout_.cluster, notice)};
}

ByteSpan PeerScreen::screen(const DatagramReceived& datagram) {
    if (std::optional<ClusterLayout> const layout = decode_layout_notice(datagram.bytes)) {
        on_layout(datagram.from, *layout);
        return {};
    }
    auto const found = contradictions_.find(network_.last_sender());
    bool const agrees = found == contradictions_.end();
    if (std::optional<PeerNotice> const notice = decode_peer_notice(datagram.bytes)) {
        std::size_t const agreed_topics = agrees ? settings_.size() : found->second.agreed_topics;
        if (agreed_topics > 0 && notice->tokens.front().broker == datagram.from) {
            on_peer_notice(datagram.from, *notice, agreed_topics);
        }
        return {};
    }
    if (agrees) {
        return datagram.bytes;
    }
    agreed_part_ = found->second.agreed_part(datagram.bytes, topics_);
    return agreed_part_;
}

void PeerScreen::on_layout(BrokerId peer, const ClusterLayout& layout) {
    if (std::optional<Contradiction> const found = contradiction(layout_, layout)) {
        disagree(peer, *found);
    } else if (inherited_.hear(peer, layout.topics.size())) {
        log_.say("has heard all brokers: it votes at once on topics that are appended later");
    }
}

void PeerScreen::on_peer_notice(BrokerId peer, const PeerNotice& notice,
                                std::size_t agreed_topics) {
    if (notice.receiver != identity_.node) {
        disagree(peer, {fmt::format("its --broker flags name this address as that of n{}",
                                    notice.receiver.value())});
        return;
    }
    PeerDirectory const directory = tokens_.hear(notice.tokens);
    if (directory == PeerDirectory::foreign) {
        foreign_.insert(peer);
        disagree(peer, {"the two data directories belong to different clusters"});
        return;
    }
    has_met_own_cluster_ = true;
    if (directory == PeerDirectory::replaced && notice.disk == topics_.formed_with(peer).disk) {
        log_.say(
            "n{} has another data directory without --new-disk: it may lack records that it "
            "has confirmed",
            peer.value());
    }
    for (std::size_t topic = 0; topic < std::min(agreed_topics, notice.topics.size()); ++topic) {
        if (notice.topics[topic] != settings_[topic]) {
            log_.say("n{} has other settings for {}: {}, and here {}", peer.value(),
                     topics_.topics()[topic].name, settings_text(notice.topics[topic]),
                     settings_text(settings_[topic]));
            break;
        }
    }
}

void PeerScreen::disagree(BrokerId peer, const Contradiction& found) {
    log_.say("disagrees with n{}: {}", peer.value(), found.how);
    std::erase_if(contradictions_,
                  [this](const auto& each) { return !network_.is_open(each.first); });
    contradictions_.insert_or_assign(network_.last_sender(), found);
}

}  // namespace broker::posix
