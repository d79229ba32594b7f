// The vocabulary of brokersim-history/1, which its reader and its writer share.
#pragma once

#include "reports/history.h"

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>
#include <variant>

namespace brokersim::reports {

/// The word for each value of an enumeration, in the order of the values.
template <class Enum>
inline constexpr auto words_for = nullptr;
template <>
inline constexpr std::array<std::string_view, 4> words_for<OpType>{"invoke", "ok", "fail", "info"};
template <>
inline constexpr std::array<std::string_view, 3> words_for<Acks>{"0", "1", "all"};
template <>
inline constexpr std::array<std::string_view, 4> words_for<Disk>{"kept", "lost", "wiped",
                                                                 "damaged"};
template <>
inline constexpr std::array<std::string_view, 2> words_for<DurableEnd>{"flushed", "leo"};
template <>
inline constexpr auto words_for<DurabilityMode> = durability_words;
/// An op's `f`. An ignored op stores its own, and a failed drain differs only in its `type`.
template <>
inline constexpr auto words_for<OpKind> = std::to_array<std::string_view>({"send",
                                                                           "poll",
                                                                           "assign",
                                                                           "subscribe",
                                                                           "drain",
                                                                           "crash",
                                                                           "restart",
                                                                           "leader",
                                                                           "partition",
                                                                           "heal",
                                                                           "hw",
                                                                           "leo",
                                                                           "replica",
                                                                           "budget_exceeded",
                                                                           "deleted",
                                                                           "end",
                                                                           "",
                                                                           "drain",
                                                                           "join",
                                                                           "leave",
                                                                           "handle",
                                                                           "commit",
                                                                           "committed",
                                                                           "reset",
                                                                           "delete_group",
                                                                           "init_transactions",
                                                                           "begin_transaction",
                                                                           "commit_transaction",
                                                                           "abort_transaction"});
/// The `f` of a commit that is part of a transaction.
inline constexpr std::string_view send_offsets_word = "send_offsets";

enum class Isolation : std::uint8_t { read_committed, read_uncommitted };
template <>
inline constexpr std::array<std::string_view, 2> words_for<Isolation>{"read_committed",
                                                                      "read_uncommitted"};

template <class Enum>
constexpr std::string_view word_for(Enum value) {
    return words_for<Enum>[std::to_underlying(value)];
}
static_assert(word_for(OpKind::abort_transaction) == "abort_transaction");

/// The kind with that `f`; `ignored` if there is none.
constexpr OpKind op_kind_named(std::string_view f) {
    const auto& words = words_for<OpKind>;
    auto const found = std::ranges::find(words, f);
    return found == words.end() ? OpKind::ignored : static_cast<OpKind>(found - words.begin());
}

/// Whether GroupOp describes ops of this kind.
constexpr bool is_group_kind(OpKind kind) {
    return kind == OpKind::assign || kind == OpKind::subscribe ||
           (kind >= OpKind::join && kind <= OpKind::delete_group);
}

constexpr bool is_transaction_kind(OpKind kind) {
    return kind >= OpKind::init_transactions;
}

/// A key of the header's `config` that has a default.
struct ConfigKey {
    std::string_view name;
    std::variant<bool Config::*, std::int64_t Config::*, DurableEnd Config::*,
                 DurabilityMode Config::*>
        member;
    std::int64_t low = 0;  // the bounds of a number
    std::int64_t high = 1'000'000'000;
};
inline constexpr auto optional_config_keys = std::to_array<ConfigKey>({
    {"max_in_flight", &Config::max_in_flight, 1},
    {"contiguous", &Config::contiguous},
    {"realtime", &Config::realtime},
    {"required_acks", &Config::required_acks},
    {"durable", &Config::durable},
    {"durability", &Config::durability},
    {"network_dup", &Config::network_dup},
    {"retention", &Config::retention},
    {"reader_stops_at", &Config::reader_stops_at},
    {"compacted", &Config::compacted},
    {"leaders_recorded", &Config::leaders_recorded},
    {"offsets_retention_ms", &Config::offsets_retention_ms, 0, 3'153'600'000'000},  // a century
    {"transactional", &Config::transactional},
});

inline constexpr std::array unknown_words{
    std::pair{"retries", &Unknown::retries}, std::pair{"rebalances", &Unknown::rebalances},
    std::pair{"control", &Unknown::control}, std::pair{"commits", &Unknown::commits}};
inline constexpr std::array header_labels{
    std::pair{"name", &Header::name}, std::pair{"seed", &Header::seed},
    std::pair{"scenario", &Header::scenario}, std::pair{"recorder", &Header::recorder}};

}  // namespace brokersim::reports
