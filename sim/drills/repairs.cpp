// R29: --accept-loss and --force-leader, used as the manual says, and against it.
#include "broker_core/wal/clean_mark.h"
#include "broker_core/wal/frame.h"
#include "broker_core/wal/segment_index.h"
#include "sim/drills/directory_edits.h"
#include "sim/drills/log_end.h"
#include "sim/drills/operator.h"

#include <algorithm>
#include <functional>

namespace brokersim {
namespace {

using broker::PartitionId;
using broker::server::ServerConfig;

/// A replica as an ordinary start finds it.
struct Found {
    LogEnd end;
    broker::Term term;
    bool is_sound = false;
    bool is_damaged = false;  // the start has noticed damage
    bool has_peers = false;
    bool needs_votes = false;  // of a peer, to be elected
};

/// Tries an ordinary start on a copy of the files. nullopt: the broker refuses.
std::optional<Found> look_at(Operator& op, const DiskImage& files, PartitionId partition) {
    if (!op.start(files, op.flags())) {
        return std::nullopt;
    }
    op.cluster.run_until([&] { return op.host().serving(partition) != nullptr; }, op.patience());
    const broker::Replica* const replica = op.host().serving(partition);
    if (replica == nullptr) {
        return std::nullopt;
    }
    const broker::raft::Raft& raft = replica->raft();
    auto const is_peer = [&](const broker::Member& member) { return member.id != op.plan.target; };
    return Found{LogEnd::of(*replica),
                 raft.term(),
                 raft.ballot().can_vote() && !raft.is_fenced(),
                 !raft.ballot().can_vote(),
                 std::ranges::any_of(raft.configuration().members(), is_peer),
                 !raft.configuration().is_quorum(std::not_fn(is_peer))};
}

/// The end of the log that the segments hold. With its read mark, a start would take the entries of
/// a damaged segment from its index.
LogEnd end_of_segments(Operator& op, DiskImage files, PartitionId partition) {
    remove_file(files, broker::wal::read_mark_name(partition));
    return look_at(op, files, partition).value_or(Found{}).end;
}

bool waits_to_lead(Operator& op, PartitionId partition, Duration limit) {
    op.cluster.run_until([&] { return !op.host().is_up() || op.host().leads(partition); }, limit);
    return op.host().leads(partition);
}

/// One partition of the target, from a sound log through damage to its repair.
class Repair {
public:
    /// Lets the broker run alone for a moment, so that its files are those of a quiet stop.
    Repair(Operator& op, const DiskImage& files, PartitionId partition)
        : op_{op}, partition_{partition}, label_{op.topics().label(partition)}, older_{files} {
        if (op.start(files, op.flags()) && op.recover()) {
            op.cluster.run_for(op.a_while() / 2);
            leads_alone_ = op.host().leads(partition);
            bool const syncs = op.flags().tuning.wal.durability == broker::Durability::fsync;
            if (const broker::Replica* const replica = op.host().serving(partition);
                replica != nullptr && syncs) {
                promised_ = replica->raft().stable();
            }
            sound_ = files_ = syncs ? op.stop() : op.stop_gracefully();
            before_ = look_at(op, sound_, partition).value_or(Found{});
            kept_ = before_.end;
            if (find_file(sound_, broker::wal::clean_mark_name(partition)) != nullptr) {
                promised_ = before_.end.index;
            }
        }
        if (before_.needs_votes && op.coin()) {
            // Another replica is far ahead, after a forced election of its own.
            peers_term_ = before_.term + op.random.below(3'000'000);
        }
    }

    [[nodiscard]] bool is_possible() const {
        return before_.is_sound && before_.end != LogEnd{} && (before_.has_peers || leads_alone_);
    }
    [[nodiscard]] bool has_peers() const { return before_.has_peers; }
    [[nodiscard]] const DiskImage& files() const { return files_; }

    /// Damages one more file. Returns false, and changes nothing, if the log can do without the
    /// damaged bytes.
    bool damage() {
        std::string const name = op_.pick(log_files(sound_, partition_));
        DiskImage files = files_;
        if (find_file(files, name) == nullptr || std::ranges::count(damaged_, name) > 0) {
            return false;
        }
        std::string const how = damage_file(files, name, op_.random);
        std::optional<Found> const found = look_at(op_, files, partition_);
        if (found && !found->is_damaged) {
            bool const lacks_only_unsynced =
                found->end.index >= promised_ && found->end.index < before_.end.index;
            op_.expect(found->end == before_.end || lacks_only_unsynced, "R29.silent",
                       fmt::format("loses entries and reports no damage after {}", how));
            return false;
        }
        op_.tell("{}", how);
        files_ = std::move(files);
        damaged_.push_back(name);
        kept_ = end_of_segments(op_, files_, partition_);
        if (found && op_.coin()) {
            start_without_flag();
        }
        return true;
    }

    void restore_damaged_files() {
        for (const std::string& name : damaged_) {
            op_.tell("the operator restores {}", name);
            put_file(files_, *find_file(sound_, name));
        }
        kept_ = before_.end;
        is_denied_ = op_.random.below(3) == 0;
    }

