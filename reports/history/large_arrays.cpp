// Advice to Linux. Many systems give transparent huge pages only on request.
#include "reports/history/large_arrays.h"

#include <memory>
#include <sys/mman.h>
#include <unistd.h>

#ifdef __GLIBC__
#include <malloc.h>
#endif

namespace brokersim::reports {

void prefer_huge_pages(void* block, std::size_t size_bytes) {
    constexpr std::size_t huge_page_bytes = std::size_t{2} << 20U;
    if (size_bytes >= 2 * huge_page_bytes) {
        std::align(huge_page_bytes, huge_page_bytes, block, size_bytes);
        ::madvise(block, size_bytes - size_bytes % huge_page_bytes, MADV_HUGEPAGE);
    }
}

void release_pages(void* block, std::size_t size_bytes) {
    auto const page_bytes = static_cast<std::size_t>(::sysconf(_SC_PAGESIZE));
    if (std::align(page_bytes, page_bytes, block, size_bytes) != nullptr) {
        ::madvise(block, size_bytes - size_bytes % page_bytes, MADV_DONTNEED);
    }
}

void release_free_heap() {
#ifdef __GLIBC__
    ::malloc_trim(0);
#endif
}

}  // namespace brokersim::reports
