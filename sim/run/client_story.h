// ClientStory: follows the messages of Kafka producers to a node, and the answers back.
#pragma once

#include "sim/devices/connection.h"
#include "sim/run/chronicle.h"
#include "sim/run/traffic.h"

#include <cstdint>
#include <map>
#include <memory>
#include <utility>
#include <vector>

namespace brokersim {

/// How much of a run is recorded. Each level includes the levels before it.
enum class StoryDetail : std::uint8_t {
    messages,  // the progress of each message (sent, synced, ...), which decides the signature
    probes,    // the probes that each step hit, for the circumstances of a failure
    all,       // the traffic between brokers and the steps of the disks, for pictures
};

class ClientStory : public Chronicle {
public:
    /// file: receives most of a long story; may be nullptr.
    ClientStory(StoryDetail detail, const std::shared_ptr<SpillFile>& file)
        : Chronicle{file}, detail_{detail}, traffic_{record_.flights} {}

    void on_topics(const broker::Topics& topics) override;
    void on_event(std::uint64_t number, Time time, const Work& work) override;
    void on_request_sent(std::uint32_t connection, const Connection& to, const RequestTag& tag,
                         ByteSpan frame) override;
    void on_request_received(std::uint32_t node, std::uint32_t incarnation,
                             std::uint32_t connection, ByteSpan payload) override;
    void on_answer_sent(std::uint32_t node, std::uint32_t incarnation, std::uint32_t connection,
                        const RequestTag& tag, ByteSpan payload) override;
    void on_answer_received(std::uint32_t connection, ByteSpan payload) override;

protected:
    StoryDetail detail_;
    Traffic traffic_;
    const broker::Topics* topics_ = nullptr;
    /// By node - 1: the partitions and messages of the request that the node is handling in this
    /// step.
    std::vector<std::vector<std::pair<std::uint32_t, MessageIds>>> received_;

private:
    /// A produce request in flight, and the messages for each of its partitions.
    struct Asked {
        RequestTag tag;
        std::uint32_t connection = 0;
        std::uint32_t broker = 0;
        std::vector<MessageIds> messages;
    };

    /// Records `step` in the story of each message that a produce response reports as stored.
    void on_answer(const Asked& asked, ByteSpan payload, reports::Rung facts, reports::Step step);

    /// By connection and correlation id.
    std::map<std::pair<std::uint32_t, std::int32_t>, Asked> asked_;
};

}  // namespace brokersim
