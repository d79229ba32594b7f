// Tests of B3: what the committed log may hold of one idempotent producer.
#include "sim/oracle/model/producer_order.h"

#include "broker_core/broker/partition_state.h"

#include <catch2/catch.hpp>

#include <vector>

namespace brokersim {
namespace {

using broker::partition::UnknownProducer;

struct Case {
    const char* name;
    std::vector<ProducerNumbers> log;
    bool last_is_wrong;  // all before it are right
    UnknownProducer unknown = UnknownProducer::strict;
};

constexpr std::int32_t last_sequence = 2'147'483'647;

ProducerNumbers batch(std::int64_t producer, std::int32_t first, std::int32_t records,
                      std::int16_t epoch = 0, std::int64_t clock_ms = 0) {
    return {producer, epoch, first, records, clock_ms};
}

broker::Bytes batch_bytes(const ProducerNumbers& numbers) {
    broker::partition::BatchProducer const producer{broker::ProducerId{numbers.producer},
                                                    broker::ProducerEpoch{numbers.epoch},
                                                    broker::Sequence{numbers.first_sequence}};
    std::vector<broker::partition::Record> const records(static_cast<std::size_t>(numbers.records));
    broker::Bytes bytes;
    broker::partition::encode_batch(bytes, producer, records);
    return bytes;
}

/// Of an idempotent producer whose record is stamped with `time_ms`, or a mark of `elapsed_ms`.
broker::raft::Entry entry_of(std::optional<std::int64_t> elapsed_ms, std::int64_t time_ms = 0) {
    broker::raft::Entry entry{broker::Term{1}, elapsed_ms.has_value(), {}};
    if (elapsed_ms) {
        entry.payload = broker::encode_producer_clock(*elapsed_ms);
    } else {
        std::vector<broker::partition::Record> const records{{.timestamp_ms = time_ms}};
        broker::partition::encode_batch(
            entry.payload, {broker::ProducerId{7}, broker::ProducerEpoch{0}, broker::Sequence{0}},
            records);
    }
    return entry;
}

}  // namespace

TEST_CASE("B3: only marks of leaders move the producer clock of a log", "[sim]") {
    InfoLog log;
    log.append(entry_of(std::nullopt, INT64_MAX));
    log.append(entry_of(125));
    log.append(entry_of(std::nullopt, -1));
    log.append(broker::raft::Entry{broker::Term{1}, true, {}});
    log.append(entry_of(7));

    std::vector<std::int64_t> clock_ms;
    for (LogIndex index{1}; index <= log.last_index(); ++index) {
        clock_ms.push_back(log.at(index)->clock_ms);
    }
    CHECK(clock_ms == std::vector<std::int64_t>{0, 125, 125, 125, 132});

    log.truncate(LogIndex{2});
    log.append(entry_of(3));
    CHECK(log.at(LogIndex{2})->clock_ms == 3);
}

TEST_CASE("B3: every sequence once, in order, from 0", "[sim]") {
    std::vector<Case> const cases = {
        {"in order", {batch(7, 0, 2), batch(7, 2, 1), batch(7, 3, 5)}, false},
        {"two producers", {batch(7, 0, 2), batch(8, 0, 9), batch(7, 2, 1)}, false},
        {"twice", {batch(7, 0, 2), batch(7, 2, 1), batch(7, 2, 1)}, true},
        {"twice, the first", {batch(7, 0, 2), batch(7, 0, 2)}, true},
        {"a gap", {batch(7, 0, 2), batch(7, 3, 1)}, true},
        {"overlap", {batch(7, 0, 2), batch(7, 1, 2)}, true},
        {"begins late", {batch(7, 1, 1)}, true},
        {"begins late, permissive", {batch(7, 1, 1)}, false, UnknownProducer::permissive},
        {"a gap, permissive", {batch(7, 1, 1), batch(7, 3, 1)}, true, UnknownProducer::permissive},
        {"wrap", {batch(7, last_sequence, 1), batch(7, 0, 1)}, false, UnknownProducer::permissive},
        {"wrap inside",
         {batch(7, last_sequence, 3), batch(7, 2, 1)},
         false,
         UnknownProducer::permissive},
        {"next epoch", {batch(7, 0, 2), batch(7, 0, 2, 1)}, false},
        {"next epoch, not from 0", {batch(7, 0, 2), batch(7, 2, 2, 1)}, true},
        {"former epoch", {batch(7, 0, 2, 1), batch(7, 0, 2, 0)}, true},
        {"expired",
         {batch(7, 0, 2, 0, 100), batch(9, 0, 1, 0, 1'225), batch(7, 0, 2, 0, 1'300)},
         false},
        {"one ms too early",
         {batch(7, 0, 2, 0, 100), batch(9, 0, 1, 0, 1'224), batch(7, 0, 2, 0, 1'300)},
         true},
        {"its own batch does not expire it",
         {batch(7, 0, 2, 0, 100), batch(7, 0, 2, 0, 9'000)},
         true},
        {"no producer", {batch(-1, 0, 0), batch(-1, 0, 0)}, false},
    };
    for (const Case& one : cases) {
        INFO(one.name);
        ProducerOrder order{{one.unknown, broker::Duration{1'000'000'000}}};
        for (std::size_t i = 0; i < one.log.size(); ++i) {
            bool const wrong = !order.disorder(one.log[i]).empty();
            order.commit(broker::LogIndex{i + 1}, one.log[i]);
            CHECK(wrong == (one.last_is_wrong && i + 1 == one.log.size()));
        }
    }
}

TEST_CASE("R22: a producer table matches the committed log", "[sim]") {
    using broker::Offset;
    broker::partition::ProducerStateOptions const options{UnknownProducer::strict,
                                                          broker::Duration{1'000'000'000}};
    ProducerOrder order{options};
    // Producer 7 in entries 1 and 3, producer 8 in entry 2.
    order.commit(broker::LogIndex{1}, batch(7, 0, 2));
    order.commit(broker::LogIndex{2}, batch(8, 0, 1));
    order.commit(broker::LogIndex{3}, batch(7, 2, 3));
    auto const table = [&](std::vector<ProducerNumbers> const& batches) {
        broker::partition::ProducerState state{options};
        std::int64_t offset = 0;
        for (const ProducerNumbers& one : batches) {
            broker::Bytes const bytes = batch_bytes(one);
            state.apply(broker::partition::RecordBatchView{bytes}, Offset{offset},
                        state.last_index().next());
            offset += one.records;
        }
        return state;
    };

    CHECK(order.differing(broker::LogIndex{3},
                          table({batch(7, 0, 2), batch(8, 0, 1), batch(7, 2, 3)})) == std::nullopt);
    CHECK(order.differing(broker::LogIndex{2}, table({batch(7, 0, 2), batch(8, 0, 1)})) ==
          std::nullopt);
    CHECK(order.differing(broker::LogIndex{2}, table({batch(7, 0, 2)})) == 8);
    CHECK(order.differing(broker::LogIndex{3}, table({batch(7, 0, 2), batch(8, 0, 1)})) == 7);
    CHECK(order.differing(broker::LogIndex{1}, table({batch(7, 0, 2), batch(8, 0, 1)})) == 8);
    CHECK(order.differing(broker::LogIndex{1}, table({batch(7, 0, 2), batch(9, 0, 1)})) == 9);
}

}  // namespace brokersim
