// PagedList: a list of small values that may grow to millions, of which memory holds the newest.
//
// The last one or two pages of values are in memory. Older pages go to a PageFile; without one, or
// while that has no space, they stay in memory, too. Reading an old value loads its page, and the
// page stays until another one is read.
#pragma once

#include "broker_core/base/page_file.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <span>
#include <type_traits>
#include <utility>
#include <vector>

namespace broker {

/// Full pages, in order.
class Pages {
public:
    /// file: must outlive the pages; nullptr: they stay in memory.
    explicit Pages(PageFile* file) : file_{file} {}
    Pages(Pages&& other) noexcept;
    Pages& operator=(Pages&& other) noexcept;
    Pages(const Pages&) = delete;
    Pages& operator=(const Pages&) = delete;
    ~Pages() { truncate(0); }

    [[nodiscard]] std::size_t page_bytes() const;
    [[nodiscard]] std::size_t size() const { return stored_.size() + kept_.size(); }
    void push_back(ByteSpan page);
    /// Valid until the next call of any function.
    [[nodiscard]] const std::byte* at(std::size_t position) const;
    void truncate(std::size_t size);
    void drop_front(std::size_t count);

    /// CHECKs that a list of this size has so many values. Here, since a header that many tests
    /// include cannot have the macro, whose name their own one has, too.
    static void require_up_to(std::size_t count, std::size_t size);

private:
    static constexpr std::size_t none = SIZE_MAX;

    void store_kept();

    PageFile* file_;
    std::vector<std::uint32_t> stored_;  // in the file: all but the last ones
    std::vector<Bytes> kept_;            // the last ones, while the file has no space for them
    mutable Bytes loaded_;
    mutable std::size_t loaded_at_ = none;  // its position
};

template <class T>
class PagedList {
    static_assert(std::is_trivially_copyable_v<T> && 64 % sizeof(T) == 0);

public:
    PagedList() : PagedList{nullptr} {}
    /// file: must outlive the list; nullptr: all values stay in memory.
    explicit PagedList(PageFile* file)
        : pages_{file}, page_size_{pages_.page_bytes() / sizeof(T)} {}
    /// The other list is empty afterwards.
    PagedList(PagedList&& other) noexcept
        : pages_{std::move(other.pages_)},
          page_size_{other.page_size_},
          paged_{std::exchange(other.paged_, 0)},
          dropped_{std::exchange(other.dropped_, 0)},
          firsts_{std::exchange(other.firsts_, {})},
          newest_{std::exchange(other.newest_, {})} {}
    /// The lists change places.
    PagedList& operator=(PagedList&& other) noexcept {
        pages_ = std::move(other.pages_);
        std::swap(page_size_, other.page_size_);
        std::swap(paged_, other.paged_);
        std::swap(dropped_, other.dropped_);
        firsts_.swap(other.firsts_);
        newest_.swap(other.newest_);
        return *this;
    }
    PagedList(const PagedList&) = delete;
    PagedList& operator=(const PagedList&) = delete;
    ~PagedList() = default;

