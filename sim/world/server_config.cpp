// The simulated operator passes --new-cluster or --new-disk only to a start on an empty disk.
#include "sim/world/server_config.h"

#include "broker_core/base/hash.h"
#include "sim/clients/batch_compression.h"
#include "sim/oracle/host.h"

namespace brokersim {

using broker::server::NewDisk;

broker::server::ServerConfig server_config(const Setting& setting, const Host& host) {
    broker::BrokerId const id{host.number};
    broker::server::ServerConfig config{
        .cluster = broker::ClusterId{broker::mix64(setting.config.run_id) | 1U},
        .id = id,
        .topics = &setting.topics,
        .tuning = setting.config.tuning,
        .seed = broker::fold64(broker::fold64(setting.config.seed, host.number), host.incarnation),
        .decompressor = &unframed,
        .new_disk_id = host.disk_uuid};
    if (host.has_empty_disk) {
        bool const founds = host.disk_uuid == setting.topics.formed_with(id).disk;
        config.new_disk = founds ? NewDisk::forms : NewDisk::replaces;
    }
    return config;
}

void ProcessLog::write(std::string_view line) {
    setting_.trace.line(
        [&] { return fmt::format("n{}/{} logs: {}", host_.number, host_.incarnation, line); });
}

}  // namespace brokersim
