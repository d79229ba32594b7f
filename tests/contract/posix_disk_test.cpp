// Tests of what only a disk of real files does: errors of the system, and the page cache.
#include "tests/contract/bench.h"

#include <algorithm>
#include <csignal>
#include <fcntl.h>
#include <linux/magic.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/vfs.h>
#include <unistd.h>
#include <vector>

using namespace brokersim;
using namespace brokersim::test;

namespace {

/// While it exists, no file of this process may grow beyond this many bytes.
class FileSizeLimit {
public:
    explicit FileSizeLimit(rlim_t bytes) : former_signal_{std::signal(SIGXFSZ, SIG_IGN)} {
        REQUIRE(::getrlimit(RLIMIT_FSIZE, &former_) == 0);
        rlimit lowered = former_;
        lowered.rlim_cur = bytes;
        REQUIRE(::setrlimit(RLIMIT_FSIZE, &lowered) == 0);
    }
    FileSizeLimit(const FileSizeLimit&) = delete;
    FileSizeLimit& operator=(const FileSizeLimit&) = delete;
    ~FileSizeLimit() {
        ::setrlimit(RLIMIT_FSIZE, &former_);
        std::signal(SIGXFSZ, former_signal_);
    }

private:
    rlimit former_{};
    void (*former_signal_)(int);
};

/// How many pages of the file are in the page cache.
std::size_t cached_pages(const std::string& path) {
    int const file = ::open(path.c_str(), O_RDWR | O_CLOEXEC);
    REQUIRE(file >= 0);
    auto const size = static_cast<std::size_t>(std::filesystem::file_size(path));
    void* const map = ::mmap(nullptr, size, PROT_READ, MAP_SHARED, file, 0);
    REQUIRE(map != MAP_FAILED);
    constexpr std::size_t page = 4096;
    std::vector<unsigned char> pages((size + page - 1) / page);
    REQUIRE(::mincore(map, size, pages.data()) == 0);
    ::munmap(map, size);
    ::close(file);
    return static_cast<std::size_t>(
        std::count_if(pages.begin(), pages.end(), [](unsigned char in) { return (in & 1U) != 0; }));
}

}  // namespace

TEST_CASE("posix disk: a missing directory is an error, and private names are hidden",
          "[contract]") {
    auto const missing = broker::posix::PosixDisk::open("no/such/directory");
    REQUIRE_FALSE(missing.has_value());
    CHECK(missing.error().code == broker::ErrorCode::not_found);

    PosixRig rig;
    broker::OpIds ops;
    rig.disk().create(ops.draw(), "a.log");
    CHECK(std::filesystem::exists(rig.path() + "/+1"));
    CHECK(rig.disk().list().empty());
    rig.die();
    CHECK(std::filesystem::is_empty(rig.path()));
}

TEST_CASE("posix disk: a write that the system rejects is an error", "[contract]") {
    Bench<PosixRig> bench;
    FileHandle const file = bench.create("a.log");

    // No file may end behind the largest offset.
    bench.rig.disk().write(bench.ops.draw(), file, std::uint64_t{INT64_MAX} - 1,
                           broker::as_bytes("text"));
    CHECK(bench.rig.complete().outcome == DiskOutcome::io_error);
    bench.rig.disk().truncate(bench.ops.draw(), file, UINT64_MAX);
    CHECK(bench.rig.complete().outcome == DiskOutcome::io_error);

    CHECK(bench.read("a.log").empty());
}

TEST_CASE("posix disk: a failed allocation leaves the file unchanged", "[contract]") {
    Bench<PosixRig> bench;
    FileHandle const file = bench.create("a.log");
    bench.write(file, 0, "0123");

    bench.rig.disk().allocate(bench.ops.draw(), file, std::uint64_t{1} << 60U);  // too much
    DiskOutcome const outcome = bench.rig.complete().outcome;

    CHECK(outcome != DiskOutcome::ok);
    CHECK(bench.read("a.log") == "0123");
}

TEST_CASE("posix disk: a short write is an error, and part of it stays", "[contract]") {
    // No file may grow beyond a limit: the kernel writes up to it, and the rest fails (EFBIG).
    Bench<PosixRig> bench;
    FileHandle const file = bench.create("a.log");
    bench.rig.disk().write(bench.ops.draw(), file, 0, broker::as_bytes("0123"));
    bench.rig.disk().write(bench.ops.draw(), file, 4, broker::as_bytes("4567"));

    std::vector<DiskDone> done;
    {
        FileSizeLimit const limit{6};
        done = {bench.rig.complete(), bench.rig.complete()};
    }

    CHECK(done[0].outcome == DiskOutcome::ok);
    CHECK(done[1].outcome == DiskOutcome::io_error);
    CHECK(done[1].missing == 0);
    CHECK(bench.read("a.log") == "012345");
}

TEST_CASE("posix disk: closed files leave neither descriptors nor space", "[contract]") {
    Bench<PosixRig> bench;
    constexpr std::uint64_t size = 1 << 20;
    constexpr int files = 1'500;  // more than a process may have open, as a rule
    auto const free_bytes = [&] { return std::filesystem::space(bench.rig.path()).free; };
    std::uintmax_t const before = free_bytes();

    for (int i = 0; i < files; ++i) {
        FileHandle const file = bench.create("a.log");
        REQUIRE(file.value() <= 2);
        bench.rig.disk().allocate(bench.ops.draw(), file, size);
        bench.remove("a.log");
        bench.rig.disk().close(file);
    }

    CHECK(free_bytes() + files * size / 2 > before);  // others use the file system, too
    CHECK(bench.list().empty());
}

TEST_CASE("posix disk: after drop_cached() a read has to ask the media", "[contract]") {
    Bench<PosixRig> bench;
    std::string const path = bench.rig.path() + "/a.log";
    struct statfs system{};
    REQUIRE(::statfs(bench.rig.path().c_str(), &system) == 0);
    if (system.f_type == TMPFS_MAGIC) {
        WARN("the temporary folder is in memory and has no media");
        return;
    }
    bench.write(bench.create("a.log"), 0, std::string(std::size_t{64} * 1024, 'x'));
    CHECK(cached_pages(path) == 16);

    bench.rig.disk().drop_cached("a.log");

    CHECK(cached_pages(path) == 0);
}
