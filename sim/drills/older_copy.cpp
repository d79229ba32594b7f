// R29.aside: the peers return on older copies of their directories, against the manual. The cluster
// then has two histories, whose terms may even be the same. The replicas end with one of them, and
// each broker that gives up the other says so and keeps its records in a file.
#include "broker_core/groups/offset_table.h"
#include "broker_core/partition/record_batch.h"
#include "broker_core/protocol/frame.h"
#include "broker_core/protocol/produce.h"
#include "broker_core/server/text_fields.h"
#include "sim/drills/directory_edits.h"
#include "sim/drills/log_end.h"
#include "sim/drills/operator.h"
#include "sim/engine/check_tripped.h"

#include <algorithm>
#include <functional>
#include <map>
#include <ranges>

namespace brokersim {
namespace {

using broker::BrokerId;
using broker::PartitionId;

constexpr std::string_view loss_words = "has lost records";
constexpr std::string_view kept_words = "keeps the records";

bool is_lost_file(const FileImage& file) {
    return file.name.starts_with("lost-") && file.name.ends_with(".log");
}

bool is_kept_aside(const DiskImage& files, const Bytes& batch_head) {
    return std::ranges::any_of(files, [&](const FileImage& file) {
        Bytes const content = is_lost_file(file) ? file.content() : Bytes{};
        return !std::ranges::search(content, batch_head).empty();
    });
}

/// Stands for the whole entry: the head of a batch has the checksum of its records.
Bytes head_at(const broker::raft::Log& log, broker::LogIndex index) {
    ByteSpan const payload = log.at(index).payload;
    ByteSpan const head =
        payload.first(std::min(payload.size(), broker::partition::batch_header_size_bytes));
    return {head.begin(), head.end()};
}

/// The heads of some batches, by their index.
using Batches = std::map<broker::LogIndex, Bytes>;

class OlderCopies {
public:
    OlderCopies(Operator& op, PartitionId partition) : op_{op}, partition_{partition} {}

    /// Starts all brokers, and waits until they agree. Returns false if they do not, or if the
    /// peers could not elect a leader without the target.
    bool form() {
        op_.start_peers();
        if (!op_.start(op_.directory(), op_.flags()) || !wait([this] { return all_agree(); })) {
            return false;
        }
        op_.cluster.run_for(op_.a_while() / 7);
        auto const is_peer = [this](const broker::Member& member) {
            return member.id != op_.plan.target && op_.cluster[member.id].is_up();
        };
        return all_agree() && !op_.host().has_logged(loss_words) &&
               replica().raft().configuration().is_quorum(is_peer);
    }

    void split_history() {
        std::vector<DiskImage> copies;
        for_each_peer(
            [&](DrillHost& peer, const DrillBroker&) { copies.push_back(peer.files().image()); });
        op_.tell("the operator copies the peers' directories");
        for (const broker::PartitionInfo& info : op_.topics().partitions()) {
            const broker::Replica* const held = op_.host().serving(info.id);
            shared_.push_back(held != nullptr ? held->raft().commit() : broker::LogIndex{});
        }
        if (op_.coin()) {
            op_.tell("the leader restarts, so the peers will forget a term");
            restart(leader());
        }
        if (!wait([this] { return all_agree(); })) {
            return;
        }
        Batches first = commit_records([this] { return all_agree(); });
        if (first.empty()) {
            return;
        }
        leave(first);
        op_.tell("the peers start on the copies");
        for_each_peer([&, next = copies.begin()](DrillHost& peer, const DrillBroker&) mutable {
            peer.load(*next++);
            stopped_.push_back(&peer);
        });
        restart_stopped();
        if (!wait([this] { return peers_agree(); })) {
            return;
        }
        Batches second = commit_records([this] { return peers_agree(); });
        if (!second.empty()) {
            omit_compacted(op_.host(), first);
            for_each_peer(
                [&](DrillHost& peer, const DrillBroker&) { omit_compacted(peer, second); });
            rejoin();
            judge(first, second);
        }
    }

