// Which data directories a broker opens, and how it migrates those of earlier releases.
#include "tests/broker_core/server/directory_bench.h"

#include <catch2/catch.hpp>

namespace broker::server {
namespace {

/// The files that the first release leaves. Opening a directory does not read the hard states.
Files first_release() {
    return {{"label",
             "brokerd-disk-1\ncluster c1\nbroker 1\ndisk 7a\ntopics orders:2:3 audit:1:1\nend\n"},
            {"p0.state", "x"},
            {"p1.state", "x"},
            {"p2.state", "x"}};
}

Files second_release() {
    Files files = first_release();
    files.insert({{"cluster-size", "3\n"},
                  {"held-partitions", "0\n1\n2\n"},
                  {"keeps-list", "held-partitions\n"},
                  {"moved-partitions", "1 sole\n"},
                  {"inherited-topics", "2\n"},
                  {"directory-tokens", "1 11\n2 22\n"}});
    return files;
}

Files migrated() {
    DirectoryBench bench{second_release()};
    REQUIRE(bench.open().has_value());
    return bench.files();
}

void check_refusal(DirectoryBench& bench, ErrorCode code, const std::string& words) {
    Files const before = bench.files();
    Result<Manifest> const opened = bench.open();
    REQUIRE_FALSE(opened.has_value());
    CHECK(opened.error().code == code);
    CHECK_THAT(bench.said, Catch::Contains(words));
    CHECK(bench.files() == before);
}

}  // namespace

TEST_CASE("data directory: the manifest takes over all seven files", "[server]") {
    DirectoryBench bench{second_release()};

    Manifest expected{.identity = {ClusterId{0xc1}, BrokerId{1}, DiskUuid{0x7a}},
                      .brokers = 3,
                      .topics = {"orders:2:3", "audit:1:1"},
                      .moved = {{PartitionId{1}, Replicas::sole}},
                      .inherited_topics = 2,
                      .tokens = {{BrokerId{1}, 11}, {BrokerId{2}, 22}}};
    expected.held = {PartitionId{0}, PartitionId{1}, PartitionId{2}};
    CHECK(bench.open().value() == expected);
    CHECK(bench.machine.disk.list() ==
          std::vector<std::string>{"label", "p0.state", "p1.state", "p2.state", "token-b"});
    CHECK(decode_manifest(bench.files().at("label")).value() == expected);
    CHECK_THAT(bench.said, Catch::Contains("earlier versions of brokerd refuse it"));
}

TEST_CASE("data directory: a migration survives a crash at each disk operation", "[server]") {
    Files const old = GENERATE(first_release(), second_release());
    bool const loses_power = GENERATE(false, true);
    DirectoryBench undisturbed{old};
    REQUIRE(undisturbed.open().has_value());

    std::uint64_t crashes = 0;
    for (std::uint64_t seed = 0;; ++seed) {
        DirectoryBench bench{old, seed};
        bench.operations_left = seed / 20;
        try {
            bool const opened = bench.open().has_value();
            REQUIRE(opened);
            break;
        } catch (const DirectoryBench::Crash&) {
            ++crashes;
        }
        (void)(loses_power ? bench.machine.crash_power() : bench.machine.crash_process());
        // An earlier release can still open the directory, so it must find all its files.
        if (Files const left = bench.files(); left.at("label") == old.at("label")) {
            CHECK(std::ranges::includes(left, old));
        }
        bench.operations_left = UINT64_MAX;
        REQUIRE(bench.open().has_value());
        bench.machine.crash_power();
        CHECK(bench.files() == undisturbed.files());
    }
    CHECK(crashes >= 5 * 20);  // create, write, sync, rename, sync of the directory
}

TEST_CASE("data directory: an emptied file of an earlier release is no empty list", "[server]") {
    std::string const name = GENERATE("label", "cluster-size", "held-partitions",
                                      "moved-partitions", "inherited-topics", "directory-tokens");
    Files files = second_release();
    files.at(name).clear();
    DirectoryBench bench{files};

    check_refusal(bench, ErrorCode::damaged, name + " is unreadable");
}

TEST_CASE("data directory: a lost list of held partitions hides no missing replica", "[server]") {
    Files files = second_release();
    files.erase("held-partitions");
    files.erase("p1.state");
    DirectoryBench bench{files};

    check_refusal(bench, ErrorCode::corrupt, "has held orders/1");
}

TEST_CASE("data directory: a refusal names its reason and changes no file", "[server]") {
    Files files = GENERATE(second_release(), migrated());
    SECTION("another broker") {
        DirectoryBench bench{files};
        bench.config.id = BrokerId{2};
        check_refusal(bench, ErrorCode::foreign, "another cluster or broker");
    }
    SECTION("another cluster") {
        DirectoryBench bench{files};
        bench.config.cluster = ClusterId{0xc2};
        check_refusal(bench, ErrorCode::foreign, "another cluster or broker");
    }
    SECTION("more brokers") {
        DirectoryBench bench{files};
        bench.topics = Topics{bench.topics.topics(), 5};
        check_refusal(bench, ErrorCode::invalid, "a cluster of 3 brokers");
    }
    SECTION("a topic less") {
        DirectoryBench bench{files};
        bench.topics = Topics{{bench.topics.topics().front()}, 3};
        check_refusal(bench, ErrorCode::invalid, "can only be appended");
    }
    SECTION("a replica is missing, even with --accept-loss") {
        files.erase("p0.state");
        DirectoryBench bench{files};
        bench.config.repairs.accept_loss = true;
        check_refusal(bench, ErrorCode::corrupt, "has held orders/0");
    }
    SECTION("logs without a manifest are no new disk") {
        files.erase("label");
        DirectoryBench bench{files};
        bench.config.new_disk = NewDisk::replaces;
        check_refusal(bench, ErrorCode::damaged, "has logs but no label");
    }
}

TEST_CASE("data directory: an empty one needs a flag, which decides the disk id", "[server]") {
    DirectoryBench bench;
    check_refusal(bench, ErrorCode::not_found, "--new-cluster");

    bench.config.new_disk = GENERATE(NewDisk::forms, NewDisk::replaces);
    bench.config.new_disk_id = DiskUuid{0x99};
    Manifest const first = bench.open().value();
    CHECK((first.identity.disk == DiskUuid{0x99}) == (bench.config.new_disk == NewDisk::replaces));

    bench.machine.crash_power();
    bench.config.new_disk_id = DiskUuid{0x9b};
    CHECK(bench.open().value() == first);
}

TEST_CASE("manifest: every changed or missing byte is noticed", "[server]") {
    std::string const text = migrated().at("label");
    for (std::size_t at = 0; at < text.size(); ++at) {
        CHECK_FALSE(decode_manifest(text.substr(0, at)).has_value());
        for (unsigned bit = 0; bit < 8; ++bit) {
            std::string changed = text;
            changed[at] = static_cast<char>(static_cast<unsigned char>(text[at]) ^ (1U << bit));
            CHECK_FALSE(decode_manifest(changed).has_value());
        }
    }
    CHECK(decode_manifest("brokerd-manifest 4\n").error().code == ErrorCode::unsupported);
}

TEST_CASE("directory tokens: strays do not split a cluster", "[server]") {
    BrokerId const one{1};
    BrokerId const two{2};
    BrokerId const three{3};
    // Each has met a stranger with the other's id, but both know the directory of n3.
    DirectoryTokens own{{one, 11}, {two, 7}, {three, 33}};
    DirectoryTokens peer{{two, 22}, {one, 7}, {three, 33}};
    CHECK(classify(own, peer) == PeerDirectory::replaced);
    peer.back().number = 34;
    CHECK(classify(own, peer) == PeerDirectory::foreign);

    remember(own, peer.front());
    CHECK(classify(own, peer) == PeerDirectory::known);
    CHECK(classify(own, {{two, 7}}) == PeerDirectory::known);
}

}  // namespace broker::server
