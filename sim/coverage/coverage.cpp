// Implements the compiler's coverage callback, and the table that it fills.
#include "sim/coverage/coverage.h"

#include <cstdlib>
#include <cstring>
#include <link.h>
#include <string_view>
#include <sys/mman.h>
#include <unistd.h>

// NOLINTBEGIN(bugprone-reserved-identifier, readability-identifier-naming)
extern "C" {
// The linker sets these two symbols to the start and the end of the program's code.
extern const char __executable_start[];
extern const char etext[];
void __sanitizer_cov_trace_pc();
}
// NOLINTEND(bugprone-reserved-identifier, readability-identifier-naming)

namespace brokersim {
namespace {

// A lower bound on the distance in bytes between the return addresses of two calls.
constexpr std::uintptr_t return_distance = 4;

/// The callback uses no container, because a container's functions may be instrumented themselves.
/// Each array has room for a block at every place; only the pages in use take memory.
struct Table {
    // By place: the return address, counted from the start of the code, over return_distance.
    bool* has_run = nullptr;   // since begin_coverage()
    Block* numbers = nullptr;  // the block's number plus 1; 0: it never ran
    // By block.
    std::uintptr_t* offsets = nullptr;
    Block known = 0;
    // Since begin_coverage().
    Block* covered = nullptr;
    std::size_t covered_count = 0;
};
Table table;  // NOLINT(cppcoreguidelines-avoid-non-const-global-variables)

std::uintptr_t begin_of_code() {
    return reinterpret_cast<std::uintptr_t>(__executable_start);
}

std::uintptr_t size_of_code() {
    return reinterpret_cast<std::uintptr_t>(etext) - begin_of_code();
}

template <class Item>
void allocate(Item*& array, std::size_t count) {
    array = static_cast<Item*>(std::calloc(count, sizeof(Item)));  // NOLINT(*-no-malloc)
    if (array == nullptr) {
        std::abort();
    }
}

[[gnu::noinline]] void note_first_run(std::uintptr_t offset) {
    table.has_run[offset / return_distance] = true;
    Block& number = table.numbers[offset / return_distance];
    if (number == 0) {
        table.offsets[table.known] = offset;
        number = ++table.known;
    }
    table.covered[table.covered_count++] = number - 1;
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

/// The last byte of the call that returns to this offset in the code.
std::uint64_t address_before(std::uintptr_t offset) {
    static std::uintptr_t const begin = begin_of_code() - load_offset();
    return begin + offset - 1;
}

// The machine code of a call, and of an instruction of the same length that does nothing.
#if defined(__x86_64__)
constexpr std::string_view no_op{"\x0f\x1f\x44\x00\x00", 5};

bool is_call(const char* code, std::int64_t distance) {
    std::int32_t operand = 0;
    std::memcpy(&operand, code + 1, sizeof operand);
    return *code == '\xe8' && operand == distance - std::ssize(no_op);
}
#elif defined(__aarch64__)
constexpr std::string_view no_op{"\x1f\x20\x03\xd5", 4};

bool is_call(const char* code, std::int64_t distance) {
    std::uint32_t word = 0;
    std::memcpy(&word, code, sizeof word);
    return distance % 4 == 0 && word == (0x94000000 | (distance / 4 & 0x03ffffff));
}
#else
constexpr std::string_view no_op;

bool is_call(const char* /*code*/, std::int64_t /*distance*/) {
    return false;
}
#endif

/// Whether the instruction that ends at this offset in the code calls the callback.
bool ends_callback_call(std::uintptr_t offset) {
    std::uintptr_t const begin = offset - no_op.size();
    auto const callback = reinterpret_cast<std::uintptr_t>(&__sanitizer_cov_trace_pc);
    return is_call(__executable_start + begin,
                   static_cast<std::int64_t>(callback - (begin_of_code() + begin)));
}

void silence(Block block) {
    std::uintptr_t const end = table.offsets[block];
    if (!ends_callback_call(end)) {
        return;
    }
    char* const code = const_cast<char*>(__executable_start);  // NOLINT(*-const-cast)
    std::uintptr_t const begin = end - no_op.size();
    std::uintptr_t const page = begin - begin % static_cast<std::uintptr_t>(getpagesize());
    if (mprotect(code + page, end - page, PROT_READ | PROT_WRITE | PROT_EXEC) == 0) {
        no_op.copy(code + begin, no_op.size());
        __builtin___clear_cache(code + begin, code + end);
        mprotect(code + page, end - page, PROT_READ | PROT_EXEC);
    }
}

}  // namespace

bool has_coverage() {
#ifdef BROKERSIM_COVERAGE
    return true;
#else
    return false;
#endif
}

void begin_coverage() {
    if (table.has_run == nullptr) {
        std::size_t const places = size_of_code() / return_distance + 1;
        allocate(table.numbers, places);
        allocate(table.offsets, places);
        allocate(table.covered, places);
        allocate(table.has_run, places);
    }
    for (std::size_t i = 0; i < table.covered_count; ++i) {
        table.has_run[table.offsets[table.covered[i]] / return_distance] = false;
    }
    table.covered_count = 0;
}

std::span<const Block> covered_blocks() {
    return {table.covered, table.covered_count};
}

std::vector<std::uint64_t> take_new_blocks() {
    std::vector<std::uint64_t> addresses;
    for (Block const block : covered_blocks()) {
        addresses.push_back(address_of(block));
        silence(block);
    }
    return addresses;
}

std::uint64_t address_of(Block block) {
    return address_before(table.offsets[block]);
}

std::vector<std::uint64_t> all_block_addresses() {
    std::vector<std::uint64_t> addresses;
    for (std::uintptr_t offset = no_op.size(); offset <= size_of_code(); ++offset) {
        if (ends_callback_call(offset)) {
            addresses.push_back(address_before(offset));
        }
    }
    return addresses;
}

}  // namespace brokersim

void __sanitizer_cov_trace_pc() {
    using brokersim::table;
    if (table.has_run != nullptr) [[likely]] {
        std::uintptr_t const offset =
            reinterpret_cast<std::uintptr_t>(__builtin_return_address(0)) -
            brokersim::begin_of_code();
        if (!table.has_run[offset / brokersim::return_distance]) [[unlikely]] {
            brokersim::note_first_run(offset);
        }
    }
}
