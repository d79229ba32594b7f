// Writes the messages of a run as lists, in each format that `check --csv` names.
#pragma once

#include "reports/finding.h"

#include <fmt/format.h>

#include <cstdint>
#include <string>
#include <vector>

namespace brokersim::reports::lists {

struct Written {
    std::string value;
    std::int64_t partition = 0;
    std::int64_t offset = 0;  // -1: the send timed out

    [[nodiscard]] std::string answer() const { return offset < 0 ? "timeout" : "ok"; }
};

inline std::string csv_cell(const std::string& text, char separator) {
    if (text.find_first_of(std::string{'"', '\n', separator}) == text.npos) {
        return text;
    }
    std::string cell = "\"";
    for (char const c : text) {
        cell.append(c == '"' ? 2 : 1, c);
    }
    return cell + '"';
}

inline std::string python_bytes(const std::string& text) {
    std::string literal = "b'";
    for (char const c : text) {
        literal += c == '\'' || c == '\\' ? std::string{'\\', c}
                   : c < ' ' || c > '~'   ? fmt::format("\\x{:02x}", static_cast<unsigned char>(c))
                                          : std::string{c};
    }
    return literal + '\'';
}

/// row: a format string with the fields value, csv, tsv, json, bytes, size, p, o and answer.
struct ListWriter {
    std::string_view format;   // as --sent-format names it
    std::string_view columns;  // as --sent-columns names them; empty: the list does
    std::string_view heading;
    std::string_view row;
    bool describes_itself = false;

    [[nodiscard]] bool has_answers() const { return row.find("{answer}") != row.npos; }
    [[nodiscard]] bool takes_line_ends() const {
        return row.find("{value}") == row.npos || row.find("{size}") != row.npos;
    }
    [[nodiscard]] std::string write(const std::vector<Written>& messages) const {
        std::string text{heading};
        for (const Written& one : messages) {
            text += fmt::format(fmt::runtime(row), fmt::arg("value", one.value),
                                fmt::arg("csv", csv_cell(one.value, ',')),
                                fmt::arg("tsv", csv_cell(one.value, '\t')),
                                fmt::arg("json", json_quoted(one.value)),
                                fmt::arg("bytes", python_bytes(one.value)),
                                fmt::arg("size", one.value.size()), fmt::arg("p", one.partition),
                                fmt::arg("o", one.offset), fmt::arg("answer", one.answer()));
            text += '\n';
        }
        return text;
    }
};

inline const std::vector<ListWriter> sent_writers{
    {"lines", "", "", "{value}", true},
    {"counted:lines", "", "", "      1 {value}"},
    {"csv:,", "", "value,partition,offset,answer\n", "{csv},{p},{o},{answer}", true},
    {"csv:,", "value,answer", "", "{csv},{answer}"},
    {"tsv", "", "answer\tmessage\n", "{answer}\t{tsv}", true},
    {"split:|", "value,partition,offset,answer", "", "{value}|{p}|{o}|{answer}"},
    {"split: ", "value,answer", "", "{value} {answer}"},
    {"json", "", "", R"({{"value":{json},"offset":{o},"partition":{p},"status":"{answer}"}})"},
    {"json", "value:order,answer:fate", "", R"({{"order":{json},"fate":"{answer}"}})"},
    {"python", "value,partition,offset,answer", "", "({bytes}, {p}, {o}, '{answer}')"},
    {"logfmt", "", "", "12:00:01 INFO value={json} partition={p} offset={o} result={answer}"},
    {R"(regex:(?P<answer>\w+) at (?P<offset>-?\d+) of (?P<partition>\d+): (?P<value>.*))", "", "",
     "12:00:01 the broker said {answer} at {o} of {p}: {value}"},
    {"pairs:value", "", "", "result={answer} value={value}"},
    {"table", "", " message | answer\n---------+--------\n", " {value} | {answer}"},
    {"verifiable", "", "",
     R"({{"timestamp":1,"name":"producer_send_success","key":null,"value":{json},"offset":{o},)"
     R"("topic":"t","partition":{p}}})",
     true}};

inline const std::vector<ListWriter> received_writers{
    {"lines", "", "", "{value}", true},
    {"counted:lines", "", "", "      1 {value}"},
    {"csv:,", "", "partition,offset,value\n", "{p},{o},{csv}", true},
    {"tsv", "partition,offset,value", "", "{p}\t{o}\t{value}"},
    {"kcat:%p %o %s\\n", "", "", "{p} {o} {value}", true},
    {"kcat:%t [%p] at %o: %s (%T)\\n", "", "", "t [{p}] at {o}: {value} (1799000000000)"},
    {"kcat:Size: %S\\nValue: %s\\nPlace: %p/%o\\n--\\n", "", "",
     "Size: {size}\nValue: {value}\nPlace: {p}/{o}\n--"},
    {"kcat-json", "", "",
     R"({{"topic":"t","partition":{p},"offset":{o},"ts":1,"key":null,"payload":{json}}})", true},
    {"console", "", "", "CreateTime:1799000000000\tPartition:{p}\tOffset:{o}\t{value}", true},
    {"console", "partition,offset,-,value", "", "Partition:{p}\tOffset:{o}\tnull\t{value}"},
    {"verifiable", "", "",
     R"({{"timestamp":1,"name":"record_data","key":null,"value":{json},"topic":"t",)"
     R"("partition":{p},"offset":{o}}})",
     true},
    {"python", "", "", "ConsumerRecord(topic='t', partition={p}, offset={o}, value={bytes})"},
    {"quoted:split: ", "partition,offset,value", "", "{p} {o} {bytes}"},
    {"pairs:value", "", "", "partition={p} offset={o} value={value}"},
    {"table", "", "+---+\n| partition | offset | value |\n+---+\n", "| {p} | {o} | {value} |"},
    {"words:;", "offset,-,partition,value", "", "{o};host;{p};{value}"}};

}  // namespace brokersim::reports::lists
