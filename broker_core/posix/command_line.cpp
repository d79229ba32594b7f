// Every flag with its check. A value that passes here is one that the broker can work with.
#include "broker_core/posix/command_line.h"

#include "broker_core/posix/amount.h"
#include "broker_core/posix/topic_flag.h"
#include "broker_core/posix/topic_names.h"
#include "broker_core/server/forced_leaders.h"

#include <CLI/CLI.hpp>

#include <algorithm>
#include <charconv>
#include <functional>
#include <map>
#include <set>
#include <string_view>

namespace broker::posix {
namespace {

constexpr std::uint64_t kib = 1ULL << 10U;
constexpr std::uint64_t mib = 1ULL << 20U;
constexpr std::uint64_t gib = 1ULL << 30U;
constexpr std::uint64_t tib = 1ULL << 40U;
constexpr Duration longest_retention = 3'153'600'000_s;  // 36,500 days

/// The end of --help. packaging/help_text.py reads its headings and its layout.
constexpr const char* help_footer = R"(Examples:
  Form a cluster of one broker, with a topic of three partitions:
    brokerd --broker 127.0.0.1:9092 --topic orders:3 --data data/1 --new-cluster
  Start that broker again; only the first start gets --new-cluster:
    brokerd --broker 127.0.0.1:9092 --topic orders:3 --data data/1
  Form a cluster of three, with consumer groups; start --id 2 and --id 3 in the same way:
    brokerd --id 1 --broker 127.0.0.1:9092 --broker 127.0.0.1:9093 --broker 127.0.0.1:9094 \
        --topic orders:3 --topic __consumer_offsets --data three/1 --new-cluster

Exit codes:
  0    a clean stop after SIGTERM, SIGINT or SIGHUP
  1    a failure, such as an I/O error or a damaged or incomplete log, or a stop that took too long
  2    the command line is wrong
  70   an internal error of brokerd
  75   the broker cannot use its address or its data directory, such as one of another cluster
  130  a second signal, SIGINT, ended the stop at once
  143  a second signal, SIGTERM, ended the stop at once
The last lines of the log, on standard error, give the reason.)";

/// The flags as they were written; an empty text was not given.
struct Words {
    std::vector<std::string> brokers;
    std::vector<std::string> advertised;
    std::string listen;
    std::string listen_brokers;
    std::vector<std::string> topics;
    std::vector<std::string> forced_leaders;
    bool new_cluster = false;
    bool new_disk = false;
};

[[noreturn]] void refuse(const std::string& flag, const std::string& why) {
    throw CLI::ValidationError{flag, why};
}

std::optional<std::uint32_t> number_of(std::string_view text, std::uint32_t most) {
    std::uint32_t number = 0;
    auto const [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
    bool const whole = error == std::errc{} && end == text.data() + text.size();
    return whole && number >= 1 && number <= most ? std::optional{number} : std::nullopt;
}

/// HOST:PORT; an IPv6 address may stand in brackets.
Address address_of(const std::string& flag, const std::string& text) {
    std::size_t const colon = text.rfind(':');
    std::optional<std::uint32_t> const port =
        colon == std::string::npos ? std::nullopt
                                   : number_of(std::string_view{text}.substr(colon + 1), 65'535);
    if (!port || colon == 0) {
        refuse(flag, "'" + text + "' is not HOST:PORT");
    }
    bool const bracketed = text.front() == '[' && text[colon - 1] == ']';
    std::string const host = bracketed ? text.substr(1, colon - 2) : text.substr(0, colon);
    return Address{host, static_cast<std::uint16_t>(*port)};
}

std::vector<Address> addresses_of(const std::string& flag, const std::vector<std::string>& texts) {
    std::vector<Address> addresses;
    std::set<std::string> known;
    for (const std::string& text : texts) {
        addresses.push_back(address_of(flag, text));
        if (!known.insert(text).second) {
            refuse(flag, "'" + text + "' is there twice; each broker has its own address");
        }
    }
    return addresses;
}

/// A flag with a size between two limits.
CLI::Option* add_size(CLI::App& app, const std::string& flag, std::uint64_t least,
                      std::uint64_t most, const std::string& help,
                      std::function<void(std::uint64_t)> take) {
    auto const parse = [=](const std::string& text) {
        std::optional<std::uint64_t> const size = parse_size(text);
        if (!size || *size < least || *size > most) {
            refuse(flag, "'" + text + "' is not a size from " + size_text(least) + " to " +
                             size_text(most) + ", such as " + size_text(std::max(least, mib)));
        }
        take(*size);
    };
    return app.add_option_function<std::string>(flag, parse, help)->type_name("SIZE");
}

/// A flag with a duration between two limits.
CLI::Option* add_duration(CLI::App& app, const std::string& flag, Duration least, Duration most,
                          const std::string& help, std::function<void(Duration)> take) {
    auto const parse = [=](const std::string& text) {
        std::optional<Duration> const duration = parse_duration(text);
        if (!duration || *duration < least || *duration > most) {
            refuse(flag, "'" + text + "' is not a time from " + duration_text(least) + " to " +
                             duration_text(most) + ", with its unit: ms, s, min, h or d");
        }
        take(*duration);
    };
    return app.add_option_function<std::string>(flag, parse, help)->type_name("TIME");
}

void add_cluster(CLI::App& app, Words& words, DaemonConfig& config) {
    constexpr const char* group = "Cluster, the same for every broker except --id";
    app.add_option("--broker", words.brokers,
                   "HOST:PORT of broker 1, of broker 2, ..: where the brokers reach each other, "
                   "and clients too, unless --advertise is given")
        ->required()
        ->type_name("ADDRESS")
        ->group(group);
    app.add_option("--id", config.id, "id of this broker: its position in that list (default 1)")
        ->group(group);
    app.add_option("--topic", words.topics,
                   "NAME[:PARTITIONS[:REPLICAS[:SETTING=VALUE]..]]; topics may be appended later. "
                   "Settings: min.insync.replicas, retention.bytes, retention.ms, and either "
                   "replicas=1+2,2+3 or zones=a,a,b. Consumer groups "
                   "need the topic __consumer_offsets")
        ->required()
        ->type_name("TOPIC")
        ->group(group);
    app.add_option("--cluster", config.cluster, "name of the cluster")
        ->type_name("NAME")
        ->group(group);
    add_duration(
        app, "--preferred-leader-after", Duration{}, 86'400_s,
        "a leader hands over to the preferred replica, the first one that clients see, once "
        "that one has been in sync for this long (default 30s; 0: never)",
        [&config](Duration time) { config.tuning.broker.preferred_leader_after = time; })
        ->group(group);
}

void add_addresses(CLI::App& app, Words& words) {
    constexpr const char* group = "Addresses, for containers and proxies";
    app.add_option("--advertise", words.advertised,
                   "HOST:PORT that clients are told for broker 1, for broker 2, ..; the same for "
                   "every broker")
        ->type_name("ADDRESS")
        ->group(group);
    app.add_option("--listen", words.listen,
                   "HOST:PORT on which this broker accepts connections, such as 0.0.0.0:9092 "
                   "(default: its --broker address)")
        ->type_name("ADDRESS")
        ->group(group);
    app.add_option("--listen-brokers", words.listen_brokers,
                   "HOST:PORT on which it accepts other brokers, and only them; --listen is then "
                   "for clients only")
        ->type_name("ADDRESS")
        ->group(group);
}

void add_data(CLI::App& app, Words& words, DaemonConfig& config) {
    constexpr const char* group = "Data";
    app.add_option("--data", config.directory, "data directory")
        ->required()
        ->type_name("FOLDER")
        ->group(group);
    app.add_flag("--new-cluster", words.new_cluster,
                 "accept an empty data directory: a new cluster is being formed")
        ->group(group);
    app.add_flag("--new-disk", words.new_disk,
                 "accept an empty data directory: it replaces a disk that is lost permanently. The "
                 "broker copies its partitions from the others and votes again")
        ->excludes("--new-cluster")
        ->group(group);
    app.add_flag("--accept-loss", config.repairs.accept_loss,
                 "where a partition has no other replica: go on with the records before a damage")
        ->group(group);
    app.add_option(
           "--force-leader", words.forced_leaders,
           "TOPIC/PARTITION:TERM[:HIGHEST], if its majority is lost permanently: go on with "
           "this broker as the only replica. Records that only others hold are lost. HIGHEST: the "
           "term of another replica, if that is higher")
        ->type_name("ORDER")
        ->group(group);
    app.add_flag_callback(
           "--check-after-reboot", [&config] { config.tuning.wal.trust_clean_stop = false; },
           "after a restart of the machine, read the whole log before serving, also after a clean "
           "stop: for disks that lose synced data with the power")
        ->group(group);
    app.add_flag_callback(
           "--no-preallocate", [&config] { config.tuning.wal.preallocate = false; },
           "let segment files grow as they are written; retention may then fail to free a full "
           "disk")
        ->group(group);
    auto const set_durability = [&config](const std::string& mode) {
        static std::map<std::string, Durability> const modes{
            {"fsync", Durability::fsync},
            {"write_cache", Durability::write_cache},
            {"none", Durability::none}};
        auto const found = modes.find(mode);
        if (found == modes.end()) {
            refuse("--durability", "'" + mode + "' is none of fsync, write_cache, none");
        }
        config.tuning.wal.durability = found->second;
    };
    app.add_option_function<std::string>(
           "--durability", set_durability,
           "when a record counts as stored: fsync (default), write_cache, none")
        ->type_name("MODE")
        ->group(group);
    add_size(app, "--segment-bytes", mib, gib,
             "size of a log file (default 64MiB, with more than 8 partitions less); each partition "
             "has one in use and one prepared",
             [&config](std::uint64_t size) { config.segment_bytes = size; })
        ->group(group);
    add_size(app, "--retention-bytes", 0, 1024 * tib,
             "delete the oldest records of a partition beyond this size (default 0: never)",
             [&config](std::uint64_t size) { config.tuning.broker.retention_bytes = size; })
        ->group(group);
    add_duration(app, "--retention-time", Duration{}, longest_retention,
                 "delete records older than this (default 0: never)",
                 [&config](Duration time) { config.tuning.broker.retention_time = time; })
        ->group(group);
    add_duration(app, "--offsets-retention", 1_ms, longest_retention,
                 "delete the committed offsets of a consumer group that has had no members and no "
                 "commit for this long (default 7d)",
                 [&config](Duration time) { config.tuning.groups.offsets_retention = time; })
        ->group(group);
}

void add_limits(CLI::App& app, DaemonConfig& config) {
    constexpr const char* group = "Limits";
    add_size(app, "--memory", 64 * mib, tib,
             "of the whole broker, for the newest records and for requests in work (default "
             "128MiB, more for many partitions); older records are read from the disk",
             [&config](std::uint64_t size) { config.memory_bytes = size; })
        ->group(group);
    add_size(app, "--message-bytes", kib, 15 * mib, "largest record batch (default 1MiB)",
             [&config](std::uint64_t size) {
                 config.tuning.broker.message_max_bytes = static_cast<std::uint32_t>(size);
             })
        ->group(group);
    add_duration(app, "--request-timeout", 10_ms, 3'600_s,
                 "longest time a produce request may wait, whatever its client allows (default "
                 "30s)",
                 [&config](Duration time) { config.tuning.broker.request_timeout = time; })
        ->group(group);
    add_duration(app, "--producer-expiry", 1_ms, longest_retention,
                 "idempotent producers that were idle for longer expire (default 1d); the newest "
                 "21,000 of each partition can still go on",
                 [&config](Duration time) { config.tuning.broker.producer_expiry = time; })
        ->group(group);
    app.add_flag_callback(
           "--strict-sequences", [&config] { config.tuning.broker.strict_unknown_producer = true; },
           "an idempotent producer that a partition does not know must begin at sequence 0 "
           "(default)")
        ->group(group);
    app.add_flag_callback(
           "--any-first-sequence",
           [&config] { config.tuning.broker.strict_unknown_producer = false; },
           "such a producer may begin at any sequence, as in Kafka; this can lose its first "
           "messages")
        ->group(group);
    add_duration(app, "--group-window", Duration{}, 1_s,
                 "how long a sync waits for more records (default 2ms); longer: fewer syncs, later "
                 "answers",
                 [&config](Duration time) { config.tuning.wal.group_window = time; })
        ->group(group);
}

void add_diagnosis(CLI::App& app, DaemonConfig& config) {
    app.add_option("--probes", config.watch_file,
                   "count in this file which code the broker reached, for `brokersim live`")
        ->type_name("FILE")
        ->group("Diagnosis");
}

std::vector<server::ForcedLeader> forced_leaders_of(const Words& words,
                                                    const DaemonConfig& config) {
    Topics const topics{config.topics, static_cast<std::uint32_t>(config.brokers.size())};
    std::vector<server::ForcedLeader> orders;
    for (const std::string& text : words.forced_leaders) {
        std::optional<server::ForcedLeader> const order = server::parse_forced_leader(text, topics);
        if (!order) {
            refuse("--force-leader",
                   text +
                       " is not an existing partition with its term, such as orders/0:6, or also "
                       "with a higher term of another replica, such as orders/0:6:9");
        }
        orders.push_back(*order);
    }
    return orders;
}

void interpret(const Words& words, DaemonConfig& config) {
    config.brokers = addresses_of("--broker", words.brokers);
    config.advertised = addresses_of("--advertise", words.advertised);
    if (config.id < 1 || config.id > config.brokers.size()) {
        refuse("--id", "must be from 1 to " + std::to_string(config.brokers.size()) +
                           ": the position of this broker among the --broker addresses");
    }
    if (!config.advertised.empty() && config.advertised.size() != config.brokers.size()) {
        refuse("--advertise", "must be given once for each --broker, in the same order");
    }
    if (!words.listen.empty()) {
        config.listening.listen = address_of("--listen", words.listen);
    }
    if (!words.listen_brokers.empty()) {
        if (words.listen.empty() || words.listen == words.listen_brokers) {
            refuse("--listen-brokers", "needs a --listen with another address, for clients");
        }
        if (config.advertised.empty()) {
            refuse("--listen-brokers", "needs --advertise: clients cannot use the --broker list");
        }
        config.listening.brokers = address_of("--listen-brokers", words.listen_brokers);
    }
    auto const brokers = static_cast<std::uint32_t>(config.brokers.size());
    for (const std::string& topic : words.topics) {
        std::expected<TopicConfig, std::string> parsed = parse_topic(topic, brokers);
        if (!parsed) {
            refuse("--topic", parsed.error());
        }
        config.topics.push_back(std::move(*parsed));
    }
    if (std::optional<std::string> const wrong =
            wrong_topic_name(config.topics, config.directory)) {
        refuse("--topic", *wrong);
    }
    config.repairs.forced_leaders = forced_leaders_of(words, config);
    config.new_disk = words.new_cluster ? server::NewDisk::forms
                      : words.new_disk  ? server::NewDisk::replaces
                                        : server::NewDisk::refuse;
}

void check_sizes(const DaemonConfig& config) {
    Tuning const tuning = fitted_tuning(config);
    std::uint64_t const segment = tuning.wal.segment_bytes;
    constexpr std::uint64_t sector = 512;
    if (segment % sector != 0) {
        refuse("--segment-bytes", "must be a multiple of 512");
    }
    if (tuning.broker.message_max_bytes > segment) {
        refuse("--message-bytes",
               "must not exceed the size of a log file, --segment-bytes " + size_text(segment));
    }
    if (tuning.broker.retention_bytes != 0 && tuning.broker.retention_bytes < segment) {
        refuse("--retention-bytes", "must hold at least one log file, --segment-bytes " +
                                        size_text(segment) + ", since whole files are deleted");
    }
    // The default grows with the partitions, a chosen limit does not.
    if (std::uint64_t const least = memory_needed(config);
        config.memory_bytes != DaemonConfig{}.memory_bytes && config.memory_bytes < least) {
        refuse("--memory", "the partitions of this broker need at least " + size_text(least));
    }
}

}  // namespace

std::optional<DaemonConfig> parse_command_line(int argc, char** argv, int& exit_code) {
    CLI::App app{
        "brokerd: one broker of the cluster that brokersim simulates, on real files and "
        "sockets"};
    DaemonConfig config;
    config.tuning = machine_tuning();
    Words words;
    add_cluster(app, words, config);
    add_addresses(app, words);
    add_data(app, words, config);
    add_limits(app, config);
    add_diagnosis(app, config);
    app.footer(help_footer);
    try {
        app.parse(argc, argv);
        interpret(words, config);
        check_sizes(config);
    } catch (const CLI::ParseError& error) {
        constexpr int exit_usage = 2;
        exit_code = app.exit(error) == 0 ? 0 : exit_usage;
        return std::nullopt;
    }
    return config;
}

}  // namespace broker::posix
