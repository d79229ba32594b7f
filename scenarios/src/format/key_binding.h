// Key: a row of the key table together with the fields that hold the key's value.
//
// One row documents, reads, writes and draws a key:
//
//     key<&WorkloadSpec::linger, &ProducerConfig::linger>("linger", duration, "how long ...")
//         .range(0, 10 * second).or_else("0s")
//
// The first field is in the Scenario. Its type selects how the key is read and written, and an
// absent key leaves it at its initial value. The second field, if any, is in the RunConfig: a run
// draws a Distribution into a number there, and copies any other value. A key with more structure
// names functions of its own with `read_by` and `written_by`.
#pragma once

#include "faults/fault_type.h"
#include "scenarios/src/format/object_reader.h"
#include "scenarios/src/format/scenario.h"

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

namespace brokersim::key_tables {

/// resolved: the complete file. hashed: the text from which the hash of a scenario is computed.
enum class Form : std::uint8_t { resolved, hashed };

/// When the writer leaves a key out, although its field has a value.
enum class Omit : std::uint8_t {
    never,
    from_hash,   // the key does not affect a run
    if_default,  // in both forms: for a new key, which must not change the hashes of old files
};

/// The stage in which a run draws a key. It changes no value, only the order in reports.
enum class Pass : std::uint8_t { early, usual, per_producer };

/// The part of a Key that does not depend on the type of its object.
struct KeyOptions : KeyRow {
    Omit omit = Omit::never;
    bool last = false;  // written after the other keys of its object
    Pass pass = Pass::usual;
    /// DrawnField::path, if this key of a fault or step may give a distribution.
    std::string_view path;
    /// Identifies (by its type_tag) the part of the RunConfig that receives the drawn value.
    const void* config_type = nullptr;
};

template <class Type>
inline constexpr char type_tag = 0;

/// An object that is being read, with the context that its keys need.
struct Reading : ObjectReader {
    const std::vector<TopicSpec>* topics = nullptr;  // the topics read so far
    std::vector<DrawnField>* drawn = nullptr;  // receives the distributions of a fault or step
    const FaultType* rules = nullptr;          // the kind of the enclosing fault, if known
    const KeyOptions* row = nullptr;           // the current key

    [[nodiscard]] std::string_view key() const { return row->key; }
    [[nodiscard]] Reading inner(ObjectReader reader) const {
        return {std::move(reader), topics, drawn, rules};
    }
};

/// The context in which a key is written.
struct Writing {
    Form form = Form::resolved;
    const Scenario* scenario = nullptr;  // nullptr for a single fault
    std::span<const DrawnField> drawn;   // the distributions of the enclosing fault or step
    const KeyOptions* row = nullptr;     // the current key
};

/// Draws the values of one object for one run.
class Drawer {
public:
    virtual std::int64_t draw(const Distribution& from) = 0;

protected:
    ~Drawer() = default;
};

/// One key of a scenario file, with its reader and writer. Spec: the struct that holds its object.
template <class Spec>
struct Key : KeyOptions {
    using Read = void (*)(Reading&, Spec&);
    /// Returns the key's value as JSON, or "" to omit the key.
    using Write = std::string (*)(const Writing&, const Spec&);
    using Condition = bool (*)(const Writing&, const Spec&);

    Read read = nullptr;  // parses the key; also called if the key is absent
    Read check = nullptr;
    Write write = nullptr;
    Condition written = nullptr;
    void (*draw)(Drawer&, const Spec&, void* config) = nullptr;

