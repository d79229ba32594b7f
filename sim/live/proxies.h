// Proxies: every connection of a live run passes them, so that cuts, delays and resets reach real
// sockets.
//
// The fault engine changes the same table of links as in a simulated run; here real bytes obey it.
// Each broker reaches every other one through a port of its own. Clients share one port per broker,
// as all of them get the same addresses, and are told apart by the client id of their first
// request. Bytes are never lost while a connection lasts: a cut holds them back, as TCP does.
#pragma once

#include "sim/devices/travel_times.h"
#include "sim/world/setting.h"

#include <cstdint>
#include <deque>
#include <functional>
#include <list>
#include <optional>
#include <poll.h>
#include <string>
#include <string_view>
#include <vector>

namespace brokersim {

/// The client id by which the proxies know a client (0-based).
std::string name_of_client(std::uint32_t client);

class Proxies {
public:
    /// on_arrival: bytes reached this broker (0-based).
    Proxies(const Setting& setting, std::function<void(std::uint32_t)> on_arrival);
    Proxies(const Proxies&) = delete;
    Proxies& operator=(const Proxies&) = delete;
    ~Proxies();

    /// Opens the port through which `from`, a broker, reaches `broker`; nullopt: clients do.
    /// behind: where the broker itself listens, on this machine. Throws LiveError.
    std::uint16_t open(std::optional<std::uint32_t> from, std::uint32_t broker,
                       std::uint16_t behind);

    /// Passes on what the links allow. Waits for something to do, at most `patience`.
    void work(Duration patience);
    /// Breaks the connections of a client that wait for an answer; returns how many.
    std::uint32_t reset(std::uint32_t client);
    /// Passes nothing on such connections any more, not even that one side closes; returns how
    /// many.
    std::uint32_t silence(std::uint32_t client);
    /// Passes on all bytes that faults have delayed, since they hold up their whole connection.
    void end_delays();

private:
    struct Door {
        int socket;
        std::optional<std::uint32_t> from;
        std::uint32_t broker;
        std::uint16_t behind;
    };
    struct Parcel {
        Time due;
        std::string bytes;
    };
    /// One direction of a connection.
    struct Flow {
        std::uint32_t from = 0;  // members of the network
        std::uint32_t to = 0;
        std::deque<Parcel> parcels;
        std::size_t sent = 0;    // bytes of the first parcel
        std::size_t held = 0;    // bytes of all
        Time lane_free;          // when a narrow link has passed the last parcel
        bool ended = false;      // its source has closed the connection
        bool congested = false;  // its target accepts nothing at present
    };
    struct Passage {
        const Door* door;
        int near;           // to the side that connected
        int far = -1;       // to the broker; -1: nothing was passed on yet
        std::string first;  // of a client, until its name is complete
        bool known = false;
        bool awaits = false;  // it asked something, and nothing came back since
        bool silent = false;  // a half-open connection
        Flow there;
        Flow back;
    };

    void accept_at(const Door& door);
    void take(int socket, Passage& passage, Flow& flow);
    /// Each returns false if the connection is over.
    bool serve(Passage& passage, const pollfd& near, const pollfd& far);
    bool give(int socket, Flow& flow);
    bool reach_broker(Passage& passage);
    void pass(Flow& flow, std::string_view bytes);
    void identify(Passage& passage, std::string_view bytes);
    /// Whether this client waits for an answer on it.
    [[nodiscard]] bool is_asked_by(std::uint32_t client, const Passage& passage) const;
    /// Whether a cut holds the flow back now.
    bool is_held(const Flow& flow);
    [[nodiscard]] std::uint32_t ends_of(const Flow& flow) const;
    [[nodiscard]] Duration until_due(Duration patience) const;

    Setting setting_;
    std::function<void(std::uint32_t)> on_arrival_;
    TravelTimes times_;
    std::list<Door> doors_;
    std::list<Passage> passages_;
};

}  // namespace brokersim
