// libraft as a system: a state machine that keeps the values of clients in a list.
#include "systems/libraft/io.h"
#include "systems/libraft/wire.h"

#include <algorithm>
#include <format>
#include <list>

namespace libraft {
namespace {

// The defaults of the library, in proportion to a shorter election timeout.
constexpr unsigned election_ms = 150;
constexpr unsigned install_ms = 30 * election_ms;
constexpr unsigned catch_up_ms = 5 * election_ms;

class Node final : public sys::Process, raft_fsm {
public:
    explicit Node(sys::Machine& machine) : raft_fsm{.version = 1}, machine_{machine} {
        apply = [](raft_fsm* fsm, const raft_buffer* value, void** result) {
            of(fsm).values_.emplace_back(bytes_of(*value));
            *result = &of(fsm).values_;
            return 0;
        };
        snapshot = [](raft_fsm* fsm, raft_buffer** buffers, unsigned* count) {
            Writer out;
            std::ranges::for_each(of(fsm).values_, [&](const std::string& value) { out << value; });
            *count = 1;
            *buffers = allocate<raft_buffer>();
            **buffers = buffer_of(out.bytes);
            return 0;
        };
        restore = [](raft_fsm* fsm, raft_buffer* buffer) {
            of(fsm).values_.clear();
            for (Reader in{bytes_of(*buffer)}; !in.rest.empty();) {
                of(fsm).values_.emplace_back(in.text());
            }
            raft_free(buffer->base);
            return 0;
        };
    }

    /// Returns a status of libraft.
    int start() {
        auto const setting = [this](const char* name) {
            return static_cast<unsigned>(machine_.setting(name));
        };
        raft_init(&raft_, &io_, this, machine_.id(), address_of(machine_.id()));
        raft_set_election_timeout(&raft_, election_ms);
        raft_set_heartbeat_timeout(&raft_, setting("heartbeat") / 1'000'000);
        raft_set_install_snapshot_timeout(&raft_, install_ms);
        raft_set_max_catch_up_round_duration(&raft_, catch_up_ms);
        raft_set_snapshot_threshold(&raft_, setting("snapshot_threshold"));
        raft_set_snapshot_trailing(&raft_, setting("snapshot_trailing"));
        raft_set_pre_vote(&raft_, setting("pre_vote") != 0);
        tracer_ = {&machine_, setting("trace") != 0,
                   [](raft_tracer* tracer, const char* file, int line, const char* text) {
                       static_cast<sys::Machine*>(tracer->impl)
                           ->log(std::format("{}:{} {}", file, line, text));
                   }};
        raft_.tracer = &tracer_;
        int status = io_.store.recover();
        if (status == 0 && io_.store.entries.empty() && io_.store.snapshot_index == 0) {
            raft_configuration all{};
            for (raft_id node = 1; node <= machine_.nodes(); ++node) {
                raft_configuration_add(&all, node, address_of(node), RAFT_VOTER);
            }
            status = raft_bootstrap(&raft_, &all);
        }
        if (status == 0) {
            io_.enter([&] { status = raft_start(&raft_); });
        }
        return status;
    }

    void append(std::string value, sys::AppendDone done) override {
        Append& request = appends_.emplace_back(raft_apply_t{}, std::move(done));
        raft_buffer const buffer = buffer_of(value);
        io_.enter([&] {
            if (raft_apply(&raft_, &request, &buffer, 1, &on_applied) != 0) {
                request.done(std::unexpected{sys::Failure::refused});
                appends_.pop_back();
            }
        });
    }

    void read(std::uint64_t from, sys::ReadDone done) override {
        std::vector<sys::Record> records;
        for (std::uint64_t offset = from; offset < values_.size(); ++offset) {
            records.push_back({offset, values_[offset]});
        }
        done(std::move(records));
    }

    void receive(sys::NodeId from, std::string_view message) override {
        io_.receive(from, message);
    }

    bool transfer_leadership(sys::NodeId to, sys::LogId /*log*/) override {
        return accepts(
            [&] { return raft_transfer(&raft_, &transfers_.emplace_back(), to, nullptr); });
    }

    bool change_members(const sys::Members& members, sys::LogId /*log*/) override {
        for (sys::NodeId node = 1; node <= machine_.nodes(); ++node) {
            int const wanted = std::ranges::contains(members.voters, node)     ? RAFT_VOTER
                               : std::ranges::contains(members.learners, node) ? RAFT_STANDBY
                                                                               : RAFT_SPARE;
            if (wanted != role_of(node).value_or(RAFT_SPARE)) {
                return give_role(node, wanted);
            }
        }
        return false;
    }

private:
    using raft_apply_t = struct raft_apply;
    struct Append : raft_apply_t {
        sys::AppendDone done;
    };
    struct Change : raft_change {
        std::function<void()> then;  // after it has succeeded
    };

    static Node& of(raft_fsm* fsm) { return *static_cast<Node*>(fsm); }

    static void on_applied(raft_apply_t* request, int status, void* values) {
        const sys::AppendDone& done = static_cast<Append*>(request)->done;
        if (status == 0) {
            done(static_cast<std::vector<std::string>*>(values)->size() - 1);
        } else {
            done(std::unexpected{sys::Failure::unknown});
        }
    }

    bool accepts(const std::function<int()>& call) {
        int status = 0;
        io_.enter([&] { status = call(); });
        return status == 0;
    }

    [[nodiscard]] std::optional<int> role_of(raft_id node) const {
        std::span const servers{raft_.configuration.servers, raft_.configuration.n};
        auto const found = std::ranges::find(servers, node, &raft_server::id);
        return found == servers.end() ? std::nullopt : std::optional{found->role};
    }

    /// A node joins as a spare, and gets its role with a second change.
    bool give_role(raft_id node, int role) {
        Change& change = changes_.emplace_back();
        raft_change_cb const done = [](raft_change* request, int status) {
            if (const auto& then = static_cast<Change*>(request)->then; then && status == 0) {
                then();
            }
        };
        if (!role_of(node)) {
            change.then = [=, this] { machine_.after({}, [=, this] { give_role(node, role); }); };
            return accepts([&] { return raft_add(&raft_, &change, node, address_of(node), done); });
        }
        return accepts([&] {
            return role == RAFT_SPARE ? raft_remove(&raft_, &change, node, done)
                                      : raft_assign(&raft_, &change, node, role, done);
        });
    }

    sys::Machine& machine_;
    raft raft_{};
    Io io_{machine_, raft_};
    raft_tracer tracer_{};
    std::vector<std::string> values_;  // by offset
    // libraft points to requests.
    std::list<Append> appends_;
    std::list<Change> changes_;
    std::list<struct raft_transfer> transfers_;
};

std::unique_ptr<sys::Process> start(sys::Machine& machine) {
    use_heap_of_run(machine);
    auto node = std::make_unique<Node>(machine);
    if (int const status = node->start(); status != 0) {
        machine.exit(raft_strerror(status));
    }
    return node;
}

}  // namespace
}  // namespace libraft

brokersim::sys::Description brokersim_system() {
    using enum brokersim::sys::Setting::Type;
    return {.name = "libraft",
            .start = &libraft::start,
            .timeout = std::chrono::milliseconds{2 * libraft::election_ms},
            .transfers_leadership = true,
            .changes_members = true,
            .settings = {{"heartbeat", duration, 15'000'000, 1'000'000, 75'000'000},
                         {"snapshot_threshold", integer, 1024, 1, 1'000'000},
                         {"snapshot_trailing", integer, 2048, 1, 1'000'000},
                         {"pre_vote", flag},
                         {"trace", flag}},
            .describe = &libraft::describe_datagram};
}
