// The names of the files on one simulated disk: as the machine sees them, as a power loss leaves
// them, and the operations between the two, which no sync of the directory has covered yet.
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

/// What a power loss leaves of the name operations that no sync covers.
enum class NamesFate : std::uint8_t { drawn, kept, lost };

class Directory {
public:
    /// By name, the number of the file.
    using Names = std::map<std::string, std::uint32_t, std::less<>>;

    Directory(std::uint32_t node, DiskWatcher& watcher) : node_{node}, watcher_{watcher} {}

    /// As the machine sees them.
    [[nodiscard]] const Names& seen() const { return seen_; }
    /// As a power loss leaves them that loses every pending operation.
    [[nodiscard]] const Names& durable() const { return durable_; }
    [[nodiscard]] std::optional<std::uint32_t> find(std::string_view name) const;
    /// Whether a name refers to the file, in either view or through a pending operation.
    [[nodiscard]] bool refers_to(std::uint32_t inode) const {
        return inode < leads_.size() && leads_[inode] > 0;
    }

    // These happen now for the machine; `sequence` ascends from one to the next.
    void create(std::uint64_t sequence, std::string name, std::uint32_t inode);
    /// Requires that the file is there. A file that had the new name loses it.
    void rename(std::uint64_t sequence, std::string from, std::string to);
    void remove(std::uint64_t sequence, std::string name);

    /// Every operation up to `sequence` becomes durable. Returns the files that thereby lost their
    /// last name to a remove or a rename.
    std::vector<std::uint32_t> sync(std::uint64_t sequence);
    /// Makes the changes to the names of one file durable, and all operations before them, because
    /// there is one journal.
    std::vector<std::uint32_t> sync_names_of(std::uint32_t inode, std::uint64_t sequence);

    /// Power fails: a drawn part of the operations that no sync covers becomes durable, and the
    /// others are undone. `in_order`: a journal keeps a prefix of them, not any subset. Returns how
    /// many operations were lost.
    std::uint64_t lose_power(NamesFate fate, bool in_order, broker::Random& random);
    /// Replaces all names, durably.
    void replace(Names names);

private:
    enum class Kind : std::uint8_t { create, rename, remove };
    struct Op {
        std::uint64_t sequence = 0;
        Kind kind = Kind::create;
        std::string from;                    // create, remove: the name
        std::string to;                      // rename
        std::optional<std::uint32_t> inode;  // not of remove, whatever it leads to
    };

    void perform(Op op);
    void apply(Names& names, const Op& op);
    void link(Names& names, const std::string& name, std::uint32_t inode);
    void unlink(Names& names, const std::string& name);
    /// The first `count` operations become durable.
    std::vector<std::uint32_t> commit(std::size_t count);
    void lead(std::uint32_t inode);
    /// Makes both views the durable one, without pending operations.
    void settle();

    std::uint32_t node_;
    DiskWatcher& watcher_;
    Names seen_;
    Names durable_;
    std::vector<Op> waiting_;           // ascending by sequence
    std::vector<std::uint32_t> leads_;  // by file: names and waiting operations that lead to it
};

}  // namespace brokersim
