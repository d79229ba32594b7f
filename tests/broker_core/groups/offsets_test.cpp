// Tests of the table of committed offsets, and of its copy to the end of the log.
#include "broker_core/base/random.h"
#include "broker_core/groups/coordinator.h"
#include "broker_core/groups/record_fields.h"

#include <catch2/catch.hpp>

namespace broker::groups {

TEST_CASE("groups: the table of offsets is what the records add up to", "[groups]") {
    TopicPartition const first{"orders", 0};
    TopicPartition const second{"orders", 1};
    OffsetTable table;
    auto const apply = [&table](OffsetBatches& batches) {
        for (const Bytes& batch : batches.take()) {
            CHECK(table.apply(partition::RecordBatchView{batch}));
        }
    };
    OffsetBatches batches;
    batches.commit("g", first, CommittedOffset{Offset{5}, 3, "note", 1000});
    batches.commit("g", second, CommittedOffset{Offset{6}, -1, "", 1001});
    batches.commit("g", first, CommittedOffset{Offset{9}, 4, "", 1002});
    batches.commit("h", first, CommittedOffset{Offset{1}, -1, "", 1003});
    apply(batches);

    REQUIRE(table.find("g") != nullptr);
    CHECK(table.find("g")->at(first) == CommittedOffset{Offset{9}, 4, "", 1002});
    CHECK(table.find("g")->size() == 2);
    std::uint64_t const size = table.size_bytes();

    batches.erase("h", first, 1004);
    apply(batches);
    CHECK(table.find("h") == nullptr);
    CHECK(table.size_bytes() < size);

    Bytes batch;
    partition::encode_batch(batch, {},
                            std::vector<partition::Record>{{as_bytes("k"), as_bytes("v"), 0}});
    CHECK(table.apply(partition::RecordBatchView{batch}));  // of another kind
    CHECK(table.groups().size() == 1);
}

TEST_CASE("groups: an offset of an earlier release begins to age at the upgrade", "[groups]") {
    Bytes key;
    append_be(key, std::int16_t{1});
    append_string(key, "g");
    append_string(key, "orders");
    append_be(key, std::int32_t{0});
    Bytes value;
    append_be(value, std::int16_t{3});
    append_be(value, std::int64_t{5});
    append_be(value, std::int32_t{-1});
    append_string(value, "");
    append_be(value, std::int64_t{1000});  // committed in 1970
    Bytes batch;
    partition::encode_batch(batch, {},
                            std::vector<partition::Record>{{ByteSpan{key}, ByteSpan{value}, 1000}});
    Probes probes;
    Coordinator coordinator{1, {}, probes};
    REQUIRE(coordinator.offsets().apply(partition::RecordBatchView{batch}));
    Time const upgrade = Time{} + 1'000'000_s;
    coordinator.resume(upgrade);
    auto const is_kept_after = [&](Duration time) {
        for (const Bytes& made : coordinator.expire(upgrade + time, 2'000'000'000'000, {})) {
            REQUIRE(coordinator.offsets().apply(partition::RecordBatchView{made}));
        }
        return coordinator.offsets().find("g") != nullptr;
    };

    CHECK(is_kept_after(0_s));
    CHECK(is_kept_after(604'800_s - 1_ns));
    CHECK(!is_kept_after(604'800_s));
}

TEST_CASE("groups: many offsets become several small batches", "[groups]") {
    OffsetBatches batches;
    CHECK(batches.empty());
    std::string const group(INT16_MAX, 'g');
    for (std::int32_t partition = 0; partition < 100; ++partition) {
        batches.commit(group, {"orders", partition}, CommittedOffset{Offset{partition}, -1, "", 0});
    }
    OffsetTable table;
    for (const Bytes& batch : batches.take()) {
        CHECK(batch.size() < 200'000);
        CHECK(table.apply(partition::RecordBatchView{batch}));
    }
    CHECK(table.find(group)->size() == 100);
    CHECK(batches.empty());
}

TEST_CASE("groups: a rewrite amid commits and deletions replaces the log before it", "[groups]") {
    for (std::uint64_t seed = 0; seed < 20; ++seed) {
        INFO("seed " << seed);
        Random random{seed, "offsets_test"};
        OffsetTable table;
        OffsetTable wanted;  // without the copies
        std::deque<PendingBatch> pending;
        std::vector<Bytes> log;
        auto const append_all = [&](const std::vector<Bytes>& batches) {
            for (const Bytes& batch : batches) {
                log.push_back(batch);
                pending.push_back({LogIndex{log.size()}, batch});
            }
        };
        auto const change = [&](int times) {
            for (OffsetBatches batches; times > 0; --times) {
                std::string const group = std::to_string(random.below(30));
                TopicPartition const of{"orders", static_cast<std::int32_t>(random.below(10))};
                if (random.below(5) == 0) {
                    batches.erase(group, of, 0);
                } else {
                    Offset const offset{static_cast<std::int64_t>(log.size())};
                    batches.commit(group, of, {offset, -1, std::string(4000, 'x'), 0});
                }
                std::vector<Bytes> const made = batches.take();
                REQUIRE(wanted.apply(partition::RecordBatchView{made.at(0)}));
                append_all(made);
            }
        };
        auto const commit_all_but = [&](std::size_t left) {
            for (; pending.size() > left; pending.pop_front()) {
                REQUIRE(table.apply(partition::RecordBatchView{pending.front().bytes}));
            }
        };
        change(600);
        commit_all_but(10);

        std::size_t const kept_from = log.size() - pending.size();
        int portions = 0;
        for (OffsetRewrite rewrite; !rewrite.is_complete(); ++portions) {
            append_all(rewrite.next_portion(table, pending));
            change(30);
            commit_all_but(random.below(30));
        }
        commit_all_but(0);

        CHECK(portions > 2);
        OffsetTable loaded;
        for (const Bytes& batch : std::span{log}.subspan(kept_from)) {
            REQUIRE(loaded.apply(partition::RecordBatchView{batch}));
        }
        CHECK(loaded.groups() == table.groups());
        CHECK(table.groups() == wanted.groups());
    }
}

}  // namespace broker::groups
