// What a broker keeps of old log entries: about 20 bytes of each. A long log has millions, so most
// of them are in a PageFile.
#pragma once

#include "broker_core/base/bytes.h"
#include "broker_core/base/ids.h"
#include "broker_core/base/packed_rows.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <vector>

namespace broker {

struct EntryHead {
    Term term;
    bool control = false;
    std::uint32_t shed_bytes = 0;  // of the payload, behind what is left of it here
    ByteSpan payload;
};

class EntryHeads {
public:
    EntryHeads() = default;
    /// file: as for PagedList.
    explicit EntryHeads(PageFile* file) : rows_{file} {}

    [[nodiscard]] std::size_t size() const { return rows_.size(); }
    [[nodiscard]] bool empty() const { return rows_.empty(); }
    void push_back(const EntryHead& head) {
        if (terms_.empty() || terms_.back().term != head.term) {
            terms_.push_back(TermRun{dropped_ + size(), head.term});
        }
        row_.resize(sizeof head.term + sizeof head.shed_bytes + 1 + head.payload.size());
        ByteWriter row{row_.data()};
        row.le(head.term.value(), head.shed_bytes, static_cast<std::uint8_t>(head.control));
        row.bytes(head.payload);
        rows_.push_back(row_);
    }
    /// Its payload is valid until the next call of any function.
    [[nodiscard]] EntryHead at(std::size_t position) const {
        ByteReader row{rows_.at(position)};
        EntryHead head;
        head.term = Term{row.le<std::uint64_t>()};
        head.shed_bytes = row.le<std::uint32_t>();
        head.control = row.le<std::uint8_t>() != 0;
        head.payload = row.bytes(row.remaining());
        return head;
    }
    /// As at(position).term, but it unpacks no row and reads no file.
    [[nodiscard]] Term term_at(std::size_t position) const { return run_of(position)->term; }
    [[nodiscard]] EntryHead back() const { return at(size() - 1); }
    /// Keeps the first `size` entries.
    void truncate(std::size_t size) {
        rows_.truncate(size);
        while (!terms_.empty() && terms_.back().first >= dropped_ + size) {
            terms_.pop_back();
        }
    }
    void drop_front(std::size_t count) {
        rows_.drop_front(count);
        dropped_ += count;
        terms_.erase(terms_.begin(), empty() ? terms_.end() : run_of(0));
    }
    void clear() {
        rows_.clear();
        terms_.clear();
    }

private:
    /// Entries of one term, up to the next run.
    struct TermRun {
        std::size_t first;  // position plus dropped_
        Term term;
    };

    [[nodiscard]] std::vector<TermRun>::const_iterator run_of(std::size_t position) const {
        return std::prev(
            std::ranges::upper_bound(terms_, dropped_ + position, {}, &TermRun::first));
    }

    PackedRows rows_;
    std::vector<TermRun> terms_;
    std::size_t dropped_ = 0;  // entries that were removed at the front
    Bytes row_;                // of the entry that is added, kept for its memory
};

}  // namespace broker
