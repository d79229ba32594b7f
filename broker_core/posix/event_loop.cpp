// A single thread. The event loop blocks while the disk works, so a sync delays everything else
// that is due; the timeouts of machine_tuning() allow for that.
#include "broker_core/posix/event_loop.h"

#include "broker_core/posix/damage.h"
#include "broker_core/posix/descriptors.h"
#include "broker_core/posix/health.h"
#include "broker_core/posix/log.h"
#include "broker_core/posix/peer_screen.h"
#include "broker_core/posix/unsupported_requests.h"

#include <algorithm>
#include <chrono>
#include <csignal>
#include <cstdlib>
#include <optional>
#include <set>
#include <utility>

namespace broker::posix {
namespace {

constexpr int exit_of_signals = 128;
constexpr Duration longest_wait = 1_s;
constexpr std::chrono::seconds farewell{1};  // for clients to receive their last responses
// A partition without a majority finds no leader: after this time, clients of the others are
// served.
constexpr Duration leader_patience = 5_s;
// Brokers of another cluster may connect before those of the broker's own.
constexpr Duration peer_patience = 3_s;
constexpr Duration full_disk_retry = 1_s;
// Retention may remove thousands of segments at once, and each can take milliseconds. Within these
// bounds, the removals of a turn get as much time as the rest of the last one took.
constexpr Duration removal_time_min = 10_ms;
constexpr Duration removal_time_max = 200_ms;
// A start copies the tail of each log. Once so many bytes wait for the disk, it writes them before
// it reads further logs.
constexpr std::size_t copied_bytes_max = std::size_t{8} << 20U;
constexpr const char* refusal_advice =
    "the system refused a file, so the disk may be sound: check the owner and mode of the files, "
    "and the limit on open files";

Instant instant_now() {
    auto const monotonic = std::chrono::steady_clock::now().time_since_epoch();
    auto const wall = std::chrono::system_clock::now().time_since_epoch();
    using std::chrono::duration_cast, std::chrono::nanoseconds;
    return Instant{Time{duration_cast<nanoseconds>(monotonic).count()},
                   Time{duration_cast<nanoseconds>(wall).count()}};
}

class EventLoop {
public:
    EventLoop(const DaemonConfig& config, const NodeConfig& node, Prepared prepared)
        : log_{config.id},
          signals_{prepared.signals},
          identity_{node.identity},
          topics_{*node.topics},
          disk_{prepared.disk},
          network_{prepared.network},
          lists_{std::move(prepared.lists)},
          tokens_{std::move(prepared.tokens)},
          peers_{log_, node, std::move(prepared.layout), network_, tokens_, lists_.inherited},
          watch_{prepared.watch},
          descriptors_{config.brokers.size()},
          node_{node, disk_, network_},
          health_{log_, topics_, config.brokers},
          forced_{log_, topics_, Member{identity_.node, identity_.disk}, config.forced_leaders} {
        network_.introduce_with([this](BrokerId peer) { return peers_.introduction(peer); });
        reserve_descriptors(std::max(partitions_formed(config), lists_.held.count()));
        if (descriptors_.limit() <
            descriptors_.reserved(files_) + descriptors_.for_connections(files_)) {
            log_.say(
                "can open only {} files, and its partitions may need {}: raise the limit of the "
                "process",
                descriptors_.limit(), descriptors_.reserved(files_));
        }
    }

