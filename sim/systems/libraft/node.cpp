// libraft as a system: its raft_io on a machine, and a raft_fsm that keeps values in a list.
#include "sim/systems/libraft/reporter.h"

namespace libraft {

using std::chrono::milliseconds;

// Shorter than the default of the library. Its other timeouts keep their proportion.
constexpr unsigned election_ms = 150;

class Node final : public sys::Process {
public:
    explicit Node(sys::Machine& machine) : machine_{machine} {
        use_heap_of_run(machine);
        bind_state_machine();
        bind_clock_and_network();
        bind_disk();
        configure();
        int status = store_.recover();
        status = status == 0 && store_.entries.size() == 1 ? bootstrap() : status;
        status = status == 0 ? leave(raft_start(&raft_)) : status;
        if (status != 0) {
            machine.exit(raft_strerror(status));
        }
    }

    void append(std::string value, sys::AppendDone done) override {
        auto* const request = on_heap<struct raft_apply>({&answers_.emplace_back(std::move(done))});
        auto const on_applied = [](auto* ended, int status, void* node) {
            const auto& answer = *static_cast<sys::AppendDone*>(ended->data);
            status == 0 ? answer(of(node).starts_.size() - 1)
                        : answer(std::unexpected{sys::Failure::unknown});
        };
        raft_buffer const buffer = buffer_of(value);
        if (leave(raft_apply(&raft_, request, &buffer, 1, on_applied)) != 0) {
            answers_.back()(std::unexpected{sys::Failure::refused});
        }
    }

    void read(std::uint64_t from, sys::ReadDone done) override {
        std::vector<sys::Record> records;
        for (std::uint64_t offset = from; offset < starts_.size(); ++offset) {
            Reader in{std::string_view{values_.bytes}.substr(starts_[offset])};
            records.emplace_back(offset, std::string{in.text()});
        }
        done(std::move(records));
    }

    void receive(sys::NodeId from, std::string_view datagram) override {
        Reader in{datagram};
        std::uint64_t const number = in.number();
        if (number <= last_received_[from]) {
            return machine_.log("drops it, because it comes late");
        }
        last_received_[from] = number;
        raft_message message = decode(in, from);
        on_message_(&io_, &message);
        leave();
    }

    bool transfer_leadership(sys::NodeId to, sys::LogId /*log*/) override {
        return leave(raft_transfer(&raft_, on_heap<struct raft_transfer>({}), to, nullptr)) == 0;
    }

    /// A node joins as a spare, and gets its role with a second change.
    bool change_members(const sys::Members& members, sys::LogId /*log*/) override {
        std::span const servers{raft_.configuration.servers, raft_.configuration.n};
        for (sys::NodeId id = 1; id <= machine_.nodes(); ++id) {
            int const role = std::ranges::contains(members.voters, id)     ? RAFT_VOTER
                             : std::ranges::contains(members.learners, id) ? RAFT_STANDBY
                                                                           : RAFT_SPARE;
            auto const server = std::ranges::find(servers, id, &raft_server::id);
            bool const joins = server == servers.end();
            if (role != (joins ? RAFT_SPARE : server->role)) {
                raft_change* const change = on_heap(raft_change{.data = this});
                int const status = role == RAFT_SPARE ? raft_remove(&raft_, change, id, nullptr)
                                   : joins ? raft_add(&raft_, change, id, addresses[id], on_added)
                                           : raft_assign(&raft_, change, id, role, nullptr);
                wanted_ = status == 0 ? members : wanted_;
                return leave(status) == 0;
            }
        }
        return false;
    }

    void show_state(sys::StateView& view) const override { show(raft_, store_, view); }

private:
    static Node& of(void* data) { return *static_cast<Node*>(data); }

    /// Call it whenever libraft returns: it completes the sends, and reports what has changed.
    int leave(int status = 0) {
        std::ranges::for_each(sent_, [](const auto& one) { one.second(one.first, 0); });
        sent_.clear();
        reporter_.report();
        if (raft_.state == RAFT_UNAVAILABLE) {
            machine_.exit(std::format("libraft has shut down {}", raft_errmsg(&raft_)));
        }
        return status;
    }

