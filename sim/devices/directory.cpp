// The directory of a disk: which file each name refers to, and which changes survive a power loss.
#include "sim/devices/directory.h"

#include "broker_core/base/check.h"

#include <algorithm>
#include <utility>

namespace brokersim {

std::optional<std::uint32_t> Directory::find(std::string_view name) const {
    auto const at = seen_.find(name);
    return at == seen_.end() ? std::nullopt : std::optional{at->second};
}

Directory::Names Directory::durable_with(const std::vector<bool>& survives) const {
    Names names = durable_;
    for (std::size_t i = 0; i < waiting_.size(); ++i) {
        const Op& op = waiting_[i];
        if (survives[i]) {
            names.erase(op.from);
            if (op.inode) {
                names[op.kind == Kind::rename ? op.to : op.from] = *op.inode;
            }
        }
    }
    return names;
}

void Directory::create(std::uint64_t sequence, std::string name, std::uint32_t inode) {
    perform(Op{sequence, Kind::create, std::move(name), {}, inode});
}

void Directory::rename(std::uint64_t sequence, std::string from, std::string to) {
    std::optional<std::uint32_t> const inode = find(from);
    CHECK(inode.has_value());
    perform(Op{sequence, Kind::rename, std::move(from), std::move(to), inode});
}

void Directory::remove(std::uint64_t sequence, std::string name) {
    perform(Op{sequence, Kind::remove, std::move(name), {}, std::nullopt});
}

void Directory::lose(const std::string& name) {
    Op const op{0, Kind::remove, name, {}, std::nullopt};
    apply(seen_, op);
    apply(durable_, op);
}

void Directory::perform(Op op) {
    apply(seen_, op);
    if (op.inode) {
        add_reference(*op.inode);
    }
    waiting_.push_back(std::move(op));
}

void Directory::add_reference(std::uint32_t inode) {
    if (references_.size() <= inode) {
        references_.resize(inode + 1);
    }
    ++references_[inode];
}

void Directory::link(Names& names, const std::string& name, std::uint32_t inode) {
    auto const [at, is_new] = names.try_emplace(name, inode);
    if (!is_new) {
        --references_[std::exchange(at->second, inode)];
    }
    add_reference(inode);
    watcher_.linked(node_, inode, name, &names == &durable_);
}

void Directory::unlink(Names& names, const std::string& name) {
    if (auto const at = names.find(name); at != names.end()) {
        --references_[at->second];
        names.erase(at);
    }
}

void Directory::apply(Names& names, const Op& op) {
    if (op.kind != Kind::create) {
        unlink(names, op.from);
        watcher_.unlinked(node_, op.from, &names == &durable_);
    }
    if (op.kind != Kind::remove) {
        link(names, op.kind == Kind::rename ? op.to : op.from, *op.inode);
    }
}

std::vector<std::uint32_t> Directory::commit(std::size_t count) {
    std::vector<std::uint32_t> removed;
    auto const end = waiting_.begin() + static_cast<std::ptrdiff_t>(count);
    for (auto op = waiting_.begin(); op != end; ++op) {
        auto const gone = durable_.find(op->kind == Kind::rename ? op->to : op->from);
        if (op->kind != Kind::create && gone != durable_.end()) {
            removed.push_back(gone->second);
        }
        apply(durable_, *op);
    }
    for (auto op = waiting_.begin(); op != end; ++op) {
        if (op->inode) {
            --references_[*op->inode];
        }
    }
    waiting_.erase(waiting_.begin(), end);
    std::erase_if(removed, [this](std::uint32_t inode) { return refers_to(inode); });
    return removed;
}

std::vector<std::uint32_t> Directory::sync(std::uint64_t sequence) {
    auto const later = std::find_if(waiting_.begin(), waiting_.end(),
                                    [=](const Op& op) { return op.sequence > sequence; });
    return commit(static_cast<std::size_t>(later - waiting_.begin()));
}

std::vector<std::uint32_t> Directory::sync_names_of(std::uint32_t inode, std::uint64_t sequence) {
    auto const last = std::find_if(waiting_.rbegin(), waiting_.rend(), [=](const Op& op) {
        return op.inode == inode && op.sequence <= sequence;
    });
    return commit(static_cast<std::size_t>(waiting_.rend() - last));
}

std::uint64_t Directory::lose_power(NamesFate fate, bool in_order, broker::Random& random) {
    std::uint64_t lost = 0;
    std::uint64_t const count = waiting_.size();
    if (count > 0) {
        // Draw which directory operations survive: a prefix, all but one, or a random subset.
        std::uint64_t const drawn = random.below(3);
        std::uint64_t const way = in_order ? 0 : drawn;
        std::uint64_t const cut = random.below(count + 1);
        std::uint64_t const single = random.below(count);
        for (std::uint64_t i = 0; i < count; ++i) {
            bool const coin = random.below(2) == 0;
            bool const drawn_so = way == 0 ? i < cut : way == 1 ? i != single : coin;
            if (fate == NamesFate::drawn ? drawn_so : fate == NamesFate::kept) {
                apply(durable_, waiting_[i]);
            } else {
                ++lost;
            }
        }
    }
    settle();
    return lost;
}

void Directory::replace(Names names) {
    durable_ = std::move(names);
    settle();
}

void Directory::settle() {
    waiting_.clear();
    seen_ = durable_;
    references_.clear();
    for (const auto& [name, inode] : durable_) {
        add_reference(inode);
        add_reference(inode);  // once for the durable names, once for the visible names
    }
}

}  // namespace brokersim