    int run() {
        if (identity_.disk != topics_.formed_with(identity_.node).disk) {
            log_.say(
                "runs on a disk that replaced a lost one: votes on a partition once it has its "
                "log");
        }
        if (!may_go_on(tokens_.store(disk_), "directory-tokens")) {  // before any peer hears it
            return exit_failed;
        }
        if (!boot()) {
            return exit_failed;
        }
        if (!admits(Admits::brokers)) {
            return exit_machine;
        }
        bool stopping = false;
        bool was_asked = false;  // by another signal than SIGHUP
        while (!node_.over()) {
            if (int const signal = signals_.take(); signal != 0) {
                // A closing terminal sends SIGHUP twice, and systemd sends it along with SIGTERM.
                if (signal != SIGHUP && std::exchange(was_asked, true)) {
                    std::_Exit(exit_of_signals + signal);
                }
                if (!std::exchange(stopping, true)) {
                    log_.say("stops: answers what it has accepted, and hands its partitions over");
                    step(StopRequested{});
                }
            }
            bool const busy = handle_pending();
            if (!store_lists()) {
                return exit_failed;
            }
            if (stays_foreign()) {
                log_.say(
                    "stopped at once: its data directory belongs to another cluster than "
                    "those of the majority");
                return exit_machine;
            }
            if (!admits_clients_ && is_able_to_answer()) {
                admits_clients_ = true;
                if (!admits(Admits::everyone)) {
                    return exit_machine;
                }
                log_.say("accepts clients");
            }
            health_.look(instant_now().monotonic, node_, network_);
            show();
            network_.wait(busy ? Duration{} : time_left(), signals_.descriptor());
        }
        show();
        auto const until = std::chrono::steady_clock::now() + farewell;
        while (network_.unsent() > 0 && std::chrono::steady_clock::now() < until) {
            network_.wait(10_ms, signals_.descriptor());
        }
        bool const clean = node_.state() == NodeState::closed && node_.clean();
        log_.say("{}", clean                                ? "stopped"
                       : node_.state() == NodeState::closed ? "stopped uncleanly: grace period over"
                                                            : reason_of_failure());
        if (node_.state() == NodeState::failed && disk_.failures().last_was_refusal()) {
            log_.say("{}", refusal_advice);
        }
        return clean ? exit_clean : exit_failed;
    }

private:
    /// After the machine has started, this takes as long as the disk needs for the whole log. No
    /// connection is accepted meanwhile: a client would wait for an answer that other brokers have.
    /// A start that fails on one partition may already have rewritten the files of earlier ones,
    /// and applied their retention.
    bool boot() {
        log_.say("starts: reads the log of {} partitions", topics_.partitions().size());
        std::vector<wal::RecoveryReport> unreported;
        auto const report = [&] {
            for (const wal::RecoveryReport& each : std::exchange(unreported, {})) {
                say_recovery(each);
            }
        };
        StopAtOnce const meanwhile{signals_, log_};
        Result<void> const booted = node_.boot_each([&](const wal::RecoveryReport& read) {
            unreported.push_back(read);
            if (disk_.pending_bytes() < copied_bytes_max) {
                return Result<void>{};
            }
            report();  // before the files change
            return finish_recoveries();
        });
        if (!booted) {
            say_boot_failure(booted.error());
            return false;
        }
        report();
        return true;
    }

    /// Completes the recovery of the logs that were read so far, except those that lack space.
    Result<void> finish_recoveries() {
        constexpr int rounds_max = 16;  // twice what a recovery takes
        for (int round = 0; round < rounds_max && disk_.pending() > 0; ++round) {
            perform_disk_operations();
            if (node_.over() || !store_lists()) {
                return fail(ErrorCode::io_error, reason_of_failure());
            }
        }
        return {};
    }

    void say_boot_failure(const Error& error) {
        log_.say("did not start: {}", error.where);
        if (disk_.failures().last_was_refusal()) {
            log_.say("{}", refusal_advice);
        } else if (error.code == ErrorCode::damaged) {
            for (const PartitionInfo& info : topics_.partitions()) {
                say_damage(info.id);
            }
        }
    }

    [[nodiscard]] const char* reason_of_failure() const {
        return node_.probes().count(Probe::log_damage_met) > 0
                   ? "stopped at once: a record in its log is damaged; the next start reads the "
                     "whole log, and names the place"
                   : "stopped at once: the disk failed a write, sync or read, and nothing more can "
                     "be promised; see the kernel's log, then start again";
    }

    /// Partitions that move here need descriptors that clients may hold by now. They open files
    /// before they count as held.
    void reserve_descriptors(std::uint64_t partitions) {
        std::uint64_t const files =
            std::max<std::uint64_t>(partitions * files_of_partition, disk_.open_files());
        if (files > files_) {
            files_ = files;
            network_.limit_connections(descriptors_.for_connections(files_));
        }
    }

