// SharedLog: a log with value semantics, whose copies share the blocks that are equal.
//
// The oracle follows each partition in every memory and twice on every disk, and these logs differ
// only near their ends. So a log and all logs that were copied from it store a full block once,
// even if each has appended its entries by itself.
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstring>
#include <memory>
#include <type_traits>
#include <utility>
#include <vector>

namespace brokersim {

/// T: default constructible, copyable, and comparable in all of its members.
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
    SharedLog(const SharedLog& other)
        : blocks_{other.blocks_}, size_{other.size_}, latest_{other.latest_} {
        own_open_block();
    }
    /// The other log is empty afterwards.
    SharedLog(SharedLog&& other) noexcept { swap(other); }
    SharedLog& operator=(SharedLog other) noexcept {
        swap(other);
        return *this;
    }
    ~SharedLog() = default;

    [[nodiscard]] std::size_t size() const { return size_; }
    [[nodiscard]] bool empty() const { return size_ == 0; }
    /// Requires position < size(). Valid until this log changes.
    [[nodiscard]] const T& operator[](std::size_t position) const {
        return (*blocks_[position / block_entries])[position % block_entries];
    }
    [[nodiscard]] const T& back() const { return (*this)[size_ - 1]; }

    void push_back(const T& entry) {
        std::size_t const place = size_ % block_entries;
        if (place == 0) {
            open_block();
        }
        (*blocks_.back())[place] = entry;
        ++size_;
        if (place + 1 == block_entries) {
            share_full_block();
        }
    }
    /// Drops the entries behind the first `size`, if there are any.
    void truncate(std::size_t size) {
        size_ = std::min(size_, size);
        blocks_.resize((size_ + block_entries - 1) / block_entries);
        own_open_block();
    }

private:
    using Block = std::array<T, block_entries>;
    using Blocks = std::vector<std::shared_ptr<Block>>;

    [[gnu::noinline]] void open_block() { blocks_.push_back(std::make_shared<Block>()); }
    void own_open_block() {
        if (size_ % block_entries != 0 && blocks_.back().use_count() > 1) {
            blocks_.back() = std::make_shared<Block>(*blocks_.back());
        }
    }
    [[gnu::noinline]] void share_full_block() {
        if (!latest_) {
            return;
        }
        latest_->resize(std::max(latest_->size(), blocks_.size()));
        std::shared_ptr<Block>& latest = (*latest_)[blocks_.size() - 1];
        if (latest && are_equal(*latest, *blocks_.back())) {
            blocks_.back() = latest;
        } else {
            latest = blocks_.back();
        }
    }
    static bool are_equal(const Block& a, const Block& b) {
        if constexpr (std::has_unique_object_representations_v<T>) {
            return std::memcmp(a.data(), b.data(), sizeof(Block)) == 0;
        } else {
            return a == b;
        }
    }
    void swap(SharedLog& other) noexcept {
        std::swap(blocks_, other.blocks_);
        std::swap(size_, other.size_);
        std::swap(latest_, other.latest_);
    }

    Blocks blocks_;  // Invariant: a block that is not full belongs to this log alone.
    std::size_t size_ = 0;
    std::shared_ptr<Blocks> latest_;  // by position: the block that any of the copies filled last
};

}  // namespace brokersim
