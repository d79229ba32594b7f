// Derives the settings of each client from the run.
#include "sim/clients/client_roster.h"

#include <fmt/core.h>

#include <algorithm>

namespace brokersim {
namespace {

constexpr Duration reader_backoff{100'000'000};
constexpr Duration drain_backoff{20'000'000};

/// The shortest true time in which a broker may measure `span` on its monotonic clock, which
/// drifts, and which several faults may speed up at once.
Duration shortest(const RunConfig& config, Duration span) {
    constexpr std::int64_t million = 1'000'000;
    std::int64_t gain_ppm = 0;
    for (const NodeClock& clock : config.clocks) {
        gain_ppm = std::max<std::int64_t>(gain_ppm, clock.drift_ppm);
    }
    for (const Element& element : config.plan) {
        gain_ppm += std::max(element[arg::ppm], 0);
    }
    return Duration{span.nanoseconds() / (million + gain_ppm) * million};
}

/// The shortest true time after which a broker may forget an idle producer.
Duration shortest_expiry(const RunConfig& config) {
    return shortest(config, config.tuning.broker.producer_expiry);
}

/// The longest time that a request can take to reach a broker. It still arrives after its client
/// has timed out.
Duration longest_way(const Setting& setting) {
    Duration const latency = setting.network.largest_latency();
    Duration way = latency;
    for (const Element& element : setting.config.plan) {
        if (element.kind->delays_requests != nullptr) {
            way += element.kind->delays_requests(element, latency, setting.config.virtual_time);
        }
    }
    return way;
}

/// Describes when brokers may forget this producer. If its state expires while an attempt of a
/// batch is still in flight, the broker cannot recognise the retry, so one copy per attempt is
/// legal (Kafka, producer.id.expiration.ms).
BrokerMemory memory_of(const ProducerConfig& producer, const Setting& setting) {
    const RunConfig& config = setting.config;
    const broker::BrokerTuning& tuning = config.tuning.broker;
    BrokerMemory memory;
    memory.accepts_any_sequence = !tuning.strict_unknown_producer || config.system != nullptr;
    memory.keeps_epochs = !may_forget_producers(tuning.idle_producers, tuning.retired_producers);
    Duration const expiry = shortest_expiry(config);
    Duration const way = longest_way(setting);
    memory.expires_during_retries =
        expiry <= producer.delivery_timeout + producer.request_timeout + way;
    if (tuning.idle_producers < producers_of_a_run_max && memory.expires_during_retries) {
        memory.copies = memory.keeps_epochs           ? Copies::of_first
                        : memory.accepts_any_sequence ? Copies::of_any
                                                      : Copies::of_first_in_any_epoch;
    }
    // An abandoned request may also wait in a busy broker, behind others of its connection. A
    // broker that forgets the producer meanwhile cannot fence it.
    memory.expires_during_attempt = expiry <= way || memory.copies != Copies::of_none;
    return memory;
}

bool has_idempotence(const RunConfig& config) {
    return std::ranges::any_of(config.producers, &ProducerConfig::idempotent);
}

ClientConfig next_client(const Setting& setting, std::uint32_t id, Duration request_timeout,
                         Duration backoff) {
    ClientConfig client;
    client.id = id;
    client.seed = setting.config.seed;
    client.first_contact = client.id % setting.config.brokers;
    client.request_timeout = request_timeout;
    // Without latency and backoff, a client would retry forever at one virtual time.
    constexpr Duration shortest_retry{100'000};
    client.retry_backoff =
        std::max(backoff, shortest_retry - Duration{setting.config.client_latency.largest()});
    client.is_sloppy = setting.config.sloppy;
    if (setting.config.mixed_versions) {
        client.versions = draw_versions({client.seed, "client.versions", id});
    }
    if (setting.config.system != nullptr && !has_idempotence(setting.config)) {
        client.versions.init_producer_id = ClientVersions::unused;
    }
    return client;
}

/// Appends the members and their administrator to `clients`.
std::pair<std::vector<Member*>, GroupAdmin*> add_members(
    const Setting& setting, ClientPort& port, std::vector<std::unique_ptr<Endpoint>>& clients) {
    const RunConfig& config = setting.config;
    auto const next = [&] {
        return next_client(setting, static_cast<std::uint32_t>(clients.size()),
                           harness_timeout(setting), reader_backoff);
    };
    std::vector<Member*> members;
    std::vector<std::uint32_t> counts(config.groups.size());
    for (const MemberConfig& member : config.members) {
        ClientConfig client = next();
        if (member.is_static) {
            client.versions.groups_seed = 0;  // older versions have no group.instance.id
        }
        std::string name =
            fmt::format("{}/{}", config.groups[member.group].name, ++counts[member.group]);
        Duration const start =
            member.join_after == Duration{} ? Duration{} : config.warm_up + member.join_after;
        auto made = std::make_unique<Member>(MemberSetup{config, member, client, std::move(name),
                                                         setting.topics, port, setting.recorder},
                                             Time{} + start);
        members.push_back(made.get());
        clients.push_back(std::move(made));
    }
    auto admin =
        std::make_unique<GroupAdmin>(next(), config, setting.topics, port, setting.recorder);
    std::pair added{std::move(members), admin.get()};
    clients.push_back(std::move(admin));
    return added;
}

bool has_admin(const RunConfig& config) {
    return std::ranges::any_of(config.plan, sends_requests);
}

}  // namespace

const Distribution& read_times(const RunConfig& config) {
    return config.disk_read ? *config.disk_read : config.disk_write;
}

Duration slowest(const RunConfig& config, const Distribution& operation) {
    std::int64_t slowness = 1;
    for (const DiskOfBroker& disk : config.disks) {
        slowness = std::max(slowness, disk.slowness);
    }
    return Duration{operation.largest()} * slowness;
}

Duration harness_timeout(const Setting& setting) {
    // An answer may take the client's round trip, the leader's round trip to confirm a read, and
    // one disk read per partition, since the answers on a connection keep their order.
    auto const partitions = static_cast<std::int64_t>(setting.topics.partitions().size());
    Duration const answer = setting.network.largest_latency() * 4 +
                            slowest(setting.config, read_times(setting.config)) * partitions;
    return std::max(Duration{1'000'000'000}, answer * 2);
}

std::optional<Duration> shortest_offsets_retention(const RunConfig& config) {
    Duration const retention = config.tuning.groups.offsets_retention;
    if (config.members.empty() || retention >= broker::GroupTuning{}.offsets_retention) {
        return std::nullopt;
    }
    // The administrator's commits may name half of it, in whole milliseconds.
    return shortest(config, Duration{retention.nanoseconds() / 2'000'000 * 1'000'000});
}

std::uint32_t clients_of(const RunConfig& config) {
    constexpr std::uint32_t own = 2;
    std::uint32_t const probers = config.lookup_every > Duration{} ? 1 : 0;
    auto const of_groups =
        static_cast<std::uint32_t>(config.members.size() + (config.members.empty() ? 0 : 1));
    return static_cast<std::uint32_t>(config.producers.size()) + config.consumers + of_groups +
           own + probers + (has_admin(config) ? 1 : 0);
}

ClientRoster::ClientRoster(const Setting& setting, ClientPort& port) {
    add_producers(setting, port);
    add_consumers(setting, port);
    add_own_clients(setting, port);
}

void ClientRoster::add_producers(const Setting& setting, ClientPort& port) {
    const RunConfig& config = setting.config;
    for (std::uint32_t i = 0; i < config.producers.size(); ++i) {
        const ProducerConfig& producer = config.producers[i];
        auto client = std::make_unique<Producer>(
            next_client(setting, count(), producer.request_timeout, producer.retry_backoff),
            producer, i + 1, config.payload, setting.topics, port, setting.recorder);
        client->rely_on(memory_of(producer, setting));
        producers.push_back(client.get());
        all.push_back(std::move(client));
    }
}

void ClientRoster::add_consumers(const Setting& setting, ClientPort& port) {
    Duration const timeout = harness_timeout(setting);
    const RunConfig& config = setting.config;
    for (std::uint32_t i = 0; i < config.consumers; ++i) {
        ClientConfig reader = next_client(setting, count(), timeout, reader_backoff);
        if (config.read_via && config.read_via->kind == TargetKind::node) {
            reader.first_contact = config.read_via->number - 1;
        }
        auto client = std::make_unique<Reader>(reader, ReaderRole::consumer, setting.topics, port,
                                               setting.recorder, config.reader_stops_at);
        client->set_habits({config.reread_after, config.fetch_bytes, config.fetch_min_bytes,
                            config.partitions_per_request});
        consumers.push_back(client.get());
        all.push_back(std::move(client));
    }
    if (!config.members.empty()) {
        auto [machines, administrator] = add_members(setting, port, all);
        members.emplace(config, std::move(machines), *administrator,
                        std::bind_front(&FaultEngine::mark_effective, &setting.faults));
    }
    if (config.lookup_every > Duration{}) {
        RecordTimes& times = setting.recorder.times();
        times.keep();
        ClientConfig client = next_client(setting, count(), timeout, reader_backoff);
        if (!config.mixed_versions) {
            client.versions.list_offsets = 4;  // the first whose responses carry the leader epoch
        }
        auto new_prober =
            std::make_unique<Prober>(client, config.lookup_every, setting.topics, port, times);
        prober = new_prober.get();
        all.push_back(std::move(new_prober));
    }
}

void ClientRoster::add_own_clients(const Setting& setting, ClientPort& port) {
    Duration const timeout = harness_timeout(setting);
    ProducerConfig settle;
    settle.idempotent = setting.config.system == nullptr || has_idempotence(setting.config);
    settle.request_timeout = timeout;
    settle.retry_backoff = Duration{50'000'000};
    settle.delivery_timeout = Duration{3600'000'000'000};
    auto settle_client =
        std::make_unique<Producer>(next_client(setting, count(), timeout, settle.retry_backoff),
                                   settle, static_cast<std::uint32_t>(producers.size()) + 1,
                                   Distribution::fixed(64), setting.topics, port, setting.recorder);
    settle_client->rely_on(memory_of(settle, setting));
    settle_producer = settle_client.get();
    all.push_back(std::move(settle_client));
    auto new_drain = std::make_unique<Reader>(next_client(setting, count(), timeout, drain_backoff),
                                              ReaderRole::drain, setting.topics, port,
                                              setting.recorder, std::nullopt);
    drain = new_drain.get();
    all.push_back(std::move(new_drain));
    if (has_admin(setting.config)) {
        auto new_admin = std::make_unique<AdminClient>(
            next_client(setting, count(), timeout, drain_backoff), setting.topics,
            setting.config.tuning.broker, port, setting.recorder.calls(),
            std::bind_front(&FaultEngine::mark_effective, &setting.faults));
        admin = new_admin.get();
        all.push_back(std::move(new_admin));
    }
}

}  // namespace brokersim
