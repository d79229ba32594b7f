// The poll loop and the rebalance callback of a member.
//
// librdkafka does not tell when it commits automatically, which offsets it has fetched, or where it
// has reset to. A history needs all three, so the application asks for them itself.
#include "sim/live/member_program.h"

#include "broker_core/base/hash.h"
#include "sim/live/kafka.h"
#include "sim/live/member_link.h"
#include "sim/process/exit_code.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <chrono>
#include <cstring>
#include <future>
#include <map>
#include <thread>
#include <unistd.h>

namespace brokersim {
namespace {

using namespace std::chrono_literals;
using Clock = std::chrono::steady_clock;
using Kind = MemberReport::Kind;
using Positions = std::map<std::uint32_t, std::int64_t>;  // the next offset, by partition id

constexpr auto tick = 5ms;             // how often a waiting member looks at its orders
constexpr auto retry_backoff = 100ms;  // also librdkafka's default retry.backoff.ms
constexpr int request_timeout_ms = 2'000;

struct ListClose {
    void operator()(rd_kafka_topic_partition_list_t* list) const {
        rd_kafka_topic_partition_list_destroy(list);
    }
};
using KafkaList = std::unique_ptr<rd_kafka_topic_partition_list_t, ListClose>;

/// Translates between partition ids and librdkafka's lists, and reports to the run.
class Reporter {
public:
    explicit Reporter(const MemberSettings& settings) : instance_{settings.instance} {
        for (const auto& [topic, partitions] : settings.topics) {
            for (std::uint32_t index = 0; index < partitions; ++index) {
                names_.emplace_back(topic, static_cast<std::int32_t>(index));
            }
        }
    }

    using Name = std::pair<std::string, std::int32_t>;
    [[nodiscard]] const std::vector<Name>& names() const { return names_; }
    [[nodiscard]] std::optional<std::uint32_t> id_of(const char* topic, std::int32_t index) const {
        auto const found = std::ranges::find(names_, Name{topic, index});
        if (found == names_.end()) {
            return std::nullopt;
        }
        return static_cast<std::uint32_t>(found - names_.begin());
    }
    [[nodiscard]] KafkaList list_of(const Positions& positions) const {
        KafkaList list{rd_kafka_topic_partition_list_new(0)};
        for (const auto& [partition, offset] : positions) {
            const auto& [topic, index] = names_[partition];
            rd_kafka_topic_partition_list_add(list.get(), topic.c_str(), index)->offset = offset;
        }
        return list;
    }
    /// Every offset that librdkafka has no value for becomes -1.
    [[nodiscard]] Positions positions_of(const rd_kafka_topic_partition_list_t& list) const {
        Positions positions;
        for (const rd_kafka_topic_partition_t& one : listed(list.elems, list.cnt)) {
            if (std::optional<std::uint32_t> const id = id_of(one.topic, one.partition)) {
                positions[*id] = std::max<std::int64_t>(one.offset, -1);
            }
        }
        return positions;
    }
    /// The error of a request, or else that of the first partition that has one.
    static rd_kafka_resp_err_t error_of(rd_kafka_resp_err_t error,
                                        const rd_kafka_topic_partition_list_t& list) {
        for (const rd_kafka_topic_partition_t& one : listed(list.elems, list.cnt)) {
            error = error != RD_KAFKA_RESP_ERR_NO_ERROR ? error : one.err;
        }
        return error;
    }

