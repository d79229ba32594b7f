// Random histories as text: wild ones, and legal ones of a small broker that can then be mutated.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace brokersim::tests {

/// Up to twelve ops over two keys, few values and offsets below 6, so that everything collides.
/// Lines are well-formed, but two ops may send one message.
std::string wild_history(std::uint64_t seed);

/// The same with up to forty ops, most of them calls of transactions and of one group.
std::string wild_transactions(std::uint64_t seed);
/// Transactions that read each other's messages at random.
std::string entangled_transactions(std::uint64_t seed);

/// The bugs that the model of a transaction coordinator can have.
enum class TransactionBug : std::uint8_t {
    none,
    shows_aborted,
    shows_open,
    loses_committed,
    tears,
    never_fences,
    keeps_aborted_offsets,
    drops_offsets,
};
/// Producers and a read-process-write loop that crash and come back as zombies, with late markers,
/// lost answers, and readers of both isolation levels. Without a bug it is legal.
std::string transactional_history(std::uint64_t seed, TransactionBug bug = TransactionBug::none);

/// A history that a correct broker and correct recorders could leave: retries, unknown fates,
/// losses of acks=1, control entries, retention, late responses. The judge must find no anomaly.
std::string legal_history(std::uint64_t seed);

/// The same with `count` small changes: numbers shifted, ops dropped, duplicated or swapped.
std::string mutated(const std::string& history, std::uint64_t seed, int count);

}  // namespace brokersim::tests
