// The poll loop and the rebalance callback of a member, and the loop of a transactional producer.
//
// librdkafka does not tell when it commits automatically, which offsets it has fetched, or where it
// has reset to. A history needs all three, so the application asks for them itself.
#include "sim/live/member_program.h"

#include "broker_core/base/hash.h"
#include "sim/live/reporter.h"
#include "sim/live/transactor.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <chrono>
#include <cstring>
#include <future>
#include <thread>
#include <unistd.h>

namespace brokersim {
namespace {

using namespace std::chrono_literals;
using Clock = std::chrono::steady_clock;
using Kind = MemberReport::Kind;

constexpr auto tick = 5ms;             // how often a waiting member looks at its orders
constexpr auto retry_backoff = 100ms;  // also librdkafka's default retry.backoff.ms
constexpr int request_timeout_ms = 2'000;

/// librdkafka 2.0 shows a member's generation only in the serialised metadata of its group. Returns
/// -1 if that has an unknown form.
std::int64_t generation_of(const KafkaGroup& group) {
    constexpr std::string_view form = "CGMDv2:";
    std::int32_t generation = -1;
    if (group != nullptr) {
        void* bytes = nullptr;
        std::size_t size = 0;
        rd_kafka_error_destroy(rd_kafka_consumer_group_metadata_write(group.get(), &bytes, &size));
        std::string_view const text{static_cast<const char*>(bytes), size};
        if (text.starts_with(form) && size >= form.size() + sizeof generation) {
            std::memcpy(&generation, text.substr(form.size()).data(), sizeof generation);
        }
        rd_kafka_mem_free(nullptr, bytes);
    }
    return generation;
}

std::int64_t generation_of(rd_kafka_t* client) {
    return generation_of(KafkaGroup{rd_kafka_consumer_group_metadata(client)});
}

/// Commits offsets, one request at a time and in the background.
class Committer {
public:
    explicit Committer(const Reporter& reporter) : reporter_{reporter} {}

    [[nodiscard]] bool is_busy() const {
        return last_.valid() && last_.wait_for(0s) != std::future_status::ready;
    }
    void wait() {
        if (last_.valid()) {
            last_.get();
        }
    }
    /// Commits those of `positions` that have moved since their last acknowledged commit.
    void begin(rd_kafka_t* client, Positions positions) {
        wait();
        std::erase_if(positions, [this](const auto& one) {
            auto const stored = stored_.find(one.first);
            return stored != stored_.end() && stored->second == one.second;
        });
        if (!positions.empty()) {
            reporter_.tell({Kind::committing}, positions);
            last_ = std::async(std::launch::async,
                               [this, client, positions] { commit(client, positions); });
        }
    }
    /// Takes the positions at which the member begins to read as committed.
    void begin_at(const Positions& positions, std::int64_t generation) {
        wait();
        generation_ = generation;
        remember(positions);
    }

private:
    void commit(rd_kafka_t* client, const Positions& positions) {
        KafkaList const list = reporter_.list_of(positions);
        // librdkafka rejoins in the background, and commits in the generation that it has then.
        bool const was_current = generation_of(client) == generation_;
        Clock::time_point const began = Clock::now();
        rd_kafka_resp_err_t const error = error_of(rd_kafka_commit(client, list.get(), 0), *list);
        if (error != RD_KAFKA_RESP_ERR_NO_ERROR) {
            reporter_.tell({.kind = Kind::commit_failed, .text = rd_kafka_err2name(error)},
                           positions);
            return;
        }
        remember(positions);
        Kind const kind =
            Clock::now() - began < retry_backoff ? Kind::committed : Kind::recommitted;
        bool const is_current = was_current && generation_of(client) == generation_;
        reporter_.tell({.kind = kind, .generation = is_current ? generation_ : -1}, positions);
    }
    void remember(const Positions& positions) {
        for (const auto& [partition, offset] : positions) {
            stored_[partition] = offset;
        }
    }

    const Reporter& reporter_;
    // These two belong to the background thread until wait() returns.
    Positions stored_;
    std::int64_t generation_ = -1;  // of the last assignment
    std::future<void> last_;
};

MessageIdentity identity_of(const rd_kafka_message_t& message) {
    broker::ByteSpan const value{static_cast<const std::byte*>(message.payload), message.len};
    return read_payload(value).value_or(
        MessageIdentity{broker::hash_bytes(value), 0, static_cast<std::uint32_t>(value.size())});
}

/// The base of members and of producers. Neither destroys its clients, which may take long
/// without a coordinator.
class OrderedApplication {
public:
    OrderedApplication(MemberSettings settings, int orders)
        : settings_{std::move(settings)}, reporter_{settings_}, orders_socket_{orders} {
        if (!settings_.producer.empty()) {
            transactor_.emplace(settings_, reporter_);
        }
    }
    OrderedApplication(const OrderedApplication&) = delete;
    OrderedApplication& operator=(const OrderedApplication&) = delete;
    virtual ~OrderedApplication() = default;

