// Which call the administrator's client sends next, and to which broker.
#include "sim/clients/admin_client.h"

#include "broker_core/base/check.h"
#include "sim/clients/answer_parts.h"

#include <algorithm>
#include <utility>

namespace brokersim {

using broker::protocol::KafkaError;

namespace {

constexpr Duration between_polls{200'000'000};
constexpr std::uint32_t polls_max = 8;

}  // namespace

AdminClient::AdminClient(const ClientConfig& config, const broker::Topics& topics,
                         const broker::BrokerTuning& tuning, ClientPort& port,
                         std::deque<AdminCall>& calls,
                         std::function<void(std::uint32_t)> on_accepted)
    : Client{config, topics, port},
      tuning_{tuning},
      calls_{calls},
      on_accepted_{std::move(on_accepted)},
      sent_(topics.brokers()) {}

void AdminClient::reassign(const MoveOrder& order, std::uint32_t broker) {
    add({.partition = order.partition,
         .seed = random_.next(),
         .order = order,
         .keeps_count = random_.below(4) == 0},
        broker, Duration{});
    pump();
}

void AdminClient::request(std::uint32_t element, std::uint32_t broker, RequestWord word,
                          broker::PartitionId partition, std::uint64_t seed) {
    add({.partition = partition, .seed = seed, .word = word, .element = element}, broker,
        Duration{});
    pump();
}

void AdminClient::stop() {
    stopped_ = true;
    waiting_.clear();
}

void AdminClient::add(Job job, std::uint32_t broker, Duration wait) {
    if (!stopped_) {
        job.broker = broker;
        job.at = now() + wait;
        job.until = job.at + config_.request_timeout;
        waiting_.push_back(std::move(job));
    }
}

void AdminClient::work() {
    for (Job& job : std::exchange(waiting_, {})) {
        bool const is_due = now() >= job.at;
        if (is_due && !sent_[job.broker] && reach(job.broker)) {
            send_call(job);
            sent_[job.broker] = std::move(job);
        } else if (is_due && now() >= job.until) {
            fail(std::move(job));
        } else {
            waiting_.push_back(std::move(job));
        }
    }
}

Time AdminClient::own_deadline() const {
    Time deadline = Time::never();
    for (const Job& job : waiting_) {
        deadline = earlier(deadline, job.at > now() ? job.at : job.until);
    }
    return deadline;
}

void AdminClient::send_call(const Job& job) {
    RequestTag tag = next_tag(RequestKind::admin, 0);
    tag.call = static_cast<std::uint32_t>(calls_.size());
    broker::Random random{job.seed, "admin.call"};
    CallDraw const draw{
        topics_, tuning_, broker::BrokerId{job.broker + 1}, job.partition, tag.correlation_id,
        random};
    if (job.word == RequestWord::any) {
        calls_.push_back(draw_move(draw, {job.partition, job.order.to, job.keeps_count}));
    } else {
        calls_.push_back(draw_call(job.word, draw));
        calls_.back().element = job.element;
    }
    AdminCall& call = calls_.back();
    tag.version = call.version;
    // These may wait for admission, or for a quorum to confirm the leader.
    tag.may_wait = call.api == broker::protocol::ApiKey::produce ||
                   call.api == broker::protocol::ApiKey::list_offsets;
    send(job.broker, tag, config_.request_timeout, std::move(call.frame));
}

AdminClient::Job AdminClient::take_sent(const Request& request) {
    CHECK(sent_[request.broker].has_value());
    Job job = *std::exchange(sent_[request.broker], std::nullopt);
    for (Job& next : waiting_) {  // they have waited for this job, not for the broker
        if (next.broker == job.broker && next.word != RequestWord::any) {
            next.until = std::max(next.until, now() + config_.request_timeout);
        }
    }
    return job;
}

void AdminClient::unanswered(const Request& request) {
    fail(take_sent(request));
}

void AdminClient::fail(Job job) {
    if (job.word == RequestWord::any && now() < job.order.until) {
        std::uint32_t const next = (job.broker + 1) % topics_.brokers();
        add(std::move(job), next, backoff());
    }
}

void AdminClient::answered(const Request& request, ByteSpan body) {
    Job job = take_sent(request);
    const AdminCall& call = calls_[request.tag.call];
    std::optional<std::vector<AnswerPart>> const parts = parts_of(call.api, call.version, body);
    if (!parts || parts->empty()) {
        return;
    }
    if (job.word == RequestWord::any) {
        on_move_answered(std::move(job), parts->front().error);
    } else if (job.polls_left > 0) {
        --job.polls_left;
        job.seed = random_.next();
        auto const broker = static_cast<std::uint32_t>(random_.below(topics_.brokers()));
        add(std::move(job), broker, between_polls);
    }
}

void AdminClient::on_move_answered(Job job, KafkaError error) {
    std::uint32_t const broker = job.broker;
    // A broker without a replica learns late that a topic was created.
    if (error == KafkaError::leader_not_available ||
        (error == KafkaError::unknown_topic_or_partition &&
         !port_.was_deleted(job.partition.value()))) {
        fail(std::move(job));
    } else if (error == KafkaError::invalid_replication_factor && job.keeps_count) {
        job.keeps_count = false;
        add(std::move(job), broker, Duration{});
    } else if (error == KafkaError::none) {
        on_accepted_(job.order.element);
        if (!job.order.second) {
            add({.partition = job.partition,
                 .seed = random_.next(),
                 .word = RequestWord::list_reassignments,
                 .polls_left = polls_max},
                broker, Duration{});
            return;
        }
        job.order.to = *std::exchange(job.order.second, std::nullopt);
        Duration const wait = job.order.second_after;
        // Another broker may not have heard of the first request yet.
        auto const other = static_cast<std::uint32_t>(random_.below(topics_.brokers()));
        add(std::move(job), random_.below(2) == 0 ? broker : other, wait);
    }
}

}  // namespace brokersim
