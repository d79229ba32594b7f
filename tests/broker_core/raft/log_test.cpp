// Tests of the log in memory and of the progress that a leader tracks for each follower.
#include "broker_core/raft/log.h"

#include "broker_core/raft/progress.h"

#include <catch2/catch.hpp>
#include <rapidcheck/catch.h>

#include <algorithm>

namespace broker::raft {
namespace {

Log log_of(std::vector<std::uint64_t> const& terms) {
    Log log;
    for (std::uint64_t const term : terms) {
        log.append(Entry{Term{term}, false, {}});
    }
    return log;
}

constexpr Duration patience = 25_ms;

/// A follower in full flow up to `match`.
RaftTuning window(std::uint32_t messages, std::uint64_t bytes = 1 << 20) {
    RaftTuning tuning;
    tuning.max_inflight = messages;
    tuning.max_inflight_bytes = bytes;
    return tuning;
}

Progress replicating(std::uint64_t match) {
    Progress progress{LogIndex{match + 1}};
    progress.accepted(LogIndex{match});
    return progress;
}

}  // namespace

TEST_CASE("log: terms before the first entry and after the last one are 0", "[raft]") {
    Log const log = log_of({1, 1, 3});

    CHECK(log.term_at(LogIndex{0}) == Term{0});
    CHECK(log.term_at(LogIndex{3}) == Term{3});
    CHECK(log.term_at(LogIndex{4}) == Term{0});
    CHECK(log.matches(LogIndex{0}, Term{0}));
    CHECK(log.matches(LogIndex{2}, Term{1}));
    CHECK_FALSE(log.matches(LogIndex{2}, Term{3}));
    CHECK_FALSE(log.matches(LogIndex{4}, Term{0}));
}

TEST_CASE("log: beyond the limit only the headers of old entries stay in memory", "[raft]") {
    Log log;
    for (std::size_t const size : {10U, 20U, 30U, 40U}) {
        log.append(Entry{Term{1}, size == 20, Bytes(size)});
    }
    PayloadMemory const memory{.whole_bytes = 45, .head_bytes = 4};

    log.shed(LogIndex{1}, memory);  // no further: the rest may not be on the disk
    CHECK(log.whole_bytes() == 90);
    log.shed(LogIndex{4}, memory);
    CHECK(log.last_shed() == LogIndex{3});
    CHECK(log.whole_bytes() == 40);
    CHECK(log.at(LogIndex{1}).payload.size() == 4);
    CHECK(log.at(LogIndex{1}).size_bytes() == 10);
    CHECK(log.at(LogIndex{2}).payload.size() == 20);  // a control entry

    log.truncate(LogIndex{3});
    log.append(Entry{Term{2}, false, Bytes(5)});
    CHECK(log.is_whole(LogIndex{3}));
    CHECK(log.whole_bytes() == 5);
    log.compact(Snapshot{LogIndex{3}, Term{2}, {}, {}});
    CHECK(log.whole_bytes() == 0);
    CHECK(log.last_shed() == log.start());
}

TEST_CASE("log: small entries count for more than their payload", "[raft]") {
    Log log;
    for (int i = 0; i < 10; ++i) {
        log.append(Entry{Term{1}, false, Bytes(10)});
    }
    log.shed(LogIndex{10}, PayloadMemory{.whole_bytes = 100, .entry_bytes = 40});
    CHECK(log.last_shed() == LogIndex{8});
}

TEST_CASE("log: what was shed can be truncated, compacted and restored", "[raft]") {
    Log log;
    for (std::uint64_t i = 1; i <= 200; ++i) {
        log.append(Entry{Term{1 + i / 50}, false, Bytes(100 + i, static_cast<std::byte>(i))});
    }
    log.shed(LogIndex{200}, PayloadMemory{.whole_bytes = 3'000, .head_bytes = 8});
    LogIndex const shed = log.last_shed();
    REQUIRE(shed > LogIndex{150});
    auto const holds = [&](std::uint64_t i) {
        Entry const& entry = log.at(LogIndex{i});
        return entry.term == Term{1 + i / 50} && entry.size_bytes() == 100 + i &&
               entry.payload.front() == static_cast<std::byte>(i) &&
               log.term_at(LogIndex{i}) == entry.term;
    };
    CHECK(log.last_possible_match(LogIndex{200}, Term{2}) == LogIndex{99});

    log.compact(Snapshot{LogIndex{70}, Term{2}, {}, {}});
    CHECK(log.last_shed() == shed);
    for (std::uint64_t i = 71; i <= 200; ++i) {
        REQUIRE(holds(i));
    }
    log.truncate(LogIndex{121});
    CHECK(log.last_index() == LogIndex{120});
    CHECK(log.last_shed() == LogIndex{120});
    CHECK(log.whole_bytes() == 0);
    CHECK(holds(120));
    log.append(Entry{Term{9}, false, Bytes(5)});
    CHECK(log.is_whole(LogIndex{121}));
    CHECK(log.term_at(LogIndex{121}) == Term{9});
    CHECK(holds(71));

    // A start gives back the heads, of which the last ones may be complete.
    EntryHeads heads;
    heads.push_back(EntryHead{Term{1}, false, 36, Bytes(64)});
    heads.push_back(EntryHead{Term{1}, true, 0, Bytes(3)});
    Log const restored{{Entry{Term{2}, false, Bytes(7)}}, {}, std::move(heads)};
    CHECK(restored.last_index() == LogIndex{3});
    CHECK(restored.last_shed() == LogIndex{1});
    CHECK(restored.whole_bytes() == 10);
    CHECK(restored.at(LogIndex{1}).size_bytes() == 100);
    CHECK(restored.at(LogIndex{2}).control);
}

TEST_CASE("log: the last term follows a truncation, also into shed entries", "[raft]") {
    Log log = log_of({1, 2, 3, 4});
    log.shed(LogIndex{2}, {.whole_bytes = 0});

    for (std::uint64_t first = 4; first > 0; --first) {
        log.truncate(LogIndex{first});
        CHECK(log.last_term() == Term{first - 1});
    }
}

TEST_CASE("log: a later last term is more up to date than a longer log", "[raft]") {
    Log const log = log_of({1, 1, 3});

    CHECK(log.up_to_date(LogIndex{3}, Term{3}));
    CHECK(log.up_to_date(LogIndex{4}, Term{3}));
    CHECK(log.up_to_date(LogIndex{1}, Term{4}));
    CHECK_FALSE(log.up_to_date(LogIndex{2}, Term{3}));
    CHECK_FALSE(log.up_to_date(LogIndex{9}, Term{2}));
}

TEST_CASE("log: the last possible match steps over whole terms", "[raft]") {
    Log const log = log_of({1, 1, 4, 4, 5, 5, 6, 6, 6});

    CHECK(log.last_possible_match(LogIndex{9}, Term{6}) == LogIndex{9});
    CHECK(log.last_possible_match(LogIndex{99}, Term{6}) == LogIndex{9});
    CHECK(log.last_possible_match(LogIndex{9}, Term{5}) == LogIndex{6});
    CHECK(log.last_possible_match(LogIndex{9}, Term{3}) == LogIndex{2});
    CHECK(log.last_possible_match(LogIndex{5}, Term{6}) == LogIndex{5});
    CHECK(log.last_possible_match(LogIndex{9}, Term{0}) == LogIndex{0});
    CHECK(log.last_possible_match(LogIndex{0}, Term{6}) == LogIndex{0});
    CHECK(Log{}.last_possible_match(LogIndex{3}, Term{1}) == LogIndex{0});
}

TEST_CASE("log: the last possible match never steps over a real one", "[raft]") {
    rc::prop("two logs with a common prefix", [] {
        auto terms = *rc::gen::container<std::vector<std::uint64_t>>(rc::gen::inRange(1, 6));
        auto other = *rc::gen::container<std::vector<std::uint64_t>>(rc::gen::inRange(1, 6));
        std::sort(terms.begin(), terms.end());
        std::sort(other.begin(), other.end());
        Log const mine = log_of(terms);
        Log const theirs = log_of(other);
        std::uint64_t common = 0;
        while (common < std::min(terms.size(), other.size()) && terms[common] == other[common]) {
            ++common;
        }

        LogIndex const at = theirs.last_index();
        LogIndex const match = mine.last_possible_match(at, theirs.last_term());

        RC_ASSERT(match >= LogIndex{common});
        RC_ASSERT(match <= mine.last_index());
    });
}

TEST_CASE("progress: while probing, one append is in flight at a time", "[raft]") {
    Progress progress{LogIndex{5}};

    CHECK(progress.may_send(window(64)));
    progress.sent(LogIndex{9}, 10);
    CHECK_FALSE(progress.may_send(window(64)));
    CHECK(progress.next() == LogIndex{5});
    CHECK(progress.accepted(LogIndex{9}));

    CHECK(progress.replicating());
    CHECK(progress.match() == LogIndex{9});
    CHECK(progress.next() == LogIndex{10});
    CHECK(progress.may_send(window(64)));
}

TEST_CASE("progress: while replicating, appends are pipelined up to the window", "[raft]") {
    Progress progress = replicating(4);

    progress.sent(LogIndex{5}, 10);
    progress.sent(LogIndex{6}, 10);
    CHECK(progress.next() == LogIndex{7});
    CHECK_FALSE(progress.may_send(window(2)));
    CHECK(progress.accepted(LogIndex{5}));

    CHECK(progress.may_send(window(2)));
    CHECK(progress.match() == LogIndex{5});
}

TEST_CASE("progress: a late success changes nothing", "[raft]") {
    Progress progress = replicating(9);

    CHECK_FALSE(progress.accepted(LogIndex{4}));

    CHECK(progress.match() == LogIndex{9});
    CHECK(progress.next() == LogIndex{10});
}

TEST_CASE("progress: a refused probe goes back to where the logs may agree", "[raft]") {
    Progress progress{LogIndex{10}};
    progress.sent(LogIndex{10}, 10);

    CHECK(progress.rejected(LogIndex{9}, {LogIndex{3}}, LogIndex{3}, Time{}, patience));

    CHECK(progress.next() == LogIndex{4});
    CHECK(progress.may_send(window(64)));
    CHECK_FALSE(progress.rejected(LogIndex{9}, {LogIndex{1}}, LogIndex{1}, Time{}, patience));
    CHECK(progress.next() == LogIndex{4});
}

TEST_CASE("progress: while replicating, only a lasting gap is a loss", "[raft]") {
    Progress progress = replicating(4);
    for (std::uint64_t last = 5; last <= 8; ++last) {
        progress.sent(LogIndex{last}, 10);
    }

    CHECK_FALSE(progress.rejected(LogIndex{6}, {LogIndex{4}}, LogIndex{4}, Time{}, patience));
    CHECK_FALSE(
        progress.rejected(LogIndex{7}, {LogIndex{4}}, LogIndex{4}, Time{} + 24_ms, patience));
    CHECK(progress.replicating());
    CHECK(progress.rejected(LogIndex{7}, {LogIndex{4}}, LogIndex{4}, Time{} + 25_ms, patience));

    CHECK_FALSE(progress.replicating());
    CHECK(progress.next() == LogIndex{5});
}

TEST_CASE("progress: a rejection while nothing is in flight opens no gap", "[raft]") {
    Progress progress = replicating(4);
    CHECK_FALSE(progress.rejected(LogIndex{9}, {LogIndex{6}}, LogIndex{6}, Time{}, patience));
    progress.sent(LogIndex{10}, 10);

    CHECK_FALSE(progress.rejected(LogIndex{8}, {LogIndex{6}}, LogIndex{6}, Time{} + 1_s, patience));
    CHECK(progress.rejected(LogIndex{8}, {LogIndex{6}}, LogIndex{6}, Time{} + 1_s + patience,
                            patience));
}

TEST_CASE("progress: a rejection below the matched index is stale", "[raft]") {
    Progress progress = replicating(9);

    CHECK_FALSE(progress.rejected(LogIndex{7}, {LogIndex{2}}, LogIndex{2}, Time{} + 1_s, patience));

    CHECK(progress.replicating());
    CHECK(progress.match() == LogIndex{9});
}

TEST_CASE("progress: a sign of life frees a lost probe, but not a full window", "[raft]") {
    Progress probing{LogIndex{5}};
    probing.sent(LogIndex{5}, 10);
    probing.sent_before_round(3);
    probing.alive(2);
    CHECK_FALSE(probing.may_send(window(64)));
    probing.alive(3);
    CHECK(probing.may_send(window(64)));

    Progress full = replicating(4);
    full.sent(LogIndex{5}, 10);
    full.sent(LogIndex{6}, 10);
    full.alive(3);
    CHECK_FALSE(full.may_send(window(2)));
}

TEST_CASE("progress: only a heartbeat that left after a chunk proves its loss", "[raft]") {
    Progress progress{LogIndex{1}};
    progress.install(LogIndex{9});
    progress.chunk_sent();
    progress.sent_before_round(7);
    for (int heartbeat = 0; heartbeat < 20; ++heartbeat) {
        progress.alive(6);
    }
    CHECK_FALSE(progress.may_send_chunk());

    progress.alive(7);
    CHECK(progress.may_send_chunk());

    progress.chunk_sent();
    progress.sent_before_round(8);
    progress.alive(7);
    CHECK_FALSE(progress.may_send_chunk());
}

TEST_CASE("progress: the window counts bytes as well as messages", "[raft]") {
    Progress progress = replicating(4);
    progress.sent(LogIndex{5}, 600);
    CHECK(progress.may_send(window(64, 1000)));
    progress.sent(LogIndex{6}, 600);
    CHECK_FALSE(progress.may_send(window(64, 1000)));
    progress.accepted(LogIndex{5});
    CHECK(progress.may_send(window(64, 1000)));
}

TEST_CASE("progress: while a snapshot is sent nothing else is, until it has arrived", "[raft]") {
    Progress progress{LogIndex{5}};
    progress.install(LogIndex{20});
    CHECK_FALSE(progress.may_send(window(64)));
    CHECK(progress.may_send_chunk());
    progress.chunk_sent();
    CHECK_FALSE(progress.may_send_chunk());
    progress.chunk_wanted(100);
    CHECK(progress.chunk_offset() == 100);

    CHECK_FALSE(progress.rejected(LogIndex{7}, {LogIndex{2}}, LogIndex{2}, Time{} + 1_s, patience));
    CHECK(progress.accepted(LogIndex{4}));  // a late reply to an append
    CHECK(progress.installing());
    CHECK(progress.accepted(LogIndex{20}));
    CHECK(progress.replicating());
    CHECK(progress.next() == LogIndex{21});
}

TEST_CASE("raft log: entries covered by a snapshot are gone, but its last term is known",
          "[raft]") {
    Log log{{Entry{Term{1}}, Entry{Term{1}}, Entry{Term{2}}, Entry{Term{3}}}};
    log.compact(Snapshot{LogIndex{2}, Term{1}, {}, {}});

    CHECK(log.start() == LogIndex{2});
    CHECK(log.first_index() == LogIndex{3});
    CHECK(log.last_index() == LogIndex{4});
    CHECK(log.term_at(LogIndex{1}) == Term{});
    CHECK(log.term_at(LogIndex{2}) == Term{1});
    CHECK(log.at(LogIndex{3}).term == Term{2});
    CHECK(log.matches(LogIndex{2}, Term{1}));
    CHECK_FALSE(log.matches(LogIndex{1}, Term{1}));
    CHECK(log.last_possible_match(LogIndex{4}, Term{2}) == LogIndex{3});
    CHECK(log.last_possible_match(LogIndex{4}, Term{0}) == LogIndex{1});
    CHECK(log.last_possible_match(LogIndex{2}, Term{0}) == LogIndex{1});
    CHECK(log.last_possible_match(LogIndex{1}, Term{1}) == LogIndex{1});

    log.truncate(LogIndex{3});
    CHECK(log.last_index() == LogIndex{2});
    CHECK(log.last_term() == Term{1});
    log.reset(Snapshot{LogIndex{9}, Term{4}, {}, {}});
    CHECK(log.last_index() == LogIndex{9});
    CHECK(log.last_term() == Term{4});
}

TEST_CASE("progress: a compaction of the leader does not prolong its wait at a gap", "[raft]") {
    Progress progress{LogIndex{2}};
    progress.accepted(LogIndex{1});
    progress.sent(LogIndex{8}, 100);
    Progress::Gap const gap{LogIndex{2}, Term{1}};

    CHECK_FALSE(progress.rejected(LogIndex{8}, gap, LogIndex{1}, Time{}, 25_ms));
    CHECK(progress.rejected(LogIndex{8}, gap, LogIndex{2}, Time{} + 25_ms, 25_ms));
}

}  // namespace broker::raft
