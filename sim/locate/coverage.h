// Coverage: which basic blocks of the broker ran.
//
// Coverage exists only in builds with BROKERSIM_LOCATE (preset `locate`), where the compiler adds a
// callback to every basic block of broker_core/. The callback has no context argument, so the
// blocks are collected in one table for the whole process.
#pragma once

#include <cstdint>
#include <span>

namespace brokersim {

/// A basic block, numbered from 0 in the order in which the blocks first ran.
using Block = std::uint32_t;

/// Whether this build reports basic blocks.
bool has_coverage();
/// Forgets which blocks ran before.
void begin_coverage();
/// The blocks that ran since begin_coverage(), each once.
std::span<const Block> covered_blocks();
/// The block's address in the executable file, as addr2line expects it.
std::uint64_t address_of(Block block);

}  // namespace brokersim