    /// Whether a snapshot has replaced entries of one of the two histories. A broker cannot give up
    /// its snapshot, and may have to tell one from a log with the same terms.
    [[nodiscard]] bool has_new_snapshot() const {
        return std::ranges::any_of(op_.plan.brokers, [this](const DrillBroker& one) {
            for (PartitionId id; id.value() < shared_.size(); ++id) {
                const broker::Replica* const held = op_.cluster[one.flags.id].serving(id);
                if (held != nullptr && held->raft().log().start() > shared_[id.value()]) {
                    return true;
                }
            }
            return false;
        });
    }

    /// The ordinary truncation, which must raise no alarm.
    void lose_uncommitted_records() {
        op_.tell("the broker leads, is cut off, and appends records");
        op_.host().is_cut_off = true;
        produce(op_.plan.target);
        op_.cluster.run_for(op_.a_while());
        DiskImage const files = op_.stop();
        op_.host().is_cut_off = false;
        if (op_.start(files, op_.flags()) && wait([this] { return all_agree(); })) {
            op_.tell_log();
            op_.expect(!op_.host().has_logged(loss_words), "R29.aside",
                       "reports the loss of records that were never committed");
        }
    }

private:
    [[nodiscard]] const broker::Replica& replica() const { return *op_.host().serving(partition_); }

    /// Produces a few batches, and returns their heads once they are committed; none if they are
    /// not.
    Batches commit_records(const std::function<bool()>& agree) {
        DrillHost& host = op_.cluster[leader()];
        broker::LogIndex next = host.serving(partition_)->raft().log().last_index().next();
        std::size_t const count = produce(leader());
        Batches heads;
        bool const is_committed = wait([&] {
            if (!host.leads(partition_)) {
                heads.clear();
                return true;
            }
            // Retention may delete a batch as soon as it is committed.
            const broker::raft::Log& log = host.serving(partition_)->raft().log();
            for (next = std::max(next, log.first_index()); next <= log.last_index(); ++next) {
                if (!log.at(next).control) {
                    heads.emplace(next, head_at(log, next));
                }
            }
            return heads.size() == count && agree();
        });
        if (!is_committed || heads.empty()) {
            return {};
        }
        op_.tell("{} records are committed in term {}", count,
                 host.serving(partition_)->raft().term().value());
        return heads;
    }

    void judge(const Batches& first, const Batches& second) {
        auto const is_settled = [this] {
            restart_stopped();
            return all_agree() && peers_agree();
        };
        if (!wait(is_settled)) {
            op_.expect(!is_member(), "R29.stuck", "and its peers do not come to agree");
            return;
        }
        op_.tell_log();
        const broker::raft::Log& own = replica().raft().log();
        bool peers_keep = true;
        for_each_peer([&](DrillHost& peer, const DrillBroker&) {
            if (!follows(peer)) {
                return;
            }
            const broker::raft::Log& log = peer.serving(partition_)->raft().log();
            for (auto at = std::max(own.first_index(), log.first_index()); at <= own.last_index();
                 ++at) {
                op_.expect(
                    head_at(own, at) == head_at(log, at), "R29.diverged",
                    "counts as in sync with a peer that has another entry at the same index");
            }
            peers_keep = peers_keep && keeps(peer, second);
        });
        if (!peers_keep) {
            op_.expect(
                keeps(op_.host(), first), "R29.aside",
                "or a peer drops committed records, and does not both log that and keep a copy");
            op_.expect(!has_noted_commit_ || first.empty() || has_reported_loss_ ||
                           op_.host().has_logged(loss_words),
                       "R29.aside",
                       "has noted that the records were committed, and reports no loss");
        }
    }

    bool keeps(DrillHost& host, const Batches& batches) {
        DiskImage const files = host.files().image();
        return (batches.empty() || std::ranges::count(warned_, &host) > 0 ||
                host.has_logged(kept_words)) &&
               std::ranges::all_of(batches | std::views::values,
                                   std::bind_front(is_kept_aside, std::cref(files)));
    }

    /// The leader of the highest term; 0: none.
    [[nodiscard]] BrokerId leader() const {
        BrokerId found;
        broker::Term term;
        for (const DrillBroker& broker : op_.plan.brokers) {
            DrillHost& host = op_.cluster[broker.flags.id];
            if (!host.is_cut_off && host.leads(partition_) &&
                host.serving(partition_)->raft().term() > term) {
                found = broker.flags.id;
                term = host.serving(partition_)->raft().term();
            }
        }
        return found;
    }

