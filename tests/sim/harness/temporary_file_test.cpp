// TemporaryFile: it returns what was appended, leaves nothing behind, and refuses instead of
// failing.
#include "sim/harness/temporary_file.h"

#include <catch2/catch.hpp>

#include <cstdlib>
#include <sys/resource.h>

namespace brokersim {

TEST_CASE("temporary file: it returns what was appended, and has no name", "[sim]") {
    std::string folder = std::filesystem::temp_directory_path() / "spill-XXXXXX";
    REQUIRE(::mkdtemp(folder.data()) != nullptr);
    TemporaryFile file{folder};
    std::optional<std::uint64_t> const first = file.append(broker::as_bytes("abcd"));
    std::error_code is_not_empty;
    CHECK(std::filesystem::remove(folder, is_not_empty));
    if (!first && std::filesystem::space(std::filesystem::temp_directory_path()).available <
                      2 * TemporaryFile::free_bytes_min) {
        WARN("the disk is too full for a temporary file");
        return;
    }
    REQUIRE(first == 0U);
    REQUIRE(file.append(broker::as_bytes("efg")) == 4U);

    std::string read(3, ' ');
    file.read(3, std::as_writable_bytes(std::span{read}));
    CHECK(read == "def");
}

TEST_CASE("temporary file: it refuses bytes if its folder is missing", "[sim]") {
    CHECK_FALSE(TemporaryFile{"/dev/null/missing"}.append(broker::as_bytes("a")));
}

TEST_CASE("temporary file: it stays below the limit on file sizes, whose signal kills", "[sim]") {
    rlimit before{};
    REQUIRE(::getrlimit(RLIMIT_FSIZE, &before) == 0);
    rlimit const low{0, before.rlim_max};
    REQUIRE(::setrlimit(RLIMIT_FSIZE, &low) == 0);
    bool const took = TemporaryFile{}.append(broker::as_bytes("a")).has_value();
    REQUIRE(::setrlimit(RLIMIT_FSIZE, &before) == 0);
    CHECK_FALSE(took);
}

}  // namespace brokersim
