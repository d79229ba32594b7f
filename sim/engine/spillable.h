// Spillable: an array that can move to a spill file, and returns to memory when it is needed.
//
// No reader can tell where the items are, so spilling changes no run. A run spills only between two
// events: nothing may keep a reference to an item from one event to the next.
#pragma once

#include "sim/engine/spill_file.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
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

    [[nodiscard]] bool is_spilled() const { return items_.empty() && file_; }
    [[nodiscard]] std::size_t size() const { return is_spilled() ? size_in_file_ : items_.size(); }

    /// Valid until the next edit() or spill().
    [[nodiscard]] const std::vector<T>& items() const {
        if (is_spilled()) [[unlikely]] {
            load();
        }
        return items_;
    }
    /// The same for changes, which make the copy in the file obsolete.
    [[nodiscard]] std::vector<T>& edit() {
        if (file_) [[unlikely]] {
            leave_file();
        }
        return items_;
    }
    /// Copies a part, and loads nothing else. Requires first + into.size() <= size().
    void copy(std::size_t first, std::span<T> into) const {
        if (is_spilled()) {
            file_->read(offset_ + first * sizeof(T), std::as_writable_bytes(into));
        } else {
            std::copy_n(items_.data() + first, into.size(), into.data());
        }
    }

    /// Frees the memory of the items, unless the file cannot take them.
    void spill(SpillFile& file) const {
        if (items_.empty()) {
            return;
        }
        if (!file_) {
            auto const offset = file.append(std::as_bytes(std::span{items_}));
            if (!offset) {
                return;
            }
            file_ = file.shared_from_this();
            offset_ = *offset;
            size_in_file_ = items_.size();
        }
        items_ = std::vector<T>{};
    }

private:
    [[gnu::cold, gnu::noinline]] void load() const {
        std::vector<T> loaded(size_in_file_);
        copy(0, loaded);
        items_.swap(loaded);
    }
    [[gnu::cold, gnu::noinline]] void leave_file() {
        if (is_spilled()) {
            load();
        }
        file_.reset();
    }

    mutable std::vector<T> items_;
    mutable std::shared_ptr<const SpillFile> file_;  // has the same items, at least one; or none
    mutable std::uint64_t offset_ = 0;
    mutable std::size_t size_in_file_ = 0;
};

}  // namespace brokersim
