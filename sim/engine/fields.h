// Writes an object of the broker to a StateTree, with all its members, private ones too. So a new
// member shows in `replay --state-at` without a line of code.
//
// It follows what an object owns, and no pointer, reference or view. GCC finds the members by
// reflection, so a source that includes this needs brokersim_reflects() in its CMakeLists.txt.
#pragma once

#include "broker_core/base/bytes.h"
#include "broker_core/base/ids.h"
#include "broker_core/base/time.h"
#include "sim/engine/state_tree.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <memory>
#include <optional>
#include <ranges>
#include <source_location>
#include <string>
#include <string_view>
#include <utility>
#include <variant>

#ifndef __clang__
#include <meta>
#endif

namespace brokersim::fields {

using Name = StateTree::Name;

/// Members that never change, that hold nothing between two steps, that only count for metrics,
/// that repeat what another has, or that are written apart.
inline constexpr auto hidden = std::to_array<std::string_view>(
    {"before",      "config_",   "match_scratch_", "metrics",     "decompressor_", "env",
     "env_",        "facts_",    "identity",       "identity_",   "limits_",       "machine_",
     "metrics_",    "node_",     "now_",           "ops_",        "options_",      "output_",
     "partition_",  "probes_",   "raft_",          "random_",     "ready_",        "received_",
     "recoveries_", "replicas_", "seed_",          "substitute_", "tuning_",       "unpacked_"});

/// Whether the members of a T stand among those of its owner, which keeps paths short.
template <class T>
inline constexpr bool is_flat = false;

/// Set while the views in an object are known to be valid, as in a message that was just decoded.
inline thread_local bool follows_views = false;

/// The template argument in the name of a function: "broker::raft::Leader".
consteval std::string_view argument_in(std::string_view function) {
    function.remove_prefix(function.find("= ") + 2);
    return function.substr(0, function.find_first_of(";]"));
}
template <class T>
consteval std::string_view type_name() {
    return argument_in(std::source_location::current().function_name());
}
template <auto value>
consteval std::string_view value_name() {
    return argument_in(std::source_location::current().function_name());
}
constexpr std::string_view unqualified(std::string_view name) {
    return name.substr(name.rfind(':') + 1);
}

/// Containers that are long, packed, or partly in a file. They show only their size.
consteval bool is_paged(std::string_view type) {
    type = unqualified(type.substr(0, type.find('<')));
    return type == "PagedList" || type == "PackedRows" || type == "EntryHeads" ||
           type == "BlockQueue";
}

template <class Enum>
std::string enumerator_text(std::uint64_t raw) {
    constexpr std::size_t count = sizeof(Enum) == 1 ? 32 : 128;
    static constexpr auto names = []<std::size_t... value>(std::index_sequence<value...>) {
        return std::array{value_name<static_cast<Enum>(value)>()...};
    }(std::make_index_sequence<count>{});
    // A value without a name appears as a cast.
    return raw < count && !names[raw].starts_with('(')
               ? std::string{unqualified(names[raw])}
               : std::to_string(static_cast<std::int64_t>(raw));
}

inline std::string time_text(std::uint64_t raw) {
    auto const time = static_cast<std::int64_t>(raw);
    return time == INT64_MAX ? "never"
           : time == 0       ? "0"
           : time < INT64_MIN / 4
               ? "long_ago"
               : fmt::format("{}{}.{:06}s", time < 0 ? "-" : "", std::abs(time / 1'000'000'000),
                             std::abs(time / 1'000 % 1'000'000));
}

template <class T>
void write(StateTree& out, const Name& name, const T& value);

#ifdef __clang__
/// Takes the calls that __builtin_dump_struct would make to printf. It tells them apart by their
/// number of arguments, and descends into aggregates by itself.
struct MemberWriter {
    void operator()(std::string_view format, const char* /*indent or type*/ = nullptr) {
        if (format.contains('}')) {
            if (!opened.empty() && opened.back() == Opened::group) {
                out.close();
            }
            opened.resize(opened.empty() ? 0 : opened.size() - 1);
        }
    }
    void operator()(const char* /*format*/, const char* /*indent*/, const char* /*base*/) {
        opened.push_back(Opened::base);
    }
    void operator()(const char* /*format*/, const char* /*indent*/, std::string_view type,
                    const char* name) {
        opened.push_back(!shows(name)              ? Opened::hidden
                         : type.contains("array<") ? Opened::array
                                                   : Opened::group);
        aggregate = name;
        if (opened.back() == Opened::group) {
            out.open(name);
        }
    }
    template <class T>
    void operator()(std::string_view format, const char* /*indent*/, std::string_view type,
                    const char* name, T value) {
        if (type.ends_with('&') || !shows(name)) {
            return;
        }
        name = !opened.empty() && opened.back() == Opened::array ? aggregate : name;
        if constexpr (!std::is_pointer_v<T>) {
            write(out, name, value);
        } else if constexpr (requires { sizeof(*value); }) {
            if (format.contains('*')) {  // the address of the member, and not a pointer in it
                write(out, name, *value);
            }
        }
    }
    [[nodiscard]] bool shows(std::string_view name) const {
        return !std::ranges::contains(hidden, name) &&
               !std::ranges::contains(opened, Opened::hidden);
    }

    enum class Opened : std::uint8_t { group, base, array, hidden };
    StateTree& out;
    std::vector<Opened> opened = {};
    const char* aggregate = nullptr;
};

template <class T>
void write_members(StateTree& out, const T& object) {
    MemberWriter writer{out};
    __builtin_dump_struct(&object, writer);
}
#else
// clang-format off
template <class T>
void write_members(StateTree& out, const T& object) {
    namespace meta = std::meta;
    template for (constexpr meta::info member : std::define_static_array(
                      meta::nonstatic_data_members_of(^^T, meta::access_context::unchecked()))) {
        if constexpr (!meta::is_reference_type(meta::type_of(member)) &&
                      !std::ranges::contains(hidden, meta::identifier_of(member))) {
            write(out, meta::identifier_of(member).data(), object.[:member:]);
        }
    }
}
// clang-format on
#endif

/// A value as text, such as the key of a map.
template <class T>
std::string text_of(const T& value) {
    if constexpr (std::convertible_to<T, std::string_view>) {
        return std::string{value};
    } else if constexpr (std::integral<T>) {
        return std::to_string(value);
    } else if constexpr (requires { typename T::rep; }) {
        return (std::same_as<T, broker::BrokerId> ? "n" : "") + std::to_string(value.value());
    } else if constexpr (requires { value.topic, value.partition; }) {
        return fmt::format("{}/{}", value.topic, value.partition);
    } else {
        StateTree tree;
        tree.set_line("", [&] { write(tree, "", value); });
        std::string_view line = tree.root().children.front()->value;
        std::size_t const brackets = line.starts_with("[{") ? 2 : 1;
        return std::string{line.substr(brackets, line.size() - 2 * brackets)};
    }
}

/// An element with an identity is a group of fields; any other is part of a line.
template <class T>
std::string identity_of(const T& element)
    requires requires { element.member.id; } || requires { element.id.size(); }
{
    if constexpr (requires { element.member.id; }) {
        return text_of(element.member.id);
    } else {
        return text_of(element.id);
    }
}

template <class Range>
void write_range(StateTree& out, const Name& name, const Range& range) {
    using Element = std::ranges::range_value_t<Range>;
    constexpr bool is_map = requires { typename Range::mapped_type; };
    constexpr bool is_keyed = is_map || requires(const Element& one) { identity_of(one); };
    // The first elements are the next to leave a queue, and the last are the newest.
    constexpr std::size_t ends = is_keyed ? 50 : sizeof(Element) > 128 ? 1 : 3;
    auto const size = static_cast<std::size_t>(std::ranges::distance(range));
    auto const write_elements = [&] {
        auto at = std::ranges::begin(range);
        for (std::size_t place = 0; place < size; ++place, ++at) {
            if (place == ends && size > 2 * ends + 1 && !follows_views) {
                out.set_number("not_shown", size - 2 * ends);
                std::advance(at, size - 2 * ends);
                place = size - ends;
            }
            if constexpr (is_map) {
                write(out, Name{text_of(at->first)}, at->second);
            } else if constexpr (is_keyed) {
                write(out, Name{identity_of(*at)}, *at);
            } else if constexpr (requires { at->partitions.begin()->index, at->name; }) {
                for (const auto& partition : at->partitions) {  // of a request or response
                    write(out, Name{fmt::format("{}/{}", at->name, partition.index)}, partition);
                }
            } else {
                write<Element>(out, "", *at);
            }
        }
    };
    if (size > 0 && is_keyed) {
        out.open(name);
        write_elements();
        out.close();
    } else if (size > 0) {
        out.set_line(name, std::cref(write_elements));
    }
}

template <class T>
void write_number(StateTree& out, const Name& name, T number) {
    if constexpr (std::is_signed_v<T>) {
        out.set(name, static_cast<std::uint64_t>(number),
                [](std::uint64_t raw) { return std::to_string(static_cast<std::int64_t>(raw)); });
    } else {
        out.set_number(name, number);
    }
}

template <class T>
void write(StateTree& out, const Name& name, const T& value) {
    if constexpr (std::same_as<T, bool>) {
        out.set_flag(name, value);
    } else if constexpr (std::integral<T>) {
        write_number(out, name, value);
    } else if constexpr (std::is_enum_v<T>) {
        out.set(name, static_cast<std::uint64_t>(value), &enumerator_text<T>);
    } else if constexpr (std::same_as<T, broker::Time> || std::same_as<T, broker::Duration>) {
        out.set(name, static_cast<std::uint64_t>(value.nanoseconds()), &time_text);
    } else if constexpr (std::same_as<T, broker::BrokerId>) {
        out.set(name, value.value(),
                [](std::uint64_t id) { return id == 0 ? "none" : fmt::format("n{}", id); });
    } else if constexpr (std::same_as<T, broker::DiskUuid> || std::same_as<T, broker::ClusterId>) {
        out.set(name, value.value(),
                [](std::uint64_t id) { return fmt::format("0x{:04x}", id & 0xffffU); });
    } else if constexpr (requires { typename T::rep; }) {
        write_number(out, name, value.value());
    } else if constexpr (std::same_as<T, std::string>) {
        out.set(name, value);
    } else if constexpr (std::same_as<T, std::string_view>) {
        out.set(name, follows_views ? value : "");
    } else if constexpr (std::convertible_to<const T&, broker::ByteSpan>) {
        if (std::size_t const size = broker::ByteSpan{value}.size(); size > 0) {
            out.set(name, size, [](std::uint64_t bytes) { return fmt::format("{}B", bytes); });
        }
    } else if constexpr (
        requires { value.has_value(), *value; } ||
        requires { value.get_deleter(), sizeof(*value); }) {
        if (value) {
            write(out, name, *value);
        }
    } else if constexpr (requires { value.valueless_by_exception(); }) {
        out.open(name);
        std::visit(
            [&]<class Held>(const Held& held) {
                constexpr std::string_view type = unqualified(type_name<Held>());
                out.set("is", type);
                if constexpr (type_name<Held>().starts_with("broker::")) {
                    write_members(out, held);
                } else {
                    write(out, "value", held);
                }
            },
            value);
        out.close();
    } else if constexpr (requires { value.first, value.second; }) {
        out.open(name);
        write(out, "first", value.first);
        write(out, "second", value.second);
        out.close();
    } else if constexpr (is_paged(type_name<T>())) {
        out.set(name, value.size(),
                [](std::uint64_t size) { return fmt::format("[{} items]", size); });
    } else if constexpr (std::ranges::forward_range<const T> && type_name<T>().contains('<')) {
        if constexpr (!std::ranges::view<T>) {
            write_range(out, name, value);
        }
    } else if constexpr (is_flat<T>) {
        write_members(out, value);
    } else if constexpr (std::is_class_v<T> && type_name<T>().starts_with("broker::")) {
        constexpr std::string_view type = type_name<T>().substr(sizeof "broker:");
        out.open(name, std::is_aggregate_v<T> ? "" : type);  // plain data has no code to look at
        write_members(out, value);
        out.close();
    }
}

}  // namespace brokersim::fields
