// The crash images of a disk: how many, which, and that its random power losses are among them.
#include "sim/devices/crash_images.h"

#include "tests/support/manual_disk.h"

#include <catch2/catch.hpp>

#include <algorithm>
#include <map>
#include <set>
#include <string>

using namespace brokersim;

namespace {

Bytes bytes_of(std::size_t size, std::uint8_t value) {
    return Bytes(size, std::byte{value});
}

/// What an image holds, by name, as a recovery would read it.
std::string content_of(const DiskImage& image) {
    std::string all;
    for (const FileImage& file : image) {
        all += file.name + (file.name.ends_with(".tmp") ? "" : "=");
        Bytes const content = file.content();
        all.append(reinterpret_cast<const char*>(content.data()), content.size());
        all += "\n";
    }
    return all;
}

/// All images that were visited.
struct Seen {
    std::uint64_t visited = 0;
    std::uint64_t shaped_count = 0;
    std::set<std::string> contents;
    std::set<std::uint64_t> hashes;
    std::map<std::uint64_t, std::string> by_hash;
    std::vector<Survivors> choices;
    bool one_content_per_hash = true;
    bool is_sampled = false;
};

/// A simulated disk whose operations the test completes.
class ImagesBench {
public:
    explicit ImagesBench(const DiskSpec& spec = {}, std::uint64_t seed = 1) : manual{seed, spec} {}

    broker::OpId draw() { return ops.draw(); }
    broker::FileHandle create(std::string_view name) {
        broker::FileHandle const file = disk.create(draw(), name);
        complete_all();
        return file;
    }
    void complete_all() { manual.complete_all(); }
    void sync(broker::FileHandle file) {
        disk.sync(draw(), file);
        complete_all();
    }
    void sync_dir() {
        disk.sync_dir(draw());
        complete_all();
    }
    /// Only the first call sees operations in flight.
    Seen visit(CrashImages::Which which = CrashImages::Which::all) {
        images.emplace(disk, 7, ".tmp");
        Seen seen;
        images->visit(which, [&](bool is_shaped) {
            std::string const content = content_of(images->image());
            ++seen.visited;
            seen.shaped_count += is_shaped ? 1U : 0U;
            seen.contents.insert(content);
            seen.hashes.insert(images->hash());
            seen.one_content_per_hash &=
                seen.by_hash.emplace(images->hash(), content).first->second == content;
            seen.choices.push_back(images->survivors());
            seen.is_sampled |= images->is_sampled();
        });
        return seen;
    }

    broker::OpIds ops;
    test::ManualDisk manual;
    VirtualDisk& disk = manual.disk;
    std::optional<CrashImages> images;
};

/// Submits random operations, and completes some of them.
void work_at_random(ImagesBench& bench, std::uint64_t seed) {
    broker::Random random{seed, "test.enumerate"};
    std::vector<broker::FileHandle> files;
    for (int step = 0; step < 12; ++step) {
        std::uint64_t const what = random.below(8);
        if (what == 0 && files.size() < 3) {
            files.push_back(bench.create("f" + std::to_string(files.size()) + ".log"));
        } else if (what == 1) {
            bench.disk.sync_dir(bench.draw());
        } else if (!files.empty()) {
            broker::FileHandle const file = files[random.below(files.size())];
            std::uint64_t const offset = random.below(1200);
            std::uint64_t const size = 1 + random.below(600);
            if (what == 2) {
                bench.disk.sync(bench.draw(), file);
            } else if (what == 3) {
                bench.disk.truncate(bench.draw(), file, offset);
            } else if (what < 6) {
                bench.disk.write(bench.draw(), file, offset,
                                 bytes_of(size, static_cast<std::uint8_t>(step + 1)));
            }
        }
        if (bench.manual.pending() > 0 && random.below(3) != 0) {
            bench.manual.complete_at(random.below(bench.manual.pending()));
        }
    }
}

}  // namespace

TEST_CASE("crash images: every subset of a few unsynced sectors, each image once", "[enumerate]") {
    ImagesBench bench;
    broker::FileHandle const file = bench.create("a.log");
    bench.disk.truncate(bench.draw(), file, 4096);
    bench.complete_all();
    bench.sync(file);
    bench.sync_dir();
    for (std::uint64_t i = 0; i < 4; ++i) {
        bench.disk.write(bench.draw(), file, i * 512,
                         bytes_of(512, static_cast<std::uint8_t>(i + 1)));
    }
    bench.complete_all();

    Seen const all = bench.visit();
    Seen const shaped = bench.visit(CrashImages::Which::shaped);

    CHECK(all.visited == 16);
    CHECK(all.contents.size() == 16);
    CHECK(all.hashes.size() == 16);
    // none, all, 3 prefixes, 3 suffixes, 4 all-but-one and 4 only-one; first and last are both.
    CHECK(shaped.visited == 12);
    CHECK(all.shaped_count == 12);
}

