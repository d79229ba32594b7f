// Fifo: a queue in contiguous memory.
#pragma once

#include <algorithm>
#include <cstddef>
#include <type_traits>
#include <utility>
#include <vector>

namespace broker {

/// For short queues that every step reads: unlike std::deque, it iterates by pointer and allocates
/// nothing while its length stays the same. Any change invalidates all references.
template <class T>
class Fifo {
public:
    using value_type = T;

    [[nodiscard]] bool empty() const { return items_.empty(); }
    [[nodiscard]] std::size_t size() const { return items_.size() - first_; }

    [[nodiscard]] auto begin() { return items_.begin() + static_cast<std::ptrdiff_t>(first_); }
    [[nodiscard]] auto begin() const {
        return items_.begin() + static_cast<std::ptrdiff_t>(first_);
    }
    [[nodiscard]] auto end() { return items_.end(); }
    [[nodiscard]] auto end() const { return items_.end(); }
    [[nodiscard]] T& operator[](std::size_t position) { return items_[first_ + position]; }
    [[nodiscard]] const T& operator[](std::size_t position) const {
        return items_[first_ + position];
    }
    [[nodiscard]] T& front() { return items_[first_]; }
    [[nodiscard]] const T& front() const { return items_[first_]; }
    [[nodiscard]] T& back() { return items_.back(); }
    [[nodiscard]] const T& back() const { return items_.back(); }

    void push_back(const T& item) { items_.push_back(item); }
    void push_back(T&& item) { items_.push_back(std::move(item)); }
    void insert(typename std::vector<T>::const_iterator before, const T& item) {
        items_.insert(before, item);
    }
    /// Requires !empty().
    void pop_front() {
        if (size() == 1) {
            clear();
            return;
        }
        if constexpr (!std::is_trivially_destructible_v<T>) {
            front() = T{};  // releases what it owns
        }
        ++first_;
        if (first_ >= unused_min && first_ >= size()) {  // one move per item in the long run
            items_.erase(items_.begin(), begin());
            first_ = 0;
        }
    }
    /// Requires that `from` and `to` are a range of this queue.
    void erase(typename std::vector<T>::const_iterator from,
               typename std::vector<T>::const_iterator to) {
        items_.erase(from, to);
        if (size() == 0) {
            clear();
        }
    }
    /// Calls `matches` once for each item, from the front.
    template <class Matches>
    void erase_if(Matches matches) {
        erase(std::remove_if(begin(), end(), matches), end());
    }
    void clear() {
        items_.clear();
        first_ = 0;
    }

private:
    static constexpr std::size_t unused_min = 8;

    std::vector<T> items_;
    std::size_t first_ = 0;  // Invariant: first_ < items_.size(), or both are 0.
};

}  // namespace broker
