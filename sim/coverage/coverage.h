// Coverage: which basic blocks of the broker ran, and roughly how often.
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

/// A block has run for the 1st, 4th, 16th, ... time: 4 to the power of `level`.
struct BlockLevel {
    Block block = 0;
    std::uint32_t level = 0;
};
inline constexpr std::uint32_t block_levels = 8;

/// Whether this program reports basic blocks.
bool has_coverage();
/// Forgets which blocks ran before.
void begin_coverage();
/// The blocks that ran since begin_coverage(), each once.
std::span<const Block> covered_blocks();
/// The levels that blocks have reached since begin_coverage(), in the order of time.
std::span<const BlockLevel> reached_levels();
/// How often the block ran since begin_coverage().
std::uint32_t count_of(Block block);
/// Replaces the block's callback by a no-op, so that it is never reported again. The callbacks of a
/// few hot blocks would otherwise double the time of a run. Does nothing where the system forbids
/// changing code.
void silence(Block block);
/// The block's address in the executable file, as addr2line expects it.
std::uint64_t address_of(Block block);
/// The addresses of all blocks, ascending, whether they ran or not. Empty on processors other than
/// x86-64 and AArch64.
std::vector<std::uint64_t> all_block_addresses();

}  // namespace brokersim
