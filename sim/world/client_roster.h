// ClientRoster: the producers, consumers and members of a run, the client that looks up offsets,
// the harness's own settle producer and final reader, and the administrators' clients.
#pragma once

#include "sim/clients/admin_client.h"
#include "sim/clients/prober.h"
#include "sim/clients/producer.h"
#include "sim/clients/reader.h"
#include "sim/world/member_set.h"
#include "sim/world/setting.h"

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <vector>

namespace brokersim {

struct ClientRoster {
    /// Gets the element of a fault when an administrator's request has had its effect.
    using OnEffective = std::function<void(std::uint32_t)>;

    ClientRoster(const Setting& setting, ClientPort& port, const OnEffective& on_effective);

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
    void add_consumers(const Setting& setting, ClientPort& port, const OnEffective& on_effective);
    void add_own_clients(const Setting& setting, ClientPort& port, const OnEffective& on_effective);
};

/// How many clients a run has, the harness's own included.
std::uint32_t clients_of(const RunConfig& config);
/// The shortest true time after a commit at which a coordinator may let its offset expire; nullopt:
/// no offset expires in a run.
std::optional<Duration> shortest_offsets_retention(const RunConfig& config);

}  // namespace brokersim
