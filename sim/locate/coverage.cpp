// Implements the compiler's coverage callback, and the table that it fills.
#include "sim/locate/coverage.h"

#include <link.h>
#include <vector>

#ifdef BROKERSIM_LOCATE

// NOLINTBEGIN(bugprone-reserved-identifier, readability-identifier-naming)
extern "C" {
// The linker sets these two symbols to the start and the end of the program's code.
extern const char __executable_start;
extern const char etext;
void __sanitizer_cov_trace_pc();
}
// NOLINTEND(bugprone-reserved-identifier, readability-identifier-naming)

namespace brokersim {
namespace {

// A lower bound on the distance in bytes between the return addresses of two calls.
constexpr std::uintptr_t return_distance = 4;

/// The arrays are sized once and never grow: container functions may themselves be instrumented,
/// and would re-enter the callback.
struct Table {
    std::vector<Block> numbers;             // by address / return_distance; 0: it never ran
    std::vector<std::uintptr_t> addresses;  // each block's address, by its number (from 1)
    std::vector<std::uint32_t> rounds;      // by number: the last round in which the block ran
    std::vector<Block> covered;  // the blocks that ran since begin_coverage(), which starts a round
    Block known = 0;
    std::uint32_t round = 0;
    std::size_t count = 0;
    bool ready = false;
};
Table table;  // NOLINT(cppcoreguidelines-avoid-non-const-global-variables)

std::uintptr_t begin_of_code() {
    return reinterpret_cast<std::uintptr_t>(&__executable_start);
}

void note(std::uintptr_t address) {
    Block& number = table.numbers.data()[(address - begin_of_code()) / return_distance];
    if (number == 0) {
        number = ++table.known;
        table.addresses.data()[number] = address;
    }
    if (table.rounds.data()[number] != table.round) {
        table.rounds.data()[number] = table.round;
        table.covered.data()[table.count] = number - 1;
        ++table.count;
    }
}

/// The offset at which the executable was loaded (ASLR).
std::uintptr_t load_offset() {
    std::uintptr_t offset = 0;
    dl_iterate_phdr(
        [](dl_phdr_info* info, std::size_t, void* into) {
            *static_cast<std::uintptr_t*>(into) = info->dlpi_addr;
            return 1;  // stop at the first loaded object, which is the program itself
        },
        &offset);
    return offset;
}

}  // namespace

bool has_coverage() {
    return true;
}

void begin_coverage() {
    if (!table.ready) {
        std::size_t const most =
            (reinterpret_cast<std::uintptr_t>(&etext) - begin_of_code()) / return_distance + 2;
        table.numbers.resize(most);
        table.addresses.resize(most);
        table.rounds.resize(most);
        table.covered.resize(most);
        table.ready = true;
    }
    ++table.round;
    table.count = 0;
}

std::span<const Block> covered_blocks() {
    return {table.covered.data(), table.count};
}

std::uint64_t address_of(Block block) {
    // The return address is just after the call, so subtract one to get an address inside the
    // block.
    return table.addresses[block + 1] - load_offset() - 1;
}

}  // namespace brokersim

void __sanitizer_cov_trace_pc() {
    if (brokersim::table.ready) {
        brokersim::note(reinterpret_cast<std::uintptr_t>(__builtin_return_address(0)));
    }
}

#else

namespace brokersim {

bool has_coverage() {
    return false;
}
void begin_coverage() {}
std::span<const Block> covered_blocks() {
    return {};
}
std::uint64_t address_of(Block /*block*/) {
    return 0;
}

}  // namespace brokersim

#endif
