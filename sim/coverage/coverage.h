// Coverage: which basic blocks of the broker ran.
//
// It exists only in brokersim-search and in the preset `locate`, where the compiler adds a callback
// to every basic block of broker_core/. The callback has no context argument, so the blocks are
// collected in one table for the whole process.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

namespace brokersim {

/// A basic block, numbered from 0 in the order in which the blocks first ran.
using Block = std::uint32_t;

/// Whether this program reports basic blocks.
bool has_coverage();
/// Forgets which blocks ran before.
void begin_coverage();
/// The blocks that ran since begin_coverage(), each once.
std::span<const Block> covered_blocks();
/// The addresses of covered_blocks(). It replaces their callbacks by no-ops, which would otherwise
/// double the time of a run, so it reports none again, unless the system forbids changing code.
std::vector<std::uint64_t> take_new_blocks();
/// The block's address in the executable file, as addr2line expects it.
std::uint64_t address_of(Block block);
/// The addresses of all blocks, ascending, whether they ran or not. Empty on processors other than
/// x86-64 and AArch64.
std::vector<std::uint64_t> all_block_addresses();

}  // namespace brokersim
