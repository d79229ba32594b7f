// LogMachine: one broker's log (broker_core/wal) alone on a simulated disk, with the model of what
// it has promised.
//
// Its first process plays the scenario's messages, with the scenario's disk latencies and tuning.
// In a cluster of several brokers the log is a follower's: halfway through, a leader of a new term
// truncates a few entries and continues. It compacts once, at the scenario's snapshot threshold.
// Each later process recovers the log and appends one entry.
//
// A disk event is the submission or the completion of an operation. A process can be halted after
// any of them, also in the middle of a step.
#pragma once

#include "broker_core/wal/wal.h"
#include "scenarios/src/format/run_config.h"
#include "sim/devices/crash_images.h"
#include "sim/engine/run_watch.h"
#include "sim/enumerate/log_model.h"

#include <fmt/core.h>

#include <cstdint>
#include <deque>
#include <expected>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace brokersim::enumeration {

/// What all machines of one enumeration share.
struct LogPlan {
    struct Batch {
        Duration at;  // counted from the opening of the log
        Bytes payload;
    };

    RunConfig config;
    RunWatch* watch = nullptr;  // sees each process as a run with one event
    std::vector<Batch> batches = {};
    broker::Random random;  // draws the length of the truncation
    /// Whether an acknowledged entry must survive a power loss, and not only a process crash.
    bool acks_are_durable = true;

    // Of the run without a crash.
    std::vector<Entry> entries = {};  // all that are appended
    std::size_t events = 0;
    std::uint64_t records = 0;
    std::uint64_t groups = 0;    // writes with batches of clients
    std::uint64_t segments = 0;  // with the one that the first start creates
};

/// Draws the batches, and plays them once. The error says why the scenario cannot be enumerated.
/// Throws CheckTripped if a CHECK of the log fails.
std::expected<LogPlan, std::string> plan_log(const RunConfig& config, RunWatch* watch = nullptr);

/// All functions require a TripOnCheck.
class LogMachine final : private DiskTimer {
public:
    static constexpr std::size_t to_the_end = SIZE_MAX;
    using Story = std::vector<std::string>;

    /// story: if not nullptr, receives a line for each thing that happens.
    explicit LogMachine(const LogPlan& plan, Story* story = nullptr);

    /// Runs the first process, up to its disk event `until`.
    void write(std::size_t until);
    /// Runs a later process, up to its disk event `until`.
    Found recover(std::size_t until);
    /// Drops all that is not durable, and judges what the next start finds. This shows entries that
    /// a recovery has dropped and that return once the log has grown over their place.
    std::optional<Judgement> judge_next_start();

    /// Ends the process. progress: for each operation in flight, as VirtualDisk::crash_process()
    /// takes it; 0 if it is missing. Returns how many values each operation allows.
    std::vector<std::uint32_t> kill(const std::vector<std::uint32_t>& progress);
    /// Ends the use of this machine, but for boot_from() and the queries.
    CrashImages cut_power();
    /// A machine whose disk holds the selected image, ready for recover().
    [[nodiscard]] std::unique_ptr<LogMachine> boot_from(const CrashImages& images) const;

    /// The disk events of the last process.
    [[nodiscard]] std::size_t events() const { return events_; }
    /// Those of them after which a power loss may leave a new image, or break a new promise.
    [[nodiscard]] const std::vector<std::size_t>& turning_points() const { return turning_points_; }
    /// Whether the last process has made its recovery durable. Until then, model() is not valid.
    [[nodiscard]] bool has_opened() const { return has_opened_; }
    /// What a power loss may leave.
    [[nodiscard]] const LogModel& model() const { return model_; }
    /// What a process crash may leave.
    [[nodiscard]] LogModel model_in_cache() const;
    [[nodiscard]] std::uint64_t groups() const { return groups_; }
    [[nodiscard]] std::uint64_t segments() const { return segments_; }

private:
    enum class Event : std::uint8_t { submission, completion };
    struct Due {
        Time at;
        std::uint32_t slot;
    };

    void schedule(Op op, std::uint32_t slot) override;
    Found boot();
    void run(std::size_t until);
    /// Handles the next completion, batch or deadline. Returns false if the run is over.
    bool step(std::size_t until);
    /// Counts the submissions of a step. Returns false, and retracts those that come after the
    /// event `until`, if there are any.
    bool count_submissions(std::size_t until);
    void take_promises();

    void on_open();
    void on_batch();
    void store(const HardState& state);
    void append(bool control, ByteSpan payload);
    void maybe_compact();
    [[nodiscard]] Term term_at(LogIndex index) const;

    template <class... Arguments>
    void tell(fmt::format_string<Arguments...> text, Arguments&&... arguments) const {
        if (story_ != nullptr) {
            story_->push_back("        " +
                              fmt::format(text, std::forward<Arguments>(arguments)...));
        }
    }
    void count_event(Event event, std::uint32_t slot);
    void note_turning_point();

    const LogPlan& plan_;
    Story* story_;
    std::uint32_t crashes_ = 0;  // before the present process
    LogModel model_;

    NullDiskWatcher watcher_;
    VirtualDisk disk_;
    broker::Random latencies_;
    std::deque<Due> due_;                   // by time, then in the order of submission
    std::vector<std::uint32_t> submitted_;  // the slots of the present step
    broker::OpIds ops_;
    broker::Probes probes_;
    std::optional<broker::wal::Wal> log_;

    Time now_;
    std::size_t events_ = 0;
    std::vector<std::size_t> turning_points_;
    Found found_;
    bool has_opened_ = false;
    Time opened_at_;
    std::size_t next_batch_ = 0;
    bool has_truncated_ = false;
    Term term_;
    LogIndex acknowledged_;
    std::uint64_t groups_ = 0;
    std::uint64_t segments_ = 0;
};

}  // namespace brokersim::enumeration
