// Outbox: addresses the messages of a Raft node, and seals them into Ready.
#pragma once

#include "broker_core/raft/ballot.h"
#include "broker_core/raft/config.h"
#include "broker_core/raft/message.h"
#include "broker_core/raft/ready.h"

namespace broker::raft {

inline Member sender_of(const Message& message) {
    return Member{message.from, message.from_disk};
}

class Outbox {
public:
    Outbox(const Config& config, const Ballot& ballot, Ready& ready)
        : config_{config}, ballot_{ballot}, ready_{ready} {}

    /// The message leaves once the log is durable up to `durable_first`. Unless it names a term, it
    /// gets the current one.
    void send(const Member& to, const Message& content, LogIndex durable_first = LogIndex{}) {
        Message message = content;
        message.from = config_.self.id;
        message.from_disk = config_.self.disk;
        message.to = to.id;
        message.to_disk = to.disk;
        if (message.term == Term{}) {
            message.term = ballot_.term();
        }
        ready_.messages.emplace_back(message, durable_first);
    }
    void reply(const Message& to, const Message& content, LogIndex durable_first = LogIndex{}) {
        send(sender_of(to), content, durable_first);
    }
    /// For the effects that are no messages.
    [[nodiscard]] Ready& ready() { return ready_; }

private:
    const Config& config_;
    const Ballot& ballot_;
    Ready& ready_;
};

}  // namespace broker::raft