TEST_CASE("crash images: many unsynced sectors give patterns and random subsets", "[enumerate]") {
    ImagesBench bench;
    broker::FileHandle const file = bench.create("a.log");
    bench.disk.truncate(bench.draw(), file, 32 * 1024);
    bench.complete_all();
    bench.sync(file);
    bench.sync_dir();
    bench.disk.write(bench.draw(), file, 0, bytes_of(20 * 512, 9));
    bench.complete_all();

    Seen const all = bench.visit();

    // 21 prefixes, 19 other suffixes, 18 others with all but one, 18 others with only one.
    CHECK(all.visited == 21 + 19 + 36 + CrashImages::drawn_subsets);
    CHECK(all.shaped_count == 21 + 19 + 36);
    CHECK(all.contents.size() == all.visited);
}

TEST_CASE("crash images: data in the same disk sector survives together", "[enumerate]") {
    auto const images_with = [](std::uint64_t sector) {
        ImagesBench bench{{.sector = sector}};
        broker::FileHandle const file = bench.create("a.log");
        bench.disk.truncate(bench.draw(), file, 8192);
        bench.complete_all();
        bench.sync(file);
        bench.sync_dir();
        bench.disk.write(bench.draw(), file, 3072, bytes_of(2048, 9));
        bench.complete_all();
        return bench.visit().contents.size();
    };

    CHECK(images_with(512) == 16);
    CHECK(images_with(4096) == 4);
}

TEST_CASE("crash images: a journal keeps names in their order, and syncs them with their file",
          "[enumerate]") {
    auto const images_with = [](DiskProfile profile, bool syncs_second) {
        ImagesBench bench{{.traits = traits_of(profile)}};
        bench.create("a.log");
        broker::FileHandle const second = bench.create("b.log");
        bench.create("c.log");
        if (syncs_second) {
            bench.sync(second);
        }
        return bench.visit().contents.size();
    };

    CHECK(images_with(DiskProfile::strict, false) == 8);
    CHECK(images_with(DiskProfile::ext4_ordered, false) == 4);
    CHECK(images_with(DiskProfile::ext4_ordered, true) == 2);  // "a" and "b" are there, "c" may be
}

TEST_CASE("crash images: with data before sizes, no file ends after lost bytes", "[enumerate]") {
    auto const gaps = [](DiskProfile profile) {
        ImagesBench bench{{.traits = traits_of(profile)}};
        broker::FileHandle const file = bench.create("a.log");
        bench.sync(file);
        bench.sync_dir();
        bench.disk.write(bench.draw(), file, 0, bytes_of(1024, 9));
        bench.complete_all();
        Seen const seen = bench.visit();
        return std::count_if(
            seen.contents.begin(), seen.contents.end(), [](const std::string& content) {
                return content.size() > 512 && content.find("=\t") == std::string::npos;
            });
    };

    CHECK(gaps(DiskProfile::strict) > 0);
    CHECK(gaps(DiskProfile::xfs) == 0);
}

TEST_CASE("crash images: without power-safe overwrite a torn sector destroys synced data",
          "[enumerate]") {
    auto const spoilt = [](DiskProfile profile) {
        ImagesBench bench{{.traits = traits_of(profile)}};
        broker::FileHandle const file = bench.create("a.log");
        bench.disk.write(bench.draw(), file, 0, bytes_of(100, 9));
        bench.complete_all();
        bench.sync(file);
        bench.sync_dir();
        bench.disk.write(bench.draw(), file, 100, bytes_of(100, 7));
        Seen const seen = bench.visit();
        return std::count_if(seen.contents.begin(), seen.contents.end(),
                             [](const std::string& content) {
                                 return content.find(std::string(100, '\t')) == std::string::npos;
                             });
    };

    CHECK(spoilt(DiskProfile::strict) == 0);
    CHECK(spoilt(DiskProfile::nopsow) > 0);
}

TEST_CASE("crash images: the sector in flight is old, new, cut, zeros or garbage", "[enumerate]") {
    ImagesBench bench;
    broker::FileHandle const file = bench.create("a.log");
    bench.disk.write(bench.draw(), file, 0, bytes_of(512, 1));
    bench.complete_all();
    bench.sync(file);
    bench.sync_dir();
    bench.disk.write(bench.draw(), file, 100, bytes_of(200, 2));  // in flight

    Seen const all = bench.visit();

    CHECK(all.visited == 2 + 4);
    std::set<std::string> kinds;
    for (const std::string& content : all.contents) {
        std::string const bytes = content.substr(content.find('=') + 1);
        CHECK(bytes[99] == 1);  // power-safe overwrite: nothing beside the written range
        CHECK(bytes[300] == 1);
        kinds.insert(bytes.substr(100, 200));
    }
    CHECK(kinds.contains(std::string(200, 1)));
    CHECK(kinds.contains(std::string(200, 2)));
    CHECK(kinds.contains(std::string(200, 0)));
    CHECK(kinds.size() >= 5);
}

