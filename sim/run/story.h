// Story: follows every message of a run through brokers, logs and disks into a StoryRecord.
//
// It knows messages by the batches that carry them. What a broker holds is read from its log in
// memory; what its disk holds from DiskTruth, which reads the bytes and relies on no broker's
// report.
#pragma once

#include "broker_core/broker/node.h"
#include "sim/oracle/disk_truth.h"
#include "sim/run/client_story.h"
#include "sim/run/group_story.h"

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <utility>
#include <vector>

namespace brokersim {

class Story final : public ClientStory {
public:
    /// file: receives most of a long story; may be nullptr.
    Story(StoryDetail detail, std::shared_ptr<SpillFile> file)
        : ClientStory{detail, file}, file_{std::move(file)} {}

    void begin(const broker::Topics& topics, const DiskTruth& truth) override;
    void on_history(const reports::History& history) override {
        groups_.emplace(history, record_.outline);
    }
    void on_event(std::uint64_t number, Time time, const Work& work) override;
    void on_phase(std::string_view name) override;
    void on_step(std::uint32_t node, std::uint32_t incarnation, const broker::Node& state) override;
    void on_disk(std::uint32_t node, std::uint32_t incarnation) override;
    void on_datagram_sent(std::uint32_t from, std::uint32_t to, ByteSpan bytes) override;
    void on_datagram_received(std::uint32_t from, std::uint32_t to, std::uint32_t number) override;
    void on_node(std::uint32_t node, std::uint32_t incarnation, NodeChange change) override;
    void on_boot(std::uint32_t node, std::uint32_t incarnation, const broker::Node& state) override;

private:
    /// One entry of a log in memory, and the messages in it.
    struct Entry {
        std::uint64_t term = 0;
        MessageIds messages;
    };
    /// One partition on one node. The log holds the entries after `start`; `written`, `synced` and
    /// `committed` are indexes of last entries.
    struct Replica {
        explicit Replica(std::shared_ptr<SpillFile> file) : log{std::move(file)} {}

        std::uint64_t start = 0;
        SpillingList<Entry> log;
        std::uint64_t written = 0;
        std::uint64_t synced = 0;
        std::uint64_t committed = 0;
        std::uint64_t leads_in = 0;  // the term in which it leads; 0: it does not lead
        bool exists = false;
        [[nodiscard]] std::uint64_t last() const { return start + log.size(); }
        [[nodiscard]] const Entry* at(std::uint64_t index) {
            return index > start && index <= last() ? &log[index - start - 1] : nullptr;
        }
        /// The last index at which the disk agrees with this log. The disk may still hold a
        /// truncated suffix.
        [[nodiscard]] std::uint64_t shared_with(const FoldedLog& disk);
    };

    [[nodiscard]] Replica& replica(std::uint32_t node, std::uint32_t partition) {
        return replicas_[(node - 1) * record_.outline.partitions.size() + partition];
    }
    /// Records `step` in the story of each message in the log entries first..last.
    void rungs(reports::Step step, std::uint32_t node, std::uint32_t incarnation,
               std::uint32_t partition, std::uint64_t first, std::uint64_t last);
    void add_positions(reports::Moment& moment) override;
    void on_fact(std::uint32_t node, std::uint32_t incarnation, const broker::Replica& state,
                 const broker::Fact& fact);
    MessageIds admitted_messages(std::uint32_t node, const broker::Replica& state,
                                 broker::LogIndex index);
    void on_recovered(std::uint32_t node, std::uint32_t incarnation, const broker::Replica& state,
                      std::uint64_t last);
    void on_deleted(std::uint32_t node, std::uint32_t incarnation, std::uint32_t partition);
    void take_log(std::uint32_t node, std::uint32_t incarnation, const broker::Replica& state,
                  std::uint64_t first, std::uint64_t last, bool recovered);

    std::shared_ptr<SpillFile> file_;
    std::optional<GroupStory> groups_;
    const DiskTruth* truth_ = nullptr;
    std::vector<Replica> replicas_;       // by node - 1, then partition
    std::vector<broker::Probes> probes_;  // by node - 1: the counts after its last step
};

}  // namespace brokersim
