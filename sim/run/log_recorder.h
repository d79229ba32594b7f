// LogRecorder: writes the log of a run (reports::Timeline), as the run's observer.
//
// It records phases and faults, what a system reports of its logs, and the produce requests of
// Kafka clients. For our own broker a subclass adds the rest (broker_recorder.cpp).
//
// The log takes about a kilobyte for each message, so that of a long run is mostly in a spill file.
// An excerpt brings into memory only what the reports about one event and a few messages read.
#pragma once

#include "reports/diagnosis/timeline.h"
#include "sim/devices/connection.h"
#include "sim/engine/spilling_list.h"
#include "sim/observer.h"
#include "sim/run/story_messages.h"

#include <map>
#include <memory>
#include <optional>

namespace brokersim {

/// How much of a run is recorded. Each level includes the levels before it.
enum class LogDetail : std::uint8_t {
    messages,  // changes of state and the stations of messages, which decide the signature
    all,       // the network and the disks, for pictures
};

class LogRecorder : public RunObserver {
public:
    /// file: receives most of a long log; may be nullptr.
    LogRecorder(LogDetail detail, std::shared_ptr<SpillFile> file)
        : moments{std::move(file)}, detail_{detail} {}

    reports::Timeline tables;  // the timeline without its moments
    SpillingList<reports::Moment> moments;

    /// The number of moments without heartbeats, which even an idle cluster produces.
    [[nodiscard]] std::size_t busy_moments() const { return moments.size() - idle_moments_; }
    /// The whole log, or an excerpt of it with the stations of `messages`.
    [[nodiscard]] reports::Timeline timeline(std::optional<reports::Timeline::Excerpt> excerpt = {},
                                             std::span<const std::uint32_t> messages = {}) const;

    void on_event(std::uint64_t number, Time time, const Work& work) override;
    void on_phase(std::string_view name) override;
    void on_fault(std::uint32_t number, const ElementState& element, bool begins) override;
    void on_fault_over(std::uint32_t number) override;
    void on_cut_off(std::uint32_t number, std::span<const std::uint32_t> nodes) override {
        fault(number).cut_off.assign(nodes.begin(), nodes.end());
    }
    void on_instant_fault(std::uint32_t number) override {
        fault(number).instant = true;
        fault(number).end_ns = time_ns_;
        fault(number).end_event = event_;
    }

    void begin_logs(std::uint32_t nodes, std::span<const std::string> labels,
                    std::string_view run) override;
    void on_moment(const reports::Moment& moment) override { add(moment); }
    void on_rung(const reports::TracedMessage& message, const reports::Rung& rung) override;

    void on_topics(const broker::Topics& topics) override { topics_ = &topics; }
    void on_request_sent(std::uint32_t connection, const Connection& to, const RequestTag& tag,
                         ByteSpan frame) override;
    void on_request_received(std::uint32_t node, std::uint32_t incarnation,
                             std::uint32_t connection, ByteSpan payload) override;
    void on_answer_sent(std::uint32_t node, std::uint32_t incarnation, std::uint32_t connection,
                        const RequestTag& tag, ByteSpan payload) override;
    void on_answer_received(std::uint32_t connection, ByteSpan payload) override;

protected:
    /// Stamps the moment with the present event, and returns its position in the log.
    std::size_t add(reports::Moment moment);
    /// Adds the station of each message. Consecutive ones of a producer share a moment.
    void add_stations(reports::Rung station, std::span<const std::uint32_t> messages);
    /// The flight at this position has arrived.
    void arrive(std::size_t flight);

    LogDetail detail_;
    std::uint64_t event_ = 0;
    std::int64_t time_ns_ = 0;
    const broker::Topics* topics_ = nullptr;
    std::optional<StoryMessages> messages_{tables};  // released when the run is done
    /// By node and partition: the messages of the request that the node handles in this step.
    std::map<std::uint32_t, std::map<std::uint32_t, MessageIds>> received_;

private:
    /// A produce request that awaits its answer.
    struct Asked {
        RequestTag tag;
        std::uint32_t broker = 0;
        std::vector<MessageIds> messages = {};  // by part
        std::vector<std::size_t> flights = {};  // of the parts of the request, then of the answer
    };

    [[nodiscard]] reports::Fault& fault(std::uint32_t number) {
        return tables.faults[faults_.at(number)];
    }
    /// Adds `station` for each message that a produce response reports as stored.
    void on_answer(Asked& asked, ByteSpan payload, reports::Rung station);

    std::map<std::uint32_t, std::uint32_t> faults_;  // by element: index into Timeline::faults
    std::map<std::pair<std::uint32_t, std::int32_t>, Asked> asked_;  // by connection, correlation
    std::size_t idle_moments_ = 0;
};

/// The recorder for a run of our broker. Only the library brokersim::run has it.
std::unique_ptr<LogRecorder> broker_recorder(LogDetail detail, std::shared_ptr<SpillFile> file);

}  // namespace brokersim
