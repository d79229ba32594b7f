// Calls librdkafka's transactional API. Its errors hide earlier attempts, so no call is reported as
// failed: what did not succeed has an unknown outcome.
#include "sim/live/transactor.h"

#include <array>
#include <sys/socket.h>

namespace brokersim {
namespace {

using reports::OpKind;
using reports::OpType;

constexpr int call_timeout_ms = 5'000;

}  // namespace

bool EndDelay::on_request(KafkaApi api, int socket) {
    std::scoped_lock const lock{mutex_};
    if (api == KafkaApi::add_partitions_to_txn || api == KafkaApi::add_offsets_to_txn) {
        coordinator_ = socket;
    }
    if (catcher_ < 0 || socket != coordinator_) {
        return false;
    }
    std::array<char, 4096> bytes{};
    ssize_t const size = ::recv(catcher_, bytes.data(), bytes.size(), 0);
    ::close(std::exchange(catcher_, -1));
    if (api == KafkaApi::end_txn && size > 0) {
        request_.assign(bytes.data(), static_cast<std::size_t>(size));
    }
    return !request_.empty();
}

void EndDelay::on_close(int socket) {
    std::scoped_lock const lock{mutex_};
    if (socket == coordinator_) {
        coordinator_ = -1;
        ::close(std::exchange(catcher_, -1));
    }
}

void EndDelay::catch_next() {
    std::scoped_lock const lock{mutex_};
    std::array<int, 2> ends{};
    if (coordinator_ < 0 || catcher_ >= 0 || !request_.empty() ||
        ::socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0, ends.data()) != 0) {
        return;
    }
    // The last connection stayed open until now, so that the broker could read from it.
    ::close(std::exchange(connection_, ::dup(coordinator_)));
    ::dup2(ends[0], coordinator_);
    ::close(ends[0]);
    catcher_ = ends[1];
}

bool EndDelay::deliver() {
    std::scoped_lock const lock{mutex_};
    std::string const request = std::exchange(request_, {});
    return !request.empty() && send_message(connection_, request);
}

Transactor::Transactor(const MemberSettings& settings, const Reporter& reporter)
    : settings_{settings},
      reporter_{reporter},
      random_{settings.run_id, "transaction.aborts", settings.instance},
      client_{connect_kafka(RD_KAFKA_PRODUCER, settings.access, settings.client_id,
                            settings.producer, this)} {}

void Transactor::tell(OpKind op, OpType type, std::vector<MemberEntry> entries) const {
    reporter_.tell({.kind = MemberReport::Kind::called,
                    .entries = std::move(entries),
                    .op = op,
                    .type = type});
}

template <class Call>
bool Transactor::succeeds(Call call) const {
    while (KafkaFailure const error{call()}) {
        if (rd_kafka_error_txn_requires_abort(error.get()) != 0) {
            reporter_.tell(
                {.kind = MemberReport::Kind::troubled, .text = rd_kafka_error_string(error.get())});
            return false;
        }
        if (rd_kafka_error_is_retriable(error.get()) == 0) {
            reporter_.give_up(rd_kafka_error_string(error.get()));
        }
    }
    return true;
}

void Transactor::init() {
    tell(OpKind::init_transactions, OpType::invoke);
    if (!succeeds([&] { return rd_kafka_init_transactions(client_.get(), call_timeout_ms); })) {
        reporter_.give_up("it has no producer id");
    }
    tell(OpKind::init_transactions, OpType::ok);
}

void Transactor::begin() {
    must_abort_ = !succeeds([&] { return rd_kafka_begin_transaction(client_.get()); });
    tell(OpKind::begin_transaction, OpType::ok);
}

void Transactor::send(const MemberEntry& message) {
    if (must_abort_) {
        return;
    }
    broker::Bytes value;
    append_payload(
        value, message.message,
        static_cast<std::size_t>(settings_.payload_bytes[sent_++ % settings_.payload_bytes.size()]),
        settings_.payload_content);
    const auto& [topic, index] = reporter_.names()[message.partition];
    KafkaTopic const handle{rd_kafka_topic_new(client_.get(), topic.c_str(), nullptr)};
    tell(OpKind::send, OpType::invoke, {message});
    if (rd_kafka_produce(handle.get(), index, RD_KAFKA_MSG_F_COPY, value.data(), value.size(),
                         nullptr, 0, nullptr) != 0) {
        tell(OpKind::send, OpType::info, {message});
        must_abort_ = true;
    }
}

void Transactor::delivered(const rd_kafka_message_t& message) {
    bool const is_stored = message.err == RD_KAFKA_RESP_ERR_NO_ERROR;
    must_abort_ |= !is_stored;
    if (!is_stored) {
        reporter_.tell(
            {.kind = MemberReport::Kind::troubled, .text = rd_kafka_err2str(message.err)});
    }
    tell(OpKind::send, is_stored ? OpType::ok : OpType::info,
         {{reporter_.id_of(rd_kafka_topic_name(message.rkt), message.partition).value(),
           is_stored ? message.offset : -1,
           read_payload({static_cast<const std::byte*>(message.payload), message.len}).value()}});
}

void Transactor::send_offsets(const Positions& offsets, const KafkaGroup& group,
                              std::int64_t generation) {
    must_abort_ |= generation < 0;
    if (must_abort_) {
        return;
    }
    MemberReport report{
        .kind = MemberReport::Kind::called, .generation = generation, .op = OpKind::commit};
    reporter_.tell(report, offsets);
    KafkaList const list = reporter_.list_of(offsets);
    bool const is_sent = succeeds([&] {
        return rd_kafka_send_offsets_to_transaction(client_.get(), list.get(), group.get(),
                                                    call_timeout_ms);
    });
    must_abort_ |= !is_sent;
    report.type = is_sent ? OpType::ok : OpType::info;
    reporter_.tell(report, offsets);
}

bool Transactor::end(const MemberOrders& orders) {
    // The delivery timeout bounds this wait, unless librdkafka holds messages back for an abort.
    while (!must_abort_ && rd_kafka_flush(client_.get(), call_timeout_ms) != 0) {
    }
    constexpr std::uint64_t billion = 1'000'000'000;
    bool const commits =
        !must_abort_ && (orders.hurries || random_.below(billion) >= settings_.aborts_ppb);
    OpKind const op = commits ? OpKind::commit_transaction : OpKind::abort_transaction;
    if (orders.delays_end && !must_abort_) {
        delay_.catch_next();
    }
    tell(op, OpType::invoke);
    if (!succeeds([&] {
            return (commits ? rd_kafka_commit_transaction : rd_kafka_abort_transaction)(
                client_.get(), call_timeout_ms);
        })) {
        reporter_.give_up("the outcome of its transaction is unknown");
    }
    tell(op, OpType::ok);
    return commits;
}

void Transactor::work(const MemberOrders& orders) {
    rd_kafka_poll(client_.get(), 0);
    if (!orders.delays_end && delay_.deliver()) {
        reporter_.tell({MemberReport::Kind::end_delivered});
    }
}

void Transactor::requested(KafkaApi api, int socket) {
    if (delay_.on_request(api, socket)) {
        reporter_.tell({MemberReport::Kind::end_held});
    }
}

}  // namespace brokersim
