// A single thread. The event loop blocks while the disk works, so a sync delays everything else
// that is due; the timeouts of machine_tuning() allow for that.
#include "broker_core/posix/event_loop.h"

#include "broker_core/posix/descriptors.h"
#include "broker_core/server/server.h"

#include <algorithm>
#include <boost/asio/signal_set.hpp>
#include <boost/asio/thread_pool.hpp>
#include <chrono>
#include <csignal>
#include <cstdlib>
#include <utility>
#ifdef __GLIBC__
#include <malloc.h>
#endif

namespace broker::posix {
namespace {

constexpr int exit_of_signals = 128;
constexpr Duration longest_wait = 1_s;
constexpr std::chrono::seconds farewell{1};  // for clients to receive their last responses

Instant instant_now() {
    auto const monotonic = std::chrono::steady_clock::now().time_since_epoch();
    auto const wall = std::chrono::system_clock::now().time_since_epoch();
    using std::chrono::duration_cast, std::chrono::nanoseconds;
    return Instant{Time{duration_cast<nanoseconds>(monotonic).count()},
                   Time{duration_cast<nanoseconds>(wall).count()}};
}

/// By itself glibc returns only the end of the heap, so the memory of expired offsets would stay.
void maybe_trim_heap([[maybe_unused]] Time& due) {
#ifdef __GLIBC__
    if (Time const now = instant_now().monotonic; now >= due) {
        ::malloc_trim(std::size_t{4} << 20U);
        due = now + 2_s;
    }
#endif
}

/// SIGHUP stays ignored if the process began so, as under nohup.
void add_stop_signals(asio::signal_set& signals) {
    struct sigaction inherited{};
    ::sigaction(SIGHUP, nullptr, &inherited);
    signals.add(SIGTERM);
    signals.add(SIGINT);
    if (inherited.sa_handler != SIG_IGN) {
        signals.add(SIGHUP);
    }
}

class EventLoop {
public:
    explicit EventLoop(const Devices& devices)
        : log_{devices.log},
          signals_{devices.network.context()},
          disk_{devices.disk},
          network_{devices.network},
          peers_{devices.peers},
          watch_{devices.watch},
          descriptors_{devices.peers.size()} {}
    EventLoop(const EventLoop&) = delete;
    EventLoop& operator=(const EventLoop&) = delete;
    ~EventLoop() { mask_stop_signals(SIG_BLOCK); }

    int run(const server::ServerConfig& config) {
        add_stop_signals(signals_);
        await_signal();
        reserve_descriptors(server::partitions_formed(*config.topics, config.id));
        if (descriptors_.limit() <
            descriptors_.reserved(files_) + descriptors_.for_connections(files_)) {
            log_.say(
                "can open only {} files, and its partitions may need {}: raise the limit of the "
                "process",
                descriptors_.limit(), descriptors_.reserved(files_));
        }
        // No connection is accepted meanwhile: a client would wait for an answer that other brokers
        // have.
        auto started = [&] {
            // Reading the log blocks this loop, and no client or peer waits for the broker yet.
            asio::thread_pool watcher{1};
            asio::signal_set meanwhile{watcher};
            add_stop_signals(meanwhile);
            meanwhile.async_wait([this](error_code is_over, int) {
                if (!is_over) {
                    log_.say("stopped while it read its log");
                    std::_Exit(exit_clean);
                }
            });
            mask_stop_signals(SIG_UNBLOCK);
            return server::start_server(config,
                                        {disk_, disk_.queue(), network_, log_, instant_now});
        }();
        if (!started) {
            explain_refused_call();
            return started.error().is_damage ? exit_failed : exit_machine;
        }
        server_ = std::move(*started);
        network_.introduce_with([this](BrokerId peer) { return server_->introduction(peer); });
        if (!serve()) {
            return exit_machine;
        }
        auto const until = std::chrono::steady_clock::now() + farewell;
        while (network_.unsent() > 0 && std::chrono::steady_clock::now() < until) {
            network_.wait(10_ms);
        }
        if (node().state() == NodeState::closed) {
            while (disk_.queue().pending() > 0) {
                disk_.queue().wait();  // removals that retention has left
            }
            return node().clean() ? exit_clean : exit_failed;
        }
        explain_refused_call();
        return server_->stopped_as_foreign() ? exit_machine : exit_failed;
    }

private:
    [[nodiscard]] const Node& node() const { return server_->node(); }

