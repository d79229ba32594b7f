// Creates the scenario's clients, and relays requests and responses between them and the brokers.
#include "sim/world/client_set.h"

#include "broker_core/base/hash.h"
#include "sim/engine/content_hash.h"
#include "sim/faults/fault_engine.h"
#include "sim/oracle/observer.h"
#include "sim/world/announcements.h"
#include "sim/world/cluster.h"
#include "sim/world/progress_rule.h"
#include "sim/world/settle_budget.h"
#include "sim/world/topic_lives.h"

#include <fmt/core.h>

#include <algorithm>

namespace brokersim {
namespace {

constexpr Duration reader_backoff{100'000'000};
constexpr Duration drain_backoff{20'000'000};

/// The shortest true time after which a broker may forget an idle producer. Brokers measure it on
/// their monotonic clocks, which drift, and which several faults may speed up at once.
Duration shortest_expiry(const RunConfig& config) {
    constexpr std::int64_t million = 1'000'000;
    std::int64_t gain_ppm = 0;
    for (const NodeClock& clock : config.clocks) {
        gain_ppm = std::max<std::int64_t>(gain_ppm, clock.drift_ppm);
    }
    for (const Element& element : config.plan) {
        gain_ppm += std::max(element.ppm, 0);
    }
    std::int64_t const expiry = config.tuning.broker.producer_expiry.nanoseconds();
    return Duration{expiry / (million + gain_ppm) * million};
}

/// Whether a broker may accept any sequence from a producer that it does not know.
bool accepts_any_sequence(const broker::BrokerTuning& tuning) {
    bool const may_forget =
        tuning.idle_producers > 0 && tuning.idle_producers < producers_of_a_run_max;
    return !tuning.strict_unknown_producer || may_forget;
}

/// The longest time that a request can take to reach a broker. It still arrives after its client
/// has timed out.
Duration longest_way(const Setting& setting) {
    Duration const latency = setting.network.largest_latency();
    Duration way = latency;
    for (const Element& element : setting.config.plan) {
        bool const holds = element.kind == FaultKind::clog ||
                           element.kind == FaultKind::bandwidth ||
                           element.kind == FaultKind::pause || element.kind == FaultKind::suspend;
        if (element.kind == FaultKind::slow_link) {
            way += latency * element.factor;
        } else if (element.kind == FaultKind::delay || element.kind == FaultKind::slow_cpu) {
            way += element.by;
        } else if (holds) {
            way += element.lasts.value_or(setting.config.virtual_time);
        }
    }
    return way;
}

/// Describes when brokers may forget this producer. If its state expires while an attempt of a
/// batch is still in flight, the broker cannot recognise the retry, so one copy per attempt is
/// legal (Kafka, producer.id.expiration.ms).
BrokerMemory memory_of(const ProducerConfig& producer, const Setting& setting) {
    const RunConfig& config = setting.config;
    BrokerMemory memory;
    memory.accepts_any_sequence = accepts_any_sequence(config.tuning.broker);
    memory.keeps_epochs = config.tuning.broker.idle_producers >= producers_of_a_run_max;
    Duration const expiry = shortest_expiry(config);
    Duration const way = longest_way(setting);
    memory.expires_during_retries =
        expiry <= producer.delivery_timeout + producer.request_timeout + way;
    if (!memory.keeps_epochs && memory.expires_during_retries) {
        memory.copies = memory.accepts_any_sequence ? Copies::of_any : Copies::of_first;
    }
    // An abandoned request may also wait in a busy broker, behind others of its connection. A
    // broker that forgets the producer meanwhile cannot fence it.
    memory.expires_during_attempt = expiry <= way || memory.copies != Copies::of_none;
    return memory;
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
    if (setting.config.mixed_versions) {
        client.versions = draw_versions({client.seed, "client.versions", id});
    }
    return client;
}

/// Without ApiVersions 3 an idempotent producer may lose a batch (broker/overtake_guard.h).
ClientConfig next_producer(const Setting& setting, std::uint32_t id,
                           const ProducerConfig& producer) {
    ClientConfig client =
        next_client(setting, id, producer.request_timeout, producer.retry_backoff);
    if (producer.idempotent) {
        client.versions.api_versions = ClientVersions{}.api_versions;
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
        if (member.client == MemberClient::librdkafka) {
            client.software = "librdkafka";
            client.versions.api_versions = ClientVersions{}.api_versions;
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

std::uint32_t clients_of(const RunConfig& config) {
    constexpr std::uint32_t own = 2;
    std::uint32_t const probers = config.lookup_every > Duration{} ? 1 : 0;
    auto const of_groups =
        static_cast<std::uint32_t>(config.members.size() + (config.members.empty() ? 0 : 1));
    return static_cast<std::uint32_t>(config.producers.size()) + config.consumers + of_groups +
           own + probers + (has_admin(config) ? 1 : 0);
}

ClientSet::ClientSet(const Setting& setting, RunChecks& checks, const Cluster& cluster,
                     const TopicLives& lives, const ProgressRule& progress, FaultEngine& faults,
                     Announcements& announcements)
    : ClientPort{setting.scheduler},
      setting_{setting},
      checks_{checks},
      cluster_{cluster},
      lives_{lives},
      progress_{progress},
      faults_{faults},
      announcements_{announcements} {
    add_producers();
    add_consumers();
    add_own_clients();
}

void ClientSet::add_producers() {
    const RunConfig& config = setting_.config;
    for (std::uint32_t i = 0; i < config.producers.size(); ++i) {
        const ProducerConfig& producer = config.producers[i];
        auto client =
            std::make_unique<Producer>(next_producer(setting_, count(), producer), producer, i + 1,
                                       config.payload, setting_.topics, *this, setting_.recorder);
        client->rely_on(memory_of(producer, setting_));
        producers_.push_back(client.get());
        clients_.push_back(std::move(client));
    }
}

void ClientSet::add_consumers() {
    Duration const timeout = harness_timeout(setting_);
    const RunConfig& config = setting_.config;
    for (std::uint32_t i = 0; i < config.consumers; ++i) {
        ClientConfig reader = next_client(setting_, count(), timeout, reader_backoff);
        if (config.read_via && config.read_via->kind == TargetKind::node) {
            reader.first_contact = config.read_via->number - 1;
        }
        auto client = std::make_unique<Reader>(reader, ReaderRole::consumer, setting_.topics, *this,
                                               setting_.recorder, config.reader_stops_at);
        client->set_habits({config.reread_after, config.fetch_bytes, config.fetch_min_bytes,
                            config.partitions_per_request});
        consumers_.push_back(client.get());
        clients_.push_back(std::move(client));
    }
    if (!config.members.empty()) {
        auto [members, admin] = add_members(setting_, *this, clients_);
        members_.emplace(config, std::move(members), *admin,
                         [this](std::uint32_t element) { faults_.mark_effective(element); });
    }
    if (config.lookup_every > Duration{}) {
        RecordTimes& times = setting_.recorder.times();
        times.keep();
        ClientConfig client = next_client(setting_, count(), timeout, reader_backoff);
        if (!config.mixed_versions) {
            client.versions.list_offsets = 4;  // the first whose responses carry the leader epoch
        }
        auto prober =
            std::make_unique<Prober>(client, config.lookup_every, setting_.topics, *this, times);
        prober_ = prober.get();
        clients_.push_back(std::move(prober));
    }
}

void ClientSet::add_own_clients() {
    Duration const timeout = harness_timeout(setting_);
    ProducerConfig settle;
    settle.request_timeout = timeout;
    settle.retry_backoff = Duration{50'000'000};
    settle.delivery_timeout = Duration{3600'000'000'000};
    auto settle_client = std::make_unique<Producer>(
        next_producer(setting_, count(), settle), settle, producers_count() + 1,
        Distribution::fixed(64), setting_.topics, *this, setting_.recorder);
    settle_client->rely_on(memory_of(settle, setting_));
    settle_producer_ = settle_client.get();
    clients_.push_back(std::move(settle_client));
    auto drain = std::make_unique<Reader>(next_client(setting_, count(), timeout, drain_backoff),
                                          ReaderRole::drain, setting_.topics, *this,
                                          setting_.recorder, std::nullopt);
    drain_ = drain.get();
    clients_.push_back(std::move(drain));
    if (has_admin(setting_.config)) {
        auto admin = std::make_unique<AdminClient>(
            next_client(setting_, count(), timeout, drain_backoff), setting_.topics,
            setting_.config.tuning.broker, *this, setting_.recorder.calls(),
            [this](std::uint32_t element) { faults_.mark_effective(element); });
        admin_ = admin.get();
        clients_.push_back(std::move(admin));
    }
}

void ClientSet::stop() {
    for (Reader* const consumer : consumers_) {
        consumer->stop();
    }
    if (members_) {
        members_->stop();
    }
    if (prober_ != nullptr) {
        prober_->stop();
    }
    for (Producer* const producer : producers_) {
        producer->give_up();
    }
    settle_producer_->give_up();
}

void ClientSet::begin() {
    for (const std::unique_ptr<Endpoint>& client : clients_) {
        client->pump();
    }
}

// ---------------------------------------------------------------------------------------------
// Events from the network

void ClientSet::on_connected(std::uint32_t connection) {
    clients_[setting_.network.connections().at(connection).client]->on_connected(connection);
}

void ClientSet::on_closed(std::uint32_t connection) {
    clients_[setting_.network.connections().at(connection).client]->on_closed(connection);
}

void ClientSet::on_response(const Work& work) {
    FrameInFlight const frame = setting_.network.connections().take_frame(work.payload);
    const Connection& connection = setting_.network.connections().at(work.target);
    if (connection.dead || connection.answers_lost || connection.closed_by_client) {
        announcements_.tell("response_lost", connection.broker);
        return;
    }
    ByteSpan const payload = ByteSpan{frame.bytes}.subspan(frame_prefix_bytes);
    if (setting_.trace.observer() != nullptr) {
        setting_.trace.observer()->on_answer_received(work.target, payload);
    }
    successes_delivered_ += frame.successes;
    clients_[connection.client]->on_response(work.target, frame);
    // After a legal loss, a former leader may still answer from the log that was replaced. The
    // records that it acknowledges or returns may be lost as well.
    auto const maybe_declare_loss = [this](const AnswerTerms& terms) {
        broker::PartitionId const partition{terms.partition};
        if (terms.arrival_epoch >= 0 &&
            terms.arrival_epoch <
                static_cast<std::int64_t>(checks_.logs().lineage(partition).value())) {
            setting_.declare_loss(partition);
        }
    };
    maybe_declare_loss(frame.terms);
    std::for_each(frame.further.begin(), frame.further.end(), maybe_declare_loss);
}

void ClientSet::on_created(std::uint32_t partition) {
    for (const std::unique_ptr<Endpoint>& client : clients_) {
        client->on_created(partition);
    }
}

void ClientSet::on_deleted(std::uint32_t partition) {
    for (const std::unique_ptr<Endpoint>& client : clients_) {
        client->on_deleted(partition);
    }
}

// ---------------------------------------------------------------------------------------------
// Calls from the clients

std::uint32_t ClientSet::open(std::uint32_t client, std::uint32_t broker) {
    return setting_.network.connections().open(client, broker);
}

void ClientSet::send(std::uint32_t connection, const RequestTag& tag, Bytes frame) {
    setting_.trace.fold(content_hash(frame));
    if (setting_.trace.observer() != nullptr) {
        setting_.trace.observer()->on_request_sent(
            connection, setting_.network.connections().at(connection), tag, frame);
    }
    if (RequestTag* const noted =
            setting_.network.connections().request(connection, tag, std::move(frame))) {
        checks_.on_request(*noted);
    }
}

void ClientSet::close(std::uint32_t connection) {
    const Connection& given_up = setting_.network.connections().at(connection);
    const Host& host = cluster_[given_up.broker];
    if (OwedAnswers* const owed = checks_.owed();
        owed != nullptr && given_up.reaches(host.incarnation)) {
        if (calm_since_ && progress_.is_healthy(host)) {
            owed->on_given_up(given_up, setting_.now(), *calm_since_);
        }
        if (host.is_idle(setting_.now())) {
            owed->on_given_up_at_idle(given_up, *host.node());
        }
    }
    setting_.network.connections().close_by_client(connection);
}

void ClientSet::wake(std::uint32_t client, Time at) {
    setting_.scheduler.push(at, Work{WorkKind::client_timer, client, 0, 0});
}

bool ClientSet::was_deleted(std::uint32_t partition) const {
    return lives_.was_deleted(broker::PartitionId{partition});
}

void ClientSet::happened(std::string_view event, std::uint32_t broker) {
    announcements_.tell(event, broker);
}

std::uint32_t ClientSet::break_connections(std::uint32_t client, std::optional<ResetPoint> point,
                                           broker::Random& random) {
    std::uint32_t broken = 0;
    for (std::uint32_t const id : setting_.network.connections().live_of(client)) {
        Connection& connection = setting_.network.connections().at(id);
        if (!connection.is_busy(setting_.now())) {
            continue;
        }
        if (!point) {
            broken += connection.connected && !connection.dead ? 1U : 0U;
            connection.dead = connection.dead || connection.connected;
            continue;
        }
        bool lose_requests = point == ResetPoint::before;
        if (point == ResetPoint::any) {
            lose_requests = random.below(2) == 0;
        }
        if (point == ResetPoint::mid_frame) {
            setting_.network.connections().break_frame(id, random);
        }
        if (setting_.network.connections().reset(id, lose_requests)) {
            ++broken;
        }
    }
    return broken;
}

}  // namespace brokersim