    [[nodiscard]] std::size_t size() const { return paged_ + newest_.size() - dropped_; }
    [[nodiscard]] bool empty() const { return newest_.empty(); }
    [[nodiscard]] T operator[](std::size_t position) const {
        std::size_t const at = dropped_ + position;
        return at >= paged_ ? newest_[at - paged_]
                            : value_in(pages_.at(at / page_size_), at % page_size_);
    }
    [[nodiscard]] T back() const { return newest_.back(); }
    void push_back(T value) {
        if (newest_.size() == 2 * page_size_) {
            page_out();
        }
        newest_.push_back(value);
    }
    void append(std::span<const T> values) {
        while (!values.empty()) {
            if (newest_.size() == 2 * page_size_) {
                page_out();
            }
            std::size_t const count = std::min(values.size(), 2 * page_size_ - newest_.size());
            newest_.insert(newest_.end(), values.begin(),
                           values.begin() + static_cast<std::ptrdiff_t>(count));
            values = values.subspan(count);
        }
    }
    /// Adds the values [position, position + count) to `into`.
    void copy(std::size_t position, std::size_t count, std::vector<T>& into) const {
        Pages::require_up_to(position + count, size());
        std::size_t at = dropped_ + position;
        for (std::size_t const end = at + count; at < end;) {
            std::size_t part = end - at;
            std::size_t const before = into.size();
            into.resize(before + part);
            if (at >= paged_) {
                std::memcpy(into.data() + before, newest_.data() + (at - paged_), part * sizeof(T));
            } else {
                part = std::min(part, page_size_ - at % page_size_);
                std::memcpy(into.data() + before,
                            pages_.at(at / page_size_) + at % page_size_ * sizeof(T),
                            part * sizeof(T));
                into.resize(before + part);
            }
            at += part;
        }
    }
    /// The first position whose value does not meet the condition, which all values before it meet
    /// and none behind it. Reads at most one old page.
    template <class Condition>
    [[nodiscard]] std::size_t partition_point(Condition condition) const {
        std::size_t found = 0;
        if (paged_ == 0 || condition(newest_.front())) {
            auto const at = std::partition_point(newest_.begin(), newest_.end(), condition);
            found = paged_ + static_cast<std::size_t>(at - newest_.begin());
        } else {
            auto const behind = std::partition_point(firsts_.begin(), firsts_.end(), condition);
            if (behind == firsts_.begin()) {
                return 0;
            }
            auto const page = static_cast<std::size_t>(behind - firsts_.begin()) - 1;
            const std::byte* const values = pages_.at(page);
            std::size_t begin = 0;  // this one meets the condition, `end` does not
            std::size_t end = page_size_;
            while (begin + 1 < end) {
                std::size_t const middle = begin + (end - begin) / 2;
                (condition(value_in(values, middle)) ? begin : end) = middle;
            }
            found = page * page_size_ + end;
        }
        return std::max(found, dropped_) - dropped_;
    }
    /// Keeps the first `size` values. Requires size <= size().
    void truncate(std::size_t size) {
        Pages::require_up_to(size, this->size());
        std::size_t const end = dropped_ + size;
        if (size == 0) {
            clear();
        } else if (end > paged_) {
            newest_.resize(end - paged_);
        } else {
            std::size_t const last = (end - 1) / page_size_;  // this page becomes the newest one
            newest_.resize(end - last * page_size_);
            std::memcpy(newest_.data(), pages_.at(last), newest_.size() * sizeof(T));
            pages_.truncate(last);
            firsts_.resize(last);
            paged_ = last * page_size_;
        }
    }
    /// Requires count <= size().
    void drop_front(std::size_t count) {
        Pages::require_up_to(count, size());
        if (count == size()) {
            clear();
            return;
        }
        dropped_ += count;
        std::size_t const pages = std::min(dropped_ / page_size_, pages_.size());
        pages_.drop_front(pages);
        firsts_.erase(firsts_.begin(), firsts_.begin() + static_cast<std::ptrdiff_t>(pages));
        paged_ -= pages * page_size_;
        dropped_ -= pages * page_size_;
        if (dropped_ >= page_size_) {
            forget_newest(page_size_);
            dropped_ -= page_size_;
        }
    }
    void clear() {
        pages_.truncate(0);
        firsts_.clear();
        newest_.clear();
        paged_ = 0;
        dropped_ = 0;
    }

private:
    static T value_in(const std::byte* page, std::size_t position) {
        T value;
        std::memcpy(&value, page + position * sizeof(T), sizeof(T));
        return value;
    }
    [[gnu::noinline]] void page_out() {
        firsts_.push_back(newest_.front());
        pages_.push_back(std::as_bytes(std::span{newest_}.first(page_size_)));
        paged_ += page_size_;
        forget_newest(page_size_);
    }
    void forget_newest(std::size_t count) {
        newest_.erase(newest_.begin(), newest_.begin() + static_cast<std::ptrdiff_t>(count));
    }

    Pages pages_;
    std::size_t page_size_;    // values in a page
    std::size_t paged_ = 0;    // values in all pages
    std::size_t dropped_ = 0;  // values at the front that count no more; less than a page
    std::vector<T> firsts_;    // the first value of each page
    std::vector<T> newest_;    // Invariant: empty only if the list is.
};

}  // namespace broker