    /// As a backup does that is copied over the directory.
    void restore_hard_state() {
        std::string const name = broker::wal::hard_state_name(partition_);
        op_.tell("the operator restores {}", name);
        put_file(files_, *find_file(sound_, name));
    }

    /// Cuts the hard state after its first slot, or puts an older one in its place.
    void spoil_hard_state() {
        std::string const name = broker::wal::hard_state_name(partition_);
        const FileImage* const older = find_file(older_, name);
        if (older != nullptr && op_.coin()) {
            op_.tell("the operator copies an older {} over the present one", name);
            return put_file(files_, *older);
        }
        FileImage cut = *find_file(files_, name);
        cut.size = broker::wal::hard_state_slot_stride;
        cut.written.truncate(cut.size);
        op_.tell("{} is cut at byte {}", name, cut.size);
        put_file(files_, std::move(cut));
    }

    /// Follows the manual until the broker leads. Returns false if it refuses for good reason.
    bool carry_out(bool forces) {
        constexpr int disturbed_max = 3;
        constexpr int attempts_max = disturbed_max + 3;
        bool has_warned = false;
        for (int attempt = 0; attempt < attempts_max; ++attempt) {
            bool const was_denied = is_denied_;
            bool const leads = start(forces, attempt < disturbed_max && op_.coin());
            op_.tell_log();
            DrillHost& host = op_.host();
            has_warned = has_warned || host.has_logged("oes on with");
            if (leads) {
                judge(*host.serving(partition_), has_warned);
                return true;
            }
            if (!was_denied && host.has_logged("did not start")) {
                op_.expect(kept_ != before_.end, "R29.stuck", "refuses, although its log is whole");
                return false;
            }
            forces = forces || host.has_logged("It stays without a leader") ||
                     host.has_logged("needs --force-leader again");
            if (!host.has_logged("did not start")) {
                logged_term_.reset();
            }
            files_ = host.unload();
        }
        op_.expect(false, "R29.stuck", "does not come to lead " + label_);
        return false;
    }

private:
    void start_without_flag() {
        op_.tell("the broker starts without a flag, and stops");
        if (std::optional<Found> const found = look_at(op_, files_, partition_)) {
            logged_term_ = found->term;
            op_.recover();
            files_ = op_.stop();
        }
    }

    /// Returns whether the broker comes to lead.
    bool start(bool forces, bool loses_power) {
        constexpr std::int64_t operations_max = 200;
        ServerConfig flags = op_.flags();
        if (forces) {
            if (!logged_term_) {
                start_without_flag();
            }
            broker::Term const term = logged_term_.value_or(before_.term);
            broker::Term const highest = std::max(term, peers_term_);
            op_.tell("a start with --force-leader {}:{}:{}", label_, term.value(), highest.value());
            flags.repairs.forced_leaders = {{partition_, term, highest}};
        } else {
            op_.tell("a start with --accept-loss");
            flags.repairs.accept_loss = true;
        }
        op_.host().load(files_);
        if (std::exchange(is_denied_, false) && find_file(files_, damaged_.back()) != nullptr) {
            op_.tell("this time it may not read {}", damaged_.back());
            op_.host().deny(damaged_.back());
        }
        if (loses_power) {
            std::int64_t const operation = op_.random.log_uniform(1, operations_max);
            op_.tell("the power fails at its disk operation {}", operation);
            op_.host().cut_power_at(static_cast<std::uint64_t>(operation) - 1);
        }
        return op_.cluster.start(op_.plan.target, flags) &&
               waits_to_lead(op_, partition_, op_.patience());
    }

    void judge(const broker::Replica& leader, bool has_warned) {
        op_.expect(kept_.is_in(leader), "R29.lost",
                   fmt::format("leads {} without entry {} of term {}, which its files held", label_,
                               kept_.index.value(), kept_.term.value()));
        op_.expect(has_warned || before_.end.is_in(leader), "R29.silent",
                   "drops entries of " + label_ + ", and does not log that");
        op_.expect(leader.raft().term() > peers_term_, "R29.term",
                   "leads in a term that another replica has reached");
        bool const is_whole = before_.end.is_in(leader);
        broker::LogIndex const end =
            std::get<broker::raft::Leader>(leader.raft().role()).replication().first_own();
        op_.cluster.run_for(op_.a_while() / 2);
        files_ = op_.stop();
        for (const std::string& name : log_files(sound_, partition_)) {
            broker::LogIndex const first = first_index_of(*find_file(sound_, name));
            auto const is_its_copy = [first](const FileImage& file) {
                return file.name.starts_with("lost-") && first_index_of(file) == first;
            };
            bool const is_dropped = !is_whole && first > end && first <= before_.end.index;
            op_.expect(!is_dropped || std::ranges::count(damaged_, name) > 0 ||
                           std::ranges::any_of(files_, is_its_copy),
                       "R29.aside", "gives up the intact segment " + name + ", and keeps no copy");
        }
    }

    /// 0 if the file is no segment.
    static broker::LogIndex first_index_of(const FileImage& file) {
        auto const header = broker::wal::decode_segment_header(file.content());
        return header ? header->first_index : broker::LogIndex{};
    }