    bool stays_foreign() {
        if (!peers_.is_foreign()) {
            return false;
        }
        Time const now = instant_now().monotonic;
        foreign_since_ = std::min(foreign_since_, now);
        return admits_clients_ || now - foreign_since_ >= peer_patience;
    }

    /// Returns whether the broker may go on.
    bool store_lists() {
        if (retry_lists_at_ && instant_now().monotonic < *retry_lists_at_ && !node_.over()) {
            return true;
        }
        retry_lists_at_.reset();
        return may_go_on(lists_.held.store(disk_), "held-partitions") &&
               may_go_on(lists_.sole.store(disk_), "moved-partitions") &&
               may_go_on(lists_.inherited.store(disk_), "inherited-topics") &&
               may_go_on(tokens_.store(disk_), "directory-tokens");
    }

    /// stored: the result of writing that file.
    bool may_go_on(const Result<void>& stored, std::string_view file) {
        if (stored) {
            return true;
        }
        if (stored.error().code == ErrorCode::no_space) {
            if (reported_files_.insert(file).second) {
                log_.say("has no space for the file {}, and tries again every second", file);
            }
            retry_lists_at_ = instant_now().monotonic + full_disk_retry;
            return true;
        }
        // The kernel reports a failed sync of the directory once, and the logs rely on it, too.
        log_.say(
            "stopped at once: the disk failed a write or sync; see the kernel's log, then start "
            "again");
        return false;
    }

    void show() {
        if (watch_ != nullptr) {
            watch_->show(node_.probes(), admits_clients_);
        }
    }

    void say_recovery(const wal::RecoveryReport& report) {
        std::string const name = topics_.label(report.partition);
        bool const alone = lists_.sole.contains(report.partition);
        if (report.damaged || (alone && report.awaits_repair)) {
            log_.say("{} recovered, damaged: {}", name,
                     alone
                         ? "it has no other replica and stays without a leader; --accept-loss "
                           "goes on with the records before the damage"
                         : "its peers must repair it, which takes a majority without this broker");
            say_damage(report.partition);
        } else if (report.torn) {
            log_.say("{} recovered, a torn tail is truncated: {} bytes that were not synced", name,
                     report.bytes_cut);
        }
    }

    void say_damage(PartitionId partition) {
        if (auto const place = find_damage(disk_, identity_, partition)) {
            log_.say("{} is damaged in file {} at byte {}", topics_.label(partition), place->file,
                     place->offset);
        }
    }

    void say_unsupported(const Event& event) {
        if (const auto* const request = std::get_if<RequestReceived>(&event)) {
            if (std::optional<std::string> const line = unsupported_.report(request->frame)) {
                log_.say("{}", *line);
            }
        }
    }

    void note_members(const Fact& fact) {
        bool const may_change = fact.kind == FactKind::serving || fact.kind == FactKind::appended ||
                                fact.kind == FactKind::committed ||
                                fact.kind == FactKind::installed;
        const Replica* const replica = may_change ? node_.replica(fact.partition) : nullptr;
        if (replica != nullptr && replica->serving()) {
            lists_.sole.update(*replica);
        }
    }

    void step(const Event& event) {
        if (node_.over()) {
            return;
        }
        node_.step(instant_now(), event);
        for (const Fact& fact : node_.facts()) {
            note_members(fact);
            if (fact.kind == FactKind::serving) {
                log_.say("{} is recovered up to index {}", topics_.label(fact.partition),
                         fact.index.value());
                health_.begins(*node_.replica(fact.partition));
                lists_.held.add(fact.partition);
            } else if (fact.kind == FactKind::became_leader) {
                log_.say("leads {} in term {}", topics_.label(fact.partition), fact.term.value());
            } else if (fact.kind == FactKind::stepped_down) {
                log_.say("no longer leads {}", topics_.label(fact.partition));
            } else if (fact.kind == FactKind::admin_refused) {
                log_.say("could not force a leader for {}: {}", topics_.label(fact.partition),
                         fact.reason);
            } else if (fact.kind == FactKind::transfer_failed) {
                log_.say("could not transfer the leadership of {}: {}",
                         topics_.label(fact.partition), fact.reason);
            }
        }
        reserve_descriptors(lists_.held.count());
    }

