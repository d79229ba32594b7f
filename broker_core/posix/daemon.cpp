// The start of a broker process: opens its directory and its ports, and starts the server on them.
#include "broker_core/posix/daemon.h"

#include "broker_core/base/hash.h"
#include "broker_core/posix/event_loop.h"
#include "broker_core/posix/log.h"
#include "broker_core/posix/make_directory.h"
#include "broker_core/server/data_directory.h"

#include <csignal>
#include <random>

namespace broker::posix {
namespace {

std::uint64_t drawn_seed() {
    std::random_device device;
    std::uint64_t const high = device();
    return (high << 32U) | device();
}

/// path: the file that the error is about; empty: none.
int refuse(Log& log, const std::string& path, const Error& error) {
    log.say("did not start: {}{}{}", error.where, path.empty() ? "" : ": ", path);
    return exit_machine;
}

server::ServerConfig server_config(const DaemonConfig& config, const Topics& topics) {
    return {.cluster = ClusterId{hash_text(config.cluster)},
            .id = BrokerId{config.id},
            .topics = &topics,
            .tuning = fitted_tuning(config),
            .seed = drawn_seed(),
            .brokers = config.advertised.empty() ? config.brokers : config.advertised,
            .decompressor = &partition::decompress,
            .directory = config.directory,
            .new_disk = config.new_disk,
            .new_disk_id = DiskUuid{drawn_seed() | 1U},
            .repairs = config.repairs};
}

void warn(const DaemonConfig& config, const SocketNetwork& network, Log& log) {
    if (!network.on_loopback()) {
        log.say(
            "listens beyond this machine, without authentication or encryption: every machine that "
            "reaches the port can read and write every topic");
    }
    if (std::uint64_t const needed = memory_needed(config); needed > config.memory_bytes) {
        log.say("takes {} MiB of memory: its partitions need more than the default of --memory",
                needed >> 20U);
    }
}

}  // namespace

int serve(const DaemonConfig& config) {
    mask_stop_signals(SIG_BLOCK);
    StderrLog log{config.id};
    if (config.new_disk != server::NewDisk::refuse) {
        if (Result<void> const made = make_directory(config.directory); !made) {
            return refuse(log, config.directory, made.error());
        }
    }
    Result<std::unique_ptr<PosixDisk>> const disk = PosixDisk::open(config.directory);
    if (!disk) {
        int const code = refuse(log, config.directory, disk.error());
        if (disk.error().code == ErrorCode::not_found) {
            log.write(server::new_disk_advice);
        }
        return code;
    }
    (*disk)->failures().report_to([&log](const std::string& line) { log.write(line); });
    // Before the server starts, so that a busy port leaves the directory as it was.
    Result<std::unique_ptr<SocketNetwork>> const network = SocketNetwork::open(
        BrokerId{config.id}, config.brokers, config.listening, network_memory(config));
    if (!network) {
        return refuse(log, "", network.error());
    }
    warn(config, **network, log);
    std::optional<WatchFile> watch;
    if (!config.watch_file.empty()) {
        Result<WatchFile> opened = WatchFile::open(config.watch_file, WatchFile::Use::write);
        if (!opened) {
            return refuse(log, config.watch_file, opened.error());
        }
        watch.emplace(std::move(*opened));
    }
    Topics const topics{config.topics, static_cast<std::uint32_t>(config.brokers.size()), {}, true};
    try {
        return run_event_loop(server_config(config, topics), {.disk = **disk,
                                                              .network = **network,
                                                              .log = log,
                                                              .peers = config.brokers,
                                                              .watch = watch ? &*watch : nullptr});
    } catch (const PageLost& lost) {
        log.say("stopped at once: {}; see the kernel's log, then start again", lost.what());
        return exit_failed;
    }
}

}  // namespace broker::posix