    void configure() {
        auto const setting = [this](const char* name) {
            return static_cast<unsigned>(machine_.setting(name));
        };
        raft_init(&raft_, &io_, &fsm_, machine_.id(), addresses.at(machine_.id()));
        raft_set_election_timeout(&raft_, election_ms);
        raft_set_heartbeat_timeout(&raft_, setting("heartbeat") / 1'000'000);
        raft_set_install_snapshot_timeout(&raft_, 30 * election_ms);
        raft_set_max_catch_up_round_duration(&raft_, 5 * election_ms);
        raft_set_snapshot_threshold(&raft_, setting("snapshot_threshold"));
        raft_set_snapshot_trailing(&raft_, setting("snapshot_trailing"));
        raft_set_pre_vote(&raft_, setting("pre_vote") != 0);
        raft_.tracer = on_heap(raft_tracer{this, machine_.is_logged()});
        raft_.tracer->emit = [](raft_tracer* tracer, const char* file, int line, const char* text) {
            of(tracer->impl).machine_.log(text, file, static_cast<std::uint32_t>(line));
        };
    }

    /// The first entry makes all nodes voters.
    int bootstrap() {
        raft_configuration all{};
        for (raft_id node = 1; node <= machine_.nodes(); ++node) {
            raft_configuration_add(&all, node, addresses.at(node), RAFT_VOTER);
        }
        raft_entry first{.term = 1, .type = RAFT_CHANGE};
        raft_configuration_encode(&all, &first.buf);
        return store_.write(Store::appends, 1U, std::span{&first, 1});
    }

    void add_value(std::string_view value) {
        starts_.push_back(values_.bytes.size());
        values_ << value;
    }

    void bind_state_machine() {
        fsm_.apply = [](raft_fsm* fsm, const raft_buffer* value, void** result) {
            of(*result = fsm->data).add_value(bytes_of(*value));
            return 0;
        };
        fsm_.snapshot = [](raft_fsm* fsm, raft_buffer** buffers, unsigned* count) {
            *buffers = on_heap(buffer_of(of(fsm->data).values_.bytes));
            *count = 1;
            return 0;
        };
        fsm_.restore = [](raft_fsm* fsm, raft_buffer* buffer) {
            of(fsm->data).values_.bytes.clear();
            of(fsm->data).starts_.clear();
            for (Reader in{bytes_of(*buffer)}; !in.rest.empty();) {
                of(fsm->data).add_value(in.text());
            }
            raft_free(buffer->base);
            return 0;
        };
    }

    void bind_clock_and_network() {
        io_.init = [](raft_io*, raft_id, const char*) { return 0; };
        io_.start = [](raft_io* io, unsigned period, raft_io_tick_cb tick, raft_io_recv_cb recv) {
            of(io->impl).on_tick_ = tick;
            of(io->impl).on_message_ = recv;
            of(io->impl).tick_every(milliseconds{period});
            return 0;
        };
        io_.time = [](raft_io* io) {
            return static_cast<raft_time>(of(io->impl).machine_.now() / milliseconds{1});
        };
        io_.random = [](raft_io* io, int low, int high) {
            auto const choices = static_cast<std::uint64_t>(high - low);
            return low + static_cast<int>(of(io->impl).machine_.random(choices));
        };
        io_.send = [](raft_io* io, auto... arguments) { return of(io->impl).send(arguments...); };
    }

    void tick_every(milliseconds period) {
        machine_.after(period, [=, this] {
            tick_every(period);
            on_tick_(&io_);
            leave();
        });
    }

    int send(raft_io_send* request, const raft_message* message, raft_io_send_cb done) {
        last_sent_ = std::max(last_sent_ + 1, static_cast<std::uint64_t>(machine_.now().count()));
        datagram_.bytes.clear();
        encode(datagram_ << last_sent_, *message);
        if (message->server_id == 0 || message->server_id > machine_.nodes()) {
            // The library's own backend would pass this address to strcmp().
            machine_.broken("sends_to_nobody",
                            "it sends " + describe(datagram_.bytes) + " without an address");
            return RAFT_NOCONNECTION;
        }
        machine_.send(static_cast<sys::NodeId>(message->server_id), datagram_.bytes);
        if (done != nullptr) {
            sent_.emplace_back(request, done);
        }
        return 0;
    }

