// MemoryPages: a page file for runs and tests, with small pages, so that short logs use it, too.
#pragma once

#include "broker_core/base/page_file.h"
#include "sim/engine/spillable.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

namespace brokersim {

class MemoryPages final : public broker::PageFile {
public:
    [[nodiscard]] std::size_t page_bytes() const override { return size; }
    std::optional<std::uint32_t> store(broker::ByteSpan page) override {
        if (free_.empty()) {
            if (pages_ % chunk_pages == 0) {
                chunks_.emplace_back().edit().reserve(chunk_pages * size);
            }
            broker::append(chunks_.back().edit(), page);
            return pages_++;
        }
        std::uint32_t const number = free_.back();
        free_.pop_back();
        std::copy(page.begin(), page.end(),
                  &chunks_[number / chunk_pages].edit()[offset_of(number)]);
        return number;
    }
    void load(std::uint32_t page, std::span<std::byte> into) override {
        chunks_[page / chunk_pages].copy(offset_of(page), into.first(size));
    }
    void release(std::uint32_t page) override { free_.push_back(page); }
    /// Pages in use.
    [[nodiscard]] std::size_t stored() const { return pages_ - free_.size(); }

    void spill(SpillFile& file) const {
        for (const Spillable<std::byte>& chunk : chunks_) {
            chunk.spill(file);
        }
    }

private:
    static constexpr std::size_t size = 512;
    static constexpr std::uint32_t chunk_pages = 32;

    static std::size_t offset_of(std::uint32_t page) { return page % chunk_pages * size; }

    std::vector<Spillable<std::byte>> chunks_;
    std::uint32_t pages_ = 0;  // in use or free
    std::vector<std::uint32_t> free_;
};

}  // namespace brokersim
