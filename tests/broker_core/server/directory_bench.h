// DirectoryBench: opens a data directory on a simulated disk, and can crash while it does.
#pragma once

#include "broker_core/server/data_directory.h"
#include "broker_core/server/text_fields.h"
#include "tests/support/manual_disk.h"

#include <map>
#include <string>
#include <vector>

namespace broker::server {

using Files = std::map<std::string, std::string>;

class DirectoryBench final : public DiskQueue, public Log {
public:
    struct Crash {};

    /// files: durable from the beginning.
    explicit DirectoryBench(const Files& files = {}, std::uint64_t seed = 1) : machine{seed} {
        for (const auto& [name, text] : files) {
            (void)BlockingDisk{machine.disk, *this}.replace(name, as_bytes(text));
        }
    }

    Result<Manifest> open() {
        config.topics = &topics;
        BlockingDisk files{machine.disk, *this};
        return open_directory(config, files, *this);
    }

    [[nodiscard]] Files files() {
        Files found;
        for (const std::string& name : machine.disk.list()) {
            found[name] = as_text(machine.disk.read_all(name).value());
        }
        return found;
    }

    [[nodiscard]] std::size_t pending() const override { return machine.pending(); }
    [[nodiscard]] bool is_backed_up() const override { return false; }
    DiskDone wait() override {
        if (operations_left-- == 0) {
            throw Crash{};
        }
        return machine.complete_at(0);
    }
    void write(std::string_view line) override { (said += line) += '\n'; }

    static TopicConfig topic(const char* name, std::uint32_t partitions, std::uint32_t replicas) {
        TopicConfig config;
        config.name = name;
        config.partitions = partitions;
        config.replication_factor = replicas;
        return config;
    }

    brokersim::test::ManualDisk machine;
    Topics topics{{topic("orders", 2, 3), topic("audit", 1, 1)}, 3};
    ServerConfig config{.cluster = ClusterId{0xc1}, .id = BrokerId{1}, .tuning = {}};
    std::uint64_t operations_left = UINT64_MAX;  // until wait() throws Crash
    std::string said;
};

}  // namespace broker::server
