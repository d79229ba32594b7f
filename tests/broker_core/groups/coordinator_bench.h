// One coordinator with a log in memory, and consumers of the group "g".
#pragma once

#include "broker_core/groups/coordinator.h"

#include <catch2/catch.hpp>

namespace broker::groups {

inline Sender sender_of(const JoinAnswer& joined) {
    return {joined.member, joined.generation};
}

struct Bench {
    explicit Bench(const Tuning& tuning = {}, std::uint64_t seed = 7)
        : coordinator{seed, tuning, probes} {}

    Caller caller(std::uint64_t connection) { return Caller{ConnectionId{connection}, ++slot}; }

    static JoinRequest to_join(std::uint64_t connection, std::string member = {},
                               std::vector<Protocol> protocols = {{"range", Bytes{std::byte{1}}}}) {
        return {std::move(member),   "c" + std::to_string(connection), 10_s, 60_s, "consumer",
                std::move(protocols)};
    }
    Caller send(std::uint64_t connection, JoinRequest request) {
        Caller const from = caller(connection);
        coordinator.join(now, "g", std::move(request), from);
        store();
        return from;
    }
    Caller join(std::uint64_t connection, std::string member = {},
                std::vector<Protocol> protocols = {{"range", Bytes{std::byte{1}}}}) {
        return send(connection, to_join(connection, std::move(member), std::move(protocols)));
    }
    Caller sync(const JoinAnswer& joined, std::vector<Assignment> assignments = {}) {
        Caller const from = caller(joined.to.connection.value());
        coordinator.sync(now, "g", sender_of(joined), std::move(assignments), from);
        store();
        return from;
    }
    KafkaError heartbeat(const JoinAnswer& joined) {
        return coordinator.heartbeat(now, "g", sender_of(joined));
    }
    KafkaError leave(const Sender& sender) {
        KafkaError const error = coordinator.leave(now, "g", sender);
        store();
        return error;
    }

    /// Appends and commits the changes of generations, if the log works.
    void store() {
        if (log_works) {
            for (Bytes& batch : coordinator.generations().take_changes(0)) {
                log.push_back(std::move(batch));
            }
            coordinator.on_stored(now, coordinator.revision());
        }
    }
    /// This new coordinator follows the one that wrote the log.
    void resume(const std::vector<Bytes>& written) {
        log = written;
        for (const Bytes& batch : log) {
            coordinator.generations().load(partition::RecordBatchView{batch});
        }
        coordinator.resume(now);
    }
    void pass(Duration time) {
        Time const until = now + time;
        while (coordinator.next_deadline() <= until) {
            now = std::max(now, coordinator.next_deadline());
            coordinator.on_deadline(now);
            store();
        }
        now = until;
    }
    /// The same, while these members send a heartbeat every second.
    void pass(int seconds, const std::vector<JoinAnswer>& alive) {
        for (; seconds > 0; --seconds) {
            pass(1_s);
            for (const JoinAnswer& member : alive) {
                heartbeat(member);
            }
        }
    }
    std::vector<JoinAnswer> joined() {
        store();
        return std::exchange(coordinator.answers().joins, {});
    }
    std::vector<SyncAnswer> synced() { return std::exchange(coordinator.answers().syncs, {}); }
    [[nodiscard]] const Group& group() const { return coordinator.groups().at("g"); }

    /// A stable group of these consumers; the first one leads it.
    std::vector<JoinAnswer> form(std::uint64_t consumers) {
        for (std::uint64_t each = 1; each <= consumers; ++each) {
            join(each);
        }
        pass(1_s);
        std::vector<JoinAnswer> members = joined();
        REQUIRE(members.size() == consumers);
        std::vector<Assignment> assignments;
        for (const JoinAnswer& member : members) {
            assignments.push_back({member.member, Bytes{std::byte{9}}});
        }
        sync(members[0], assignments);
        for (std::size_t i = 1; i < members.size(); ++i) {
            sync(members[i]);
        }
        REQUIRE(synced().size() == consumers);
        REQUIRE(group().state() == GroupState::stable);
        return members;
    }

    Probes probes;
    Coordinator coordinator;
    Time now{1'000'000'000};
    std::uint64_t slot = 0;
    bool log_works = true;
    std::vector<Bytes> log;
};

}  // namespace broker::groups
