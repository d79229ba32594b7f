// The sections of the key table, in their order. Only key_table() joins them.
#pragma once

#include "scenarios/src/format/keys.h"

#include <span>

namespace brokersim {

std::span<const KeyRow> setup_keys();
std::span<const KeyRow> fault_keys();
std::span<const KeyRow> run_keys();

}  // namespace brokersim