    /// Ends the process if the run cannot be told: nothing unrecorded may happen.
    void tell(MemberReport report) const {
        report.instance = instance_;
        if (!send_message(STDOUT_FILENO, encode_message(report))) {
            ::_exit(static_cast<int>(ExitCode::environment));
        }
    }
    void tell(MemberReport report, const Positions& positions) const {
        for (const auto& [partition, offset] : positions) {
            report.entries.push_back({partition, offset});
        }
        tell(std::move(report));
    }

private:
    std::uint32_t instance_;
    std::vector<Name> names_;  // by partition id
};

/// librdkafka 2.0 shows a member's generation only in the serialised metadata of its group. Returns
/// -1 if that has an unknown form.
std::int64_t generation_of(rd_kafka_t* client) {
    constexpr std::string_view form = "CGMDv2:";
    std::int32_t generation = -1;
    if (rd_kafka_consumer_group_metadata_t* const group =
            rd_kafka_consumer_group_metadata(client)) {
        void* bytes = nullptr;
        std::size_t size = 0;
        rd_kafka_error_destroy(rd_kafka_consumer_group_metadata_write(group, &bytes, &size));
        std::string_view const text{static_cast<const char*>(bytes), size};
        if (text.starts_with(form) && size >= form.size() + sizeof generation) {
            std::memcpy(&generation, text.substr(form.size()).data(), sizeof generation);
        }
        rd_kafka_mem_free(nullptr, bytes);
        rd_kafka_consumer_group_metadata_destroy(group);
    }
    return generation;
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
        rd_kafka_resp_err_t const error =
            Reporter::error_of(rd_kafka_commit(client, list.get(), 0), *list);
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

class LiveApplication final : public KafkaReports {
public:
    LiveApplication(MemberSettings settings, int orders)
        : settings_{std::move(settings)}, orders_socket_{orders}, reporter_{settings_} {
        KafkaSettings kafka;
        for (const auto& [key, value] : settings_.kafka) {
            kafka.emplace_back(key.c_str(), value);
            instance_id_ = key == "group.instance.id" ? value : instance_id_;
        }
        client_ =
            connect_kafka(RD_KAFKA_CONSUMER, settings_.brokers, settings_.client_id, kafka, this);
        rd_kafka_poll_set_consumer(client_.get());
    }

    /// Never destroys the client, which may take long without a coordinator.
    [[noreturn]] void run() {
        obey();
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

    void join_answered() override { reporter_.tell({Kind::join_answered}); }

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
    /// Takes the newest orders, and returns only when they let the application run.
    void obey() {
        for (;; std::this_thread::sleep_for(tick)) {
            while (std::optional<std::string> const text = receive_message(orders_socket_)) {
                orders_ = decode_message<MemberOrders>(*text).value_or(orders_);
            }
            if (!orders_.stalls) {
                return;
            }
            if (settings_.commits_while_handling) {
                maybe_commit_automatically();
            }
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
        for (int timeout_ms = static_cast<int>(tick.count());
             batch_.size() < settings_.poll_records; timeout_ms = 0) {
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

    void handle(const MemberEntry& record) {
        std::chrono::nanoseconds const takes{
            settings_.handling_ns[handled_++ % settings_.handling_ns.size()]};
        Clock::time_point const until = Clock::now() + takes;
        for (obey(); !orders_.hurries && Clock::now() < until; obey()) {
            if (settings_.commits_while_handling) {
                maybe_commit_automatically();
            }
            std::this_thread::sleep_until(std::min(until, Clock::now() + tick));
        }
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
        std::int64_t const generation = generation_of(client_.get());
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
            if (Reporter::error_of(
                    rd_kafka_committed(client_.get(), list.get(), request_timeout_ms), *list) ==
                RD_KAFKA_RESP_ERR_NO_ERROR) {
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
            reporter_.tell({.kind = Kind::troubled, .text = why.data()});
            ::_exit(1);
        }
    }

    MemberSettings settings_;
    int orders_socket_;
    Reporter reporter_;
    Committer committer_{reporter_};
    KafkaClient client_;
    std::string instance_id_;  // empty: the member is not static
    MemberOrders orders_;
    std::optional<std::int64_t> subscribed_without_;  // none: it has not subscribed yet
    Positions positions_;                             // of the partitions that it owns
    std::vector<MemberEntry> batch_;                  // polled, and not yet handled
    std::size_t handled_ = 0;
    Clock::time_point last_commit_ = Clock::now();
};

}  // namespace

void run_member(std::string_view settings, std::string_view orders) {
    std::optional<MemberSettings> decoded = decode_message<MemberSettings>(settings);
    int socket = -1;
    std::from_chars(orders.data(), orders.data() + orders.size(), socket);
    if (!decoded || decoded->handling_ns.empty() || socket < 0) {
        fail_with(ExitCode::usage, "only `brokersim live` starts members");
    }
    LiveApplication{std::move(*decoded), socket}.run();
}

}  // namespace brokersim
