// Chooses the next request of each client, and records the answers.
#include "sim/kernel/log_clients.h"

#include "broker_core/base/hash.h"

#include <fmt/core.h>

#include <algorithm>

namespace brokersim {

using reports::Change;
using reports::OpType;

const SystemClients::Kind LogClients::kind = {
    [](const RunConfig& config) {  // the last one is the final reader
        return static_cast<std::uint32_t>(config.producers.size()) + config.consumers + 1;
    },
    [](const SystemContext& run, SystemNodes& nodes) -> std::unique_ptr<SystemClients> {
        return std::make_unique<LogClients>(run, nodes);
    }};

LogClients::LogClients(const SystemContext& run, SystemNodes& nodes)
    : run_{run},
      nodes_{nodes},
      run_name_{history_.names.run(fmt::format("{:016x}", run.config.run_id))},
      key_{history_.names.key(log_labels(run.config).front())},
      sizes_{run.config.seed, "workload.payload"} {
    using enum Client::Role;
    for (std::uint32_t index = 0; index < count(); ++index) {
        clients_.push_back({.index = index,
                            .role = index < producers_count() ? producer
                                    : index + 1 < count()     ? consumer
                                                              : prober,
                            .process = history_.names.process(std::int64_t{index} + 1),
                            .host = index % run.config.brokers});
    }
}

Duration LogClients::request_timeout() const {
    Duration const asked =
        run_.config.producers.empty() ? Duration{} : run_.config.producers.front().request_timeout;
    // A slow answer is no bug, so the final reader is patient.
    return is_stopped_ ? std::max(asked, Duration{run_.system.timeout.count()} * 5) : asked;
}

void LogClients::begin() {
    for (Client& client : clients_) {
        go_on(client);
    }
}

std::vector<reports::TracedMessage> LogClients::messages_in(std::string_view data,
                                                            sys::LogId /*log*/) const {
    std::optional<reports::TracedMessage> const message = values_.find(data);
    return message ? std::vector{*message} : std::vector<reports::TracedMessage>{};
}

void LogClients::respond(SystemNode& node, sys::ConnectionId /*connection*/,
                         std::string_view /*frame*/) {
    node.broken("interface", "respond() needs Description::speaks_kafka");
}

void LogClients::close(SystemNode& node, sys::ConnectionId /*connection*/) {
    node.broken("interface", "close() needs Description::speaks_kafka");
}

bool LogClients::is_idle() const {
    return std::ranges::none_of(clients_,
                                [](const Client& one) { return one.request.has_value(); });
}

void LogClients::probe() {
    if (Client& prober = clients_.back(); !prober.request) {
        prober.queued = 1;
        go_on(prober);
    }
}

void LogClients::drain() {
    clients_.back().role = Client::Role::drainer;
    go_on(clients_.back());
}

void LogClients::finish() {
    for (Client& client : clients_) {
        if (client.request && client.request->message) {
            end_append(client, client.is_sent ? OpType::info : OpType::fail);
        } else if (client.request && client.role == Client::Role::consumer) {
            history_.poll_done(run_.now_ns(), client.process, OpType::fail, {});
        }
    }
}

SendCounts LogClients::counts() const {
    SendCounts counts{.retries = retries_};
    for (std::uint32_t producer = 0; producer < producers_count(); ++producer) {
        counts.never_sent += clients_[producer].queued;
    }
    return counts;
}

void LogClients::send_next(std::uint32_t producer, std::uint32_t /*partition*/) {
    ++clients_[producer].queued;
    go_on(clients_[producer]);
}

void LogClients::contact(std::uint32_t host) {
    for (Client& client : clients_) {
        if (client.role == Client::Role::producer && !client.request && client.host != host) {
            turn_to_next_node(client);
            client.host = host;
        }
    }
}

std::uint32_t LogClients::break_connections(std::uint32_t client, std::optional<ResetPoint> point,
                                            broker::Random& random) {
    std::optional<std::uint32_t> const id = clients_[client].connection;
    Connections& connections = run_.network.connections();
    if (!id || !connections.at(*id).carries_answers() || connections.at(*id).expected.empty()) {
        return 0;
    }
    if (!point) {
        connections.at(*id).dead = true;
        return 1;
    }
    bool const loses_request =
        point == ResetPoint::any ? random.below(2) == 0 : point != ResetPoint::after;
    return connections.reset(*id, loses_request) ? 1 : 0;
}

// ---------------------------------------------------------------------------------------------
// A client

void LogClients::set_timer(Client& client, Duration after) {
    client.timer = run_.now() + after;
    run_.scheduler.push(client.timer, Work{WorkKind::client_timer, client.index, 0, 0});
}

void LogClients::go_on(Client& client) {
    using enum Client::Role;
    bool const is_own = client.role == prober || client.role == drainer;
    if (client.request || (is_stopped_ && !is_own) || is_drained_) {
        return;
    }
    if (client.role == consumer || client.role == drainer) {
        client.request = Request{.from = client.position};
        if (client.role == consumer) {
            history_.poll_invoke(run_.now_ns(), client.process);
        }
    } else if (client.queued > 0) {
        --client.queued;
        auto const size = static_cast<std::size_t>(run_.config.payload.draw(sizes_));
        reports::TracedMessage const message = values_.make(client.index + 1, size);
        client.request = Request{message};
        reports::SendMop const mop{
            key_, history_.names.value(run_name_, message.producer, message.sequence)};
        history_.send_invoke(run_.now_ns(), client.process, {&mop, 1});
    } else {
        return;
    }
    client.attempts = 0;
    attempt(client);
}

void LogClients::attempt(Client& client) {
    retries_ += ++client.attempts > 1 && client.request->message ? 1U : 0U;
    set_timer(client, request_timeout());
    if (client.connection) {
        send(client);
    } else {
        client.connection = run_.network.connections().open(client.index, client.host);
    }
}

void LogClients::send(Client& client) {
    const Request& request = *client.request;
    client.is_sent = true;
    requests_.rung(request, {.change = Change::sent, .peer = client.host + 1});
    requests_.send(*client.connection, request);
}

void LogClients::turn_to_next_node(Client& client) {
    if (client.connection) {
        run_.network.connections().close_by_client(*std::exchange(client.connection, {}));
    }
    client.host = (client.host + 1) % run_.config.brokers;
}

void LogClients::end_append(Client& client, OpType type, std::int64_t offset) {
    reports::TracedMessage const message = *std::exchange(client.request, {})->message;
    reports::SendMop const mop{
        key_, history_.names.value(run_name_, message.producer, message.sequence), offset};
    history_.send_done(run_.now_ns(), client.process, type, {&mop, 1});
}

void LogClients::on_answer(Client& client, const Answer& answer) {
    bool const was_sent = std::exchange(client.is_sent, false);
    client.timer = Time::never();
    Request const request = *client.request;
    if (!answer.failure && request.message) {
        auto const offset = static_cast<std::int64_t>(answer.offset);
        requests_.rung(request,
                       {.change = Change::acked, .offset = offset, .peer = client.host + 1});
        end_append(client, OpType::ok, offset);
        probed_ = client.role == Client::Role::prober ? answer.offset : probed_;
        go_on(client);
        return;
    }
    if (!answer.failure) {
        on_records(client, answer.records);
        return;
    }
    turn_to_next_node(client);
    bool const is_own = client.index + 1 == count();
    if (request.message && was_sent && answer.failure == sys::Failure::unknown) {
        end_append(client, OpType::info);
        client.queued += client.role == Client::Role::prober ? 1U : 0U;
        set_timer(client, {});
    } else if (is_stopped_ && !is_own) {
        if (request.message) {
            end_append(client, OpType::fail);
        } else {
            history_.poll_done(run_.now_ns(), client.process, OpType::fail, {});
            client.request.reset();
        }
    } else {
        // It backs off once it has asked every node.
        Duration const backoff =
            std::max(run_.config.producers.front().retry_backoff, Duration{1'000'000});
        set_timer(client, client.attempts % run_.config.brokers == 0 ? backoff : Duration{});
    }
}

void LogClients::on_records(Client& client, const std::vector<sys::Record>& records) {
    std::vector<reports::Record> read;
    for (const sys::Record& record : records) {
        std::optional<reports::TracedMessage> const message = values_.find(record.value);
        read.push_back({static_cast<std::int64_t>(record.offset),
                        message
                            ? history_.names.value(run_name_, message->producer, message->sequence)
                            : history_.names.value(fmt::format("unreadable {:016x} of {} bytes",
                                                               broker::hash_text(record.value),
                                                               record.value.size()))});
    }
    auto const from = static_cast<std::int64_t>(std::exchange(client.request, {})->from);
    client.position = records.empty() ? client.position : records.back().offset + 1;
    if (client.role == Client::Role::consumer) {
        reports::PollPart const part{.key = key_, .from = from, .records = read};
        history_.poll_done(run_.now_ns(), client.process, OpType::ok, {&part, 1});
    } else if (!read.empty()) {
        drained_.append_range(read);
        go_on(client);
        return;
    } else if (client.position > *probed_) {
        history_.drain(run_.now_ns(), {.key = key_,
                                       .start = 0,
                                       .hw = static_cast<std::int64_t>(client.position),
                                       .records = drained_});
        is_drained_ = true;
        return;
    }
    turn_to_next_node(client);
    set_timer(client, Duration{run_.system.timeout.count()} / 4);
}

// ---------------------------------------------------------------------------------------------
// Connections

LogClients::Client* LogClients::owner_of(std::uint32_t connection) {
    Client& client = clients_[run_.network.connections().at(connection).client];
    return client.connection == connection ? &client : nullptr;
}

void LogClients::handle(const Work& work) {
    Connections& connections = run_.network.connections();
    if (work.kind == WorkKind::connected) {
        on_connected(work);
    } else if (work.kind == WorkKind::request) {
        requests_.on_request(work);
    } else if (work.kind == WorkKind::response) {
        Answer const answer = requests_.on_response(work);
        const Connection& connection = connections.at(work.target);
        if (Client* const client = owner_of(work.target);
            client != nullptr && !connection.dead && !connection.answers_lost) {
            on_answer(*client, answer);
        }
    } else if (work.kind == WorkKind::client_timer) {
        Client& client = clients_[work.target];
        if (client.timer != run_.now()) {
            return;
        }
        client.timer = Time::never();
        if (!client.request) {
            go_on(client);
        } else if (client.connection) {
            on_answer(client, {sys::Failure::unknown});  // it has timed out
        } else {
            attempt(client);
        }
    } else if (work.kind == WorkKind::refused || work.kind == WorkKind::closed_client) {
        if (Client* const client = owner_of(work.target); client != nullptr && client->request) {
            on_answer(*client, {sys::Failure::unknown});
        } else if (client != nullptr) {
            turn_to_next_node(*client);
        }
    }
}

void LogClients::on_connected(const Work& work) {
    Connection& connection = run_.network.connections().at(work.target);
    Client* const client = owner_of(work.target);
    if (client == nullptr || connection.dead) {
        return;
    }
    const SystemNode& node = nodes_[connection.broker];
    if (!node.life.is_serving || node.host.running.stopping) {
        connection.closed_by_broker = true;
        on_answer(*client, {sys::Failure::refused});
        return;
    }
    connection.connected = true;
    connection.incarnation = node.host.incarnation;
    send(*client);
}

}  // namespace brokersim