TEST_CASE("crash images: a file that grew has its new size or its old one", "[enumerate]") {
    ImagesBench bench;
    broker::FileHandle const file = bench.create("a.log");
    bench.sync_dir();
    bench.disk.write(bench.draw(), file, 0, bytes_of(512, 1));
    bench.complete_all();

    Seen const all = bench.visit();

    CHECK(all.visited == 3);
    CHECK(all.contents.size() == 2);  // nothing written and the old size read alike
}

TEST_CASE("crash images: an unsynced truncation may be undone, sector by sector", "[enumerate]") {
    ImagesBench bench;
    broker::FileHandle const file = bench.create("a.log");
    bench.disk.write(bench.draw(), file, 0, bytes_of(1024, 1));
    bench.complete_all();
    bench.sync(file);
    bench.sync_dir();
    bench.disk.truncate(bench.draw(), file, 300);
    bench.disk.write(bench.draw(), file, 600, bytes_of(100, 2));
    bench.complete_all();

    Seen const all = bench.visit();

    std::string const gap =
        "a.log=" + std::string(300, 1) + std::string(300, 0) + std::string(100, 2) + "\n";
    std::string const uncut =
        "a.log=" + std::string(600, 1) + std::string(100, 2) + std::string(324, 1) + "\n";
    CHECK(all.contents.contains(gap));
    CHECK(all.contents.contains(uncut));
    CHECK(all.contents.contains("a.log=" + std::string(300, 1) + "\n"));
}

TEST_CASE("crash images: all four outcomes of a rename, and temporary files by name only",
          "[enumerate]") {
    ImagesBench bench;
    broker::FileHandle const old = bench.create("a.log");
    bench.disk.write(bench.draw(), old, 0, bytes_of(10, 1));
    bench.complete_all();
    bench.sync(old);
    bench.sync_dir();
    broker::FileHandle const fresh = bench.create("a.log.tmp");
    bench.disk.write(bench.draw(), fresh, 0, bytes_of(10, 2));
    bench.complete_all();
    bench.disk.rename(bench.draw(), "a.log.tmp", "a.log");
    bench.complete_all();

    Seen const all = bench.visit();

    std::string const ten_old = "a.log=" + std::string(10, 1) + "\n";
    CHECK(all.contents.contains(ten_old));                               // old target
    CHECK(all.contents.contains(ten_old + "a.log.tmp\n"));               // old name only
    CHECK(all.contents.contains("a.log=" + std::string(10, 2) + "\n"));  // full content
    CHECK(all.contents.contains("a.log=\n"));                            // empty
}

TEST_CASE("crash images: more than four pending names give prefixes and all but one",
          "[enumerate]") {
    ImagesBench bench;
    for (int i = 0; i < 6; ++i) {
        bench.create("f" + std::to_string(i) + ".log");
    }

    Seen const all = bench.visit();

    CHECK(all.contents.size() == 7 + 5);
}

TEST_CASE("crash images: a choice alone gives the same image and the same hash", "[enumerate]") {
    ImagesBench bench;
    broker::FileHandle const file = bench.create("a.log");
    bench.disk.write(bench.draw(), file, 0, bytes_of(700, 1));
    bench.complete_all();
    bench.disk.write(bench.draw(), file, 300, bytes_of(700, 2));  // in flight
    bench.disk.rename(bench.draw(), "a.log", "b.log");

    Seen const all = bench.visit();

    CHECK(all.visited > 100);
    CHECK(all.one_content_per_hash);
    CHECK(all.hashes.size() == all.contents.size());
    for (const Survivors& choice : all.choices) {
        REQUIRE(bench.images->select(choice));
        REQUIRE(all.by_hash.at(bench.images->hash()) == content_of(bench.images->image()));
    }
}

TEST_CASE("crash images: every random power loss of the simulated disk is among the images",
          "[enumerate]") {
    std::uint64_t compared = 0;
    for (std::uint64_t seed = 1; seed <= 3000; ++seed) {
        ImagesBench bench{{}, seed};
        work_at_random(bench, seed);
        CrashReport const report = bench.manual.crash_power();

        if (report.torn || report.old_blocks) {
            continue;  // any cut and any bytes; the enumeration has two cuts, and zeros
        }
        ImagesBench twin{{}, seed};
        work_at_random(twin, seed);
        Seen const all = twin.visit();
        if (all.is_sampled) {
            continue;
        }

        std::string const left = content_of(bench.disk.files().image());
        INFO("seed " << seed);
        REQUIRE(all.contents.contains(left));
        ++compared;
    }
    CHECK(compared > 1000);
}