    /// Plays the transactions that a producer is told to.
    [[noreturn]] void produce() {
        obey();
        transactor_->init();
        for (std::uint64_t played = 0; !orders_.leaves; obey()) {
            if (std::exchange(played, orders_.transactions) == orders_.transactions) {
                std::this_thread::sleep_for(1ms);
                continue;
            }
            std::vector<MemberEntry> const messages = orders_.messages;
            transactor_->begin();
            for (const MemberEntry& message : messages) {
                transactor_->send(message);
                work_for(settings_.transaction_ns / std::ssize(messages));
            }
            transactor_->end(orders_);
        }
        ::_exit(0);
    }

protected:
    /// Called repeatedly while the application works or stalls.
    virtual void meanwhile() {}

    /// Takes the newest orders, and returns only when they let the application run.
    void obey() {
        for (;; std::this_thread::sleep_for(tick)) {
            while (std::optional<std::string> const text = receive_message(orders_socket_)) {
                orders_ = decode_message<MemberOrders>(*text).value_or(orders_);
            }
            if (transactor_) {
                transactor_->work(orders_);
            }
            if (!orders_.stalls) {
                return;
            }
            meanwhile();
        }
    }

    void work_for(std::int64_t nanoseconds) {
        Clock::time_point const until = Clock::now() + std::chrono::nanoseconds{nanoseconds};
        for (obey(); !orders_.hurries && Clock::now() < until; obey()) {
            meanwhile();
            std::this_thread::sleep_until(std::min(until, Clock::now() + tick));
        }
    }

    MemberSettings settings_;
    Reporter reporter_;
    MemberOrders orders_;
    std::optional<Transactor> transactor_;

private:
    int orders_socket_;
};

class LiveApplication final : public KafkaReports, private OrderedApplication {
public:
    LiveApplication(MemberSettings settings, int orders)
        : OrderedApplication{std::move(settings), orders} {
        for (const auto& [key, value] : settings_.consumer) {
            instance_id_ = key == "group.instance.id" ? value : instance_id_;
        }
        client_ = connect_kafka(RD_KAFKA_CONSUMER, settings_.access, settings_.client_id,
                                settings_.consumer, this);
        rd_kafka_poll_set_consumer(client_.get());
    }

    [[noreturn]] void run() {
        obey();
        if (transactor_) {
            transactor_->init();
        }
        reporter_.tell({Kind::joining});
        while (!orders_.leaves) {
            if (subscribed_without_ != orders_.dropped_topic) {
                subscribe();
            }
            maybe_commit_automatically();
            poll();
            finish_batch();
            end_if_fatal();
            obey();
        }
        rd_kafka_consumer_close(client_.get());
        committer_.wait();
        reporter_.tell({Kind::closed});
        ::_exit(0);
    }

    void answered(KafkaApi api) override {
        if (api == KafkaApi::join_group) {
            reporter_.tell({Kind::join_answered});
        }
    }

    void rebalanced(rd_kafka_resp_err_t what,
                    const rd_kafka_topic_partition_list_t& list) override {
        finish_batch();
        if (what == RD_KAFKA_RESP_ERR__ASSIGN_PARTITIONS) {
            on_assigned(reporter_.positions_of(list));
        } else {
            on_revoked(reporter_.positions_of(list));
        }
    }

private:
    void meanwhile() override {
        if (settings_.commits_while_handling) {
            maybe_commit_automatically();
        }
    }

    void subscribe() {
        KafkaList const topics{rd_kafka_topic_partition_list_new(0)};
        Positions keys;
        std::uint32_t id = 0;
        for (std::int64_t i = 0; const auto& [topic, partitions] : settings_.topics) {
            if (i++ != orders_.dropped_topic) {
                rd_kafka_topic_partition_list_add(topics.get(), topic.c_str(),
                                                  RD_KAFKA_PARTITION_UA);
                for (std::uint32_t index = 0; index < partitions; ++index) {
                    keys[id + index] = -1;
                }
            }
            id += partitions;
        }
        reporter_.tell({Kind::subscribed}, keys);
        rd_kafka_subscribe(client_.get(), topics.get());
        subscribed_without_ = orders_.dropped_topic;
    }

