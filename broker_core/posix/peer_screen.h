// PeerScreen: compares this broker with each peer that connects, and keeps from the node what the
// two would understand differently.
#pragma once

#include "broker_core/posix/cluster_layout.h"
#include "broker_core/posix/inherited_topics.h"
#include "broker_core/posix/log.h"
#include "broker_core/posix/peer_notice.h"
#include "broker_core/posix/socket_network.h"

#include <map>
#include <set>
#include <vector>

namespace broker::posix {

class PeerScreen {
public:
    /// The topics of `node` and all other references must outlive the screen.
    PeerScreen(const Log& log, const NodeConfig& node, ClusterLayout layout,
               const SocketNetwork& network, DirectoryTokens& tokens, InheritedTopics& inherited);

    /// The first datagrams on a connection to this peer.
    [[nodiscard]] std::vector<Bytes> introduction(BrokerId peer) const;
    /// What the node is to see of the datagram that the network returned last; empty: nothing.
    /// Valid until the next call.
    ByteSpan screen(const DatagramReceived& datagram);
    /// Whether a majority of the brokers belongs to another cluster than this data directory, and
    /// no peer of its own cluster has connected.
    [[nodiscard]] bool is_foreign() const {
        return !has_met_own_cluster_ && foreign_.size() > layout_.brokers / 2;
    }

private:
    void on_layout(BrokerId peer, const ClusterLayout& layout);
    void on_peer_notice(BrokerId peer, const PeerNotice& notice, std::size_t agreed_topics);
    void disagree(BrokerId peer, const Contradiction& found);

    const Log& log_;
    wal::DiskIdentity identity_;
    const Topics& topics_;
    ClusterLayout layout_;
    std::vector<TopicSettings> settings_;
    const SocketNetwork& network_;
    DirectoryTokens& tokens_;
    InheritedTopics& inherited_;
    std::map<ConnectionId, Contradiction> contradictions_;
    std::set<BrokerId> foreign_;
    bool has_met_own_cluster_ = false;
    Bytes agreed_part_;
};

}  // namespace broker::posix
