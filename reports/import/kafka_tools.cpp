// Readers of what kcat and the tools of Apache Kafka print.
#include "reports/import/cells.h"
#include "reports/import/readers.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <span>

namespace brokersim::reports::lists {
namespace {

const Column* column_named(const Table& table, std::string_view name) {
    auto const found = std::ranges::find(table.columns, name, &Column::name);
    return found == table.columns.end() ? nullptr : &*found;
}

std::string_view last_cell(const Table& table, std::string_view name) {
    const Column* const column = column_named(table, name);
    return column == nullptr ? std::string_view{} : column->cells.back();
}

/// Matches records against the format string of `kcat -f`. Fields before the payload are matched
/// from the left, fields after it from the right, and the payload is whatever remains.
class KcatPattern {
public:
    static OrMisfit<KcatPattern> parse(std::string_view format) {
        KcatPattern pattern;
        for (std::size_t at = 0; at < format.size(); ++at) {
            char const next = at + 1 < format.size() ? format[at + 1] : '\0';
            if (format[at] == '%' && next != '%') {
                if (letters.find(next) == letters.npos ||
                    (!pattern.fields_.empty() && pattern.texts_.back().empty())) {
                    return misfit(0,
                                  "each field of the format string must be one of %s %p %o %t "
                                  "%k %h %S %K %T, with some text between two fields");
                }
                pattern.fields_ += format[++at];
                pattern.texts_.emplace_back();
            } else if (format.substr(at).starts_with("\\x")) {
                unsigned code = 0;
                std::string_view const hex = format.substr(at + 2, 2);
                at = static_cast<std::size_t>(
                         std::from_chars(hex.begin(), hex.end(), code, 16).ptr - format.begin()) -
                     1;
                pattern.texts_.back() += static_cast<char>(code);
            } else if (format[at] == '%' || (format[at] == '\\' && next != '\0')) {
                ++at;
                pattern.texts_.back() += next == 't' ? '\t' : next == 'n' ? '\n' : next;
                // Drop \r: read_text() has already turned \r\n into \n.
                pattern.texts_.back().resize(pattern.texts_.back().size() - (next == 'r' ? 1 : 0));
            } else {
                pattern.texts_.back() += format[at];
            }
        }
        pattern.texts_.back() += pattern.texts_.back().ends_with('\n') ? "" : "\n";
        pattern.texts_.front().erase(0, pattern.texts_.front().find_first_not_of('\n'));
        if (std::ranges::count(pattern.fields_, 's') != 1) {
            return misfit(0, "the format string must have %s once");
        }
        return pattern;
    }

    /// Fills the table's last row from the record at the start of `text`. Returns the end of the
    /// record, or nullptr if it does not match.
    const char* match(std::string_view text, Table& table) const {
        std::int64_t key_size = -1;
        std::int64_t payload_size = -1;
        if (!text.starts_with(texts_.front())) {
            return nullptr;
        }
        text.remove_prefix(texts_.front().size());
        for (std::size_t i = 0; i < fields_.size(); ++i) {
            std::int64_t const size = fields_[i] == 's'   ? payload_size
                                      : fields_[i] == 'k' ? key_size
                                                          : -1;
            if (fields_[i] == 's' && size < 0) {
                return match_from_right(text, i, table);
            }
            const std::string& behind = texts_[i + 1];
            std::size_t const end = size < 0 ? text.find(behind) : static_cast<std::size_t>(size);
            std::string_view const cell = text.substr(0, end);
            if (!text.substr(cell.size()).starts_with(behind) || !store(i, cell, table) ||
                (size < 0 && cell.find('\n') != cell.npos)) {
                return nullptr;
            }
            // kcat prints -1 for null.
            key_size =
                fields_[i] == 'K' ? std::max<std::int64_t>(*plain_number(cell), 0) : key_size;
            payload_size =
                fields_[i] == 'S' ? std::max<std::int64_t>(*plain_number(cell), 0) : payload_size;
            text.remove_prefix(end + behind.size());
        }
        return text.data();
    }

private:
    // The supported % fields of `kcat -f`; those from p on are numeric.
    static constexpr std::string_view letters = "stkhpoSKT";
    static constexpr std::array<std::string_view, letters.size()> names{
        "value", "topic", "key", "headers", "partition", "offset", "size", "keysize", "timestamp"};

    bool store(std::size_t field, std::string_view cell, Table& table) const {
        std::size_t const kind = letters.find(fields_[field]);
        table.set(names.at(kind), cell);
        return kind < letters.find('p') || plain_number(cell);
    }

    const char* match_from_right(std::string_view text, std::size_t payload, Table& table) const {
        std::size_t end = 0;
        for (const std::string& part : std::span{texts_}.subspan(payload + 1)) {
            for (auto line_ends = std::ranges::count(part, '\n'); line_ends > 0; --line_ends) {
                end = std::min(text.find('\n', end), text.size() - 1) + 1;
            }
        }
        text = text.substr(0, end);
        const char* const record_end = text.end();
        if (!text.ends_with(texts_.back())) {
            return nullptr;
        }
        text.remove_suffix(texts_.back().size());
        for (std::size_t i = fields_.size() - 1; i > payload; --i) {
            std::size_t const at = text.rfind(texts_[i]);
            if (at == text.npos || !store(i, text.substr(at + texts_[i].size()), table)) {
                return nullptr;
            }
            text = text.substr(0, at);
        }
        store(payload, text, table);
        return record_end;
    }

