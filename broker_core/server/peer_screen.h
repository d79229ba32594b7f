// PeerScreen: compares this broker with each peer that opens a link to it, and keeps from the node
// what the two would understand differently.
//
// A link begins with the sender's introduction: a layout notice and a peer notice. The node
// gets nothing from a link that begins otherwise.
#pragma once

#include "broker_core/env/log.h"
#include "broker_core/server/cluster_layout.h"
#include "broker_core/server/config.h"
#include "broker_core/server/inherited_topics.h"
#include "broker_core/server/manifest_store.h"
#include "broker_core/server/peer_notice.h"

#include <map>
#include <optional>
#include <set>
#include <vector>

namespace broker::server {

class PeerScreen {
public:
    /// The references must outlive the screen.
    PeerScreen(const ServerConfig& config, ManifestStore& manifest, Log& log);

    /// The first datagrams of a link to this peer.
    [[nodiscard]] std::vector<Bytes> introduction(BrokerId peer) const;

    /// Returns the bytes that the node gets instead of the datagram's, valid until the next call;
    /// they may be none. nullopt: it gets the datagram as it is.
    std::optional<ByteSpan> screen(const DatagramReceived& datagram);

    void on_closed(ConnectionId link) { links_.erase(link); }

    /// Whether a majority of the brokers belongs to another cluster than this data directory, and
    /// no peer of its own cluster has connected.
    [[nodiscard]] bool is_foreign() const {
        return !has_met_own_cluster_ && foreign_.size() > layout_.brokers / 2;
    }

private:
    void on_layout(const DatagramReceived& datagram, const ClusterLayout& layout);
    void hear_topics(BrokerId broker, std::size_t topics);
    void on_peer_notice(const DatagramReceived& datagram, const PeerNotice& notice,
                        std::size_t agreed_topics);
    void disagree(const DatagramReceived& datagram, const Contradiction& found);

    const Topics& topics_;
    ManifestStore& manifest_;
    Log& log_;
    ClusterLayout layout_;
    std::vector<TopicSettings> settings_;
    InheritedTopics inherited_;
    std::map<ConnectionId, std::optional<Contradiction>> links_;
    std::set<BrokerId> foreign_;
    bool has_met_own_cluster_ = false;
    Bytes agreed_part_;
};

}  // namespace broker::server
