// StoryMessages: numbers the messages of a run, and finds them in the batches that carry them.
#pragma once

#include "broker_core/base/bytes.h"
#include "reports/diagnosis/timeline.h"

#include <array>
#include <cstdint>
#include <map>
#include <span>
#include <vector>

namespace brokersim {

/// A handle for the messages of one batch; StoryMessages::ids() resolves it.
struct MessageIds {
    std::uint32_t first = 0;
    std::uint32_t count = 0;
};

class StoryMessages {
public:
    /// outline: receives the messages and the name of the run; must outlive this object.
    explicit StoryMessages(reports::Timeline& outline) : outline_{outline} {}

    /// The messages of a batch, which may come from a request or from a broker's log.
    MessageIds of_batch(broker::ByteSpan batch, std::uint32_t partition);
    /// Finds or adds a message.
    std::uint32_t id_of(const reports::TracedMessage& message);
    /// Indexes into Timeline::messages; valid until the next batch is read.
    [[nodiscard]] std::span<const std::uint32_t> ids(MessageIds messages) const {
        return std::span{batches_}.subspan(messages.first, messages.count);
    }

private:
    struct Recent {
        std::uint64_t key = 0;
        MessageIds messages;
    };

    MessageIds read(broker::ByteSpan batch, std::uint32_t partition);

    reports::Timeline& outline_;
    std::map<std::uint32_t, std::vector<std::uint32_t>> ids_;  // by producer, then sequence
    std::vector<std::uint32_t> batches_;  // the message ids of all batches, concatenated
    std::vector<MessageIds> begun_by_;    // by message: the latest batch that begins with it
    std::array<Recent, 1024> recent_;  // cache by batch hash, so that replicas share one decoding
};

}  // namespace brokersim
