// Reads and writes the fields of keys, by their type.
#include "scenarios/src/format/key_binding.h"

#include "scenarios/src/format/targets.h"

#include <fmt/format.h>

namespace brokersim::key_tables {

std::optional<std::int64_t> read_number(Reading& in) {
    if (in.row->path.empty()) {
        return in.number(*in.row);
    }
    std::optional<Distribution> value = in.distribution(*in.row);
    if (!value) {
        return std::nullopt;
    }
    std::int64_t const smallest = value->smallest();
    if (value->kind() != Distribution::Kind::fixed) {
        in.drawn->push_back({std::string{in.row->path}, *in.row, std::move(*value)});
    }
    return smallest;
}

void read_field(Reading& in, Distribution& field) {
    field = in.distribution(*in.row).value_or(field);
}

void read_field(Reading& in, std::optional<Distribution>& field) {
    field = in.distribution(*in.row);
}

void read_field(Reading& in, std::string& field) {
    field = in.text(in.key()).value_or(field);
}

void read_field(Reading& in, std::vector<std::string>& field) {
    field = in.texts(in.key());
}

void read_field(Reading& in, std::optional<Target>& field) {
    if (const JsonValue* const value = in.value_of(in.key())) {
        field = read_target(in.findings(), *value, in.pointer(in.key()), *in.topics);
    }
}

std::string write_number(const Writing& out, std::int64_t number) {
    for (const DrawnField& one : out.drawn) {
        if (one.path == out.row->path) {
            return write_field(out, one.value);
        }
    }
    return write_scalar(*out.row, number);
}

std::string write_field(const Writing& out, const Distribution& field) {
    auto const one = [&out](std::int64_t number) { return write_scalar(*out.row, number); };
    switch (field.kind()) {
        case Distribution::Kind::fixed:
            break;
        case Distribution::Kind::uniform:
            return fmt::format(R"({{"uniform": [{}, {}]}})", one(field.low()), one(field.high()));
        case Distribution::Kind::log_uniform:
            return fmt::format(R"({{"log_uniform": [{}, {}]}})", one(field.low()),
                               one(field.high()));
        case Distribution::Kind::exponential:
            return fmt::format(R"({{"exponential": {{"mean": {}, "max": {}}}}})", one(field.low()),
                               one(field.high()));
        case Distribution::Kind::choice: {
            std::vector<std::string> values;
            for (std::int64_t const number : field.values()) {
                values.push_back(one(number));
            }
            return field.weights().empty()
                       ? fmt::format(R"({{"{}": {}}})", field.is_in_turn() ? "in_turn" : "choice",
                                     as_list(values))
                       : fmt::format(R"({{"choice": {}, "weights": [{}]}})", as_list(values),
                                     fmt::join(field.weights(), ", "));
        }
    }
    return one(field.low());
}

std::string write_field(const Writing& out, const std::string& field) {
    return field.empty() && !out.row->required ? "" : json_quoted(field);
}

std::string write_field(const Writing& /*out*/, const std::vector<std::string>& field) {
    std::vector<std::string> items;
    for (const std::string& text : field) {
        items.push_back(json_quoted(text));
    }
    return as_list(items);
}

std::string write_field(const Writing& /*out*/, const Target& field) {
    return write_target(field);
}

void add_member(std::vector<std::string>& members, const Writing& out, const std::string& json) {
    const KeyOptions& row = *out.row;
    bool const hashed = out.form == Form::hashed;
    if (json.empty() || (row.omit == Omit::from_hash && hashed) ||
        (row.omit == Omit::if_default &&
         (json == row.fallback || json == json_quoted(row.fallback)))) {
        return;
    }
    members.push_back(json_quoted(row.key) + ": " + json);
}

std::string as_object(const std::vector<std::string>& members) {
    return fmt::format("{{{}}}", fmt::join(members, ", "));
}

std::string as_list(const std::vector<std::string>& items) {
    return items.empty() ? "" : fmt::format("[{}]", fmt::join(items, ", "));
}

std::string as_lines(const std::vector<std::string>& items) {
    return items.empty() ? "" : fmt::format("[\n    {}]", fmt::join(items, ",\n    "));
}

}  // namespace brokersim::key_tables
