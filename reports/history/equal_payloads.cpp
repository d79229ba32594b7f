// Finds the sends of each repeated payload, assigns its records to them, and renames both.
#include "reports/history/equal_payloads.h"

#include "files/alike.h"
#include "files/escape.h"
#include "reports/history/equal_sends.h"
#include "reports/history/pairing.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <map>
#include <set>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

namespace brokersim::reports {

namespace {

/// One message of a repeated payload: the positions of its ops, and its acknowledged offset if any.
struct Sent {
    std::uint32_t invoked = none;  // position of the send's invocation in the history
    std::uint32_t completed = none;
    std::uint32_t mop = 0;
    std::int64_t offset = absent;
    bool failed = false;
    bool is_acked = false;
    bool is_tentative = false;  // part of a transaction that is not known to have committed
    bool has_order = true;
    bool has_siblings = false;  // the message was sent together with others
    bool is_in_batch = false;
    ValueId name = no_value;
    std::uint32_t spare = 0;  // extra copies that its retries can explain
};

/// All messages with one payload in one partition, and the records that have it.
struct Group {
    std::vector<Sent> sent;
    std::map<std::int64_t, std::size_t> message_at;  // for each offset read: an index into `sent`
    std::set<std::int64_t> read_committed;           // those offsets, unless only read_uncommitted
};

/// The messages of a group by acknowledged offset.
using Placed = std::map<std::int64_t, std::size_t>;

class PayloadSeparator {
public:
    explicit PayloadSeparator(History& history) : history_{history} {}

    EqualPayloads run() {
        collect_sends();
        std::erase_if(groups_, [this](const auto& entry) {
            bool const alone = entry.second.sent.size() < 2;
            if (alone) {
                unchanged_.insert(entry.first.second);
            }
            return alone;
        });
        EqualPayloads result;
        each_record([&](const History::Op& op, KeyId key, Record& record) {
            auto const group = groups_.find({key, record.value});
            if (group != groups_.end()) {
                group->second.message_at.emplace(record.offset, unassigned);
                if (history_.has_transactions() && !op.reads_uncommitted) {
                    group->second.read_committed.insert(record.offset);
                }
            }
        });
        for (auto& [payload, group] : groups_) {
            ++result.payloads;
            result.messages += group.sent.size();
            name_messages(payload.second, group);
        }
        rename_sends();
        find_spare_copies();
        for (auto& [payload, group] : groups_) {
            result.counted += assign_records(group);
        }
        rename_records();
        return result;
    }

private:
    static constexpr std::size_t unassigned = static_cast<std::size_t>(-1);

    template <class Visit>
    void each_record(Visit visit) {
        history_.each_read([&](const History::Op& op, KeyId key, History::Range records) {
            if (op.type != OpType::invoke) {
                for (Record& record : history_.rename_records(records)) {
                    visit(op, key, record);
                }
            }
        });
    }

    /// Groups the sent messages by partition and payload. Skips payloads that were sent only once.
    void collect_sends() {
        std::vector<SendOps> const sends = pair_equal_sends(history_);
        auto const last_op = [this](const SendOps& send) -> const History::Op& {
            return history_.ops()[send.completed != none ? send.completed : send.invoked];
        };
        std::vector<std::uint32_t> times_sent(history_.names.value_count());
        for (const SendOps& send : sends) {
            for (const SendMop& mop : history_.sends(last_op(send))) {
                ++times_sent[mop.value];
            }
        }
        for (const SendOps& send : sends) {
            const History::Op& op = last_op(send);
            for (std::uint32_t number = 0; number < op.count; ++number) {
                const SendMop& mop = history_.sends(op)[number];
                if (times_sent[mop.value] == 1) {
                    continue;
                }
                groups_[{mop.key, mop.value}].sent.push_back(
                    {.invoked = send.invoked,
                     .completed = send.completed,
                     .mop = number,
                     .offset = op.type == OpType::ok ? mop.offset : absent,
                     .failed = op.type == OpType::fail,
                     .is_acked = op.type == OpType::ok,
                     .has_order = send.has_order});
            }
        }
    }

    void name_messages(ValueId payload, Group& group) {
        std::string const text = history_.names.value_text(payload);
        for (std::size_t i = 0; i < group.sent.size(); ++i) {
            group.sent[i].name = history_.names.value(
                std::string_view{fmt::format("{} [{} of {}]", text, i + 1, group.sent.size())});
            history_.set_payload(group.sent[i].name, payload);
            if (history_.is_counted(payload) || !group.sent[i].has_order) {
                history_.count_only(group.sent[i].name);
            }
        }
    }

