// BlockQueue: a long queue whose items keep their addresses.
#pragma once

#include "broker_core/base/fifo.h"

#include <array>
#include <cstddef>
#include <memory>
#include <utility>

namespace broker {

/// Like std::deque, but it finds an item with a shift and a mask, whatever the size of T. A
/// reference stays valid until its item is removed. T: default constructible and movable.
template <class T>
class BlockQueue {
public:
    BlockQueue() = default;
    /// The other queue is empty afterwards.
    BlockQueue(BlockQueue&& other) noexcept { swap(other); }
    /// The queues change places.
    BlockQueue& operator=(BlockQueue&& other) noexcept {
        swap(other);
        return *this;
    }
    BlockQueue(const BlockQueue&) = delete;
    BlockQueue& operator=(const BlockQueue&) = delete;
    ~BlockQueue() = default;

    [[nodiscard]] bool empty() const { return size_ == 0; }
    [[nodiscard]] std::size_t size() const { return size_; }
    /// Requires position < size().
    [[nodiscard]] T& operator[](std::size_t position) { return slot(position); }
    [[nodiscard]] const T& operator[](std::size_t position) const { return slot(position); }
    [[nodiscard]] const T& front() const { return slot(0); }
    [[nodiscard]] const T& back() const { return slot(size_ - 1); }

    void push_back(T&& item) {
        if (first_ + size_ == blocks_.size() * block_items) {
            add_block();
        }
        slot(size_++) = std::move(item);
    }
    /// Requires !empty(). Keeps an emptied block for the next items.
    void pop_back() { slot(--size_) = T{}; }
    /// Requires !empty().
    void pop_front() {
        slot(0) = T{};
        --size_;
        if (++first_ == block_items) {
            blocks_.pop_front();
            first_ = 0;
        }
    }
    void clear() { *this = BlockQueue{}; }

private:
    static constexpr std::size_t block_items = 16;
    using Block = std::array<T, block_items>;

    [[nodiscard]] T& slot(std::size_t position) const {
        std::size_t const at = first_ + position;
        return (*blocks_[at / block_items])[at % block_items];
    }
    [[gnu::noinline]] void add_block() { blocks_.push_back(std::make_unique<Block>()); }
    void swap(BlockQueue& other) noexcept {
        std::swap(blocks_, other.blocks_);
        std::swap(first_, other.first_);
        std::swap(size_, other.size_);
    }

    Fifo<std::unique_ptr<Block>> blocks_;
    std::size_t first_ = 0;  // place of the front item in the first block
    std::size_t size_ = 0;
};

}  // namespace broker
