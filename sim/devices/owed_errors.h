// OwedErrors: the deferred writeback errors of one simulated disk, which no sync has reported yet.
//
// A page that could not be written back fails the next sync of its file. Once the process that
// wrote it is dead, the file system still owes the error, and reports it to the next sync of any
// file. An error whose file is deleted first is never reported.
#pragma once

#include <cstdint>
#include <map>
#include <vector>

namespace brokersim {

/// Disk errors that a later sync must report. An element is the index of a fault in the plan.
class OwedErrors {
public:
    using Elements = std::vector<std::uint32_t>;

    /// Defers the errors of these faults to the next sync of the file.
    void owe(std::uint32_t inode, const Elements& elements);
    [[nodiscard]] bool any() const { return !by_file_.empty() || !of_dead_processes_.empty(); }
    /// Whether this file has a deferred error of its own, not counting those of dead processes.
    [[nodiscard]] bool has_file(std::uint32_t inode) const { return by_file_.contains(inode); }
    /// Removes and returns the errors that a sync of this file reports.
    Elements take(std::uint32_t inode);
    /// Drops the errors of a deleted file.
    void forget_file(std::uint32_t inode);
    /// From now on, the next sync of any file reports the errors of the dead process's files.
    void on_process_death();
    /// Removes and returns all deferred errors, at a power loss.
    Elements take_all();
    /// Records that the errors of these faults will never be reported.
    void forgive(const Elements& elements);

    [[nodiscard]] bool owes(std::uint32_t element) const;
    /// Whether an error of this element will never be reported: its file was deleted, or the data
    /// was not lost after all.
    [[nodiscard]] bool forgave(std::uint32_t element) const;

private:
    std::map<std::uint32_t, Elements> by_file_;  // Invariant: no list is empty.
    Elements of_dead_processes_;
    Elements forgiven_;
};

}  // namespace brokersim
