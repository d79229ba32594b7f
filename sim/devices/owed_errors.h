// OwedErrors: errors of one simulated disk that it has not reported yet.
//
// A page that could not be written back fails the next sync of its file. Once the process that
// wrote it is dead, the file system still owes the error, and reports it to the next sync of any
// file. An error whose file is deleted first is never reported.
#pragma once

#include <cstdint>
#include <map>
#include <vector>

namespace brokersim {

/// Elements are the faults of a plan, by index.
class OwedErrors {
public:
    using Elements = std::vector<std::uint32_t>;

    /// The next sync of the file reports these, too.
    void owe(std::uint32_t inode, const Elements& elements);
    [[nodiscard]] bool any() const { return !by_file_.empty() || !of_dead_processes_.empty(); }
    /// Whether a sync of the file reports an error that belongs to this very file.
    [[nodiscard]] bool has_file(std::uint32_t inode) const { return by_file_.contains(inode); }
    /// A sync of the file completes: the errors that it reports. They are owed no longer.
    Elements take(std::uint32_t inode);
    /// The file is deleted.
    void forget_file(std::uint32_t inode);
    /// The process is dead: the next sync of any file reports the errors of its files.
    void on_process_death();
    /// Power failed, and no error is owed any more. Returns those that were.
    Elements take_all();
    /// These errors will never be reported.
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
