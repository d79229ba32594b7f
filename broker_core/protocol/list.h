// A list with inline storage for one element or a few numbers, since most messages carry no more.
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <initializer_list>
#include <iterator>
#include <span>
#include <type_traits>
#include <utility>
#include <vector>

namespace broker::protocol {

/// Contiguous; grows only at the end. Almost every request and response carries one topic with one
/// partition and its replicas, and then nothing is allocated; for more it uses a std::vector. T:
/// default constructible and movable. References stay valid until the list grows or moves.
template <class T>
class List {
public:
    using value_type = T;

    List() = default;
    List(std::initializer_list<T> elements) {
        for (const T& element : elements) {
            add() = element;
        }
    }

    [[nodiscard]] std::size_t size() const { return is_inline() ? inline_count_ : many_.size(); }
    [[nodiscard]] bool empty() const { return size() == 0; }

    /// Appends a default element and returns it.
    T& add() {
        if (is_inline() && inline_count_ < inline_max) {
            return first_[inline_count_++];
        }
        return add_to_many();
    }
    void push_back(T element) { add() = std::move(element); }
    /// Requires empty(). Appends `count` default elements and returns them.
    std::span<T> start_with(std::size_t count) {
        if (count > inline_max) {
            return start_with_many(count);
        }
        inline_count_ = count;
        return {first_.data(), count};
    }
    /// Saves moving the elements while the list grows to `count`.
    void reserve(std::size_t count) {
        if (count > first_capacity) [[unlikely]] {
            many_.reserve(count);
        }
    }
    void clear() {
        first_ = {};
        many_.clear();
        inline_count_ = 0;
    }

    [[nodiscard]] T* data() { return is_inline() ? first_.data() : many_.data(); }
    [[nodiscard]] const T* data() const { return is_inline() ? first_.data() : many_.data(); }
    [[nodiscard]] T* begin() { return data(); }
    [[nodiscard]] T* end() { return data() + size(); }
    [[nodiscard]] const T* begin() const { return data(); }
    [[nodiscard]] const T* end() const { return data() + size(); }
    /// Requires: index < size().
    [[nodiscard]] T& operator[](std::size_t index) { return data()[index]; }
    [[nodiscard]] const T& operator[](std::size_t index) const { return data()[index]; }

    friend bool operator==(const List& left, const List& right) {
        return std::equal(left.begin(), left.end(), right.begin(), right.end());
    }

private:
    static constexpr std::size_t inline_max = std::is_integral_v<T> ? 6 : 1;
    static constexpr std::size_t first_capacity = 4 * inline_max;  // of many_
    [[nodiscard]] bool is_inline() const { return many_.empty(); }
    [[gnu::noinline]] std::span<T> start_with_many(std::size_t count) {
        many_ = std::vector<T>(count);
        return many_;
    }
    [[gnu::noinline]] T& add_to_many() {
        if (is_inline()) {
            many_.reserve(first_capacity);
            std::move(first_.begin(), first_.end(), std::back_inserter(many_));
            first_ = {};
            inline_count_ = 0;
        }
        return many_.emplace_back();
    }

    // Invariant: many_ is empty or holds every element; inline_count_ is 0 while it is not empty.
    std::array<T, inline_max> first_{};  // Invariant: default elements from inline_count_ on.
    std::size_t inline_count_ = 0;
    std::vector<T> many_;
};

}  // namespace broker::protocol