    /// Returns false if another process has taken a port.
    bool serve() {
        if (!admits(Admits::brokers)) {
            return false;
        }
        bool admits_clients = false;
        Time trim_at;
        while (!node().over()) {
            maybe_trim_heap(trim_at);
            if (std::exchange(has_signal_, false)) {
                step(StopRequested{});
            }
            bool const busy = handle_pending();
            if (!admits_clients && server_->admits_clients()) {
                admits_clients = true;
                if (!admits(Admits::everyone)) {
                    return false;
                }
                log_.say("accepts clients");
            }
            report_network();
            if (watch_ != nullptr) {
                watch_->show(node().probes(), admits_clients);
            }
            network_.wait(busy ? Duration{} : time_left());
        }
        return true;
    }

    void await_signal() {
        signals_.async_wait([this](error_code, int signal) {
            // A closing terminal sends SIGHUP twice, and systemd sends it along with SIGTERM.
            if (signal != SIGHUP && std::exchange(was_asked_to_stop_, true)) {
                std::_Exit(exit_of_signals + signal);
            }
            has_signal_ = true;
            await_signal();
        });
    }

    void explain_refused_call() {
        if (disk_.failures().last_was_refusal()) {
            log_.say(
                "the system refused a file, so the disk may be sound: check the owner and mode of "
                "the files, and the limit on open files");
        }
    }

    /// Logs a host name once when it is lost, and each shortage once a minute.
    void report_network() {
        std::vector<BrokerId> missing = network_.not_found();
        for (BrokerId const broker : missing) {
            if (std::ranges::count(not_found_, broker) == 0) {
                log_.say("the host name of n{}, {}, has no address; looking again", broker.value(),
                         peers_[broker.value() - 1].host);
            }
        }
        not_found_ = std::move(missing);
        if (network_.short_of_descriptors() && instant_now().monotonic >= next_shortage_report_) {
            log_.say(
                "too many open files: new clients cannot connect; raise the limit of the process");
            next_shortage_report_ = instant_now().monotonic + 60_s;
        }
        if (network_.evictions() > evictions_ && instant_now().monotonic >= next_eviction_report_) {
            evictions_ = network_.evictions();
            log_.say("short of memory: closes connections that stall or hold the most, {} so far",
                     evictions_);
            next_eviction_report_ = instant_now().monotonic + 60_s;
        }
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

    void step(const Event& event) {
        if (!node().over()) {
            server_->step(instant_now(), event);
            reserve_descriptors(server_->manifest().held.size());
        }
    }

    /// Returns whether there was anything to do.
    bool handle_pending() {
        bool busy = false;
        while (std::optional<Event> const event = network_.next()) {
            step(*event);
            busy = true;
        }
        // Operations that the completions submit are performed after the next look at the network.
        for (std::size_t due = disk_.queue().pending(); due > 0; --due) {
            step(disk_.queue().wait());
            busy = true;
        }
        if (!node().over() && server_->next_deadline() <= instant_now().monotonic) {
            step(DeadlineReached{});
            busy = true;
        }
        if (!node().accepting()) {
            (void)network_.admit(Admits::none);  // cannot fail
        }
        return busy;
    }

    bool admits(Admits whom) {
        Result<void> const admitted = network_.admit(whom);
        if (!admitted) {
            log_.say("did not start: {}", admitted.error().where);
        }
        return admitted.has_value();
    }

    [[nodiscard]] Duration time_left() const {
        Time const due = server_->next_deadline();
        Time const now = instant_now().monotonic;
        return due > now + longest_wait ? longest_wait : std::max(due - now, Duration{});
    }

    Log& log_;
    asio::signal_set signals_;
    PosixDisk& disk_;
    SocketNetwork& network_;
    const std::vector<Address>& peers_;
    WatchFile* watch_;  // nullptr: none
    Descriptors descriptors_;
    std::uint64_t files_ = 0;  // for which descriptors are reserved
    std::unique_ptr<server::Server> server_;
    bool has_signal_ = false;
    bool was_asked_to_stop_ = false;  // by another signal than SIGHUP
    std::vector<BrokerId> not_found_;
    Time next_shortage_report_;
    std::uint64_t evictions_ = 0;  // that it has logged
    Time next_eviction_report_;
};

}  // namespace

void mask_stop_signals(int how) {
    sigset_t stops;
    sigemptyset(&stops);
    for (int const number : {SIGTERM, SIGINT, SIGHUP}) {
        sigaddset(&stops, number);
    }
    ::pthread_sigmask(how, &stops, nullptr);
}

int run_event_loop(const server::ServerConfig& config, const Devices& devices) {
    return EventLoop{devices}.run(config);
}

}  // namespace broker::posix
