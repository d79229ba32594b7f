// Tests of SendHistory: which copies of an idempotent producer's batches it declares legal.
#include "sim/clients/send_history.h"

#include <catch2/catch.hpp>

namespace brokersim {
namespace {

/// One partition of an idempotent producer, whose batches all took three attempts.
class SendingProducer {
public:
    SendingProducer() { config_.idempotent = true; }

    void form(std::int32_t sequence, std::int16_t epoch = 0) {
        ProducerBatch batch;
        batch.messages = {ProducerMessage{.sequence = messages_}};
        batch.ordinal = messages_++;
        batch.attempts = 3;
        batch.epoch = epoch;
        batch.base_sequence = sequence;
        history_.on_send(Time{}, 0, batch);
        open.push_back(batch);
        allow_copies_if_overtaken(open);
    }
    /// Ends the open batch at this place; returns whether the history allows copies of it.
    bool finish(std::ptrdiff_t place) {
        history_.on_outcome(Time{}, 0, *(open.begin() + place), reports::OpType::ok, -1);
        open.erase(open.begin() + place, open.begin() + place + 1);
        const reports::History& history = recorder_.history();
        return history.send_fields(history.ops().back()).max_copies == 3;
    }

    /// Abandons the first open batch; returns whether its sequence still orders it in the history.
    bool abandon() {
        history_.on_outcome(Time{}, 0, open.front(), reports::OpType::info, -1);
        open.pop_front();
        const reports::History& history = recorder_.history();
        return history.send_fields(history.ops().back()).idempotent != reports::Choice::no;
    }
    void let_brokers_forget() { history_.allow_copies(Copies::of_first_in_any_epoch); }

    OpenBatches open;

private:
    broker::Topics topics_{{broker::TopicConfig{.name = "orders"}}, 1};
    Recorder recorder_{1, topics_, 1};
    ProducerConfig config_;
    SendHistory history_{recorder_, config_, 0, 1};
    std::uint32_t messages_ = 0;
};

}  // namespace

TEST_CASE("send history: a first batch may be copied only behind five later ones", "[sim]") {
    SendingProducer producer;
    producer.form(0);
    for (std::int32_t sequence = 1; sequence <= 4; ++sequence) {
        producer.form(sequence);
        CHECK_FALSE(producer.finish(1));
    }

    SECTION("four") {
        CHECK_FALSE(producer.finish(0));
    }
    SECTION("the fifth is of another epoch") {
        producer.form(7, 1);
        CHECK_FALSE(producer.finish(0));
    }
    SECTION("five: also the batches that are open with it, and no later ones") {
        producer.form(5);
        CHECK(producer.finish(0));
        producer.form(6);
        CHECK(producer.finish(0));
        CHECK_FALSE(producer.finish(0));
    }
}

TEST_CASE("send history: retries continue a straggler up to a batch with one attempt", "[sim]") {
    SendingProducer producer;
    producer.form(0);
    producer.open.back().may_straggle = true;
    CHECK(producer.finish(0));
    producer.form(1);
    CHECK(producer.finish(0));

    SECTION("one attempt") {
        producer.form(2);
        producer.open.back().attempts = 1;
        CHECK_FALSE(producer.finish(0));
        producer.form(3);
    }
    SECTION("another epoch") {
        producer.form(0, 1);
    }
    CHECK_FALSE(producer.finish(0));
}

TEST_CASE("send history: only a forgotten epoch with a straggler loses its order", "[sim]") {
    bool const is_forgotten = GENERATE(false, true);
    bool const straggles = GENERATE(false, true);
    SendingProducer producer;
    if (is_forgotten) {
        producer.let_brokers_forget();
    }
    producer.form(0);
    producer.open.back().may_straggle = straggles;
    producer.form(1);
    producer.form(0, 1);

    bool const is_ordered = !is_forgotten || !straggles;
    CHECK(producer.abandon() == is_ordered);
    CHECK(producer.abandon() == is_ordered);
    CHECK(producer.abandon());
}

TEST_CASE("send history: no batch behind the first is copied by being overtaken", "[sim]") {
    SendingProducer producer;
    for (std::int32_t sequence = 1; sequence <= 7; ++sequence) {
        producer.form(sequence);
    }
    CHECK_FALSE(producer.finish(0));
}

}  // namespace brokersim