    void bind_disk() {
        io_.load = [](raft_io* io, raft_term* term, raft_id* vote, raft_snapshot** snapshot,
                      raft_index* first_index, raft_entry** entries, std::size_t* count) {
            const Store& store = of(io->impl).store_;
            *term = store.term;
            *vote = store.vote;
            *snapshot = decode_snapshot({store.snapshot});
            *first_index = store.first_index;
            std::span const kept = std::span{store.entries}.subspan(store.first_index);
            *entries = decode_entries((Writer{} << kept).bytes, *count = kept.size());
            return 0;
        };
        io_.set_term = [](raft_io* io, raft_term term) {
            return of(io->impl).store_.write(Store::votes, term, raft_id{0});
        };
        io_.set_vote = [](raft_io* io, raft_id vote) {
            return of(io->impl).store_.write(Store::votes, of(io->impl).store_.term, vote);
        };
        io_.append = [](raft_io* io, auto request, auto entries, unsigned count, auto done) {
            return of(io->impl).store_.submit(std::bind_front(done, request), Store::appends, count,
                                              std::span{entries, count});
        };
        io_.truncate = [](raft_io* io, raft_index index) {
            auto const done = [io](int status) {
                if (status != 0) {  // libraft has no way to learn of it
                    of(io->impl).machine_.exit("it cannot truncate its log");
                }
            };
            return of(io->impl).store_.submit(done, Store::truncates, index);
        };
        io_.snapshot_put = [](raft_io* io, unsigned trailing, auto request, auto taken, auto done) {
            return of(io->impl).store_.submit(std::bind_front(done, request), Store::snapshots,
                                              trailing, (Writer{} << *taken).bytes);
        };
        io_.snapshot_get = [](raft_io* io, auto request, raft_io_snapshot_get_cb done) {
            of(io->impl).machine_.after(milliseconds{1}, [=] {
                raft_snapshot* const snapshot = decode_snapshot({of(io->impl).store_.snapshot});
                done(request, snapshot, snapshot == nullptr ? RAFT_NOTFOUND : 0);
                of(io->impl).leave();
            });
            return 0;
        };
    }

    static void on_added(raft_change* request, int status) {
        if (Node& node = of(request->data); status == 0) {
            node.machine_.after({}, [&node] { node.change_members(node.wanted_, 0); });
        }
    }

    sys::Machine& machine_;
    raft raft_{};
    raft_io io_{.version = 1, .impl = this};
    raft_fsm fsm_{.version = 1, .data = this};
    Store store_{machine_.disk(), [this] { leave(); }};
    Reporter reporter_{machine_.facts(), raft_, store_};
    Writer values_;                        // as a snapshot has them
    std::vector<std::size_t> starts_;      // of the values, by offset
    std::deque<sys::AppendDone> answers_;  // requests point to them
    sys::Members wanted_;                  // by the last change that has begun
    raft_io_tick_cb on_tick_ = nullptr;
    raft_io_recv_cb on_message_ = nullptr;
    Writer datagram_;
    std::vector<std::pair<raft_io_send*, raft_io_send_cb>> sent_;
    // libraft runs over TCP, which loses messages when it reconnects but never repeats them. So
    // datagrams have rising numbers, and one that comes late is dropped.
    std::uint64_t last_sent_ = 0;
    std::array<std::uint64_t, addresses.size()> last_received_{};  // by node
};

}  // namespace libraft

brokersim::sys::Description brokersim_system() {
    using enum brokersim::sys::Setting::Type;
    return {.name = "libraft",
            .start = [](auto& machine) { return std::make_unique<libraft::Node>(machine); },
            .timeout = std::chrono::milliseconds{2 * libraft::election_ms},
            .transfers_leadership = true,
            .changes_members = true,
            .settings = {{"heartbeat", duration, 15'000'000, 1'000'000, 75'000'000},
                         {"snapshot_threshold", integer, 1024, 1, 1'000'000},
                         {"snapshot_trailing", integer, 2048, 1, 1'000'000},
                         {"pre_vote", flag}},
            .describe = &libraft::describe,
            .measurements = {"last_stored"}};
}
