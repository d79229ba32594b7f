// The producer table: dialogues rule by rule, and rollback against the fold from scratch.
#include "broker_core/partition/producer_state.h"

#include "tests/support/datadriven.h"

#include <catch2/catch.hpp>
#include <rapidcheck/catch.h>

#include <sstream>
#include <string>
#include <vector>

using namespace broker;
using namespace broker::partition;
using broker::test::Command;

namespace {

/// A batch as tests describe it.
struct Sent {
    std::int64_t pid = -1;
    std::int16_t epoch = 0;
    std::int32_t first = 0;
    std::int32_t count = 1;
    std::int64_t time_ms = 0;
};

Bytes encode(const Sent& sent) {
    Bytes bytes;
    bool const idempotent = sent.pid >= 0;
    RecordBatchBuilder builder{
        bytes,
        {ProducerId{sent.pid}, ProducerEpoch{idempotent ? sent.epoch : std::int16_t{-1}},
         Sequence{idempotent ? sent.first : -1}}};
    for (std::int32_t i = 0; i < sent.count; ++i) {
        builder.add({.timestamp_ms = sent.time_ms});
    }
    builder.finish();
    return bytes;
}

/// One partition with a log of batches and its table, driven by the commands of a file.
class Dialogue {
public:
    std::string run(const Command& command) {
        if (command.name == "options") {
            return options(command);
        }
        if (command.name == "check") {
            return show(state_.check(range(command)));
        }
        if (command.name == "send") {
            return send(command);
        }
        if (command.name == "mark") {
            state_.advance_clock(command.number("elapsed_ms"), next_entry(0));
            return "";
        }
        if (command.name == "log_start") {
            next_entry(0);  // like any other control entry: no producer is forgotten
            return "";
        }
        if (command.name == "truncate") {
            LogIndex const first{static_cast<std::uint64_t>(command.number("entry"))};
            state_.truncate(first);
            ends_.resize(first.value());
            return "";
        }
        if (command.name == "stable") {
            state_.keep_up_to(LogIndex{static_cast<std::uint64_t>(command.number("entry"))});
            return "undo " + std::to_string(state_.undo_size());
        }
        if (command.name == "show") {
            return show_table();
        }
        return "unknown command " + command.name;
    }

private:
    std::string options(const Command& command) {
        state_ = ProducerState{
            {.unknown_producer = command.text("unknown") == "permissive"
                                     ? UnknownProducer::permissive
                                     : UnknownProducer::strict,
             .expiry = Duration{command.number("expiry_ms", 86'400'000) * 1'000'000},
             .idle_max = static_cast<std::uint32_t>(command.number("idle_max")),
             .retired_max = static_cast<std::uint32_t>(command.number("retired_max"))}};
        ends_ = {Offset{0}};
        return "";
    }

    /// Appends an entry with so many records, and returns its index.
    LogIndex next_entry(std::int32_t records) {
        ends_.push_back(ends_.back() + records);
        return LogIndex{ends_.size() - 1};
    }

    /// seq=4..6 or seq=4; the last may be smaller than the first, after a wrap.
    static Sent sent(const Command& command) {
        std::string const text = command.text("seq", "0");
        std::size_t const dots = text.find("..");
        auto const first = static_cast<std::int32_t>(std::stoll(text));
        auto const last = dots == std::string::npos
                              ? first
                              : static_cast<std::int32_t>(std::stoll(text.substr(dots + 2)));
        auto const distance =
            (static_cast<std::uint32_t>(last) - static_cast<std::uint32_t>(first)) & 0x7fffffffU;
        return {.pid = command.number("pid", -1),
                .epoch = static_cast<std::int16_t>(command.number("epoch")),
                .first = first,
                .count = static_cast<std::int32_t>(distance) + 1,
                .time_ms = command.number("time")};
    }

    static ProducedRange range(const Command& command) {
        Sent const batch = sent(command);
        return {ProducerId{batch.pid}, ProducerEpoch{batch.epoch}, Sequence{batch.first},
                sequence_after(Sequence{batch.first}, batch.count - 1)};
    }