    void find_spare_copies() {
        Pairing pairing;
        if (groups_.empty() || pair_sends(history_, pairing)) {
            return;  // leave the malformed history for the judge to report
        }
        for (auto& [payload, group] : groups_) {
            for (Sent& sent : group.sent) {
                std::uint32_t const message = pairing.find(payload.first, sent.name);
                if (message != none && !sent.failed) {
                    const Send& send = pairing.sends[pairing.messages[message].send];
                    sent.spare = send.copies_max == unlimited ? unlimited : send.copies_max - 1;
                    sent.has_siblings = send.message_count > 1;
                    sent.is_in_batch = send.batch && sent.has_siblings;
                    if (send.is_transactional) {
                        sent.failed = send.status == Status::failed;
                        sent.is_acked = send.status == Status::acked;
                        sent.is_tentative = !sent.is_acked;
                    }
                }
            }
        }
    }

    /// Assigns every record of the payload to a message. Returns the number of messages without an
    /// acknowledged offset.
    std::size_t assign_records(Group& group) {
        std::vector<std::size_t> unplaced;
        Placed placed;
        for (std::size_t i = 0; i < group.sent.size(); ++i) {
            const Sent& sent = group.sent[i];
            if (sent.offset == absent) {
                unplaced.push_back(i);
                history_.count_only(sent.name);
                continue;
            }
            placed.emplace(sent.offset, i);
            auto const record = group.message_at.find(sent.offset);
            if (record != group.message_at.end()) {
                record->second = i;  // a later message overwrites an earlier one at its offset
            }
        }
        assign_uncommitted(group, unplaced);
        // Messages without an offset take the remaining records: acknowledged ones first, then
        // those with an unknown outcome, never failed ones. Later messages come first, since a
        // legal loss affects only messages that were sent before it.
        std::vector<std::size_t> takers;
        for (bool const acked : {true, false}) {
            std::copy_if(unplaced.rbegin(), unplaced.rend(), std::back_inserter(takers),
                         [&](std::size_t i) {
                             return !group.sent[i].failed && group.sent[i].is_acked == acked;
                         });
        }
        // Messages without an offset take the records at the highest offsets, since retention and
        // compaction remove the lowest first.
        std::vector<std::int64_t> left;
        for (const auto& [offset, owner] : group.message_at) {
            if (owner == unassigned) {
                left.push_back(offset);
            }
        }
        auto const needed =
            std::ranges::count_if(takers, [&](std::size_t i) { return group.sent[i].is_acked; });
        if (std::ssize(left) > needed &&
            (!takers.empty() || std::ranges::any_of(group.sent, &Sent::has_siblings))) {
            count_possible_retries(group);
        }
        for (auto taker = takers.begin(); taker != takers.end() && !left.empty(); ++taker) {
            group.message_at[left.back()] = *taker;
            left.pop_back();
        }
        if (!left.empty()) {
            count_batches_above(group, placed, left.front());
            auto const unexplained = assign_to_retries(group, left, placed, takers);
            assign_to_neighbours(group, unexplained, std::move(placed),
                                 takers.empty() ? group.sent.size() - 1 : takers.back());
        }
        return unplaced.size();
    }

    /// Records that only readers of uncommitted records saw may belong to an aborted transaction.
    static void assign_uncommitted(Group& group, const std::vector<std::size_t>& unplaced) {
        auto const tentative = std::ranges::find_if(
            unplaced, [&](std::size_t i) { return group.sent[i].is_tentative; });
        for (auto& [offset, owner] : group.message_at) {
            if (tentative != unplaced.end() && owner == unassigned &&
                !group.read_committed.contains(offset)) {
                owner = *tentative;
            }
        }
    }

    /// A record that belongs to no message yet may be the first attempt of any message that was in
    /// flight when it was appended. The order of such messages is unknown, so this tells the judge
    /// to check only their number of copies.
    void count_possible_retries(const Group& group) {
        // The position of an op before which the unassigned record was appended; none: use the
        // position of the next ack.
        std::uint32_t appended_before = 0;
        for (const auto& [offset, owner] : group.message_at) {
            if (owner == unassigned) {
                appended_before = none;
            } else if (appended_before > 0) {
                const Sent& sent = group.sent[owner];
                appended_before = std::min(appended_before, sent.completed);
                if (sent.spare > 0 && (sent.invoked == none || sent.invoked < appended_before ||
                                       !history_.config.realtime)) {
                    history_.count_only(sent.name);
                }
            }
        }
    }

    /// Tells the judge to check only the number of copies of the batch members that were
    /// acknowledged above `offset`: a wrong guess about the copy at `offset` would cause a false
    /// TORN_BATCH.
    void count_batches_above(const Group& group, const Placed& placed, std::int64_t offset) {
        for (auto at = placed.upper_bound(offset); at != placed.end(); ++at) {
            if (group.sent[at->second].is_in_batch) {
                history_.count_only(group.sent[at->second].name);
            }
        }
    }