    void poll() {
        // Also with a full batch, which an abort has left: only a poll shows a rebalance.
        for (int timeout_ms = static_cast<int>(tick.count());
             timeout_ms > 0 || batch_.size() < settings_.poll_records; timeout_ms = 0) {
            KafkaMessage const message{rd_kafka_consumer_poll(client_.get(), timeout_ms)};
            if (message == nullptr) {
                return;
            }
            take(*message);
        }
    }

    void take(const rd_kafka_message_t& message) {
        std::optional<std::uint32_t> const id =
            message.rkt == nullptr
                ? std::nullopt
                : reporter_.id_of(rd_kafka_topic_name(message.rkt), message.partition);
        if (id && message.err == RD_KAFKA_RESP_ERR_NO_ERROR) {
            batch_.push_back({*id, message.offset, identity_of(message)});
            positions_[*id] = message.offset + 1;
            reporter_.tell({.kind = Kind::polled, .entries = {batch_.back()}});
        } else if (id && message.err == RD_KAFKA_RESP_ERR__BAD_MSG) {
            reporter_.tell({Kind::corrupt}, {{*id, message.offset}});
        } else if (id && message.err == RD_KAFKA_RESP_ERR__AUTO_OFFSET_RESET) {
            on_out_of_range(*id);
        } else {
            reporter_.tell({.kind = Kind::troubled, .text = rd_kafka_message_errstr(&message)});
        }
    }

    void finish_batch() {
        if (batch_.empty()) {
            return;
        }
        if (transactor_) {
            transact();
            return;
        }
        if (settings_.commit == CommitMode::before_handling) {
            commit_and_wait();
        }
        for (const MemberEntry& record : std::exchange(batch_, {})) {
            handle(record);
        }
        if (settings_.commit == CommitMode::after_handling) {
            commit_and_wait();
        }
    }

    /// Writes a message into the next partition for each message of a producer. After an abort the
    /// batch stays for the next transaction.
    void transact() {
        auto const partitions = static_cast<std::uint32_t>(reporter_.names().size());
        Positions offsets;
        transactor_->begin();
        for (const MemberEntry& input : batch_) {
            handle(input);
            offsets[input.partition] = input.offset + 1;
            if (input.message.run == settings_.run_id &&
                input.message.client < first_output_client) {
                transactor_->send(
                    {.partition = (input.partition + 1) % partitions,
                     .message = {settings_.run_id, first_output_client + settings_.instance,
                                 outputs_++}});
            }
            work_for(settings_.transaction_ns / std::ssize(batch_));
        }
        transactor_->send_offsets(offsets, group_, generation_of(group_));
        obey();
        if (transactor_->end(orders_)) {
            batch_.clear();
        }
    }

    void handle(const MemberEntry& record) {
        work_for(settings_.handling_ns[handled_++ % settings_.handling_ns.size()]);
        reporter_.tell({.kind = Kind::handled, .entries = {record}});
    }

    void maybe_commit_automatically() {
        if (settings_.commit == CommitMode::automatic && !committer_.is_busy() &&
            Clock::now() - last_commit_ >= std::chrono::nanoseconds{settings_.commit_every_ns}) {
            last_commit_ = Clock::now();
            committer_.begin(client_.get(), positions_);
        }
    }
    void commit_and_wait() {
        committer_.begin(client_.get(), positions_);
        committer_.wait();
    }

    [[nodiscard]] bool is_cooperative() const {
        const char* const protocol = rd_kafka_rebalance_protocol(client_.get());
        return protocol != nullptr && std::string_view{protocol} == "COOPERATIVE";
    }

    void on_assigned(Positions added) {
        positions_.insert(added.begin(), added.end());
        group_.reset(rd_kafka_consumer_group_metadata(client_.get()));
        std::int64_t const generation = generation_of(group_);
        char* const member_id = rd_kafka_memberid(client_.get());
        reporter_.tell(
            {.kind = Kind::assigned,
             .text = instance_id_.empty() && member_id != nullptr ? member_id : instance_id_,
             .generation = generation},
            positions_);
        rd_kafka_mem_free(nullptr, member_id);
        if (!added.empty()) {
            added = fetch_committed(added);
        }
        for (auto& [partition, offset] : added) {
            offset = offset < 0 ? reset(partition) : offset;
            positions_[partition] = offset;
        }
        committer_.begin_at(added, generation);
        start_fetching(added);
    }