    /// What a leader does: check, and append only if the verdict is to append. With `force`
    /// what a follower does: apply whatever the log holds.
    std::string send(const Command& command) {
        Sent const batch = sent(command);
        if (batch.pid >= 0 && !command.has("force")) {
            ProducerCheck const check = state_.check(range(command));
            if (check.verdict != ProducerVerdict::append &&
                check.verdict != ProducerVerdict::resume) {
                return show(check);
            }
        }
        Bytes const bytes = encode(batch);
        Offset const base = ends_.back();
        state_.apply(RecordBatchView{bytes}, base, next_entry(batch.count));
        return "appended at " + std::to_string(base.value());
    }

    static std::string show(const ProducerCheck& check) {
        std::string text = name_of(check.verdict);
        if (check.verdict == ProducerVerdict::duplicate) {
            text += " of " + std::to_string(check.first_offset.value()) + ".." +
                    std::to_string(check.last_offset.value());
        }
        return text;
    }

    std::string show_table() const {
        std::ostringstream text;
        text << "log time " << state_.log_time_ms() - log_time_begin_ms << ", undo "
             << state_.undo_size() << "\n";
        for (const auto& [id, entry] : state_.producers()) {
            text << "pid " << id.value() << " epoch " << entry.epoch().value() << " used "
                 << entry.last_use_ms() - log_time_begin_ms << ":";
            for (const ProducerBatch& batch : entry.batches()) {
                text << " " << batch.first_sequence.value() << ".." << batch.last_sequence.value()
                     << "@" << batch.first_offset.value();
            }
            text << "\n";
        }
        for (const ProducerPosition& position : state_.retired()) {
            text << "retired pid " << position.id.value() << " epoch " << position.epoch.value()
                 << ": " << position.known << " up to " << position.last_sequence.value() << "\n";
        }
        return text.str();
    }

    ProducerState state_{{.idle_max = 0, .retired_max = 0}};
    std::vector<Offset> ends_{Offset{0}};  // behind the entry of that index
};

/// One entry of a test log: a batch, a mark of the producer clock, or another one of the broker's.
struct Entry {
    LogIndex index;
    Offset offset;
    Offset end;
    Bytes batch;
    std::optional<std::int64_t> elapsed_ms;
};

void apply(ProducerState& state, const Entry& entry) {
    if (!entry.batch.empty()) {
        state.apply(RecordBatchView{entry.batch}, entry.offset, entry.index);
    } else if (entry.elapsed_ms) {
        state.advance_clock(*entry.elapsed_ms, entry.index);
    }
}

/// A table of producer 1, used at `last_use_ms`, as the snapshot of an earlier version has it.
Bytes old_snapshot(std::int64_t log_time_ms, std::int64_t last_use_ms) {
    ProducerState state;
    Bytes const batch = encode({.pid = 1});
    state.apply(RecordBatchView{batch}, Offset{0}, LogIndex{1});
    Bytes bytes;
    state.encode(bytes);
    // Format 1 lacks the first field, and the count of retired producers.
    bytes = Bytes(bytes.begin() + 8, bytes.end() - 4);
    constexpr std::ptrdiff_t last_use_at = 8 + 4 + 8 + 2;
    store_be(bytes.data(), log_time_ms);
    store_be(bytes.data() + last_use_at, last_use_ms);
    return bytes;
}

/// Few producers, epochs and times that often collide and bump.
Sent drawn_batch() {
    Sent batch;
    batch.pid = *rc::gen::inRange(-1, 4);
    batch.epoch = *rc::gen::inRange<std::int16_t>(0, 2);
    batch.first = *rc::gen::inRange(0, 20);
    batch.count = *rc::gen::inRange(1, 4);
    batch.time_ms = *rc::gen::inRange(0, 400);
    return batch;
}

}  // namespace

TEST_CASE("producer state: the dialogues", "[partition]") {
    test::for_each_datadriven(
        BROKERSIM_DATADRIVEN_DIR "/producer_state", [](const std::filesystem::path& path) {
            Dialogue dialogue;
            test::run_datadriven(path,
                                 [&](const Command& command) { return dialogue.run(command); });
        });
}