    /// Assigns extra copies to messages whose retries explain them. Returns the remaining copies.
    std::span<const std::int64_t> assign_to_retries(Group& group,
                                                    std::span<const std::int64_t> copies,
                                                    const Placed& placed,
                                                    const std::vector<std::size_t>& takers) {
        std::vector<std::size_t> candidates(takers.rbegin(), takers.rend());
        for (const auto& [offset, index] : placed) {
            if (group.sent[index].spare != unlimited) {
                candidates.push_back(index);
            }
        }
        for (std::size_t const index : candidates) {
            for (Sent& sent = group.sent[index]; sent.spare > 0 && !copies.empty(); --sent.spare) {
                history_.count_only(sent.name);
                group.message_at[copies.front()] = index;
                copies = copies.subspan(1);
            }
        }
        return copies;
    }

    /// Assigns each copy to a message that was acknowledged at a higher offset, since a broker
    /// appends a retry after the first attempt. Among messages with an unknown number of attempts,
    /// picks the one that was sent first. fallback: takes all copies if no message has an offset.
    static void assign_to_neighbours(Group& group, std::span<const std::int64_t> copies,
                                     Placed placed, std::size_t fallback) {
        std::size_t first_sent = unassigned;
        for (auto at = placed.rbegin(); at != placed.rend(); ++at) {
            if (group.sent[at->second].spare == unlimited) {
                first_sent = std::min(first_sent, at->second);
                at->second = first_sent;
            }
        }
        std::size_t const last = placed.empty() ? fallback : placed.rbegin()->second;
        for (std::int64_t const offset : copies) {
            auto const next = placed.lower_bound(offset);
            group.message_at[offset] = next == placed.end() ? last : next->second;
        }
    }

    void rename_records() {
        // Maps a payload to a message that has it, to name records read from a wrong partition.
        std::map<ValueId, ValueId> sent_elsewhere;
        for (const auto& [payload, group] : groups_) {
            sent_elsewhere.emplace(payload.second, group.sent.front().name);
        }
        each_record([&](const History::Op&, KeyId key, Record& record) {
            auto const group = groups_.find({key, record.value});
            auto const elsewhere = sent_elsewhere.find(record.value);
            if (group != groups_.end()) {
                record.value = group->second.sent[group->second.message_at.at(record.offset)].name;
            } else if (elsewhere != sent_elsewhere.end() && !unchanged_.contains(record.value)) {
                record.value = elsewhere->second;
            }
        });
    }

    void rename_sends() {
        for (const auto& [payload, group] : groups_) {
            for (const Sent& sent : group.sent) {
                for (std::uint32_t const position : {sent.invoked, sent.completed}) {
                    if (position != none) {
                        history_.rename_sends(history_.ops()[position])[sent.mop].value = sent.name;
                    }
                }
            }
        }
    }

    History& history_;
    std::map<Payload, Group> groups_;
    std::set<ValueId> unchanged_;  // payloads that some partition received only once
};

/// Which payloads were sent and read, by value.
struct Seen {
    explicit Seen(const History& history)
        : sent(history.names.value_count()), read(history.names.value_count()) {
        history.each_read([&](const History::Op&, KeyId, History::Range range) {
            for (const Record& record : history.records(range)) {
                read[record.value] = true;
            }
        });
        for (const History::Op& op : history.ops()) {
            if (op.kind == OpKind::send) {
                for (const SendMop& mop : history.sends(op)) {
                    sent[mop.value] = true;
                }
            }
        }
    }

    std::vector<bool> sent;
    std::vector<bool> read;
};

}  // namespace

std::string changed_payload(const History& history) {
    Seen const seen{history};
    std::vector<std::string> texts;
    std::vector<bool> sent;
    for (ValueId value = 0; value < history.names.value_count(); ++value) {
        if (seen.sent[value] != seen.read[value]) {
            texts.push_back(history.names.value_text(value));
            sent.push_back(seen.sent[value]);
        }
    }
    std::vector<std::string_view> only_sent;
    std::vector<std::string_view> only_read;
    for (std::size_t i = 0; i < texts.size(); ++i) {
        (sent[i] ? only_sent : only_read).push_back(texts[i]);
    }
    // A recorder may drop leading zeros and surrounding blanks, but never adds them. So a number
    // that was read with more padding than it was sent with is not the recorder's doing.
    std::set<std::string_view> const numbers(only_sent.begin(), only_sent.end());
    std::erase_if(only_read, [&](std::string_view text) {
        bool const is_padded = text.find_first_not_of("0123456789 ") == text.npos;
        std::string const plain = folded(text);
        return is_padded && plain != text && numbers.contains(plain);
    });
    auto const alike = find_alike(only_sent, only_read);
    return alike ? fmt::format("\"{}\" was sent, and \"{}\" was read", visible(alike->first),
                               visible(alike->second))
                 : "";
}

EqualPayloads tell_apart(History& history) {
    return PayloadSeparator{history}.run();
}

}  // namespace brokersim::reports