    [[nodiscard]] bool is_member() const {
        return leader() != BrokerId{} && op_.cluster[leader()]
                                             .serving(partition_)
                                             ->raft()
                                             .configuration()
                                             .contains({op_.plan.target, op_.flags().new_disk_id});
    }

    /// Whether the leader sends its log to this broker.
    [[nodiscard]] bool follows(DrillHost& host) const {
        const broker::Replica* const held = host.serving(partition_);
        return held != nullptr && op_.cluster[leader()]
                                      .serving(partition_)
                                      ->raft()
                                      .configuration()
                                      .contains(held->raft().membership().self());
    }

    /// Whether the broker has the whole log of a leader, and knows that it is committed.
    [[nodiscard]] bool agrees(DrillHost& host) const {
        const broker::Replica* const held = host.serving(partition_);
        if (leader() == BrokerId{} || held == nullptr) {
            return false;
        }
        const broker::raft::Raft& led = op_.cluster[leader()].serving(partition_)->raft();
        const broker::raft::Peer* const known = std::get<broker::raft::Leader>(led.role())
                                                    .peers()
                                                    .find(held->raft().membership().self());
        LogEnd const end = LogEnd::of(*op_.cluster[leader()].serving(partition_));
        return LogEnd::of(*held) == end && held->raft().commit() == end.index &&
               held->raft().term() == end.term && held->wal().progress().stored() == end.index &&
               held->raft().leader() == leader() && led.leadership().accepts_proposals() &&
               (held->leads() || (known != nullptr && known->progress.match() == end.index));
    }
    [[nodiscard]] bool all_agree() const { return agrees(op_.host()); }
    [[nodiscard]] bool peers_agree() {
        bool all = leader() != BrokerId{};
        for_each_peer([&](DrillHost& peer, const DrillBroker&) {
            all = all && peer.server().node().serving() && (!follows(peer) || agrees(peer));
        });
        return all;
    }

    bool wait(const std::function<bool()>& is_reached) {
        return op_.cluster.run_until(is_reached, op_.patience());
    }

    void for_each_peer(const std::function<void(DrillHost&, const DrillBroker&)>& act) {
        for (const DrillBroker& peer : op_.plan.brokers) {
            if (peer.flags.id != op_.plan.target && op_.cluster[peer.flags.id].is_up()) {
                act(op_.cluster[peer.flags.id], peer);
            }
        }
    }

    /// Sends a few batches of one record each. Returns their number.
    std::size_t produce(BrokerId to) {
        std::size_t const count = 1 + op_.random.below(6);
        for (std::size_t i = 0; i < count; ++i) {
            std::string const value = fmt::format("record {:x} of a drill", op_.random.next());
            // Large ones spread the records over several segments.
            std::string const padded =
                value + std::string(op_.coin() ? op_.random.below(3000) : 0, ' ');
            broker::partition::Record const record{
                .value = broker::as_bytes(padded),
                .timestamp_ms = op_.cluster.now().wall.nanoseconds() / 1'000'000};
            Bytes batch;
            broker::partition::encode_batch(batch, {}, {&record, 1});
            broker::protocol::ProduceRequest request{.timeout_ms = 1000};
            broker::protocol::ProduceTopic& topic = request.topics.add();
            topic.name = op_.topics().topic_of(partition_).name;
            topic.partitions.push_back({op_.topics().partition(partition_).index, batch});
            Bytes frame;
            broker::protocol::append_request(frame, {.api_version = 7}, request);
            op_.cluster.request(to, ByteSpan{frame}.subspan(sizeof(std::int32_t)));
        }
        return count;
    }

    /// No broker can keep the records that retention has deleted.
    void omit_compacted(const DrillHost& host, Batches& batches) const {
        if (const broker::Replica* const held = host.serving(partition_)) {
            batches.erase(batches.begin(), batches.upper_bound(held->raft().log().start()));
        }
    }