TEST_CASE("producer state: a rollback gives the state of the remaining entries", "[partition]") {
    rc::prop("after any applies, truncations and stable marks", [] {
        ProducerStateOptions const options{
            .expiry = Duration{100'000'000},
            .idle_max = *rc::gen::inRange<std::uint32_t>(0, 3),
            .retired_max = *rc::gen::inRange<std::uint32_t>(0, 4),
        };
        ProducerState state{options};
        std::vector<Entry> log;  // index 1 first
        std::size_t stable_count = 0;
        auto const append = [&](std::optional<Sent> const& batch,
                                std::optional<std::int64_t> elapsed_ms) {
            Offset const end = log.empty() ? Offset{0} : log.back().end;
            log.push_back({LogIndex{log.size() + 1}, end, end + (batch ? batch->count : 0),
                           batch ? encode(*batch) : Bytes{}, elapsed_ms});
            apply(state, log.back());
        };
        auto const steps = *rc::gen::inRange(1, 60);
        for (int step = 0; step < steps; ++step) {
            auto const choice = *rc::gen::inRange(0, 10);
            auto const count = *rc::gen::inRange(stable_count, log.size() + 1);
            if (choice < 5) {
                append(drawn_batch(), std::nullopt);
            } else if (choice < 7) {
                append(std::nullopt, *rc::gen::inRange(0, 60));
            } else if (choice == 7) {
                append(std::nullopt, std::nullopt);
            } else if (choice == 8) {
                log.resize(count);
                state.truncate(LogIndex{count + 1});
            } else {
                stable_count = count;
                state.keep_up_to(LogIndex{count});
            }

            ProducerState scratch{options};
            for (const Entry& entry : log) {
                apply(scratch, entry);
            }
            RC_ASSERT(state.producers().size() == scratch.producers().size());
            bool const same = state == scratch;
            RC_ASSERT(same);
            RC_ASSERT(state.hash() == scratch.hash());
        }
    });
}

TEST_CASE("producer state: a check changes nothing", "[partition]") {
    rc::prop("whatever is asked", [] {
        ProducerState state;
        Bytes const bytes = encode(drawn_batch());
        state.apply(RecordBatchView{bytes}, Offset{0}, LogIndex{1});
        std::uint64_t const before = state.hash();

        Sent const asked = drawn_batch();
        static_cast<void>(state.check({ProducerId{asked.pid}, ProducerEpoch{asked.epoch},
                                       Sequence{asked.first}, Sequence{asked.first}}));

        RC_ASSERT(state.hash() == before);
    });
}

TEST_CASE("producer state: a snapshot holds the table and is refused when damaged", "[partition]") {
    rc::prop("for any log", [] {
        ProducerState state{{.expiry = 1_s, .idle_max = 1}};
        Offset end{0};
        auto const batches_count = *rc::gen::inRange(0, 12);
        for (int i = 0; i < batches_count; ++i) {
            Bytes const batch = encode(drawn_batch());
            state.advance_clock(*rc::gen::inRange(0, 1000), state.last_index().next());
            state.apply(RecordBatchView{batch}, end, state.last_index().next());
            end = end + RecordBatchView{batch}.records_count();
        }
        Bytes bytes;
        state.encode(bytes);

        Result<ProducerState> const decoded =
            ProducerState::decode(bytes, state.last_index(), end, ProducerStateOptions{});
        RC_ASSERT(decoded.has_value());
        bool const same = *decoded == state;
        RC_ASSERT(same);
        RC_ASSERT(decoded->hash() == state.hash());
        bool const at_end = decoded->last_index() == state.last_index();
        RC_ASSERT(at_end);

        for (std::size_t size = 0; size < bytes.size(); ++size) {
            Bytes const cut{bytes.begin(), bytes.begin() + static_cast<std::ptrdiff_t>(size)};
            RC_ASSERT(!ProducerState::decode(cut, state.last_index(), end, {}).has_value());
        }
        bytes[*rc::gen::inRange<std::size_t>(0, bytes.size())] ^= std::byte{0x80};
        static_cast<void>(ProducerState::decode(bytes, state.last_index(), end, {}));
    });
}

