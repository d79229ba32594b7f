// ClientRoster: the producers, consumers and members of a run, the client that looks up offsets,
// the harness's own settle producer and final reader, and the administrators' clients.
#pragma once

#include "sim/clients/admin_client.h"
#include "sim/clients/member_set.h"
#include "sim/clients/prober.h"
#include "sim/clients/producer.h"
#include "sim/clients/reader.h"
#include "sim/clients/setting.h"

#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

namespace brokersim {

struct ClientRoster {
    ClientRoster(const Setting& setting, ClientPort& port);

    [[nodiscard]] std::uint32_t count() const { return static_cast<std::uint32_t>(all.size()); }

    std::vector<std::unique_ptr<Endpoint>> all;  // by client number
    std::vector<Producer*> producers;            // the workload's, without the settle producer
    std::vector<Reader*> consumers;
    Producer* settle_producer = nullptr;
    Reader* drain = nullptr;
    Prober* prober = nullptr;  // nullptr: no client looks up offsets
    AdminClient* admin = nullptr;
    std::optional<MemberSet> members;

private:
    void add_producers(const Setting& setting, ClientPort& port);
    void add_consumers(const Setting& setting, ClientPort& port);
    void add_own_clients(const Setting& setting, ClientPort& port);
};

/// The latency of disk reads while a broker serves; by default that of writes.
const Distribution& read_times(const RunConfig& config);
/// The longest that a disk operation takes on any of the disks.
Duration slowest(const RunConfig& config, const Distribution& operation);

/// The request timeout of the clients for which a scenario sets none: consumers, look-ups, the
/// settle producer and the drain. It is 1 s, unless a healthy broker may need longer to answer.
Duration harness_timeout(const Setting& setting);

/// How many clients a run has, the harness's own included.
std::uint32_t clients_of(const RunConfig& config);
/// The shortest true time after a commit at which a coordinator may let its offset expire; nullopt:
/// no offset expires in a run.
std::optional<Duration> shortest_offsets_retention(const RunConfig& config);

}  // namespace brokersim