    Operator& op_;
    PartitionId partition_;
    std::string label_;
    DiskImage older_;  // before the broker ran alone
    DiskImage sound_;  // before the damage
    DiskImage files_;  // now
    Found before_;     // in sound_
    /// The broker has called the entries up to here synced. No broker can miss later ones, which a
    /// kill or a stop without time may leave.
    broker::LogIndex promised_;
    bool leads_alone_ = false;
    LogEnd kept_;                              // what the manual promises to keep
    std::optional<broker::Term> logged_term_;  // what the operator has read in the log
    broker::Term peers_term_;                  // the highest one of the other replicas
    std::vector<std::string> damaged_;         // the names of the files
    bool is_denied_ = false;                   // the next start cannot read the last of them
};

void expect_no_leader(Operator& op, const DiskImage& files, const ServerConfig& flags,
                      PartitionId partition) {
    bool const leads = op.start(files, flags) && waits_to_lead(op, partition, op.a_while());
    op.tell_log();
    op.expect(!leads, "R29.misuse",
              "leads " + op.topics().label(partition) + " without its other replicas");
}

void force_empty_replica(Operator& op, PartitionId partition) {
    ServerConfig flags = op.flags();
    flags.new_disk = broker::server::NewDisk::replaces;
    flags.new_disk_id = broker::DiskUuid{op.random.next() | 1U};
    flags.repairs = {.accept_loss = op.coin(), .forced_leaders = {{partition, {}, {}}}};
    op.tell("a start on a new disk, with --force-leader for term 0");
    expect_no_leader(op, {}, flags, partition);
}

void force_healthy_partition(Operator& op, PartitionId partition) {
    op.start_peers();
    auto const leader = [&] {
        return std::ranges::find_if(op.plan.brokers, [&](const DrillBroker& peer) {
            const broker::Replica* const replica = op.cluster[peer.flags.id].serving(partition);
            return replica != nullptr && replica->leads() && replica->watermark_known();
        });
    };
    if (!op.start(op.directory(), op.flags())) {
        return;
    }
    op.cluster.run_for(op.a_while());
    DiskImage const files = op.host().unload();
    op.cluster.run_for(op.a_while() / 2);
    if (leader() == op.plan.brokers.end()) {
        return;
    }
    const broker::raft::Raft& raft = op.cluster[leader()->flags.id].serving(partition)->raft();
    if (!raft.configuration().contains({op.plan.target, op.flags().new_disk_id})) {
        return;  // the leader does not talk to it
    }
    ServerConfig flags = op.flags();
    flags.repairs.forced_leaders = {{partition, raft.term(), raft.term()}};
    op.tell("a start with --force-leader, while n{} leads {}", leader()->flags.id.value(),
            op.topics().label(partition));
    op.start(files, flags);
    op.cluster.run_for(op.a_while());
    op.tell_log();
    op.expect(op.host().has_logged("ignores --force-leader"), "R29.misuse",
              "does not ignore the order");
}

}  // namespace

void repair_partition(Operator& op) {
    constexpr int repairs_max = 3;  // each one meets the files that the one before has left
    if (op.plan.joined.empty()) {
        return;
    }
    PartitionId const partition = op.pick(op.plan.joined);
    DiskImage files = op.directory();
    for (int round = 0; round < repairs_max; ++round) {
        Repair repair{op, files, partition};
        if (!repair.is_possible()) {
            return;
        }
        bool forces = repair.has_peers();
        if (!forces && op.random.below(5) == 0) {
            repair.spoil_hard_state();
        } else if (repair.damage()) {
            forces = forces || op.random.below(4) == 0;
            if (op.random.below(3) == 0) {
                repair.damage();
            }
            if (op.coin()) {
                repair.restore_damaged_files();
                if (!forces && op.random.below(3) == 0) {
                    repair.restore_hard_state();
                }
            }
        }
        if (!repair.carry_out(forces)) {
            return;
        }
        files = repair.files();
    }
}

void misuse_repair_flag(Operator& op) {
    if (op.plan.joined.empty()) {
        return;
    }
    PartitionId const partition = op.pick(op.plan.joined);
    std::uint64_t const way = op.random.below(6);
    if (way == 0) {
        return force_healthy_partition(op, partition);
    }
    if (way == 1) {
        return force_empty_replica(op, partition);
    }
    Repair repair{op, op.directory(), partition};
    if (!repair.is_possible() || !repair.has_peers() || !repair.damage()) {
        return;
    }
    ServerConfig flags = op.flags();
    std::optional<Found> const found = look_at(op, repair.files(), partition);
    if (found && op.random.below(3) == 0) {
        broker::Term const term = op.coin() ? found->term.next() : found->term.previous();
        op.tell("a start with --force-leader for term {}, in term {}", term.value(),
                found->term.value());
        flags.repairs.forced_leaders = {{partition, term, term}};
    } else {
        op.tell("a start with --accept-loss");
        flags.repairs.accept_loss = true;
    }
    expect_no_leader(op, repair.files(), flags, partition);
}

}  // namespace brokersim