    // clang-format off
    constexpr Key& range(std::int64_t from, std::int64_t to) { low = from; high = to; return *this;}
    constexpr Key& of(std::string_view allowed) { words = allowed; return *this; }
    constexpr Key& or_else(std::string_view value) { fallback = value; return *this; }
    constexpr Key& needed() { required = true; return *this; }
    constexpr Key& read_by(Read function) { read = function; return *this; }
    constexpr Key& checked_by(Read function) { check = function; return *this; }
    constexpr Key& written_by(Write function) { write = function; return *this; }
    constexpr Key& written_if(Condition function) { written = function; return *this; }
    constexpr Key& written_last() { last = true; return *this; }
    constexpr Key& omitted(Omit when) { omit = when; return *this; }
    constexpr Key& drawn(Pass when) {
        pass = when; is_per_client = when == Pass::per_producer; return *this;
    }
    /// Allows a distribution for a number of a fault or step; each use draws from it.
    constexpr Key& drawn_as(std::string_view at) { path = at; distribution = true; return *this; }
    // clang-format on
};

/// The keys of one object of a scenario file. Every object also accepts "comment".
template <class Spec>
struct Table {
    std::string_view place;
    std::span<const Key<Spec>> keys;
    /// Checks constraints between keys, after all of them were read.
    void (*finish)(Reading&, Spec&) = nullptr;
};

// Reading and writing a field, by its type. A missing or wrong value leaves the field unchanged.

/// Returns the value of the current key as a number. For a distribution, returns its smallest value
/// and adds the distribution to `in.drawn`.
std::optional<std::int64_t> read_number(Reading& in);
void read_field(Reading& in, Distribution& field);
void read_field(Reading& in, std::optional<Distribution>& field);
void read_field(Reading& in, std::string& field);
void read_field(Reading& in, std::vector<std::string>& field);
void read_field(Reading& in, std::optional<Target>& field);
template <class Number>
void read_field(Reading& in, Number& field) {
    if (std::optional<std::int64_t> const number = read_number(in)) {
        field = from_number<Number>(*number);
    }
}
template <class Number>
void read_field(Reading& in, std::optional<Number>& field) {
    if (std::optional<std::int64_t> const number = read_number(in)) {
        field = from_number<Number>(*number);
    }
}

/// Writes the distribution of the current key if `out.drawn` has one, otherwise `number`.
std::string write_number(const Writing& out, std::int64_t number);
std::string write_field(const Writing& out, const Distribution& field);
std::string write_field(const Writing& out, const std::string& field);
std::string write_field(const Writing& out, const std::vector<std::string>& field);
std::string write_field(const Writing& out, const Target& field);
template <class Number>
std::string write_field(const Writing& out, const Number& field) {
    return write_number(out, to_number(field));
}
template <class Value>
std::string write_field(const Writing& out, const std::optional<Value>& field) {
    return field ? write_field(out, *field) : "";
}

template <class From, class To>
void draw_field(Drawer& drawer, const From& from, To& to) {
    if constexpr (std::is_assignable_v<To&, From>) {
        to = from;
    } else if constexpr (std::is_same_v<From, Distribution>) {
        to = from_number<To>(drawer.draw(from));
    } else if (from) {
        draw_field(drawer, *from, to);
    }
}

// Reading and writing an object, by its table.

/// Item: the type of the object, which is Spec or a struct derived from Spec.
template <class Spec, class Item>
void read_object(Reading in, const Table<Spec>& table, Item& item) {
    if constexpr (requires { item.drawn; }) {
        in.drawn = &item.drawn;
    }
    for (const Key<Spec>& row : table.keys) {
        in.row = &row;
        for (auto const step : {row.read, row.check}) {
            if (step != nullptr) {
                step(in, item);
            }
        }
    }
    if (table.finish != nullptr) {
        table.finish(in, item);
    }
}

/// Reads the object at `name`; an absent one is read as empty.
template <class Spec>
void read_inner(Reading& in, std::string_view name, const Table<Spec>& table, Spec& spec) {
    read_object(in.inner(in.object(name, table.place)), table, spec);
}

/// Appends `"key": json` for the current key, unless `json` is empty or the row omits it.
void add_member(std::vector<std::string>& members, const Writing& out, const std::string& json);
std::string as_object(const std::vector<std::string>& members);
/// Write a JSON list on one line, or with one item per line. Both return "" for an empty list.
std::string as_list(const std::vector<std::string>& items);
std::string as_lines(const std::vector<std::string>& items);

template <class Spec>
void write_key(std::vector<std::string>& members, Writing out, const Key<Spec>& row,
               const Spec& spec) {
    out.row = &row;
    if (row.write != nullptr && (row.written == nullptr || row.written(out, spec))) {
        add_member(members, out, row.write(out, spec));
    }
}

template <class Spec, class Item>
std::vector<std::string> write_members(Writing out, const Table<Spec>& table, const Item& item) {
    if constexpr (requires { item.drawn; }) {
        out.drawn = item.drawn;
    }
    std::vector<std::string> members;
    for (bool const last : {false, true}) {
        for (const Key<Spec>& row : table.keys) {
            if (row.last == last) {
                write_key<Spec>(members, out, row, item);
            }
        }
    }
    return members;
}

// Functions that build the rows of a key table.

template <class Owner, class Field>
Owner owner_of(Field Owner::*);
template <auto member>
using OwnerOf = decltype(owner_of(member));

/// A key that is bound to no struct field: it is ignored unless the caller adds a reader and
/// writer.
template <class Spec>
constexpr Key<Spec> key(std::string_view name, ValueType type, std::string_view meaning) {
    return {{{.key = name, .type = type, .text = meaning}}};
}

/// A key whose value is the field `member`. It allows a distribution if the field can hold one.
template <auto member, class Spec = OwnerOf<member>>
constexpr Key<Spec> key(std::string_view name, ValueType type, std::string_view meaning) {
    Key<Spec> row = key<Spec>(name, type, meaning);
    row.distribution = requires(Spec& spec) { spec.*member = Distribution{}; };
    row.read = [](Reading& in, Spec& spec) { read_field(in, spec.*member); };
    row.write = [](const Writing& out, const Spec& spec) { return write_field(out, spec.*member); };
    return row;
}

/// A key that each run also draws or copies into the field `config` of a part of its RunConfig.
template <auto member, auto config, class Spec = OwnerOf<member>>
constexpr Key<Spec> key(std::string_view name, ValueType type, std::string_view meaning) {
    Key<Spec> row = key<member>(name, type, meaning);
    row.config_type = &type_tag<OwnerOf<config>>;
    row.draw = [](Drawer& drawer, const Spec& spec, void* to) {
        draw_field(drawer, spec.*member, static_cast<OwnerOf<config>*>(to)->*config);
    };
    return row;
}

/// An object whose keys are fields of the struct `member`.
template <auto member, const auto& table, class Spec = OwnerOf<member>>
constexpr Key<Spec> section(std::string_view name, std::string_view meaning) {
    Key<Spec> row = key<Spec>(name, ValueType::object, meaning);
    row.read = [](Reading& in, Spec& spec) { read_inner(in, in.key(), table, spec.*member); };
    row.write = [](const Writing& out, const Spec& spec) {
        return as_object(write_members(out, table, spec.*member));
    };
    return row;
}

/// An object whose keys are fields of the same struct as the keys around it.
template <class Spec, const Table<Spec>& table>
constexpr Key<Spec> group(std::string_view name, std::string_view meaning) {
    Key<Spec> row = key<Spec>(name, ValueType::object, meaning);
    row.read = [](Reading& in, Spec& spec) { read_inner(in, in.key(), table, spec); };
    row.write = [](const Writing& out, const Spec& spec) {
        return as_object(write_members(out, table, spec));
    };
    return row;
}

/// A list of objects, held in the vector `member`. layout: as_list or as_lines.
template <auto member, const auto& table, auto layout, class Spec = OwnerOf<member>>
constexpr Key<Spec> objects(std::string_view name, std::string_view meaning) {
    Key<Spec> row = key<Spec>(name, ValueType::list, meaning);
    row.read = [](Reading& in, Spec& spec) {
        auto& items = spec.*member;
        if (in.has(in.key())) {
            items.clear();
        }
        for (const JsonValue* value : in.list(in.key())) {
            std::string const at = pointer_to(in.pointer(in.key()), items.size());
            typename std::remove_reference_t<decltype(items)>::value_type item;
            read_object(in.inner({in.findings(), value, at, table.place}), table, item);
            items.push_back(std::move(item));
        }
    };
    row.write = [](const Writing& out, const Spec& spec) {
        std::vector<std::string> items;
        for (const auto& item : spec.*member) {
            items.push_back(as_object(write_members(out, table, item)));
        }
        return layout(items);
    };
    return row;
}

}  // namespace brokersim::key_tables