    /// Takes the target out of the cluster.
    void leave(Batches& committed) {
        committed_in_ = replica().raft().log().last_term();
        omit_compacted(op_.host(), committed);  // a process may end at once, and its log with it
        std::uint64_t const way = op_.random.below(4);
        op_.host().is_cut_off = true;
        if (way == 0) {
            op_.tell("the broker is cut off");
            op_.cluster.run_for(op_.a_while() / 2);
            return;
        }
        if (way == 1) {
            op_.tell("the broker is cut off, and killed much later");
            op_.cluster.run_for(op_.a_while() * 2);
        } else if (way == 2) {
            op_.tell("the broker is killed");
        } else {
            op_.tell("the broker stops");
            op_.cluster.signal_stop(op_.plan.target);
            omit_compacted(op_.host(), committed);
            op_.expect(!op_.host().is_up() || covers(op_.host().server().manifest(), committed),
                       "R29.aside", "stops without noting which records are committed");
            wait([&] {
                omit_compacted(op_.host(), committed);
                return !op_.host().is_up();
            });
        }
        omit_compacted(op_.host(), committed);
        DiskImage const files = op_.host().unload();
        Bytes const label = find_file(files, broker::server::manifest_name)->content();
        auto const stored = broker::server::decode_manifest(broker::server::as_text(label));
        has_noted_commit_ = stored && covers(*stored, committed);
        op_.host().load(files);
    }

    [[nodiscard]] bool covers(const broker::server::Manifest& manifest,
                              const Batches& batches) const {
        auto const noted = manifest.committed.find(partition_);
        return batches.empty() ||
               (noted != manifest.committed.end() && noted->second.term == committed_in_ &&
                noted->second.index >= batches.rbegin()->first);
    }

    void restart(BrokerId id) {
        DrillHost& host = op_.cluster[id];
        if (host.has_logged(kept_words)) {
            warned_.push_back(&host);
        }
        if (id == op_.plan.target && host.has_logged(loss_words)) {
            has_reported_loss_ = true;
        }
        host.load(host.unload());
        op_.cluster.start(id, op_.plan.brokers[id.value() - 1].flags);
    }

    /// Starts the peers that were given their copies, and each broker whose log asks for a restart.
    void restart_stopped() {
        for (const DrillBroker& one : op_.plan.brokers) {
            DrillHost& host = op_.cluster[one.flags.id];
            if (!host.is_up() && (std::erase(stopped_, &host) > 0 ||
                                  (!host.is_cut_off && host.has_logged("start again")))) {
                restart(one.flags.id);
            }
        }
    }

    void rejoin() {
        constexpr std::int64_t operations_max = 100;
        op_.tell("the broker returns");
        op_.host().is_cut_off = false;
        if (op_.host().is_up()) {
            return;
        }
        restart(op_.plan.target);
        while (op_.coin()) {
            std::int64_t const operation = op_.random.between(1, operations_max);
            op_.tell("the power fails at its disk operation {}", operation);
            if (op_.coin()) {  // the leader then repeats its message while the broker saves
                op_.host().operation_time = op_.flags().tuning.raft.heartbeat;
            }
            op_.host().cut_power_at(static_cast<std::uint64_t>(operation) - 1);
            wait([this] { return !op_.host().is_up() || all_agree(); });
            op_.tell_log();
            restart(op_.plan.target);
        }
    }

    Operator& op_;
    PartitionId partition_;
    std::vector<broker::LogIndex> shared_;  // by partition: the end of what both histories have
    broker::Term committed_in_;             // the term of the first history
    bool has_noted_commit_ = false;         // in the manifest that the target left
    bool has_reported_loss_ = false;        // an earlier process of the target
    std::vector<const DrillHost*> stopped_;
    std::vector<const DrillHost*> warned_;  // an earlier process has logged that it keeps records
};

}  // namespace

void restore_older_copies(Operator& op) {
    std::vector<PartitionId> writable = op.plan.joined;
    std::erase_if(writable, [&](PartitionId id) {
        return op.topics().topic_of(id).name == broker::groups::offsets_topic;
    });
    if (writable.empty()) {
        return;
    }
    PartitionId const partition = op.pick(writable);
    OlderCopies copies{op, partition};
    if (!copies.form()) {
        return;
    }
    if (op.host().leads(partition) && op.coin()) {
        copies.lose_uncommitted_records();
        return;
    }
    try {
        copies.split_history();
    } catch (const CheckTripped& tripped) {
        if (!tripped.failure.takes_quorum || !copies.has_new_snapshot()) {
            throw;
        }
        op.tell("a broker aborts with all its files, because a snapshot contradicts its log");
    }
}

}  // namespace brokersim
