// The simulated disk is no stronger than the real one: whatever real files hold after a process was
// killed is an image that the death of a process may leave on the simulated disk.
#include "tests/contract/rigs.h"

#include <catch2/catch.hpp>

#include <atomic>
#include <csignal>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

using namespace brokersim;
using namespace brokersim::test;

namespace {

constexpr std::size_t large_bytes = 1024 * 1024;  // long enough to be killed in the middle

/// Asks a disk for the same operations each time; `complete` does the next one.
class Script {
public:
    Script(broker::Disk& disk, broker::OpIds& ops) : disk_{disk}, ops_{ops} {}

    /// Submits the operations of one round; each round has the same.
    void submit(int round) {
        std::string const name = round % 2 == 0 ? "a.log" : "b.log";
        FileHandle const file = disk_.create(ops_.draw(), name + ".new");
        disk_.write(ops_.draw(), file, 1000, Bytes(large_bytes, static_cast<std::byte>(round + 1)));
        disk_.truncate(ops_.draw(), file, 1000 + large_bytes / 2);
        disk_.rename(ops_.draw(), name + ".new", name);
        disk_.write(ops_.draw(), file, 0, Bytes(large_bytes, static_cast<std::byte>(round + 101)));
        if (round % 3 == 2) {
            disk_.remove(ops_.draw(), "a.log");
        }
    }

private:
    broker::Disk& disk_;
    broker::OpIds& ops_;
};

constexpr int rounds = 6;

/// Memory that parent and child share, for one number.
class SharedCounter {
public:
    SharedCounter() {
        void* const memory = ::mmap(nullptr, sizeof(std::atomic<std::uint64_t>),
                                    PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
        REQUIRE(memory != MAP_FAILED);
        counter_ = new (memory) std::atomic<std::uint64_t>{0};
    }
    SharedCounter(const SharedCounter&) = delete;
    SharedCounter& operator=(const SharedCounter&) = delete;
    ~SharedCounter() { ::munmap(counter_, sizeof *counter_); }
    std::atomic<std::uint64_t>& operator*() { return *counter_; }

private:
    std::atomic<std::uint64_t>* counter_;
};

/// The child process: performs the script, counts the completed operations, and waits for its end.
[[noreturn]] void live(const std::string& folder, std::atomic<std::uint64_t>& completed) {
    auto opened = broker::posix::PosixDisk::open(folder);
    if (!opened) {
        ::_exit(1);
    }
    broker::OpIds ops;
    Script script{**opened, ops};
    for (int round = 0; round < rounds; ++round) {
        script.submit(round);
        while ((*opened)->queue().pending() > 0) {
            (*opened)->queue().wait();
            completed.fetch_add(1);
        }
    }
    for (;;) {
        ::pause();
    }
}

/// Submits the same operations to the simulated disk, up to the given number of completions.
void shadow(ManualDisk& manual, std::uint64_t completions) {
    broker::OpIds ops;
    Script script{manual.disk, ops};
    for (int round = 0; round < rounds; ++round) {
        script.submit(round);
        for (; manual.pending() > 0; manual.complete_at(0)) {
            if (completions-- == 0) {
                return;
            }
        }
    }
}

/// Whether the death of the process after these completions may leave the files.
bool may_leave(std::uint64_t completions, const std::map<std::string, Bytes>& files) {
    for (std::uint32_t progress = 0, ways = 1; progress < ways; ++progress) {
        ManualDisk manual{1};
        shadow(manual, completions);
        // The real disk works in the order of submission, so only the first operation has begun.
        bool is_first = true;
        manual.disk.crash_process([&](const DiskOperation&, std::uint32_t count) {
            ways = is_first ? count : ways;
            return std::exchange(is_first, false) ? progress : 0;
        });
        if (contents_of(manual.disk) == files) {
            return true;
        }
    }
    return false;
}

}  // namespace

TEST_CASE("contract: the simulated disk can leave everything that a killed process leaves in files",
          "[contract]") {
    for (std::uint32_t attempt = 0; attempt < 60; ++attempt) {
        TemporaryFolder const folder;
        SharedCounter counter;
        pid_t const child = ::fork();
        REQUIRE(child >= 0);
        if (child == 0) {
            live(folder.path(), *counter);
        }
        // Two deaths after each number of completions: a machine's speed decides only how much of
        // the next operation happens.
        std::uint64_t const wanted = attempt / 2;
        for (int waits = 0; *counter < wanted && waits < 100'000; ++waits) {
            ::usleep(100);
        }
        ::usleep(attempt * 397 % 1'000);
        ::kill(child, SIGKILL);
        int status = 0;
        REQUIRE(::waitpid(child, &status, 0) == child);
        REQUIRE(WIFSIGNALED(status));

        std::uint64_t const completed = *counter;
        REQUIRE(completed >= wanted);
        auto opened = broker::posix::PosixDisk::open(folder.path());
        REQUIRE(opened.has_value());
        std::map<std::string, Bytes> const files = contents_of(**opened);

        INFO("killed after " << completed << " completions");
        for (const auto& [name, content] : files) {
            UNSCOPED_INFO(name << " has " << content.size() << " bytes");
        }
        // It may have died before it opened the disk; then nothing was submitted.
        REQUIRE(may_leave(completed, files));
    }
}

TEST_CASE("contract: an image that no process death can leave is detected", "[contract]") {
    constexpr std::uint64_t completed = 3;  // created, written, truncated; not renamed

    std::map<std::string, Bytes> files;
    files["a.log.new"] = Bytes(10, std::byte{1});
    CHECK_FALSE(may_leave(completed, files));
    files.clear();
    files["b.log"] = Bytes{};
    CHECK_FALSE(may_leave(completed, files));
}
