// Readers of what `kcat -J` and the tools of Apache Kafka print.
#include "reports/import/formats.h"

#include <algorithm>
#include <array>
#include <map>

namespace brokersim::reports::lists {
namespace {

std::string_view last_cell(const Table& table, std::string_view name) {
    auto const column = std::ranges::find(table.columns, name, &Column::name);
    return column == table.columns.end() ? std::string_view{} : column->cells.back();
}

/// Follows the output of kafka-dump-log, as DumpLogSegments of Apache Kafka prints it.
class LogDump {
public:
    OrMisfit<Table> read(std::string_view text) {
        static const Pattern file{R"(Dumping (?:.*[/\\])?([^/\\]+)-(\d+)[/\\][^/\\]+)"};
        static const Pattern batch{R"(producerId: (-?\d+).* isTransactional: (\w+))"};
        static const Pattern damage{"isvalid: false$|^Found \\d+ invalid bytes"};
        for (Lines lines{text}; lines.next();) {
            std::string_view const line = lines.text();
            if (line.starts_with("| offset: ")) {
                if (const char* const wrong = add_record(lines)) {
                    return misfit(lines.number(), wrong);
                }
            } else if (damage.is_in(line)) {
                return misfit(lines.number(), "the segment is damaged; dump another replica");
            } else if (line.starts_with("baseOffset: ")) {
                RE2::PartialMatch(line, batch, &producer_, &is_transactional_);
            } else if (line.starts_with("Dumping ") &&
                       !RE2::FullMatch(line, file, &topic_, &partition_)) {
                topic_ = partition_ = "";
            }
        }
        table_.is_unfinished = !open_.empty();
        return ends_.empty() && !is_transactional_.empty() ? misfit(0, lacks_payloads)
                                                           : OrMisfit<Table>{std::move(table_)};
    }

private:
    using Place = std::pair<std::string_view, std::string_view>;  // topic and partition
    static constexpr const char* lacks_payloads = "run kafka-dump-log with --print-data-log";

    /// Returns what is wrong, or nullptr.
    const char* add_record(Lines& lines) {
        static const Pattern head{
            R"(\| offset: (\d+) \S+ -?\d+ key[sS]ize: (-?\d+) value[sS]ize: (-?\d+) )"
            R"(sequence: -?\d+ headerKeys: \[.*?\]( key: | payload:| endTxnMarker: | \w|\n|$))"};
        re2::StringPiece rest{lines.rest()};
        re2::StringPiece next;
        std::int64_t offset = 0;
        std::int64_t key_bytes = 0;
        std::int64_t bytes = 0;
        if (!RE2::Consume(&rest, head, &offset, &key_bytes, &bytes, &next)) {
            return "no record of message format 2";
        }
        Place const place{topic_, partition_};
        if (offset <= std::exchange(ends_.try_emplace(place, -1).first->second, offset)) {
            return "the offsets go back: dump one replica, with its segments in order";
        }
        if (next == " endTxnMarker: ") {
            auto const ended = open_.extract({place, producer_});
            for (std::size_t const row : ended ? ended.mapped() : std::vector<std::size_t>{}) {
                table_.columns.back().cells[row] = rest.starts_with("ABORT") ? "aborted" : "ok";
            }
        }
        if (next.size() == 2 || next == " endTxnMarker: ") {
            return nullptr;  // a control record
        }
        std::string_view payload{rest};
        if (next == " key: " && bytes >= 0) {  // a key may have line ends, too
            std::size_t const at = payload.find(" payload:", static_cast<std::size_t>(key_bytes));
            payload.remove_prefix(at == payload.npos ? payload.size() : at + 9);
        } else if (next != " payload:" && bytes >= 0) {
            return lacks_payloads;
        }
        // The tool has decoded the payload, which may have changed its size.
        std::size_t const end = static_cast<std::size_t>(std::max<std::int64_t>(bytes, -1) + 1);
        bool const has_its_size =
            end >= payload.size() ? end == payload.size() : payload[end] == '\n';
        payload = bytes < 0 ? payload.substr(0, 0)
                            : payload.substr(0, has_its_size ? end : payload.find('\n'));
        if (is_transactional_ == "true") {
            open_[{place, producer_}].push_back(table_.lines.size());
        }
        table_.add_row(lines.number());
        table_.set("topic", topic_);
        table_.set("partition", partition_);
        table_.set("offset", table_.keep(std::to_string(offset)));
        table_.set("value", payload);
        table_.set("answer", is_transactional_ == "true" ? "pending" : "ok");
        lines.skip_through(payload.end() - 1);
        return nullptr;
    }

    Table table_;
    re2::StringPiece topic_;
    re2::StringPiece partition_;
    std::int64_t producer_ = -1;  // of the batch
    re2::StringPiece is_transactional_;
    std::map<Place, std::int64_t> ends_;  // the last offset
    /// The rows of each producer's open transaction.
    std::map<std::pair<Place, std::int64_t>, std::vector<std::size_t>> open_;
};

}  // namespace

OrMisfit<Table> read_dump_log(std::string_view text, const Layout& /*layout*/) {
    return LogDump{}.read(text);
}

OrMisfit<Table> read_kcat_json(std::string_view text, const Layout& /*layout*/) {
    Table table;
    for (Lines lines{text}; lines.next();) {
        if (!add_record(table, trimmed(lines.text()), lines.number()) ||
            !std::ranges::all_of(
                std::array{"topic", "partition", "offset", "key", "payload"},
                [&](const char* name) { return last_cell(table, name).data() != nullptr; })) {
            return misfit(lines.number(), "no object with topic, partition, offset, key, payload");
        }
    }
    return table;
}

OrMisfit<Table> read_verifiable(std::string_view text, const Layout& /*layout*/) {
    Table table;
    std::map<std::string, std::size_t> seen;  // by event
    for (Lines lines{text}; lines.next();) {
        Table event;
        if (!lines.text().starts_with('{')) {
            continue;  // a log line of the tool
        }
        if (!add_record(event, trimmed(lines.text()), 0) || last_cell(event, "name").empty()) {
            return misfit(lines.number(), "no event of a verifiable producer or consumer");
        }
        std::string const name{last_cell(event, "name")};
        ++seen[name];
        if (name.starts_with("producer_send_") || name == "record_data") {
            table.add_row(lines.number());
            for (const char* const field : {"topic", "partition", "offset", "value"}) {
                table.set(field, table.keep(last_cell(event, field)));
            }
            if (name != "record_data") {
                table.set("answer", name == "producer_send_success" ? "ok" : "error");
            }
        }
    }
    table.is_unfinished = seen["startup_complete"] > seen["shutdown_complete"];
    return seen["records_consumed"] > 0 && seen["record_data"] == 0
               ? misfit(0, "the consumer names no record: run it with --verbose")
               : OrMisfit<Table>{std::move(table)};
}

}  // namespace brokersim::reports::lists
