// Tests of the file that keeps space for a full disk.
#include "broker_core/posix/posix_reserve_file.h"
#include "broker_core/server/space_reserve.h"

#include <catch2/catch.hpp>

#include <cstdlib>
#include <fcntl.h>
#include <filesystem>
#include <string>
#include <unistd.h>

namespace broker::posix {

TEST_CASE("space reserve: the first release covers an allocation, and later ones are small") {
    constexpr std::uint64_t kib = 1024;
    std::string folder = std::filesystem::temp_directory_path() / "space-reserve-XXXXXX";
    REQUIRE(::mkdtemp(folder.data()) != nullptr);
    int const directory = ::open(folder.c_str(), O_DIRECTORY | O_CLOEXEC);
    PosixReserveFile file{directory};
    server::SpaceReserve reserve{file};
    reserve.keep(ReserveSize{.bytes = 2000 * kib});
    auto const released_by = [&](unsigned attempt) {
        std::uint64_t const before = std::filesystem::file_size(folder + "/reserve");
        CHECK(reserve.release_for({server::SpaceDemand::Kind::allocate, true, 900 * kib}, attempt));
        return before - std::filesystem::file_size(folder + "/reserve");
    };

    CHECK(released_by(0) == 916 * kib);
    CHECK(released_by(1) == 32 * kib);
    ::close(directory);
    std::filesystem::remove_all(folder);
}

}  // namespace broker::posix
