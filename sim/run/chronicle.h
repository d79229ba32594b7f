// Chronicle: writes the phases and faults of a run into a StoryRecord, and what a system reports of
// its logs and messages. ClientStory and Story add what they read from frames and brokers.
#pragma once

#include "sim/observer.h"
#include "sim/run/story_messages.h"
#include "sim/run/story_record.h"

#include <optional>
#include <string>
#include <vector>

namespace brokersim {

class Chronicle : public RunObserver {
public:
    /// file: receives most of a long story; may be nullptr.
    explicit Chronicle(const std::shared_ptr<SpillFile>& file) : record_{file} {}

    [[nodiscard]] StoryRecord take() { return std::move(record_); }

    void on_event(std::uint64_t number, Time time, const Work& work) override;
    void on_phase(std::string_view name) override;
    void on_fault(std::uint32_t number, const ElementState& element, bool begins) override;
    void on_fault_over(std::uint32_t number) override;
    void on_cut_off(std::uint32_t number, std::span<const std::uint32_t> nodes) override;
    void on_instant_fault(std::uint32_t number) override;
    void begin_logs(std::uint32_t nodes, std::span<const std::string> labels,
                    std::string_view run) override;
    void on_moment(const reports::Moment& moment) override;
    void on_rung(const reports::TracedMessage& message, const reports::Rung& facts) override;

protected:
    /// Fills in how far the log of the moment's node has come.
    virtual void add_positions(reports::Moment& /*moment*/) {}
    void moment(reports::Change change, std::uint32_t node, std::uint32_t incarnation,
                std::uint32_t partition, std::uint64_t term, std::string text = {});
    void rung(reports::Step step, std::span<const std::uint32_t> messages,
              const reports::Rung& facts);

    StoryRecord record_;
    std::optional<StoryMessages> messages_{record_.outline};  // released when the run is done
    std::uint64_t event_ = 0;
    std::int64_t time_ns_ = 0;

private:
    std::vector<std::size_t> faults_;  // by element: index into Timeline::faults
};

}  // namespace brokersim