    std::string fields_;                  // the letter of each % field
    std::vector<std::string> texts_{""};  // the literal text before each field, and after the last
};

}  // namespace

OrMisfit<Table> read_kcat(std::string_view text, const Layout& layout) {
    return KcatPattern::parse(layout.argument)
        .and_then([&](const auto& pattern) -> OrMisfit<Table> {
            Table table;
            for (Lines lines{text}; lines.next();) {
                table.add_row(lines.number());
                const char* const end = pattern.match(lines.rest(), table);
                if (end == nullptr) {
                    return misfit(
                        lines.number(),
                        "the line does not match the format string. Each record must end a line, "
                        "and payloads with line ends need %S before %s, or `kcat -J`");
                }
                lines.skip_through(end - 1);
            }
            return table;
        });
}

OrMisfit<Table> read_kcat_json(std::string_view text, const Layout& /*layout*/) {
    Table table;
    for (Lines lines{text}; lines.next();) {
        if (!add_json_row(table, lines.text(), lines.number()) ||
            !std::ranges::all_of(
                std::array{"topic", "partition", "offset", "key", "payload"},
                [&](const char* name) { return last_cell(table, name).data() != nullptr; })) {
            return misfit(lines.number(), "no object with topic, partition, offset, key, payload");
        }
    }
    return table;
}

OrMisfit<Table> read_console(std::string_view text, const Layout& layout) {
    constexpr std::array<std::string_view, 7> labels{
        "CreateTime:", "LogAppendTime:", "NO_TIMESTAMP", "Partition:",
        "Offset:",     "Delivery:",      "Epoch:"};
    constexpr std::array<std::string_view, 7> names{
        "timestamp", "timestamp", "timestamp", "partition", "offset", "delivery", "epoch"};
    // Only the first record decides which labels are present: a later payload may look like a
    // label.
    std::vector<std::string_view> cells;
    std::vector<std::string_view> columns;
    auto const label_of = [&](std::string_view& cell) {
        cell = trimmed(cell);
        auto const found =
            std::ranges::find_if(labels, [&](auto label) { return cell.starts_with(label); });
        return static_cast<std::size_t>(found - labels.begin());
    };
    Lines first{text};
    first.next();
    split_line(first.text(), layout.argument, labels.size(), cells);
    for (std::size_t i = 0, next = 0; i + 1 < cells.size(); next = label_of(cells[i++]) + 1) {
        if (label_of(cells[i]) < next || label_of(cells[i]) == labels.size()) {
            break;
        }
        columns.push_back(names[label_of(cells[i])]);
    }
    Table table;
    for (Lines lines{text}; lines.next();) {
        split_line(lines.text(), layout.argument, columns.size() + layout.before + 1, cells);
        table.add_row(lines.number());
        bool fits = !columns.empty() && cells.size() == columns.size() + layout.before + 1;
        for (std::size_t i = 0; fits && i < columns.size(); ++i) {
            std::size_t const label = label_of(cells[i]);
            fits = label < labels.size() && names[label] == columns[i] &&
                   cells[i].find_first_of(" \t,;|") == cells[i].npos &&
                   table.set(columns[i], cells[i].substr(labels[label].size()));
        }
        if (!fits) {
            return misfit(lines.number(), "no labelled cells such as Partition:0 before a payload");
        }
        for (std::size_t i = columns.size(); i < cells.size(); ++i) {
            table.set(i + 1 == cells.size() ? "value" : "", cells[i]);
        }
    }
    return table;
}

OrMisfit<Table> read_verifiable(std::string_view text, const Layout& /*layout*/) {
    constexpr std::array<std::string_view, 13> events{
        "producer_send_success", "producer_send_error", "record_data",        "startup_complete",
        "shutdown_complete",     "tool_data",           "records_consumed",   "offsets_committed",
        "partitions_assigned",   "partitions_revoked",  "shutdown_requested", "partitions_lost",
        "offsets_acknowledged"};
    Table table;
    std::vector<std::string_view> seen;  // by row
    for (Lines lines{text}; lines.next();) {
        if (!lines.text().starts_with('{')) {
            continue;  // a log line of the tool, not an event
        }
        if (!add_json_row(table, lines.text(), lines.number()) ||
            std::ranges::count(events, last_cell(table, "name")) == 0) {
            return misfit(lines.number(), "no event of a verifiable producer or consumer");
        }
        seen.push_back(last_cell(table, "name"));
        if (seen.back().starts_with("producer_send_")) {
            table.set("answer", seen.back() == events[0] ? "ok" : "error");
        }
    }
    auto const has = [&](std::string_view event) { return std::ranges::count(seen, event) > 0; };
    if (seen.empty()) {
        return misfit(1, "no event of a verifiable producer or consumer");
    }
    if (has("records_consumed") && !has("record_data")) {
        return misfit(table.lines.back(), "the consumer names no record: run it with --verbose");
    }
    table.is_unfinished = std::ranges::count(seen, "startup_complete") >
                          std::ranges::count(seen, "shutdown_complete");
    table.erase_rows([&](std::size_t row) {
        return std::ranges::count(std::span{events}.first(3), seen[row]) == 0;
    });
    std::erase_if(table.columns, [](const Column& column) {
        constexpr std::array used{"value", "topic", "partition", "offset", "answer"};
        return std::ranges::count(used, column.name) == 0;
    });
    return table;
}

}  // namespace brokersim::reports::lists
