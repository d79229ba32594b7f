// Directory: the file names of one simulated disk, in two views: the names that the machine sees,
// and the durable names. Between them lie the pending operations that no directory sync has covered
// yet.
//
// A file exists as long as a name refers to it, in either view or through a pending operation.
#pragma once

#include "broker_core/base/random.h"
#include "sim/devices/disk_watcher.h"

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace brokersim {

/// Which unsynced directory operations survive a power loss: a random part, all, or none.
enum class NamesFate : std::uint8_t { drawn, kept, lost };

class Directory {
public:
    /// Maps a file name to its inode.
    using Names = std::map<std::string, std::uint32_t, std::less<>>;

    enum class Kind : std::uint8_t { create, rename, remove };
    struct Op {
        std::uint64_t sequence = 0;
        Kind kind = Kind::create;
        std::string from;  // create, remove: the name
        std::string to;    // rename
        /// Empty for remove, which unlinks whatever has the name.
        std::optional<std::uint32_t> inode;
    };

    Directory(std::uint32_t node, DiskWatcher& watcher) : node_{node}, watcher_{watcher} {}

    /// The file names that are visible to processes, including unsynced changes.
    [[nodiscard]] const Names& seen() const { return seen_; }
    /// The names that remain if a power loss undoes every pending operation.
    [[nodiscard]] const Names& durable() const { return durable_; }
    /// The pending operations, oldest first.
    [[nodiscard]] const std::vector<Op>& unsynced() const { return waiting_; }
    /// The names that remain if a power loss keeps these of the pending operations.
    [[nodiscard]] Names durable_with(const std::vector<bool>& survives) const;
    [[nodiscard]] std::optional<std::uint32_t> find(std::string_view name) const;
    /// Whether a visible name, a durable name or an unsynced directory operation refers to the
    /// file.
    [[nodiscard]] bool refers_to(std::uint32_t inode) const {
        return inode < references_.size() && references_[inode] > 0;
    }

    // Creates, renames and removes are visible at once, but not durable. `sequence` must ascend
    // from call to call.
    void create(std::uint64_t sequence, std::string name, std::uint32_t inode);
    /// Requires that `from` exists. Replaces any file named `to`.
    void rename(std::uint64_t sequence, std::string from, std::string to);
    void remove(std::uint64_t sequence, std::string name);
    /// Takes a durable name from the machine's view and from the media at once.
    void lose(const std::string& name);

    /// Every operation up to `sequence` becomes durable. Returns the files that thereby lost their
    /// last name to a remove or a rename.
    std::vector<std::uint32_t> sync(std::uint64_t sequence);
    /// Makes the directory operations on one file durable. All earlier directory operations become
    /// durable too, because the file system has a single journal.
    std::vector<std::uint32_t> sync_names_of(std::uint32_t inode, std::uint64_t sequence);

    /// Simulates a power loss: some unsynced operations become durable, and the others are undone.
    /// `in_order`: a prefix survives, as with a journal, instead of any subset. Returns how many
    /// operations were lost.
    std::uint64_t lose_power(NamesFate fate, bool in_order, broker::Random& random);
    /// Replaces all names, durably.
    void replace(Names names);

private:
    void perform(Op op);
    void apply(Names& names, const Op& op);
    void link(Names& names, const std::string& name, std::uint32_t inode);
    void unlink(Names& names, const std::string& name);
    /// Makes the first `count` pending operations durable. Returns the files that lost their last
    /// name.
    std::vector<std::uint32_t> commit(std::size_t count);
    void add_reference(std::uint32_t inode);
    /// Drops the unsynced directory operations, and resets the visible names to the durable names.
    void settle();

    std::uint32_t node_;
    DiskWatcher& watcher_;
    Names seen_;
    Names durable_;
    std::vector<Op> waiting_;  // ascending by sequence
    std::vector<std::uint32_t>
        references_;  // by inode: names and pending operations that refer to it
};

}  // namespace brokersim
