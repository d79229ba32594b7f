// Io: libraft's raft_io on a simulated machine.
#pragma once

#include "systems/libraft/reporter.h"
#include "systems/libraft/store.h"

#include <array>
#include <vector>

namespace libraft {

class Io final : public raft_io {
public:
    /// state: the instance that will use this object.
    Io(sys::Machine& machine, raft& state);

    /// Calls the library in `call`. Then completes its sends, and reports what has changed.
    template <class Call>
    void enter(Call call) {
        call();
        leave();
    }
    void receive(sys::NodeId from, std::string_view datagram);

    Store store;

private:
    static Io& of(raft_io* io) { return *static_cast<Io*>(io); }
    void bind_disk();
    void leave();
    void tick_every(unsigned milliseconds, raft_io_tick_cb tick);
    int send_message(raft_io_send* request, const raft_message& message);

    sys::Machine& machine_;
    raft& raft_;
    Reporter reporter_;
    raft_io_recv_cb on_message_ = nullptr;
    std::vector<raft_io_send*> sent_;
    // libraft runs over TCP, which loses messages when it reconnects but never repeats them. So
    // datagrams have rising numbers, and one that comes late is dropped.
    std::uint64_t last_sent_ = 0;
    std::array<std::uint64_t, 10> last_received_{};  // by node
};

/// Describes a datagram of Io.
std::string describe_datagram(std::string_view datagram);

}  // namespace libraft
