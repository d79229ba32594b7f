// The released queries of Wal that its parts answer now. Programs reach them through
// Node::replica(), so they stay. The project itself asks the parts.
#pragma once

#include <cstdint>

namespace broker::wal {

template <class Owner>
class ReleasedWalQueries {
public:
    [[nodiscard]] decltype(auto) last_index() const { return owner().progress().last_index(); }
    [[nodiscard]] decltype(auto) flushed() const { return owner().progress().flushed(); }
    [[nodiscard]] decltype(auto) stored() const { return owner().progress().stored(); }
    [[nodiscard]] decltype(auto) queued() const { return owner().progress().queued(); }
    [[nodiscard]] decltype(auto) boots() const { return owner().hard_state().boots(); }
    [[nodiscard]] decltype(auto) hard_state_durable() const {
        return owner().hard_state().is_current_durable();
    }
    [[nodiscard]] decltype(auto) short_of_space() const { return owner().space().is_short(); }
    [[nodiscard]] decltype(auto) has_room_for(std::uint64_t entries,
                                              std::uint64_t payload_bytes) const {
        return owner().space().has_room_for(entries, payload_bytes);
    }
    [[nodiscard]] decltype(auto) can_borrow_for(std::uint64_t entries,
                                                std::uint64_t payload_bytes) const {
        return owner().space().can_borrow_for(entries, payload_bytes);
    }
    [[nodiscard]] decltype(auto) metrics() const { return owner().writer().metrics(); }
    [[nodiscard]] decltype(auto) has_open_group() const {
        return owner().writer().has_open_group();
    }
    [[nodiscard]] decltype(auto) has_output() const { return !owner().outbox_.empty(); }

private:
    friend Owner;
    ReleasedWalQueries() = default;
    [[nodiscard]] const Owner& owner() const { return static_cast<const Owner&>(*this); }
};

}  // namespace broker::wal
