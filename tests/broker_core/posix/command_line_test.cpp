// The flags of brokerd: what they set, and what is refused with the name of the flag.
#include "broker_core/posix/command_line.h"

#include "broker_core/posix/topic_flag.h"
#include "broker_core/posix/topic_names.h"

#include <catch2/catch.hpp>

#include <filesystem>
#include <fstream>
#include <iostream>
#include <sstream>
#include <string>
#include <vector>

namespace broker::posix {
namespace {

struct Parsed {
    std::optional<DaemonConfig> config;
    int exit_code = 0;
    std::string printed;
};

/// What brokerd makes of these words, behind a valid beginning.
Parsed parse(std::vector<std::string> more) {
    std::vector<std::string> words{"brokerd", "--data", "no-such-folder", "--broker", "a:1"};
    words.insert(words.end(), more.begin(), more.end());
    std::vector<char*> arguments;
    for (std::string& word : words) {
        arguments.push_back(word.data());
    }
    std::ostringstream printed;
    std::streambuf* const out = std::cout.rdbuf(printed.rdbuf());
    std::streambuf* const err = std::cerr.rdbuf(printed.rdbuf());
    Parsed parsed;
    parsed.config =
        parse_command_line(static_cast<int>(arguments.size()), arguments.data(), parsed.exit_code);
    std::cout.rdbuf(out);
    std::cerr.rdbuf(err);
    parsed.printed = printed.str();
    return parsed;
}

}  // namespace

TEST_CASE("brokerd: it scales the simulator's sizes and times, and changes nothing else",
          "[posix]") {
    Parsed const parsed = parse({"--id", "1", "--topic", "orders"});
    REQUIRE(parsed.config);
    Tuning const simulated;

    Tuning shipped = fitted_tuning(*parsed.config);
    shipped.wal.segment_bytes = simulated.wal.segment_bytes;
    shipped.raft.election_timeout = simulated.raft.election_timeout;
    shipped.raft.election_jitter = simulated.raft.election_jitter;
    shipped.raft.heartbeat = simulated.raft.heartbeat;
    shipped.raft.transfer_timeout = simulated.raft.transfer_timeout;
    shipped.raft.snapshot_threshold = simulated.raft.snapshot_threshold;
    shipped.raft.trailing = simulated.raft.trailing;
    shipped.broker.admission_bytes = simulated.broker.admission_bytes;
    shipped.broker.shared_memory_bytes = simulated.broker.shared_memory_bytes;
    shipped.broker.hot_buffer_bytes = simulated.broker.hot_buffer_bytes;

    CHECK(shipped.wal == simulated.wal);
    CHECK(shipped.raft == simulated.raft);
    CHECK(shipped.broker == simulated.broker);
}

TEST_CASE("brokerd: a wrong value is refused with its flag and what is allowed", "[posix]") {
    struct Row {
        std::vector<std::string> words;
        const char* flag;
        const char* allowed;
    };
    std::vector<std::string> const topic{"--topic", "orders"};
    std::string const long_name(250, 'x');
    for (const Row& row : std::vector<Row>{
             {{"--force-leader", "orders/0"}, "--force-leader", "orders/0:6"},
             {{"--force-leader", "orders/0:7:"}, "--force-leader", "higher term"},
             {{"--force-leader", "orders/0:7:6"}, "--force-leader", "higher term"},
             {{"--force-leader", "orders/0:7:2147483647"}, "--force-leader", "higher term"},
             {{"--force-leader", "orders/1:7"}, "--force-leader", "existing partition"},
             {{"--retention-time", "7"}, "--retention-time", "ms, s, min, h or d"},
             {{"--retention-time=-1d"}, "--retention-time", "from 0 to 36500d"},
             {{"--preferred-leader-after", "30"}, "--preferred-leader-after", "from 0 to 1d"},
             {{"--retention-bytes", "12XB"}, "--retention-bytes", "from 0 to 1024TiB"},
             {{"--retention-bytes", "10MiB"}, "--retention-bytes", "--segment-bytes 64MiB"},
             {{"--segment-bytes", "2GiB"}, "--segment-bytes", "from 1MiB to 1GiB"},
             {{"--segment-bytes", "1048577"}, "--segment-bytes", "a multiple of 512"},
             {{"--segment-bytes", "1MiB", "--message-bytes", "2MiB"}, "--message-bytes", "1MiB"},
             {{"--message-bytes", "16MiB"}, "--message-bytes", "from 1KiB to 15MiB"},
             {{"--memory", "1MiB"}, "--memory", "from 64MiB to 1TiB"},
             {{"--memory", "99999999999999999999GiB"}, "--memory", "from 64MiB to 1TiB"},
             {{"--memory", "64MiB", "--topic", "a:1000", "--topic", "b:1000"},
              "--memory",
              "at least"},
             {{"--request-timeout", "0s"}, "--request-timeout", "from 10ms to 1h"},
             {{"--group-window", "2s"}, "--group-window", "from 0 to 1s"},
             {{"--durability", "sometimes"}, "--durability", "fsync"},
             {{"--id", "2"}, "--id", "from 1 to 1"},
             {{"--id", "0"}, "--id", "from 1 to 1"},
             {{"--broker", "a:1"}, "--broker", "there twice"},
             {{"--broker", "b"}, "--broker", "HOST:PORT"},
             {{"--broker", "b:70000"}, "--broker", "HOST:PORT"},
             {{"--listen", ":9092"}, "--listen", "HOST:PORT"},
             {{"--advertise", "a:2", "--advertise", "b:2"},
              "--advertise",
              "once for each --broker"},
             {{"--listen-brokers", "a:3"}, "--listen-brokers", "--listen"},
             {{"--listen", "a:2", "--listen-brokers", "a:3"}, "--listen-brokers", "--advertise"},
             {{"--new-cluster", "--new-disk"}, "--new-", "excludes"},
             {{"--topic", "orders"}, "--topic", "there twice"},
             {{"--topic", "or/ders"}, "--topic", "a-z A-Z 0-9 . _ -"},
             {{"--topic", ".."}, "--topic", "neither '.' nor '..'"},
             {{"--topic", long_name}, "--topic", "1 to 249"},
             {{"--topic", "a:0"}, "--topic", "1 to 1000 partitions"},
             {{"--topic", "a:1:2"}, "--topic", "one replica per broker"},
             {{"--topic", "a:1:1:min.insync.replicas=2"}, "--topic", "at most the replicas"},
             {{"--topic", "a:1:1:retention.ms=7d"}, "--topic", "retention.ms=NUMBER"},
             {{"--topic", "a:1:1:cleanup.policy=compact"}, "--topic", "retention.bytes=NUMBER"},
             {{"--topic", "a:1:1:retention.bytes"}, "--topic", "retention.bytes=NUMBER"},
             {{"--topic", "a:1:1:replicas=2"}, "--topic", "lists of REPLICAS brokers"},
             {{"--topic", "a:1:1:replicas=1+1"}, "--topic", "lists of REPLICAS brokers"},
             {{"--topic", "a:1:1:zones=a,b"}, "--topic", "one for each broker"},
             {{"--topic", "a:1:1:zones=a:replicas=1"}, "--topic", "either replicas"},
             {{"--unknown"}, "--unknown", "not expected"}}) {
        std::vector<std::string> words = topic;
        words.insert(words.end(), row.words.begin(), row.words.end());

        Parsed const parsed = parse(words);

        INFO(row.flag << " " << row.allowed << ": " << parsed.printed);
        CHECK_FALSE(parsed.config);
        CHECK(parsed.exit_code == 2);
        CHECK(parsed.printed.find(row.flag) != std::string::npos);
        CHECK(parsed.printed.find(row.allowed) != std::string::npos);
    }
}

TEST_CASE("brokerd: flags set the tuning and the addresses", "[posix]") {
    Parsed const parsed = parse({"--topic",
                                 "orders:4",
                                 "--retention-time",
                                 "7d",
                                 "--retention-bytes",
                                 "1GiB",
                                 "--segment-bytes",
                                 "32MiB",
                                 "--memory",
                                 "128MiB",
                                 "--message-bytes",
                                 "2097152",
                                 "--request-timeout",
                                 "500ms",
                                 "--producer-expiry",
                                 "1h",
                                 "--offsets-retention",
                                 "2h",
                                 "--no-preallocate",
                                 "--group-window",
                                 "0",
                                 "--listen",
                                 "[::]:9092",
                                 "--listen-brokers",
                                 "0.0.0.0:9093",
                                 "--advertise",
                                 "broker.example:19092"});

    INFO(parsed.printed);
    REQUIRE(parsed.config);
    Tuning const tuning = fitted_tuning(*parsed.config);
    CHECK(tuning.broker.retention_time == 604'800_s);
    CHECK(tuning.broker.retention_bytes == 1ULL << 30U);
    CHECK(tuning.wal.segment_bytes == 32ULL << 20U);
    CHECK(tuning.broker.message_max_bytes == 2ULL << 20U);
    CHECK(tuning.broker.request_timeout == 500_ms);
    CHECK(tuning.wal.group_window == Duration{});
    CHECK(tuning.broker.producer_expiry == 3'600_s);
    CHECK(tuning.groups.offsets_retention == 7'200_s);
    CHECK_FALSE(tuning.wal.preallocate);
    // One budget for the requests in work, the four partitions, the connections, one large request
    // and the process itself.
    std::uint64_t const shared = 2 * tuning.broker.admission_bytes +
                                 4 * hot_buffer_share(tuning.broker, 4) +
                                 network_memory(*parsed.config).connections_bytes;
    CHECK(shared <= 100ULL << 20U);
    CHECK(shared > 95ULL << 20U);
    CHECK(parsed.config->listening.listen->host == "::");
    CHECK(parsed.config->listening.brokers->port == 9093);
    CHECK(parsed.config->advertised.front().host == "broker.example");
}

TEST_CASE("brokerd: leaderships return after half a minute, unless a flag says otherwise",
          "[posix]") {
    auto const after = [](const std::vector<std::string>& more) {
        std::vector<std::string> words{"--topic", "orders"};
        words.insert(words.end(), more.begin(), more.end());
        Parsed const parsed = parse(words);
        INFO(parsed.printed);
        REQUIRE(parsed.config);
        return parsed.config->tuning.broker.preferred_leader_after;
    };
    CHECK(after({}) == 30_s);
    CHECK(after({"--preferred-leader-after", "5s"}) == 5_s);
    CHECK(after({"--preferred-leader-after", "0"}) == Duration{});
}

TEST_CASE("brokerd: a topic lists its replicas, or spreads them over zones", "[posix]") {
    CHECK(topic_text(*parse_topic("a:2:2:replicas=3+1,2+3", 3)) == "a:2:2:replicas=3+1,2+3");
    CHECK(topic_text(*parse_topic("a:6:2:zones=x,x,y", 3)) == "a:6:2:replicas=1+3,2+3,3+1");
}

TEST_CASE("brokerd: a topic has settings of its own", "[posix]") {
    const char* const text = "a:4:1:min.insync.replicas=1:retention.bytes=4096:retention.ms=1500";

    Parsed const parsed = parse({"--topic", text, "--topic", "b"});

    INFO(parsed.printed);
    REQUIRE(parsed.config);
    const TopicConfig& topic = parsed.config->topics.front();
    CHECK(topic.partitions == 4);
    CHECK(topic.min_insync_replicas == 1);
    CHECK(topic.retention_bytes == 4096);
    CHECK(topic.retention_time == 1'500_ms);
    CHECK(topic_text(topic) == text);
    CHECK(topic_text(parsed.config->topics.back()) == "b:1:1");
    // Files are deleted only behind a snapshot, so these must not be rare.
    CHECK(fitted_tuning(*parsed.config).raft.snapshot_threshold == 100);
}

TEST_CASE("brokerd: many partitions have smaller log files", "[posix]") {
    struct Row {
        const char* topic;
        const char* message;
        std::uint64_t segment_mib;
    };
    for (Row const row : {Row{"a:1", "1MiB", 64}, Row{"a:8", "1MiB", 64}, Row{"a:100", "1MiB", 5},
                          Row{"a:1000", "1MiB", 4}, Row{"a:1000", "15MiB", 16}}) {
        Parsed const parsed = parse({"--topic", row.topic, "--message-bytes", row.message});
        REQUIRE(parsed.config);
        CHECK(fitted_tuning(*parsed.config).wal.segment_bytes == row.segment_mib << 20U);
    }
}

TEST_CASE("brokerd: --help groups the flags", "[posix]") {
    Parsed const parsed = parse({"--help"});

    CHECK_FALSE(parsed.config);
    CHECK(parsed.exit_code == 0);
    for (const char* const group : {"Cluster", "Addresses", "Data", "Limits"}) {
        CHECK(parsed.printed.find(std::string{"\n"} + group) != std::string::npos);
    }
}

TEST_CASE("brokerd: a topic that the data directory holds keeps its name", "[posix]") {
    char name[] = "brokerd-label-XXXXXX";
    std::string path = std::filesystem::temp_directory_path() / name;
    REQUIRE(::mkdtemp(path.data()) != nullptr);
    std::ofstream{path + "/label"} << "brokerd-disk-1\ncluster 1\nbroker 1\ndisk 1\n"
                                      "topics or/ders:1:1\nend\n";

    CHECK_FALSE(wrong_topic_name({TopicConfig{"or/ders"}}, path));
    CHECK(wrong_topic_name({TopicConfig{"or/ders"}, TopicConfig{"bi/lls"}}, path));
    CHECK(wrong_topic_name({TopicConfig{"or/ders"}}, path + "/none"));
    std::filesystem::remove_all(path);
}

}  // namespace broker::posix
