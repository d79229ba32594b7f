// TemporaryFile: it returns what was stored, leaves nothing behind, and refuses instead of
// failing.
#include "sim/harness/temporary_file.h"

#include <catch2/catch.hpp>

#include <cstdlib>
#include <sys/resource.h>

namespace brokersim {

TEST_CASE("temporary file: it returns what was stored, and has no name", "[sim]") {
    std::string folder = std::filesystem::temp_directory_path() / "spill-XXXXXX";
    REQUIRE(::mkdtemp(folder.data()) != nullptr);
    auto const file = std::make_shared<TemporaryFile>(folder);
    auto const first = file->store(broker::as_bytes("abcd"));
    std::error_code is_not_empty;
    CHECK(std::filesystem::remove(folder, is_not_empty));
    if (!first && std::filesystem::space(std::filesystem::temp_directory_path()).available <
                      2 * TemporaryFile::free_bytes_min) {
        WARN("the disk is too full for a temporary file");
        return;
    }
    REQUIRE(first);
    auto const second = file->store(broker::as_bytes("efg"));
    REQUIRE(second);

    std::string read(3, ' ');
    first->read(1, std::as_writable_bytes(std::span{read}));
    CHECK(read == "bcd");
    second->read(0, std::as_writable_bytes(std::span{read}));
    CHECK(read == "efg");
}

TEST_CASE("temporary file: it refuses bytes if its folder is missing", "[sim]") {
    CHECK_FALSE(std::make_shared<TemporaryFile>("/dev/null/missing")->store(broker::as_bytes("a")));
}

TEST_CASE("temporary file: it stays below the limit on file sizes, whose signal kills", "[sim]") {
    rlimit before{};
    REQUIRE(::getrlimit(RLIMIT_FSIZE, &before) == 0);
    rlimit const low{0, before.rlim_max};
    REQUIRE(::setrlimit(RLIMIT_FSIZE, &low) == 0);
    bool const took = TemporaryFile::make()->store(broker::as_bytes("a")) != nullptr;
    REQUIRE(::setrlimit(RLIMIT_FSIZE, &before) == 0);
    CHECK_FALSE(took);
}

}  // namespace brokersim