TEST_CASE("producer state: no timestamp of a record changes what is known", "[partition]") {
    rc::prop("whatever clients send", [] {
        ProducerState right;
        ProducerState wrong;
        Offset end{0};
        auto const batches_count = *rc::gen::inRange(1, 12);
        for (int i = 0; i < batches_count; ++i) {
            Sent sent = drawn_batch();
            Bytes const batch = encode(sent);
            sent.time_ms = *rc::gen::element<std::int64_t>(INT64_MIN, -1, 1'800'000'000'000,
                                                           1'800'000'000'000'000, INT64_MAX);
            Bytes const stamped = encode(sent);
            right.apply(RecordBatchView{batch}, end, right.last_index().next());
            wrong.apply(RecordBatchView{stamped}, end, wrong.last_index().next());
            end = end + sent.count;
        }

        RC_ASSERT(wrong.log_time_ms() == log_time_begin_ms);
        RC_ASSERT(wrong.producers().size() == right.producers().size());
        for (const auto& [id, entry] : right.producers()) {
            const ProducerEntry& other = wrong.producers().at(id);
            RC_ASSERT(other.last_use_ms() == entry.last_use_ms());
            RC_ASSERT(other.batches().size() == entry.batches().size());
            bool const same = other.last().last_offset == entry.last().last_offset;
            RC_ASSERT(same);
        }
    });
}

TEST_CASE("producer state: a producer lives for nine eighths of the expiry in log time",
          "[partition]") {
    struct Row {
        Duration expiry;
        std::int64_t interval_ms;
        std::int64_t limit_ms;
    };
    for (Row const row : {Row{1_ms, 1, 2}, Row{1'500_us, 1, 3}, Row{100_ms, 12, 112},
                          Row{1_s, 125, 1'125}, Row{86'400_s, 60'000, 97'200'000}}) {
        ProducerStateOptions const options{.expiry = row.expiry, .idle_max = 0};
        CHECK(options.clock_interval_ms() == row.interval_ms);
        CHECK(options.idle_limit_ms() == row.limit_ms);

        for (std::int64_t const idle_ms : {row.limit_ms - 1, row.limit_ms}) {
            ProducerState state{options};
            Bytes const first = encode({.pid = 1});
            Bytes const second = encode({.pid = 2});
            state.apply(RecordBatchView{first}, Offset{0}, LogIndex{1});
            state.advance_clock(idle_ms, LogIndex{2});
            CHECK(state.producers().contains(ProducerId{1}));  // until the next batch

            state.apply(RecordBatchView{second}, Offset{1}, LogIndex{3});

            CHECK(state.producers().contains(ProducerId{1}) == (idle_ms < row.limit_ms));
        }
    }
}

TEST_CASE("producer state: a producer that begins anew has no former batches", "[partition]") {
    ProducerState state{{.expiry = 1_s, .idle_max = 10}};
    LogIndex index;
    auto const append_new = [&](const Sent& sent) {
        Bytes const bytes = encode(sent);
        RecordBatchView const batch{bytes};
        REQUIRE(state.check(range_of(batch)).verdict == ProducerVerdict::append);
        ++index;
        state.apply(batch, Offset{2 * static_cast<std::int64_t>(index.value())}, index);
    };
    for (int life = 0; life < 2; ++life) {
        append_new({.pid = 1, .count = 1 + life});
        for (std::int32_t first = 1 + life; first < 6; ++first) {
            append_new({.pid = 1, .first = first});
        }
        ++index;
        state.advance_clock(2'000, index);
    }
}

TEST_CASE("producer state: an old snapshot stays valid, whatever log time clients had set",
          "[partition]") {
    struct Row {
        std::int64_t log_time_ms;
        std::int64_t idle_ms;     // as the snapshot says
        std::int64_t counted_ms;  // the part of it that was measured
    };
    ProducerStateOptions const options{.expiry = 1_s, .idle_max = 0};
    Bytes const other = encode({.pid = 2});
    for (Row const row :
         {Row{0, 0, 0}, Row{1'800'000'000'000, 900, 0}, Row{1'800'000'000'000'000, 900, 0},
          Row{log_time_begin_ms - 1, 900, 0}, Row{log_time_begin_ms, 0, 0},
          Row{log_time_begin_ms + 5'000, 900, 900}, Row{INT64_MAX / 2, 900, 900},
          Row{INT64_MAX / 2 + 1, 900, 0}, Row{INT64_MAX, 900, 0}, Row{INT64_MAX, INT64_MAX, 0}}) {
        INFO("log time " << row.log_time_ms << ", idle for " << row.idle_ms);
        Result<ProducerState> state =
            ProducerState::decode(old_snapshot(row.log_time_ms, row.log_time_ms - row.idle_ms),
                                  LogIndex{1}, Offset{1}, options);
        REQUIRE(state.has_value());

        state->advance_clock(options.idle_limit_ms() - row.counted_ms - 1, LogIndex{2});
        state->apply(RecordBatchView{other}, Offset{1}, LogIndex{3});
        CHECK(state->producers().contains(ProducerId{1}));
        state->advance_clock(1, LogIndex{4});
        state->apply(RecordBatchView{other}, Offset{2}, LogIndex{5});
        CHECK_FALSE(state->producers().contains(ProducerId{1}));

        // The field holds more time than any broker can measure.
        for (int i = 0; i < 1000; ++i) {
            std::int64_t const before_ms = state->log_time_ms();
            state->advance_clock(clock_elapsed_max_ms, state->last_index().next());
            CHECK(state->log_time_ms() == before_ms + clock_elapsed_max_ms);
        }
    }
    CHECK_FALSE(
        ProducerState::decode(old_snapshot(5, 6), LogIndex{1}, Offset{1}, options).has_value());
    CHECK_FALSE(
        ProducerState::decode(old_snapshot(5, -1), LogIndex{1}, Offset{1}, options).has_value());
    CHECK_FALSE(
        ProducerState::decode(old_snapshot(-1, -1), LogIndex{1}, Offset{1}, options).has_value());
}

TEST_CASE("producer state: an old snapshot has the producers of the entries before it",
          "[partition]") {
    ProducerState folded;
    Bytes const batch = encode({.pid = 1});
    folded.apply(RecordBatchView{batch}, Offset{0}, LogIndex{1});

    Result<ProducerState> const decoded = ProducerState::decode(
        old_snapshot(1'800'000'000'000, 1'799'999'999'000), LogIndex{1}, Offset{1}, {});

    REQUIRE(decoded.has_value());
    CHECK(decoded->log_time_ms() == folded.log_time_ms());
    CHECK(decoded->producers().at(ProducerId{1}) == folded.producers().at(ProducerId{1}));
    ProducedRange const unknown{ProducerId{2}, ProducerEpoch{0}, Sequence{7}, Sequence{7}};
    CHECK(decoded->check(unknown).verdict == ProducerVerdict::unknown_producer);
    CHECK(*decoded == folded);
}

TEST_CASE("producer state: the undo log is released as entries become stable", "[partition]") {
    ProducerState state;
    for (std::int32_t i = 0; i < 1000; ++i) {
        Bytes const bytes = encode({.pid = 1, .first = i});
        LogIndex const index{static_cast<std::uint64_t>(i) + 1};
        state.apply(RecordBatchView{bytes}, Offset{i}, index);
        state.keep_up_to(LogIndex{index.value() - std::min<std::uint64_t>(index.value(), 10)});
        CHECK(state.undo_size() <= 10);
    }
    CHECK(state.last_index() == LogIndex{1000});
}

TEST_CASE("producer state: skipped entries leave nothing to undo", "[partition]") {
    ProducerState state;
    ProducerState up_to_skipped;
    state.skip_undo_up_to(LogIndex{8});
    for (std::int32_t i = 0; i < 10; ++i) {
        Bytes const bytes = encode({.pid = 1, .first = i});
        LogIndex const index{static_cast<std::uint64_t>(i) + 1};
        state.apply(RecordBatchView{bytes}, Offset{i}, index);
        if (index <= LogIndex{8}) {
            up_to_skipped.apply(RecordBatchView{bytes}, Offset{i}, index);
        }
    }
    CHECK(state.undo_size() == 2);
    CHECK_FALSE(state.can_undo(LogIndex{8}));
    REQUIRE(state.can_undo(LogIndex{9}));

    state.truncate(LogIndex{9});

    CHECK(state == up_to_skipped);
}
