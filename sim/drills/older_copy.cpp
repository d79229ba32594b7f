// R29.aside: the peers return on older copies of their directories, against the manual, and lose
// committed records. The broker that still has them says so, and keeps them in a file.
#include "broker_core/groups/offset_table.h"
#include "broker_core/partition/record_batch.h"
#include "broker_core/protocol/frame.h"
#include "broker_core/protocol/produce.h"
#include "sim/drills/log_end.h"
#include "sim/drills/operator.h"
#include "sim/engine/check_tripped.h"

#include <algorithm>
#include <functional>

namespace brokersim {
namespace {

using broker::BrokerId;
using broker::PartitionId;

constexpr std::string_view loss_words = "has lost records";

bool is_lost_file(const FileImage& file) {
    return file.name.starts_with("lost-") && file.name.ends_with(".log");
}

bool is_kept_aside(const DiskImage& files, std::string_view value) {
    return std::ranges::any_of(files, [&](const FileImage& file) {
        Bytes const content = is_lost_file(file) ? file.content() : Bytes{};
        return !std::ranges::search(content, broker::as_bytes(value)).empty();
    });
}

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

    void lose_committed_records() {
        std::vector<DiskImage> copies;
        for_each_peer(
            [&](DrillHost& peer, const DrillBroker&) { copies.push_back(peer.files().image()); });
        LogEnd const shared = LogEnd::of(replica());
        std::vector<std::string> const values = produce(leader());
        auto const is_committed = [&] {
            return all_agree() && batches_after(shared.index) == values.size();
        };
        // After an election that the copies lack, the peers could use its term again.
        if (!wait(is_committed) || replica().raft().term() != shared.term) {
            return;
        }
        op_.tell("the operator copies the peers' directories; then {} records are committed",
                 values.size());
        std::optional<DiskImage> const files = leave();
        if (!files || !restore_peers(copies, shared.term) || shares_a_term()) {
            return;
        }
        bool const has_warned = rejoin(*files);
        if (!wait([this] { return all_agree(); })) {
            op_.expect(!is_member(), "R29.stuck",
                       "does not follow the leader that lacks its records");
            return;
        }
        op_.tell_log();
        if (op_.cluster[leader()].serving(partition_)->raft().log().start() > shared.index) {
            return;  // a snapshot may have replaced the records, which the broker cannot notice
        }
        op_.expect(has_warned || op_.host().has_logged(loss_words), "R29.silent",
                   "drops committed records, and does not log that");
        DiskImage const left = op_.host().unload();
        op_.expect(std::ranges::all_of(values, std::bind_front(is_kept_aside, std::cref(left))),
                   "R29.aside", "drops committed records, and keeps no copy of them");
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

    /// The target's record batches after that entry. Offsets cannot tell, since control entries
    /// occupy one in a log of the first release.
    [[nodiscard]] std::size_t batches_after(broker::LogIndex index) const {
        const broker::raft::Log& log = replica().raft().log();
        std::size_t batches = 0;
        for (auto at = std::max(index, log.start()).next(); at <= log.last_index(); ++at) {
            batches += log.at(at).control ? 0U : 1U;
        }
        return batches;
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

    /// Whether the target has the whole log of a leader, and knows that it is committed.
    [[nodiscard]] bool all_agree() const {
        if (leader() == BrokerId{} || op_.host().serving(partition_) == nullptr) {
            return false;
        }
        LogEnd const end = LogEnd::of(*op_.cluster[leader()].serving(partition_));
        return LogEnd::of(replica()) == end && replica().raft().commit() == end.index &&
               replica().raft().term() == end.term &&
               replica().wal().progress().stored() == end.index;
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

    /// Sends a few batches of one record each. Returns their values.
    std::vector<std::string> produce(BrokerId to) {
        std::vector<std::string> values(1 + op_.random.below(6));
        for (std::string& value : values) {
            value = fmt::format("record {:x} of a drill", op_.random.next());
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
        return values;
    }

    /// Takes the target out of the cluster, in one of the ways in which it keeps its commit index.
    /// Returns its files; none if it still runs. nullopt: it has failed.
    std::optional<DiskImage> leave() {
        std::uint64_t const way = op_.random.below(3);
        op_.host().is_cut_off = true;
        if (way == 0) {
            op_.tell("the broker is cut off");
            op_.cluster.run_for(op_.a_while() / 2);
            return DiskImage{};
        }
        if (way == 1) {
            op_.tell("the broker is cut off, and killed after its next checkpoint");
            op_.cluster.run_for(broker::server::checkpoint_interval(op_.flags().tuning) * 3 / 2);
        } else {
            op_.tell("the broker stops");
            op_.host().complete_in_order();
            op_.cluster.signal_stop(op_.plan.target);
            wait([this] { return !op_.host().is_up(); });
            if (!op_.host().has_logged("stopped\n")) {
                return std::nullopt;
            }
        }
        return op_.host().unload();
    }

    /// Returns whether the peers have elected a leader in a term that is new.
    bool restore_peers(const std::vector<DiskImage>& copies, broker::Term term) {
        op_.tell("the peers start on the copies");
        std::vector<const DrillBroker*> peers;
        for_each_peer([&](DrillHost& host, const DrillBroker& peer) {
            host.load(copies.at(peers.size()));
            peers.push_back(&peer);
        });
        for (const DrillBroker* const peer : peers) {
            op_.cluster.start(peer->flags.id, peer->flags);
        }
        return wait([this] { return leader() != BrokerId{}; }) &&
               op_.cluster[leader()].serving(partition_)->raft().term() > term;
    }

    /// Whether the target still leads some partition, in a term whose votes a peer has forgotten.
    bool shares_a_term() {
        bool shares = false;
        for (const broker::PartitionInfo& info : op_.topics().partitions()) {
            for_each_peer([&](DrillHost& peer, const DrillBroker&) {
                const broker::Replica* const other = peer.serving(info.id);
                shares =
                    shares || (op_.host().leads(info.id) && other != nullptr &&
                               other->raft().term() <= op_.host().serving(info.id)->raft().term());
            });
        }
        return shares;
    }

    /// Returns whether a process before the last one has logged the loss.
    bool rejoin(DiskImage files) {
        constexpr std::int64_t operations_max = 100;
        bool has_warned = false;
        op_.host().is_cut_off = false;
        while (!files.empty() && op_.coin()) {
            std::int64_t const operation = op_.random.between(1, operations_max);
            op_.tell("the power fails at disk operation {} of a start", operation);
            op_.host().load(files);
            op_.host().cut_power_at(static_cast<std::uint64_t>(operation) - 1);
            op_.cluster.start(op_.plan.target, op_.flags());
            wait([this] { return !op_.host().is_up() || all_agree(); });
            has_warned = has_warned || op_.host().has_logged(loss_words);
            op_.tell_log();
            files = op_.host().unload();
        }
        if (files.empty()) {
            wait([this] { return !op_.host().is_up() || all_agree(); });
            has_warned = op_.host().has_logged(loss_words);
            op_.tell_log();
            op_.expect(op_.host().is_up() || op_.host().has_logged("start again"), "R29.silent",
                       "stops, and does not tell the operator what to do");
            files = op_.host().unload();
        }
        op_.start(files, op_.flags());
        return has_warned;
    }

    Operator& op_;
    PartitionId partition_;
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
        copies.lose_committed_records();
    } catch (const CheckTripped& tripped) {
        if (!tripped.failure.takes_quorum) {
            throw;
        }
        op.tell("a broker aborts, as it may when a quorum has lost entries");
    }
}

}  // namespace brokersim
