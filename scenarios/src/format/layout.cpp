// Breaks a tree into lines and sorts its keys in the order of the table of keys.
#include "scenarios/src/format/layout.h"

#include "faults/fault_type.h"
#include "scenarios/src/format/keys.h"
#include "scenarios/src/syntax/comments.h"

#include <fmt/format.h>

#include <algorithm>
#include <string_view>

namespace brokersim {
namespace {

constexpr std::size_t indent_step = 2;

bool is_scalar(const JsonValue& value) {
    return !value.is(JsonValue::Kind::list) && !value.is(JsonValue::Kind::object);
}

class Layout {
public:
    [[nodiscard]] std::string take() { return std::move(text_); }

    /// Writes `value`. after: the number of columns that must stay free on the line behind it.
    void write(const JsonValue& value, std::size_t indent, std::size_t after, bool outermost) {
        std::string line = one_line(value);
        bool const fits =
            column_ + characters(line) + after <= layout_columns && !has_comments_inside(value);
        if (is_scalar(value) || (fits && !outermost)) {
            put(line);
        } else if (value.is(JsonValue::Kind::list)) {
            write_list(value, indent);
        } else {
            write_object(value, indent, outermost);
        }
    }

private:
    void put(std::string_view text) {
        text_ += text;
        column_ += characters(text);
    }

    void new_line(std::size_t indent) {
        text_ += "\n" + std::string(indent, ' ');
        column_ = indent;
    }

    /// Starts a line for `value`, after the lines of its comments.
    void new_line_for(const JsonValue& value, std::size_t indent) {
        new_line(indent);
        for (const std::string& comment : value.comments) {
            put(comment);
            new_line(indent);
        }
    }

    void write_list(const JsonValue& value, std::size_t indent) {
        put("[");
        for (std::size_t i = 0; i < value.items.size(); ++i) {
            new_line_for(value.items[i], indent + indent_step);
            ++lists_;
            write(value.items[i], indent + indent_step, 1, false);
            --lists_;
            put(i + 1 < value.items.size() ? "," : "");
        }
        new_line(indent);
        put("]");
    }

    void write_object(const JsonValue& value, std::size_t indent, bool outermost) {
        put("{");
        bool fresh = true;  // the next member starts a line
        for (std::size_t i = 0; i < value.members.size(); ++i) {
            const JsonMember& member = value.members[i];
            bool const last = i + 1 == value.members.size();
            std::string const line =
                json_quoted(member.key) + ": " + one_line(member.value) + (last ? "" : ",");
            std::size_t const width = characters(line);
            bool const whole = indent + indent_step + width <= layout_columns &&
                               !has_comments_inside(member.value);
            bool const joins = !outermost && !fresh && whole && is_short(member.value) &&
                               member.value.comments.empty() &&
                               column_ + 1 + width <= layout_columns;
            if (joins) {
                put(" ");
                put(line);
                continue;
            }
            new_line_for(member.value, indent + indent_step);
            put(json_quoted(member.key) + ": ");
            write(member.value, indent + indent_step, 1, false);
            put(last ? "" : ",");
            fresh = !whole || !is_short(member.value);
        }
        new_line(indent);
        put("}");
    }

    /// Whether a member may share a line: a scalar always, and any value within an element of a
    /// list.
    [[nodiscard]] bool is_short(const JsonValue& value) const {
        return lists_ > 0 || is_scalar(value);
    }

