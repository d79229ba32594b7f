// Delivery: turns scheduler events for a host into events of its broker::Node.
#pragma once

#include "sim/oracle/oracle.h"

namespace brokersim {

class Announcements;
class ClientSet;
class Disks;
class FaultEngine;
class Machines;
class Steps;

class Delivery {
public:
    Delivery(Oracle& oracle, Hosts& hosts, const Disks& disks, Machines& machines, Steps& steps,
             ClientSet& clients, FaultEngine& faults, Announcements& announcements);

    void on_timer(const Work& work);
    void on_disk_done(const Work& work);
    void on_datagram(const Work& work);
    void on_connected(const Work& work);
    void on_closed(const Work& work);
    void on_request(const Work& work);
    /// The broker has resumed reading from a connection: delivers the next buffered frame.
    void on_unread(const Work& work);
    /// A connection whose claim failed may claim once.
    void on_room(const Work& work);

private:
    /// Opens the link from one process of the sender to the host's process. A real link is a TCP
    /// connection, whose introduction arrives before all else. Simulated datagrams are lost and
    /// reordered one by one, so it comes with the first one, whose sender may have ended by then.
    void introduce(const Host& sender, std::uint32_t incarnation, Host& host);
    /// Passes the request to the broker, and records the replica's state at its arrival.
    void deliver(Host& host, std::uint32_t connection, const FrameInFlight& frame);
    /// The same for the administrator's client, whose bytes need not be a frame.
    void deliver_to_coordinator(Host& host, std::uint32_t connection, RequestTag& tag,
                                ByteSpan payload);
    void deliver_call(Host& host, std::uint32_t connection, RequestTag& tag, ByteSpan bytes);
    /// Returns the tag of the request; nullptr if it has no response.
    RequestTag* note_arrival(Connection& connection, const Host& host,
                             const FrameInFlight& request) const;
    /// Completes a disk operation, and informs the checks, the trace and the fault engine.
    broker::DiskDone complete(Host& host, std::uint32_t slot);

    Setting setting_;
    Oracle& oracle_;
    Hosts& hosts_;
    const Disks& disks_;
    Machines& machines_;
    Steps& steps_;
    ClientSet& clients_;
    FaultEngine& faults_;
    Announcements& announcements_;
};

}  // namespace brokersim
