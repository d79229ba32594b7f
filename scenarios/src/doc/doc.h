// Explains keys, fault kinds, knobs, words and codes: `scenario doc`.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace brokersim {

/// Explains every meaning of `word`: keys ("acks", "workload.acks", "/workload/acks"), objects
/// ("workload"), kinds of faults, knobs, properties, targets, events, codes, legality rows, traps.
/// Lists several meanings one after the other. nullopt: `word` is unknown.
std::optional<std::string> explain_word(std::string_view word);

/// Lists the documentation entries whose text contains `word`; empty if there is none. For words
/// that have no entry of their own, such as "rolling".
std::string mentions_of(std::string_view word);

/// The known word that is spelled most like `word`.
std::optional<std::string> nearest_topic(std::string_view word);

/// A one-page introduction to the format.
std::string format_guide();

}  // namespace brokersim
