// SharedLog: a log with value semantics, whose copies share the blocks that are equal.
//
// The oracle follows each partition in every memory and twice on every disk, and these logs differ
// only near their ends. So a log and all logs that were copied from it store a closed block once,
// even if each has appended its entries by itself. Closed blocks never change, and can be spilled.
#pragma once

#include "sim/engine/spillable.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstring>
#include <functional>
#include <memory>
#include <span>
#include <type_traits>
#include <utility>
#include <vector>

namespace brokersim {

/// T: trivially copyable, and comparable in all of its members.
template <class T>
class SharedLog {
public:
    static constexpr std::size_t block_entries = 64;

    /// Shares only what is copied. Costs no allocation.
    SharedLog() = default;
    /// An empty log whose copies also share what they append.
    [[nodiscard]] static SharedLog original() {
        SharedLog log;
        log.latest_ = std::make_shared<Blocks>();
        return log;
    }
    SharedLog(const SharedLog&) = default;
    /// The other log is empty afterwards.
    SharedLog(SharedLog&& other) noexcept { swap(other); }
    SharedLog& operator=(SharedLog other) noexcept {
        swap(other);
        return *this;
    }
    ~SharedLog() = default;

    [[nodiscard]] std::size_t size() const { return size_; }
    [[nodiscard]] bool empty() const { return size_ == 0; }
    /// Requires position < size(). Valid until this log changes, or it or a copy spills.
    [[nodiscard]] const T& operator[](std::size_t position) const {
        return position >= open_from_ ? open_[position - open_from_] : in_closed_block(position);
    }
    [[nodiscard]] const T& back() const { return open_[size_ - 1 - open_from_]; }

    /// Calls `visit` with each entry in order, and loads no block that is spilled.
    template <class Visit>
    void for_each(Visit visit) const {
        std::array<T, block_entries> entries;
        for (const std::shared_ptr<const Block>& block : closed_) {
            block->copy(0, entries);
            std::ranges::for_each(entries, std::ref(visit));
        }
        std::ranges::for_each(std::span{open_}.first(size_ - open_from_), std::ref(visit));
    }

    /// `entry` must not be one of this log.
    void push_back(const T& entry) {
        if (size_ % block_entries == 0) [[unlikely]] {
            open_block();
        }
        open_[size_++ % block_entries] = entry;
    }
    /// Drops the entries behind the first `size`, if there are any.
    void truncate(std::size_t size) {
        size_ = std::min(size_, size);
        if (size_ <= open_from_ && open_from_ > 0) {
            reopen(size_ == 0 ? 0 : (size_ - 1) / block_entries);
        }
    }
    void spill(SpillFile& file) const {
        for (const std::shared_ptr<const Block>& block : closed_) {
            block->spill(file);
        }
    }

private:
    using Block = Spillable<T>;
    using Blocks = std::vector<std::shared_ptr<const Block>>;

    [[gnu::noinline]] const T& in_closed_block(std::size_t position) const {
        return closed_[position / block_entries]->items()[position % block_entries];
    }
    [[gnu::noinline]] void open_block() {
        if (size_ > 0) {
            closed_.push_back(shared_copy_of_open());
            open_from_ = size_;
        }
        open_.resize(block_entries);
    }
    [[gnu::noinline]] void reopen(std::size_t block) {
        open_ = closed_[block]->items();
        open_from_ = block * block_entries;
        closed_.resize(block);
    }
    [[nodiscard]] std::shared_ptr<const Block> shared_copy_of_open() const {
        if (!latest_) {
            return std::make_shared<const Block>(open_);
        }
        latest_->resize(std::max(latest_->size(), closed_.size() + 1));
        std::shared_ptr<const Block>& latest = (*latest_)[closed_.size()];
        if (!latest || !is_open_equal_to(latest->items())) {
            latest = std::make_shared<const Block>(open_);
        }
        return latest;
    }
    [[nodiscard]] bool is_open_equal_to(const std::vector<T>& block) const {
        if constexpr (std::has_unique_object_representations_v<T>) {
            return std::memcmp(open_.data(), block.data(), block_entries * sizeof(T)) == 0;
        } else {
            return open_ == block;
        }
    }
    void swap(SharedLog& other) noexcept {
        std::swap(closed_, other.closed_);
        std::swap(open_, other.open_);
        std::swap(open_from_, other.open_from_);
        std::swap(size_, other.size_);
        std::swap(latest_, other.latest_);
    }

    Blocks closed_;
    std::vector<T> open_;        // Invariant: holds the last entry; has block_entries, or none yet.
    std::size_t open_from_ = 0;  // the position of open_[0]
    std::size_t size_ = 0;
    std::shared_ptr<Blocks> latest_;  // by position: the block that any of the copies closed last
};

}  // namespace brokersim
