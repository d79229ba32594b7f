// A contradiction holds for one link: the peer may restart with other flags.
#include "broker_core/server/peer_screen.h"

#include "broker_core/broker/notice.h"

#include <fmt/core.h>

#include <algorithm>
#include <utility>

namespace broker::server {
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

PeerScreen::PeerScreen(const ServerConfig& config, ManifestStore& manifest, Log& log)
    : topics_{*config.topics},
      manifest_{manifest},
      log_{log},
      layout_{config.cluster, topics_.brokers(), manifest.current().topics},
      inherited_{manifest.current(), topics_} {
    for (const TopicConfig& topic : topics_.topics()) {
        settings_.push_back(settings_of(topic, config.tuning));
    }
    hear_topics(config.id, layout_.topics.size());
}

std::vector<Bytes> PeerScreen::introduction(BrokerId peer) const {
    const Manifest& own = manifest_.current();
    PeerNotice const notice{peer, own.identity.disk, own.tokens, settings_};
    return {encode_layout_notice(layout_), encode_peer_notice(layout_.cluster, notice)};
}

std::optional<ByteSpan> PeerScreen::screen(const DatagramReceived& datagram) {
    auto const [link, is_new] = links_.try_emplace(datagram.link);
    if (is_new) {
        if (std::optional<ClusterLayout> const layout = decode_layout_notice(datagram.bytes)) {
            on_layout(datagram, *layout);
        } else {
            disagree(datagram, {"it runs another release of brokerd; to upgrade, stop all brokers, "
                                "and then start all with the new release"});
        }
        return ByteSpan{};
    }
    const std::optional<Contradiction>& found = link->second;
    bool const agrees = !found;
    if (std::optional<PeerNotice> const notice = decode_peer_notice(datagram.bytes)) {
        std::size_t const agreed_topics = agrees ? settings_.size() : found->agreed_topics;
        if (agreed_topics > 0 && notice->tokens.front().broker == datagram.from) {
            on_peer_notice(datagram, *notice, agreed_topics);
        }
        return ByteSpan{};
    }
    if (agrees) {
        return std::nullopt;
    }
    agreed_part_ = found->agreed_part(datagram.bytes, topics_);
    return agreed_part_;
}

void PeerScreen::on_layout(const DatagramReceived& datagram, const ClusterLayout& layout) {
    if (std::optional<Contradiction> const found = contradiction(layout_, layout)) {
        disagree(datagram, *found);
    } else {
        hear_topics(datagram.from, layout.topics.size());
    }
}

void PeerScreen::hear_topics(BrokerId broker, std::size_t topics) {
    if (std::optional<std::uint32_t> const bound = inherited_.hear(broker, topics)) {
        manifest_.edit().inherited_topics = *bound;
        log_.say("has heard all brokers: it votes at once on topics that are appended later");
    }
}

void PeerScreen::on_peer_notice(const DatagramReceived& datagram, const PeerNotice& notice,
                                std::size_t agreed_topics) {
    BrokerId const peer = datagram.from;
    if (notice.receiver != manifest_.current().identity.node) {
        disagree(datagram, {fmt::format("its --broker flags name this address as that of n{}",
                                        notice.receiver.value())});
        return;
    }
    PeerDirectory const directory = classify(manifest_.current().tokens, notice.tokens);
    if (directory == PeerDirectory::foreign) {
        foreign_.insert(peer);
        disagree(datagram, {"the two data directories belong to different clusters"});
        return;
    }
    has_met_own_cluster_ = true;
    // A voter is a broker on a disk, and a directory that --new-cluster has made claims the first
    // one.
    auto const is_first_disk = [&](BrokerId id, DiskUuid disk) {
        return disk == topics_.formed_with(id).disk;
    };
    if (directory == PeerDirectory::replaced && is_first_disk(peer, notice.disk)) {
        disagree(datagram, {"it has another data directory without --new-disk, so it neither votes "
                            "nor gets records"});
        return;
    }
    const Manifest& own = manifest_.current();
    if (classify(notice.tokens, own.tokens) == PeerDirectory::replaced &&
        is_first_disk(own.identity.node, own.identity.disk)) {
        log_.say(
            "n{} has met another data directory of this broker, and ignores this one; if that is "
            "lost, start on an empty directory with --new-disk instead of --new-cluster",
            peer.value());
    }
    if (directory != PeerDirectory::known) {
        remember(manifest_.edit().tokens, notice.tokens.front());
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

void PeerScreen::disagree(const DatagramReceived& datagram, const Contradiction& found) {
    log_.say("disagrees with n{}: {}", datagram.from.value(), found.how);
    links_.insert_or_assign(datagram.link, found);
}

}  // namespace broker::server