    /// Returns whether there was anything to do.
    bool handle_pending() {
        bool busy = false;
        while (std::optional<Event> const event = network_.next()) {
            say_unsupported(*event);
            const auto* const datagram = std::get_if<DatagramReceived>(&*event);
            if (datagram == nullptr) {
                step(*event);
            } else if (ByteSpan const part = peers_.screen(*datagram); !part.empty()) {
                step(DatagramReceived{datagram->from, part});
            }
            busy = true;
        }
        if (!forced_.empty()) {
            for (const AdminRequested& request : forced_.take_due(instant_now().monotonic, node_)) {
                step(request);
            }
        }
        busy = busy || disk_.pending() > 0;
        perform_disk_operations();
        if (!node_.over() && node_.next_deadline() <= instant_now().monotonic) {
            step(DeadlineReached{});
            busy = true;
        }
        if (!node_.accepting()) {
            (void)network_.admit(Admits::none);  // cannot fail
        }
        return busy;
    }

    /// Operations that the completions submit are performed after the next look at the network.
    void perform_disk_operations() {
        Time const turn = instant_now().monotonic;
        Duration const allowed =
            std::clamp(turn - last_turn_ - removing_, removal_time_min, removal_time_max);
        last_turn_ = turn;
        removing_ = Duration{};
        for (std::size_t due = disk_.pending(); due > 0; --due) {
            std::size_t const place =
                removing_ < allowed || node_.over() ? 0 : disk_.oldest_urgent();
            if (place >= due) {
                return;
            }
            if (!disk_.is_removal(place)) {
                step(disk_.complete(place));
                continue;
            }
            Time const begin = instant_now().monotonic;
            step(disk_.complete(place));
            removing_ += instant_now().monotonic - begin;
        }
    }

    bool admits(Admits whom) {
        Result<void> const admitted = network_.admit(whom);
        if (!admitted) {
            log_.say("did not start: {}", admitted.error().where);
        }
        return admitted.has_value();
    }

    /// Whether a client gets better answers here than "not yet": every partition is recovered and
    /// knows its leader.
    bool is_able_to_answer() {
        if (!node_.accepting() || !node_.serving() || peers_.is_foreign()) {
            return false;
        }
        Time const now = instant_now().monotonic;
        serving_since_ = std::min(serving_since_, now);
        auto const has_leader = [&](const PartitionInfo& info) {
            return node_.replica(info.id) == nullptr || node_.leader_of(info.id, now) != BrokerId{};
        };
        return now - serving_since_ > leader_patience ||
               std::all_of(topics_.partitions().begin(), topics_.partitions().end(), has_leader);
    }

    [[nodiscard]] Duration time_left() const {
        Time const due = node_.next_deadline();
        Time const now = instant_now().monotonic;
        return due > now + longest_wait ? longest_wait : std::max(due - now, Duration{});
    }

    Log log_;
    const StopSignals& signals_;
    wal::DiskIdentity identity_;
    const Topics& topics_;
    PosixDisk& disk_;
    SocketNetwork& network_;
    PartitionLists lists_;
    DirectoryTokens tokens_;
    PeerScreen peers_;
    WatchFile* watch_;  // nullptr: none
    Descriptors descriptors_;
    std::uint64_t files_ = 0;  // for which descriptors are reserved
    Node node_;
    Health health_;
    ForcedLeaders forced_;
    UnsupportedRequests unsupported_;
    Time last_turn_;     // when its disk operations began
    Duration removing_;  // what its removals took
    bool admits_clients_ = false;
    Time serving_since_ = Time::never();
    Time foreign_since_ = Time::never();
    std::optional<Time> retry_lists_at_;
    std::set<std::string_view> reported_files_;  // that found no space
};

}  // namespace

int run_event_loop(const DaemonConfig& config, const NodeConfig& node, Prepared prepared) {
    return EventLoop{config, node, std::move(prepared)}.run();
}

}  // namespace broker::posix
