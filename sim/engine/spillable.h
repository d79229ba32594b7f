// Spillable: an array that can move to a spill file, and returns to memory when it is needed.
//
// No reader can tell where the items are, so spilling changes no run. A run spills only between two
// events: nothing may keep a reference to an item from one event to the next.
#pragma once

#include "sim/engine/spill_file.h"

#include <algorithm>
#include <cstddef>
#include <memory>
#include <span>
#include <type_traits>
#include <utility>
#include <vector>

namespace brokersim {

template <class T>
class Spillable {
    static_assert(std::is_trivially_copyable_v<T>);

public:
    Spillable() = default;
    explicit Spillable(std::vector<T> items) : items_{std::move(items)} {}

    [[nodiscard]] bool is_spilled() const { return items_.empty() && extent_; }
    [[nodiscard]] std::size_t size() const {
        return is_spilled() ? extent_->size_bytes() / sizeof(T) : items_.size();
    }

    /// Valid until the next edit() or spill().
    [[nodiscard]] const std::vector<T>& items() const {
        if (is_spilled()) [[unlikely]] {
            load();
        }
        return items_;
    }
    /// The items for writing, which discards the copy in the file.
    [[nodiscard]] std::vector<T>& edit() {
        if (extent_) [[unlikely]] {
            leave_file();
        }
        return items_;
    }
    /// Copies a range of items without loading the array. Requires first + into.size() <= size().
    void copy(std::size_t first, std::span<T> into) const {
        if (is_spilled()) {
            extent_->read(first * sizeof(T), std::as_writable_bytes(into));
        } else {
            std::copy_n(items_.data() + first, into.size(), into.data());
        }
    }

    /// Moves the items to the file and frees their memory. If the write fails, they stay in memory.
    void spill(SpillFile& file) const {
        if (!extent_ && !items_.empty()) {
            extent_ = file.store(std::as_bytes(std::span{items_}));
        }
        if (extent_) {
            items_ = std::vector<T>{};
        }
    }

private:
    [[gnu::cold, gnu::noinline]] void load() const {
        std::vector<T> loaded(size());
        copy(0, loaded);
        items_.swap(loaded);
    }
    [[gnu::cold, gnu::noinline]] void leave_file() {
        if (is_spilled()) {
            load();
        }
        extent_.reset();
    }

    mutable std::vector<T> items_;
    mutable std::shared_ptr<const SpillFile::Extent> extent_;  // a copy of the items, or null
};

}  // namespace brokersim
