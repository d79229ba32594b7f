// Fetches that wait, step by step.
#include "sim/oracle/invariants/long_polls.h"

#include "sim/clients/request_parts.h"

#include <fmt/core.h>

#include <algorithm>
#include <utility>

namespace brokersim {
namespace {

bool moves_watermark(const broker::Node& broker) {
    return std::ranges::any_of(broker.facts(), [](const broker::Fact& fact) {
        return fact.kind == broker::FactKind::committed;
    });
}

std::int64_t ms(Duration duration) {
    return duration.nanoseconds() / 1'000'000;
}

}  // namespace

LongPolls::LongPolls(const Evidence& evidence) : Checker{evidence}, network_{evidence.network} {
    waiting_.resize(topics_.brokers());
}

void LongPolls::on(const RequestArrived& event) {
    const auto& [node, connection, tag] = event;
    if (tag.kind != RequestKind::fetch) {
        return;
    }
    Waiting& waiting = waiting_[node - 1];
    waiting.fetches.push_back(Fetch{connection, tag.correlation_id});
    waiting.arrival = connection;
}

void LongPolls::look_at_affected(std::uint32_t node, const broker::Node& broker, Time clock) {
    Waiting& waiting = waiting_[node - 1];
    std::optional<std::uint32_t> const arrival = std::exchange(waiting.arrival, std::nullopt);
    bool const affects_all = clock >= waiting.first_end || moves_watermark(broker);
    if (affects_all) {
        waiting.first_end = Time::never();
    } else if (!arrival) {
        return;
    }
    waiting.wakes_at = broker.next_deadline();
    std::erase_if(waiting.fetches, [&](Fetch& fetch) {
        // A new fetch may have moved the broker's wake-up behind the end of another one.
        bool const is_affected =
            affects_all || fetch.connection == arrival || waiting.wakes_at > fetch.ends;
        return is_affected && !look(node, broker, fetch, clock);
    });
}

inline bool LongPolls::look(std::uint32_t node, const broker::Node& broker, Fetch& fetch,
                            Time clock) {
    const Connection& connection = network_->connections().at(fetch.connection);
    if (connection.arrived == 0 || !connection.carries_answers() ||
        connection.expected.front().correlation_id > fetch.correlation_id) {
        return false;
    }
    // The broker works on every request that arrived, so an excuse counts before its turn comes.
    auto const tag = std::ranges::lower_bound(connection.expected, fetch.correlation_id, {},
                                              &RequestTag::correlation_id);
    fetch.excused = fetch.excused || may_take_longer(broker, fetch, *tag);
    fetch.is_seen = true;
    if (tag == connection.expected.begin()) {
        if (!fetch.excused) {
            check(node, broker, *tag, clock);
        }
        fetch.ends = tag->wait_ends;
        Time& first_end = waiting_[node - 1].first_end;
        first_end = std::min(first_end, tag->wait_ends);
    }
    return true;
}

bool LongPolls::may_take_longer(const broker::Node& broker, const Fetch& fetch,
                                const RequestTag& tag) const {
    bool may = false;
    for_each_part(tag, [&](const RequestTag& part, std::size_t) {
        const broker::Replica* const replica = broker.replica(PartitionId{part.partition});
        if (replica == nullptr || !replica->leads() || !replica->watermark_known()) {
            return;
        }
        broker::Offset const from{part.fetch_offset};
        const broker::partition::Offsets& offsets = replica->offsets();
        bool const needs_proof = from > offsets.log_end();
        bool const is_kept = from >= replica->records().log_start();
        bool const needs_files = is_kept && from < replica->high_watermark() &&
                                 !replica->raft().log().is_whole(offsets.index_of(from));
        // The broker may have begun to read records that retention removed in the same step.
        bool const was_kept = !is_kept && fetch.is_seen;
        may = may || needs_proof || needs_files || was_kept;
    });
    return may;
}

std::int64_t LongPolls::available(std::uint32_t node, const broker::Node& broker,
                                  const RequestTag& tag, std::int64_t control) const {
    std::int64_t bytes = 0;
    bool has_any = false;
    for_each_part(tag, [&](const RequestTag& part, std::size_t) {
        PartitionId const partition{part.partition};
        const broker::Replica* const replica = broker.replica(partition);
        if (replica == nullptr || !replica->leads() || !replica->watermark_known() ||
            logs_.has_ended(partition)) {
            return;
        }
        const InfoLog& memory = logs_.memory(node, partition);
        const EntryInfo* const last = memory.at(replica->raft().commit());
        if (last == nullptr || last->end_offset <= part.fetch_offset) {
            return;
        }
        has_any = true;
        for (LogIndex index = memory.index_of(part.fetch_offset);
             index <= replica->raft().commit() && bytes < tag.min_bytes; index = index.next()) {
            const EntryInfo* const entry = memory.at(index);
            bytes += entry == nullptr || entry->control ? control : entry->batch_bytes;
        }
    });
    return has_any ? std::max<std::int64_t>(bytes, 1) : 0;
}

void LongPolls::on_records(std::uint32_t node, const broker::Node& broker, const RequestTag& tag,
                           std::uint64_t bytes, Time clock) {
    // A broker that stops answers what waits. One that lost a leadership in this step may have
    // counted records which it does not have to tell any more.
    bool can_count = broker.state() == broker::NodeState::running;
    for_each_part(tag, [&](const RequestTag& part, std::size_t) {
        PartitionId const partition{part.partition};
        const broker::Replica* const replica = broker.replica(partition);
        can_count =
            can_count && replica != nullptr && replica->leads() && !logs_.has_ended(partition);
    });
    if (tag.min_bytes <= 1 || clock >= tag.wait_ends || !can_count) {
        return;
    }
    constexpr std::int64_t largest_control = 256;
    violations_.checked(Rule::b18);
    std::int64_t const there = available(node, broker, tag, largest_control);
    // If there is more than one answer holds, the client is to ask again at once.
    if (static_cast<std::int64_t>(bytes) >= there && there < tag.min_bytes) {
        violations_.add("B18.few", node, [&] {
            return fmt::format(
                "n{} answered fetch {} for {} {} ms before its time was over, though fewer than "
                "the {} bytes that it waits for are committed",
                node, tag.correlation_id, topics_.label(PartitionId{tag.partition}),
                ms(tag.wait_ends - clock), tag.min_bytes);
        });
    }
}

void LongPolls::check(std::uint32_t node, const broker::Node& broker, const RequestTag& tag,
                      Time clock) {
    violations_.checked(Rule::b18);
    auto const complain = [&](const char* id, const char* what) {
        violations_.add(id, node, [&] {
            return fmt::format(
                "n{} keeps fetch {} for {} from offset {}, which may wait {} ms and has waited "
                "{} ms: {}",
                node, tag.correlation_id, topics_.label(PartitionId{tag.partition}),
                tag.fetch_offset, ms(tag.max_wait), ms(clock - (tag.wait_ends - tag.max_wait)),
                what);
        });
    };
    if (available(node, broker, tag, 0) >= tag.min_bytes) {
        complain("B18.late", "the records for it are committed");
    } else if (clock >= tag.wait_ends) {
        complain("B18.overdue", "its time is over");
    } else if (waiting_[node - 1].wakes_at > tag.wait_ends) {
        violations_.by({Mechanism::fetch_wakeup_wrong});
        complain("B18.asleep", "the broker asks for no wake-up when its time is over");
    }
}

void LongPolls::on_empty_answer(std::uint32_t node, const RequestTag& tag, Time clock) {
    violations_.checked(Rule::b18);
    if (clock < tag.wait_ends) {
        violations_.add("B18.early", node, [&] {
            return fmt::format(
                "n{} answered fetch {} for {} without a record, {} ms before its time was over",
                node, tag.correlation_id, topics_.label(PartitionId{tag.partition}),
                ms(tag.wait_ends - clock));
        });
    }
}

}  // namespace brokersim