    void on_revoked(const Positions& revoked) {
        bool const is_lost = rd_kafka_assignment_lost(client_.get()) != 0;
        if (settings_.commit == CommitMode::automatic && !is_lost) {
            committer_.begin(client_.get(), positions_);
        }
        committer_.wait();
        std::erase_if(positions_, [&](const auto& one) { return revoked.contains(one.first); });
        std::erase_if(batch_, [&](const auto& one) { return revoked.contains(one.partition); });
        reporter_.tell({Kind::revoked}, positions_);
        // A cooperative member gives up partitions after a join, unless it has lost them.
        if ((is_lost || !is_cooperative()) && !orders_.leaves) {
            reporter_.tell({Kind::joining});
        }
        stop_fetching(revoked);
    }

    // An eager member must name all its partitions in these two.
    void start_fetching(const Positions& positions) {
        KafkaList const list = reporter_.list_of(positions);
        if (is_cooperative()) {
            rd_kafka_error_destroy(rd_kafka_incremental_assign(client_.get(), list.get()));
        } else {
            rd_kafka_assign(client_.get(), list.get());
        }
    }
    void stop_fetching(const Positions& partitions) {
        if (is_cooperative()) {
            KafkaList const list = reporter_.list_of(partitions);
            rd_kafka_error_destroy(rd_kafka_incremental_unassign(client_.get(), list.get()));
        } else {
            rd_kafka_assign(client_.get(), nullptr);
        }
    }

    /// librdkafka has stopped the partition, and only a new assignment starts it again.
    void on_out_of_range(std::uint32_t partition) {
        finish_batch();
        positions_[partition] = reset(partition);
        Positions const again =
            is_cooperative() ? Positions{{partition, positions_[partition]}} : positions_;
        stop_fetching(again);
        start_fetching(again);
    }

    Positions fetch_committed(const Positions& partitions) {
        reporter_.tell({Kind::fetching});
        for (;; wait_to_retry()) {
            KafkaList const list = reporter_.list_of(partitions);
            if (error_of(rd_kafka_committed(client_.get(), list.get(), request_timeout_ms),
                         *list) == RD_KAFKA_RESP_ERR_NO_ERROR) {
                Positions committed = reporter_.positions_of(*list);
                reporter_.tell({Kind::fetched}, committed);
                return committed;
            }
        }
    }

    /// Applies auto.offset.reset, and returns the new position.
    std::int64_t reset(std::uint32_t partition) {
        const auto& [topic, index] = reporter_.names()[partition];
        for (;; wait_to_retry()) {
            LogEnds const ends = ask_ends(client_.get(), topic, index, request_timeout_ms);
            if (ends.error == RD_KAFKA_RESP_ERR_NO_ERROR) {
                std::int64_t const offset =
                    settings_.offset_reset == OffsetReset::latest ? ends.end : ends.start;
                reporter_.tell({Kind::reset}, {{partition, offset}});
                return offset;
            }
            // librdkafka does not look for a new leader by itself after ask_ends().
            (void)ask_metadata(client_.get(), topic, request_timeout_ms);
        }
    }

    void wait_to_retry() const {
        end_if_fatal();
        std::this_thread::sleep_for(retry_backoff);
    }

    /// A fenced static member, for example, cannot go on.
    void end_if_fatal() const {
        std::array<char, 512> why{};
        if (rd_kafka_fatal_error(client_.get(), why.data(), why.size()) !=
            RD_KAFKA_RESP_ERR_NO_ERROR) {
            reporter_.give_up(why.data());
        }
    }

    Committer committer_{reporter_};
    KafkaClient client_;
    std::string instance_id_;  // empty: the member is not static
    /// As of its last assignment: librdkafka forgets the generation when a session ends, and a
    /// coordinator takes offsets without one from anybody.
    KafkaGroup group_;
    std::uint32_t outputs_ = 0;
    std::optional<std::int64_t> subscribed_without_;  // none: it has not subscribed yet
    Positions positions_;                             // of the partitions that it owns
    std::vector<MemberEntry> batch_;                  // polled, and not yet handled
    std::size_t handled_ = 0;
    Clock::time_point last_commit_ = Clock::now();
};

}  // namespace

void run_member(std::string_view orders) {
    int socket = -1;
    std::from_chars(orders.data(), orders.data() + orders.size(), socket);
    auto settings = receive_message(socket).and_then(decode_message<MemberSettings>);
    if (!settings) {
        fail_with(ExitCode::usage, "only `brokersim live` starts members");
    }
    if (settings->consumer.empty()) {
        OrderedApplication{std::move(*settings), socket}.produce();
    }
    LiveApplication{std::move(*settings), socket}.run();
}

}  // namespace brokersim
