// The encoding of a row. Each value begins with a tag, and each field ends with the lowest tag, so
// that a list sorts before the lists that extend it.
#include "reports/judge/packed_findings.h"

#include "broker_core/base/check.h"

#include <algorithm>
#include <bit>
#include <cstdint>

namespace brokersim::reports {
namespace {

// A number follows its tag in 0 to 8 bytes, big-endian, without leading bytes that repeat the sign.
// The tag tells the sign and the length: more bytes mean a smaller negative or a larger positive.
constexpr int end_tag = 0;
constexpr int null_tag = 1;
constexpr int minus_one_tag = 10;  // a negative number's tag is this minus its length in bytes
constexpr int zero_tag = 11;       // any other number's tag is this plus its length in bytes
constexpr int text_tag = 20;

// A text ends with a zero byte. Within it, a zero byte is followed by a byte above every tag.
constexpr char text_end = '\0';
constexpr char escape = '\xff';

void pack_number(std::int64_t number, std::string& row) {
    auto const bits = static_cast<std::uint64_t>(number);
    int const length = (static_cast<int>(std::bit_width(number < 0 ? ~bits : bits)) + 7) / 8;
    row += static_cast<char>(number < 0 ? minus_one_tag - length : zero_tag + length);
    for (int byte = length - 1; byte >= 0; --byte) {
        row += static_cast<char>(bits >> (8 * byte));
    }
}

void pack_text(std::string_view text, std::string& row) {
    row += static_cast<char>(text_tag);
    for (std::size_t zero = text.find(text_end); zero != std::string_view::npos;
         zero = text.find(text_end)) {
        row += text.substr(0, zero + 1);
        row += escape;
        text.remove_prefix(zero + 1);
    }
    row += text;
    row += text_end;
}

void pack_field(const Field& field, std::string& row) {
    for (const Datum& datum : field.values) {
        switch (datum.kind) {
            case Datum::Kind::null:
                row += static_cast<char>(null_tag);
                break;
            case Datum::Kind::number:
                pack_number(datum.number, row);
                break;
            case Datum::Kind::text:
                pack_text(datum.text, row);
                break;
        }
    }
    row += static_cast<char>(end_tag);
}

class RowReader {
public:
    explicit RowReader(std::string_view row) : rest_{row} {}

    std::vector<Datum> field() {
        std::vector<Datum> values;
        for (int tag = byte(); tag != end_tag; tag = byte()) {
            Datum& datum = values.emplace_back();
            if (tag == text_tag) {
                datum.kind = Datum::Kind::text;
                datum.text = text();
            } else if (tag != null_tag) {
                datum.kind = Datum::Kind::number;
                datum.number = number(tag);
            }
        }
        return values;
    }

private:
    std::uint8_t byte() {
        auto const first = static_cast<std::uint8_t>(rest_.front());
        rest_.remove_prefix(1);
        return first;
    }

    std::int64_t number(int tag) {
        bool const is_negative = tag <= minus_one_tag;
        std::uint64_t bits = is_negative ? ~std::uint64_t{0} : 0;
        for (int left = is_negative ? minus_one_tag - tag : tag - zero_tag; left > 0; --left) {
            bits = bits << 8U | byte();
        }
        return static_cast<std::int64_t>(bits);
    }

    std::string text() {
        std::string text;
        while (true) {
            std::size_t const zero = rest_.find(text_end);
            text += rest_.substr(0, zero);
            rest_.remove_prefix(zero + 1);
            if (!rest_.starts_with(escape)) {
                return text;
            }
            text += text_end;
            rest_.remove_prefix(1);
        }
    }

    std::string_view rest_;
};

bool is_same_column(const Field& left, const Field& right) {
    return left.name == right.name && left.is_list == right.is_list;
}

}  // namespace

void PackedFindings::add(Code code, std::span<const Field> fields) {
    Table& table = tables_[static_cast<std::size_t>(code)];
    if (table.rows.empty()) {
        for (const Field& field : fields) {
            table.columns.push_back({field.name, field.is_list, {}});
        }
    }
    CHECK(std::ranges::equal(table.columns, fields, is_same_column));
    scratch_.clear();
    for (const Field& field : fields) {
        pack_field(field, scratch_);
    }
    if (!arena_) {
        arena_ = std::make_unique<std::pmr::monotonic_buffer_resource>();
    }
    auto* const row = static_cast<char*>(arena_->allocate(scratch_.size(), 1));
    std::ranges::copy(scratch_, row);
    table.rows.emplace_back(row, scratch_.size());
}

void PackedFindings::sort() {
    for (Table& table : tables_) {
        std::ranges::sort(table.rows);
    }
}

Finding PackedFindings::at(Code code, std::size_t index) const {
    Finding finding{code, table(code).columns};
    RowReader reader{table(code).rows[index]};
    for (Field& field : finding.fields) {
        field.values = reader.field();
    }
    return finding;
}

}  // namespace brokersim::reports