    std::string text_;
    std::size_t column_ = 0;
    std::size_t lists_ = 0;  // number of enclosing lists
};

/// Returns the place in the table of keys for the value of `key` at `place`, or "".
std::string place_below(std::string_view place, std::string_view key) {
    if (place == "faults.random") {
        return "faults.random.KIND";
    }
    for (std::string_view const shared : {"when", "arm", "args"}) {
        if (key == shared && place != "") {
            return std::string{shared};
        }
    }
    std::string const inner = fmt::format("{}{}{}", place, place.empty() ? "" : ".", key);
    for (std::string const& candidate : {inner, inner + "[]"}) {
        auto const table = key_table();
        if (std::any_of(table.begin(), table.end(),
                        [&](const KeyRow& row) { return row.place == candidate; })) {
            return candidate;
        }
    }
    return inner == "tuning" ? inner : "";
}

/// Unknown keys come last, in their written order.
std::size_t rank_of(std::string_view place, std::string_view key, std::string_view kind) {
    if (place == "args") {
        std::optional<FaultKind> const known = fault_kind_named(kind);
        const ArgumentRow* const row = known ? (*known)->argument(key) : nullptr;
        return row != nullptr ? static_cast<std::size_t>(row - (*known)->args.data()) : SIZE_MAX;
    }
    if (place == "faults.random" && key != "comment") {
        return 0;  // kinds stay in their written order
    }
    std::vector<KeyRow const*> const rows = keys_of(place);
    auto const found =
        std::find_if(rows.begin(), rows.end(), [&](const KeyRow* row) { return row->key == key; });
    return static_cast<std::size_t>(found - rows.begin());
}

/// kind: the kind of the fault that the value belongs to, if any.
void sort_object(JsonValue& value, const std::string& place, bool known,
                 const std::string& kind = {}) {
    if (value.is(JsonValue::Kind::list)) {
        for (JsonValue& item : value.items) {
            sort_object(item, place, known);
        }
        return;
    }
    if (!value.is(JsonValue::Kind::object) || !known) {
        return;
    }
    std::stable_sort(value.members.begin(), value.members.end(),
                     [&](const JsonMember& a, const JsonMember& b) {
                         return rank_of(place, a.key, kind) < rank_of(place, b.key, kind);
                     });
    for (JsonMember& member : value.members) {
        std::string const below = place_below(place, member.key);
        const JsonMember* const does = value.find("do");
        sort_object(member.value, below, !below.empty(),
                    place == "faults.random" ? member.key
                    : does != nullptr        ? does->value.text
                                             : kind);
    }
}

}  // namespace

std::size_t characters(std::string_view text) {
    return static_cast<std::size_t>(std::count_if(text.begin(), text.end(), [](char c) {
        return (static_cast<unsigned char>(c) & 0xc0U) != 0x80U;
    }));
}

std::string one_line(const JsonValue& value) {
    std::string text;
    switch (value.kind) {
        case JsonValue::Kind::null:
            return "null";
        case JsonValue::Kind::boolean:
            return value.boolean ? "true" : "false";
        case JsonValue::Kind::number:
            return value.text;
        case JsonValue::Kind::string:
            return json_quoted(value.text);
        case JsonValue::Kind::list:
            for (const JsonValue& item : value.items) {
                text += (text.empty() ? "" : ", ") + one_line(item);
            }
            return "[" + text + "]";
        case JsonValue::Kind::object:
            break;
    }
    for (const JsonMember& member : value.members) {
        text +=
            (text.empty() ? "" : ", ") + json_quoted(member.key) + ": " + one_line(member.value);
    }
    return "{" + text + "}";
}

std::string lay_out(const JsonValue& value) {
    std::string above;
    for (const std::string& comment : value.comments) {
        above += comment + "\n";
    }
    Layout layout;
    layout.write(value, 0, 0, true);
    return above + layout.take() + "\n";
}

void sort_keys(JsonValue& scenario) {
    sort_object(scenario, "", true);
}

std::string format_scenario(const SourceFile& source) {
    JsonDocument document = read_json(source, 0, true);
    if (!document.root || !document.errors.empty()) {
        return "";
    }
    std::vector<std::string> const behind = attach_comments(source.text, *document.root);
    sort_keys(*document.root);
    std::string text = lay_out(*document.root);
    for (const std::string& comment : behind) {
        text += comment + "\n";
    }
    return text;
}

}  // namespace brokersim
