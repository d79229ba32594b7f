// Binds each function of raft_io to the machine or to the store.
#include "systems/libraft/io.h"

#include "systems/libraft/wire.h"

#include <algorithm>
#include <format>
#include <utility>

namespace libraft {

using std::chrono::milliseconds;

Io::Io(sys::Machine& machine, raft& state)
    : raft_io{.version = 1},
      store{machine.disk()},
      machine_{machine},
      raft_{state},
      reporter_{machine.facts(), state, store} {
    init = [](raft_io*, raft_id, const char*) { return 0; };
    start = [](raft_io* io, unsigned period, raft_io_tick_cb tick, raft_io_recv_cb on_message) {
        of(io).on_message_ = on_message;
        of(io).tick_every(period, tick);
        return 0;
    };
    send = [](raft_io* io, raft_io_send* request, const raft_message* message,
              raft_io_send_cb done) {
        request->cb = done;
        return of(io).send_message(request, *message);
    };
    time = [](raft_io* io) {
        return static_cast<raft_time>(of(io).machine_.now() / milliseconds{1});
    };
    random = [](raft_io* io, int low, int high) {
        return low +
               static_cast<int>(of(io).machine_.random(static_cast<std::uint64_t>(high - low)));
    };
    bind_disk();
}

void Io::bind_disk() {
    load = [](raft_io* io, raft_term* term, raft_id* vote, raft_snapshot** snapshot,
              raft_index* first_index, raft_entry** entries, std::size_t* count) {
        const Store& stored = of(io).store;
        *term = stored.term;
        *vote = stored.vote;
        *snapshot = stored.copy_snapshot();
        *first_index = stored.first_index;
        *entries = stored.copy_entries();
        *count = stored.entries.size();
        return 0;
    };
    bootstrap = [](raft_io* io, const raft_configuration* members) {
        return of(io).store.bootstrap(*members);
    };
    set_term = [](raft_io* io, raft_term term) { return of(io).store.set_vote(term, 0); };
    set_vote = [](raft_io* io, raft_id vote) {
        return of(io).store.set_vote(of(io).store.term, vote);
    };
    append = [](raft_io* io, raft_io_append* request, const raft_entry* entries, unsigned count,
                raft_io_append_cb done) {
        of(io).store.append({entries, count},
                            [=](int status) { of(io).enter([=] { done(request, status); }); });
        return 0;
    };
    truncate = [](raft_io* io, raft_index index) {
        of(io).store.truncate(index, [=](int status) {
            if (status != 0) {  // libraft has no way to learn of it
                of(io).machine_.exit("it cannot truncate its log");
            }
        });
        return 0;
    };
    snapshot_put = [](raft_io* io, unsigned trailing, raft_io_snapshot_put* request,
                      const raft_snapshot* snapshot, raft_io_snapshot_put_cb done) {
        of(io).store.put(*snapshot, trailing,
                         [=](int status) { of(io).enter([=] { done(request, status); }); });
        return 0;
    };
    snapshot_get = [](raft_io* io, raft_io_snapshot_get* request, raft_io_snapshot_get_cb done) {
        of(io).machine_.after(milliseconds{1}, [=] {
            raft_snapshot* const snapshot = of(io).store.copy_snapshot();
            of(io).enter([=] { done(request, snapshot, snapshot == nullptr ? RAFT_NOTFOUND : 0); });
        });
        return 0;
    };
}

void Io::leave() {
    for (raft_io_send* const request : std::exchange(sent_, {})) {
        request->cb(request, 0);
    }
    reporter_.report();
    if (raft_.state == RAFT_UNAVAILABLE) {
        machine_.exit(std::format("libraft has shut down {}", raft_errmsg(&raft_)));
    }
}

void Io::tick_every(unsigned period, raft_io_tick_cb tick) {
    machine_.after(milliseconds{period}, [=, this] {
        tick_every(period, tick);
        enter([&] { tick(this); });
    });
}

int Io::send_message(raft_io_send* request, const raft_message& message) {
    if (message.server_id == 0 || message.server_id > machine_.nodes()) {
        // The library's own backend would pass this address to strcmp().
        machine_.broken("sends_to_nobody",
                        "it sends " + describe(encode(message)) + " without an address");
        return RAFT_NOCONNECTION;
    }
    last_sent_ = std::max(last_sent_ + 1, static_cast<std::uint64_t>(machine_.now().count()));
    machine_.send(static_cast<sys::NodeId>(message.server_id),
                  (Writer{} << last_sent_).bytes + encode(message));
    if (request->cb != nullptr) {
        sent_.push_back(request);
    }
    return 0;
}

void Io::receive(sys::NodeId from, std::string_view datagram) {
    Reader in{datagram};
    if (std::uint64_t const number = in.number(); number > last_received_[from]) {
        last_received_[from] = number;
        raft_message message = decode(in.rest, from);
        enter([&] { on_message_(this, &message); });
    } else {
        machine_.log("drops it, because it comes late");
    }
}

std::string describe_datagram(std::string_view datagram) {
    return describe(datagram.substr(sizeof(std::uint64_t)));
}

}  // namespace libraft
