// Each reason for a legal loss: which losses it excuses, and when the excuse ends.
#include "sim/oracle/loss_ledger.h"

#include "broker_core/wal/wal.h"
#include "tests/support/manual_disk.h"

#include <catch2/catch.hpp>

#include <optional>

namespace brokersim {
namespace {

namespace wal = broker::wal;
using broker::Time;

constexpr PartitionId partition{0};
constexpr broker::Member voter{broker::BrokerId{1}, broker::DiskUuid{1}};

/// One replica whose log gets the same entry in each incarnation.
class LossyReplica {
public:
    explicit LossyReplica(broker::Durability durability)
        : truth_{1, 1, {}, durability}, losses{1, 1, durability, truth_} {}

    /// A new incarnation recovers the log.
    void boot() {
        log_.emplace(broker::WalTuning{}, identity, partition, disk.disk, ops_, probes_);
        REQUIRE(log_->boot().has_value());
        complete_all();
    }
    /// A new incarnation stores this term, then writes the entry, and syncs it unless `sync` is no.
    void write_entry(Term term, bool sync) {
        boot();
        log_->store(HardState{term, broker::BrokerId{1}});
        complete_all();
        log_->append(Time{}, LogIndex{1}, Term{1}, false, Bytes(10));
        log_->flush();
        log_->on_disk_done(Time{}, disk.complete_at(0));
        if (sync) {
            complete_all();
        }
        REQUIRE(truth_.stored_log(1, partition).last_index() == LogIndex{1});
        chain_ = truth_.stored_log(1, partition).at(LogIndex{1})->chain;
    }
    [[nodiscard]] std::optional<LossReason> reason() const {
        return losses.reason(voter, partition, LogIndex{1}, chain_);
    }
    [[nodiscard]] bool may_lack(Term leader) const {
        return losses.may_lack(partition, LogIndex{1}, chain_, leader);
    }
    [[nodiscard]] bool was_stored_by(const broker::Member& by) const {
        return losses.was_stored_by(by, partition, LogIndex{1}, chain_);
    }
    void identify(broker::DiskUuid disk_uuid) { truth_.identify(1, disk_uuid); }

private:
    static constexpr wal::DiskIdentity identity{broker::ClusterId{1}, broker::BrokerId{1},
                                                broker::DiskUuid{1}};

    void complete_all() {
        while (disk.pending() > 0) {
            log_->on_disk_done(Time{}, disk.complete_at(0));
        }
    }

    DiskTruth truth_;

public:
    LossLedger losses;
    test::ManualDisk disk{1, truth_};

private:
    broker::OpIds ops_;
    broker::Probes probes_;
    std::optional<wal::Wal> log_;
    std::uint64_t chain_ = 0;
};

}  // namespace

TEST_CASE("loss ledger: an unsynced entry may be lost where writes count, until it is back",
          "[sim]") {
    LossyReplica replica{broker::Durability::write_cache};
    replica.write_entry(Term{3}, false);
    CHECK(!replica.reason());

    (void)replica.disk.crash_power(SurvivalShape::drop_all);

    CHECK(replica.reason() == LossReason::not_synced);
    CHECK(replica.was_stored_by(voter));
    CHECK(replica.losses.lost_last(1, partition) == 1);
    CHECK(replica.may_lack(Term{9}));

    replica.write_entry(Term{5}, false);

    CHECK(replica.may_lack(Term{5}));
    CHECK(!replica.may_lack(Term{6}));
}

TEST_CASE("loss ledger: damage within the budget excuses the copy and no leader", "[sim]") {
    LossyReplica replica{broker::Durability::fsync};
    replica.write_entry(Term{3}, true);

    replica.disk.disk.files().replace(DiskImage{});
    replica.identify(broker::DiskUuid{2});

    CHECK(replica.reason() == LossReason::within_budget);
    CHECK(!replica.may_lack(Term{3}));
    CHECK(replica.was_stored_by(voter));
    CHECK(!replica.was_stored_by({broker::BrokerId{1}, broker::DiskUuid{2}}));
}

TEST_CASE("loss ledger: damage beyond the budget excuses leaders too, once", "[sim]") {
    LossyReplica replica{broker::Durability::fsync};
    replica.write_entry(Term{3}, true);
    replica.losses.disk(1).next_power_loss = true;

    replica.disk.disk.files().replace(DiskImage{});

    CHECK(replica.reason() == LossReason::beyond_budget);
    CHECK(replica.may_lack(LossLedger::any_term));
    CHECK(!replica.losses.disk(1).next_power_loss);
}

TEST_CASE("loss ledger: damage beyond the budget excuses what recovery gives up", "[sim]") {
    bool const expected = GENERATE(true, false);
    LossyReplica replica{broker::Durability::fsync};
    replica.write_entry(Term{3}, true);
    if (expected) {
        replica.losses.expect_damage(1);
    }
    std::uint32_t const segment =
        replica.disk.disk.files().inode_named("p0-0000000000000001.log").value();
    replica.disk.disk.faults().damage.show(1, segment, wal::segment_header_bytes, Bytes(4));

    (void)replica.disk.crash_process();
    replica.boot();

    CHECK(replica.reason() == LossReason::under_repair);
    CHECK(replica.may_lack(LossLedger::any_term) == expected);
}

TEST_CASE("loss ledger: a reverted disk is damaged until it holds the committed entries again",
          "[sim]") {
    LossyReplica replica{broker::Durability::fsync};
    replica.write_entry(Term{3}, true);
    CHECK(replica.losses.has_caught_up(1));

    replica.losses.note_reverting(1, {LogIndex{1}});
    replica.disk.disk.files().replace(DiskImage{});
    CHECK(!replica.losses.has_caught_up(1));

    replica.write_entry(Term{4}, true);
    CHECK(replica.losses.has_caught_up(1));
}

TEST_CASE("loss ledger: what happened to a whole disk lasts until the node has recovered",
          "[sim]") {
    LossyReplica replica{broker::Durability::fsync};
    LossLedger& losses = replica.losses;

    losses.disk(1).lost_synced_data = true;
    losses.note_excess({Time{}, "a detectable excess"}, false);
    CHECK(losses.disk(1).lost_synced_data);
    CHECK(!losses.silently_exceeded());

    losses.recovered(1);
    losses.note_excess({Time{}, "a silent excess"}, true);
    CHECK(!losses.disk(1).lost_synced_data);
    CHECK(losses.silently_exceeded());
    CHECK(losses.excesses().size() == 2);
}

}  // namespace brokersim
