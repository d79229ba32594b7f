// Administrator: passes the requests of faults to the administrator's client, and chooses the
// broker and partition where a fault leaves them open.
#pragma once

#include "sim/faults/admin_control.h"

namespace brokersim {

class ClientSet;
class Cluster;
class ProgressRule;
class TopicLives;

class Administrator final : public AdminControl {
public:
    Administrator(const Cluster& cluster, const TopicLives& lives, ClientSet& clients,
                  ProgressRule& progress)
        : cluster_{cluster}, lives_{lives}, clients_{clients}, progress_{progress} {}

    Reply reassign(const MoveOrder& order) override;
    void request(std::uint32_t element, std::uint32_t host, RequestWord word,
                 std::uint64_t seed) override;

private:
    const Cluster& cluster_;
    const TopicLives& lives_;
    ClientSet& clients_;
    ProgressRule& progress_;
};

}  // namespace brokersim
