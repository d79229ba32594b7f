// Findings as rows of bytes, in about an eighth of the memory of Finding objects.
//
// A row holds the values of one finding; the names of the fields are stored once for
// each code. The encoding preserves order: rows compare bytewise as their findings do.
#pragma once

#include "reports/finding.h"

#include <array>
#include <cstddef>
#include <memory>
#include <memory_resource>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace brokersim::reports {

class PackedFindings {
public:
    /// All findings of one code must have the same fields in the same order.
    void add(Code code, std::span<const Field> fields);
    /// Orders the findings of each code, which are otherwise in the order of add().
    void sort();

    [[nodiscard]] std::size_t count(Code code) const { return table(code).rows.size(); }
    /// Requires index < count(code).
    [[nodiscard]] Finding at(Code code, std::size_t index) const;

private:
    struct Table {
        std::vector<Field> columns;  // without values
        std::vector<std::string_view> rows;
    };

    [[nodiscard]] const Table& table(Code code) const {
        return tables_[static_cast<std::size_t>(code)];
    }

    std::array<Table, code_count> tables_;
    std::unique_ptr<std::pmr::monotonic_buffer_resource> arena_;  // holds the rows; made on demand
    std::string scratch_;
};

}  // namespace brokersim::reports
