// Assigns a cause to every record that a group passed without handling it, or handled again.
#include "reports/judge/record_fates.h"

#include <algorithm>
#include <tuple>

namespace brokersim::reports {

RecordFates::RecordFates(const Tables& tables, const ReadableLogs& logs, KeyId key)
    : tables_{tables},
      logs_{logs},
      id_{key},
      key_{tables.keys[key]},
      fates_(key_.slot_count),
      frontier_{key_.first_slot} {}

void RecordFates::pass_unreceived(std::uint32_t end, Blame blame) {
    for (; frontier_ < end; ++frontier_) {
        if (at(frontier_).last_handled == none) {
            at(frontier_).blame = blame;
        }
    }
}

void RecordFates::pass(std::int64_t offset, Blame blame) {
    std::uint32_t const end = tables_.lower_slot(key_, offset);
    pass_unreceived(end, blame);
    // A client commits what it has received, whether or not the history shows that commit.
    if (blame.cause == Cause::unexplained || blame.cause == Cause::late_start) {
        blame.cause = Cause::committed_early;
    }
    for (; !in_hand_.empty() && in_hand_.top() < end; in_hand_.pop()) {
        Fate& fate = at(in_hand_.top());
        if (fate.last_handled == none && fate.blame.cause != Cause::committed_early) {
            fate.blame = blame;
        }
    }
}

void RecordFates::receive(std::uint32_t slot, std::uint32_t op) {
    pass_unreceived(slot, {Cause::broker, op});
    frontier_ = std::max(frontier_, slot + 1);
    lowest_received_ = std::min(lowest_received_, slot);
    Fate& fate = at(slot);
    fate.is_received = true;
    if (fate.last_handled == none && fate.blame.cause != Cause::committed_early) {
        fate.blame = {};
        in_hand_.push(slot);
    }
}

void RecordFates::handle(std::uint32_t slot, std::uint32_t op, const Origin& origin,
                         Handler handler) {
    Fate& fate = at(slot);
    if (fate.last_handled != none) {
        Blame const blame =
            handler == Handler::zombie ? Blame{Cause::zombie, op}
            : fate.last_handled < origin.rewound_at
                ? origin.rewind
                : Blame{fate.by_zombie ? Cause::zombie : Cause::uncommitted, fate.last_handled};
        repeats_.push_back({blame, slot, slot});
        fate.blame = fate.is_repeated ? fate.blame : blame;
        fate.is_repeated = true;
    }
    fate.last_handled = op;
    fate.by_zombie = handler == Handler::zombie;
}

void RecordFates::may_have_handled(std::uint32_t slot, std::uint32_t op) {
    Fate& fate = at(slot);
    if (fate.last_handled == none && fate.blame.cause != Cause::not_reached) {
        fate.last_handled = op;
    }
}

Cause RecordFates::settled(std::uint32_t slot) const {
    Cause const cause = of(slot).blame.cause;
    if (cause == Cause::not_reached) {
        bool const is_gone = key_.drained() || key_.deleted != none;
        return is_gone && logs_.may_be_gone(id_, slot) ? Cause::expired : cause;
    }
    bool const lacks_reason =
        cause == Cause::unexplained || cause == Cause::late_start || cause == Cause::broker;
    // After a legal loss, positions in the lost log pass the records that took their offsets.
    if (key_.first_budget != none && !of(slot).is_received &&
        (lacks_reason || cause == Cause::committed_early)) {
        return Cause::legal_loss;
    }
    if (!lacks_reason) {
        return cause;
    }
    if (logs_.may_be_gone(id_, slot)) {
        return Cause::expired;
    }
    bool const precedes_group =
        cause == Cause::late_start || (cause == Cause::unexplained && slot < lowest_received_);
    return precedes_group ? Cause::reset_to_latest : Cause::broker;
}

void RecordFates::extend(std::vector<Run>& runs, const Run& run) const {
    auto const process = [&](const Run& of) {
        return of.blame.op == none ? none : tables_.history.ops()[of.blame.op].process;
    };
    // These causes name the handling itself, which takes many ops.
    bool const spans_ops =
        run.blame.cause == Cause::uncommitted || run.blame.cause == Cause::zombie;
    if (!runs.empty() && runs.back().blame.cause == run.blame.cause &&
        (spans_ops ? process(runs.back()) == process(run) : runs.back().blame == run.blame)) {
        Run& last = runs.back();
        std::uint32_t next = last.last_slot + 1;
        while (next < run.first_slot && logs_.message_in(next) == none) {
            ++next;
        }
        if (run.first_slot >= last.first_slot && next >= run.first_slot) {
            last.records += run.first_slot > last.last_slot ? 1 : 0;
            last.last_slot = std::max(last.last_slot, run.first_slot);
            return;
        }
    }
    runs.push_back(run);
}

std::vector<RecordFates::Run> RecordFates::conclude() {
    std::vector<Run> runs;
    for (std::uint32_t slot = key_.first_slot; slot < key_.first_slot + key_.slot_count; ++slot) {
        Fate& fate = at(slot);
        if (fate.last_handled != none || logs_.message_in(slot) == none) {
            continue;
        }
        fate.blame.cause = settled(slot);
        fate.blame.op = fate.blame.cause == Cause::expired ? none : fate.blame.op;
        // Other rules report a record that the log lacks, or the offset that passed a received one.
        if (fate.blame.cause != Cause::broker || (logs_.is_due(id_, slot) && !fate.is_received)) {
            extend(runs, {fate.blame, slot, slot});
        }
    }
    std::ranges::stable_sort(repeats_, {}, [&](const Run& run) {
        return std::tuple{run.blame.cause, tables_.history.ops()[run.blame.op].process,
                          run.first_slot};
    });
    for (const Run& run : repeats_) {
        if (run.blame.cause != Cause::broker) {
            extend(runs, run);
        }
    }
    return runs;
}

}  // namespace brokersim::reports
