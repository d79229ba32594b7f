// The files and names that a real disk syncs, and their order.
#include "broker_core/posix/posix_disk.h"

#include "broker_core/posix/make_directory.h"
#include "broker_core/server/blocking_disk.h"

#include <catch2/catch.hpp>

#include <algorithm>
#include <dlfcn.h>
#include <filesystem>
#include <fstream>
#include <string>
#include <unistd.h>
#include <vector>

namespace {

/// The files and directories that this process has synced, in order.
std::vector<std::string> synced;

}  // namespace

/// Takes the place of the C library's function, and calls it.
extern "C" int fsync(int descriptor) {
    using Function = int (*)(int);
    static auto const real = reinterpret_cast<Function>(::dlsym(RTLD_NEXT, "fsync"));
    synced.push_back(
        std::filesystem::read_symlink("/proc/self/fd/" + std::to_string(descriptor)).string());
    return real(descriptor);
}

extern "C" int fdatasync(int descriptor) {
    return fsync(descriptor);
}

namespace broker::posix {
namespace {

class Folder {
public:
    Folder() {
        std::string name = std::filesystem::temp_directory_path() / "brokerd-file-XXXXXX";
        REQUIRE(::mkdtemp(name.data()) != nullptr);
        path = std::filesystem::canonical(name);
    }
    Folder(const Folder&) = delete;
    Folder& operator=(const Folder&) = delete;
    ~Folder() { std::filesystem::remove_all(path); }

    std::filesystem::path path;
};

}  // namespace

TEST_CASE("posix: the name of a new data directory is synced in its parent", "[posix]") {
    Folder const folder;
    std::string const root = folder.path.string();
    auto const syncs_of = [](const std::string& path) {
        synced.clear();
        REQUIRE(make_directory(path).has_value());
        std::vector<std::string> distinct = synced;
        distinct.erase(std::unique(distinct.begin(), distinct.end()), distinct.end());
        return distinct;
    };
    CHECK(syncs_of(root + "/data") == std::vector{root});
    CHECK(syncs_of(root + "/data") == std::vector{root});  // its maker may not have come to it
    CHECK(syncs_of(root + "/other/") == std::vector{root});
    CHECK(syncs_of(root + "/a/b") == std::vector{root, root + "/a"});
    std::ofstream{folder.path / "file"} << "no directory";
    CHECK_FALSE(make_directory(root + "/file/data").has_value());
}

TEST_CASE("posix: a replaced file is synced before its name, and the name in the end", "[posix]") {
    Folder const folder;
    Result<std::unique_ptr<PosixDisk>> const disk = PosixDisk::open(folder.path);
    REQUIRE(disk.has_value());
    for (const char* const content : {"one", "three"}) {
        synced.clear();
        server::BlockingDisk files{**disk, (*disk)->queue()};
        REQUIRE(files.replace("label", as_bytes(content)).has_value());
        REQUIRE(synced.size() == 2);
        CHECK(synced.front().find("label.tmp") != std::string::npos);
        CHECK(synced.back() == folder.path.string());
        Result<Bytes> const read = (*disk)->read_all("label");
        REQUIRE(read.has_value());
        CHECK(std::ranges::equal(*read, as_bytes(content)));
    }
    CHECK((*disk)->list() == std::vector<std::string>{"label"});
}

}  // namespace broker::posix
