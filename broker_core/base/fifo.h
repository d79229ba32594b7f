// Fifo: a queue in contiguous memory.
#pragma once

#include <algorithm>
#include <cstddef>
#include <iterator>
#include <memory>
#include <span>
#include <utility>

namespace broker {

/// For short queues that every step reads: unlike std::deque, it iterates by pointer and allocates
/// nothing while its length stays the same. Unlike std::vector, it adds an item inline and leaves
/// only growth to a call. Any change invalidates all references, so the arguments of a new item
/// must not refer to the queue.
template <class T>
class Fifo {
public:
    using value_type = T;

    Fifo() = default;
    Fifo(const Fifo& other) : Fifo{} {
        for (const T& item : other) {
            push_back(item);
        }
    }
    /// The other queue is empty afterwards.
    Fifo(Fifo&& other) noexcept { swap(other); }
    Fifo& operator=(Fifo other) noexcept {
        swap(other);
        return *this;
    }
    ~Fifo() {
        std::destroy(begin_, end_);
        deallocate();
    }

    [[nodiscard]] bool empty() const { return begin_ == end_; }
    [[nodiscard]] std::size_t size() const { return static_cast<std::size_t>(end_ - begin_); }
    [[nodiscard]] std::size_t capacity() const {
        return static_cast<std::size_t>(memory_end_ - memory_);
    }

    [[nodiscard]] T* begin() { return begin_; }
    [[nodiscard]] const T* begin() const { return begin_; }
    [[nodiscard]] T* end() { return end_; }
    [[nodiscard]] const T* end() const { return end_; }
    [[nodiscard]] auto rbegin() { return std::reverse_iterator{end()}; }
    [[nodiscard]] auto rbegin() const { return std::reverse_iterator{end()}; }
    [[nodiscard]] auto rend() { return std::reverse_iterator{begin()}; }
    [[nodiscard]] auto rend() const { return std::reverse_iterator{begin()}; }
    [[nodiscard]] T& operator[](std::size_t position) { return items()[position]; }
    [[nodiscard]] const T& operator[](std::size_t position) const { return items()[position]; }
    [[nodiscard]] T& front() { return items().front(); }
    [[nodiscard]] const T& front() const { return items().front(); }
    [[nodiscard]] T& back() { return items().back(); }
    [[nodiscard]] const T& back() const { return items().back(); }

    template <class... Arguments>
    T& emplace_back(Arguments&&... arguments) {
        if (end_ == memory_end_) [[unlikely]] {
            make_room();
        }
        T* const item = std::construct_at(end_, std::forward<Arguments>(arguments)...);
        end_ = item + 1;
        return *item;
    }
    void push_back(const T& item) { emplace_back(item); }
    void push_back(T&& item) { emplace_back(std::move(item)); }
    void insert(const T* before, T item) {
        std::ptrdiff_t const position = before - begin_;
        push_back(std::move(item));
        for (T* at = end_ - 1; at != begin_ + position; --at) {
            std::swap(at[-1], *at);
        }
    }
    /// Requires !empty().
    void pop_front() {
        std::destroy_at(&front());
        ++begin_;
    }
    /// Requires !empty().
    void pop_back() {
        std::destroy_at(&back());
        --end_;
    }
    /// Moves the items on the shorter side. Requires that `item` is one of this queue.
    void erase(T* item) {
        if (item - begin_ < end_ - item) {
            std::move_backward(begin_, item, item + 1);
            pop_front();
        } else {
            erase(item, item + 1);
        }
    }
    /// Requires that `from` and `to` are a range of this queue.
    void erase(T* from, T* to) {
        if (from != to) {
            T* const kept_end = std::move(to, end_, from);
            std::destroy(kept_end, end_);
            end_ = kept_end;
        }
    }
    /// Calls `matches` once for each item, from the front.
    template <class Matches>
    void erase_if(Matches matches) {
        erase(std::remove_if(begin_, end_, matches), end_);
    }
    /// Keeps the memory.
    void clear() {
        std::destroy(begin_, end_);
        begin_ = memory_;
        end_ = memory_;
    }
    void swap(Fifo& other) noexcept {
        std::swap(memory_, other.memory_);
        std::swap(begin_, other.begin_);
        std::swap(end_, other.end_);
        std::swap(memory_end_, other.memory_end_);
    }

private:
    /// Builds with the assertions of the library check each access to it.
    [[nodiscard]] std::span<T> items() const { return {begin_, end_}; }

    static constexpr std::size_t capacity_min = 4;

    /// Moves the items to the start of the memory, which doubles if they fill half of it. So each
    /// item moves a constant number of times in the long run.
    [[gnu::noinline]] void make_room() {
        bool const grows = 2 * size() >= capacity();
        std::size_t const room = grows ? std::max(capacity_min, 2 * capacity()) : capacity();
        T* const memory = grows ? std::allocator<T>{}.allocate(room) : memory_;
        T* const end = std::uninitialized_move(begin_, end_, memory);
        std::destroy(begin_, end_);
        if (grows) {
            deallocate();
        }
        memory_ = memory;
        begin_ = memory;
        end_ = end;
        memory_end_ = memory + room;
    }
    void deallocate() {
        if (memory_ != nullptr) {
            std::allocator<T>{}.deallocate(memory_, capacity());
        }
    }

    // Invariant: memory_ <= begin_ <= end_ <= memory_end_; only [begin_, end_) holds items.
    T* memory_ = nullptr;
    T* begin_ = nullptr;
    T* end_ = nullptr;
    T* memory_end_ = nullptr;
};

}  // namespace broker
