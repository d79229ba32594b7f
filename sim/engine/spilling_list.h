// SpillingList: a list that grows at its end, and moves its old items to a spill file by itself.
#pragma once

#include "sim/engine/spillable.h"

#include <algorithm>
#include <cstddef>
#include <functional>
#include <memory>
#include <span>
#include <utility>
#include <vector>

namespace brokersim {

template <class T>
class SpillingList {
public:
    static constexpr std::size_t block_items = 2048;
    /// The number of full blocks that stay in memory. A shorter list never uses the file.
    static constexpr std::size_t loaded_max = 16;

    /// file: nullptr keeps all items in memory.
    explicit SpillingList(std::shared_ptr<SpillFile> file = nullptr) : file_{std::move(file)} {}

    [[nodiscard]] std::size_t size() const { return closed_.size() * block_items + open_.size(); }

    void push_back(const T& item) {
        if (open_.size() == block_items) [[unlikely]] {
            close_block();
        }
        open_.push_back(item);
    }
    /// Requires position < size(). Valid until the next push_back() or truncate().
    [[nodiscard]] T& operator[](std::size_t position) {
        std::size_t const block = position / block_items;
        if (block == closed_.size()) {
            return open_[position % block_items];
        }
        if (closed_[block].is_spilled()) {
            loaded_.push_back(block);
        }
        return closed_[block].edit()[position % block_items];
    }

    /// Keeps the first `count` items. Requires count <= size().
    void truncate(std::size_t count) {
        std::size_t const blocks = count / block_items;
        if (blocks < closed_.size()) {
            open_ = std::move(closed_[blocks].edit());
            closed_.resize(blocks);
            std::erase_if(loaded_, [=](std::size_t block) { return block >= blocks; });
        }
        open_.resize(count - closed_.size() * block_items);
    }

    /// Calls `visit` with each item in order, and leaves spilled blocks in the file.
    template <class Visit>
    void for_each(Visit visit) const {
        std::vector<T> copy;
        for (const Spillable<T>& block : closed_) {
            if (block.is_spilled()) {
                copy.resize(block_items);
                block.copy(0, copy);
            }
            std::ranges::for_each(block.is_spilled() ? copy : block.items(), std::ref(visit));
        }
        std::ranges::for_each(open_, std::ref(visit));
    }

private:
    [[gnu::noinline]] void close_block() {
        if (file_ && loaded_.size() >= loaded_max) {
            for (std::size_t const block : loaded_) {
                closed_[block].spill(*file_);
            }
            loaded_.clear();
        }
        loaded_.push_back(closed_.size());
        closed_.emplace_back(std::exchange(open_, {}));
        open_.reserve(block_items);
    }

    std::shared_ptr<SpillFile> file_;
    std::vector<Spillable<T>> closed_;
    std::vector<std::size_t> loaded_;  // indexes of the full blocks that are in memory
    std::vector<T> open_;
};

}  // namespace brokersim
