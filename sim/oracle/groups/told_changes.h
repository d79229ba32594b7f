// ToldChanges: a member learns of a change of its group only once the log of offsets has it.
// Checks R32.group.
//
// The rule does not read the records. It notes where the coordinator's log ended before the change,
// and demands that the entry behind that is committed when the answer leaves.
#pragma once

#include "sim/oracle/groups/group_call.h"
#include "sim/oracle/invariants/checker.h"

#include <map>
#include <string>
#include <tuple>

namespace brokersim {

class ToldChanges : Checker {
public:
    enum class Change : std::uint8_t { joined, assigned, left };

    /// offsets: the partition of `__consumer_offsets`.
    ToldChanges(const Evidence& evidence, PartitionId offsets)
        : Checker{evidence}, offsets_{offsets} {}

    /// The coordinator of this term has changed a group in this step.
    void on_change(const AtBroker& e, Term term, const GroupView& before, const GroupView& after) {
        auto const appended = std::ranges::find_if(e.broker.facts(), [&](const broker::Fact& fact) {
            return fact.kind == broker::FactKind::appended && fact.partition == offsets_;
        });
        Entry const next{appended != e.broker.facts().end()
                             ? appended->index
                             : model_[offsets_].log_of(e.node).last_index().next(),
                         term};
        for (const MemberView& member : after.members) {
            if (after.is_formed()) {
                note({Change::joined, member.id, after.generation}, next,
                     before.is_formed() && before.generation == after.generation &&
                         before.find(member.id) != nullptr);
            }
            if (after.state == GroupState::stable) {
                note({Change::assigned, member.id, after.generation}, next,
                     before.state == GroupState::stable);
            }
        }
        for (const MemberView& member : before.members) {
            note({Change::left, member.id, 0}, next,
                 after.find(member.id) != nullptr || !before.is_formed());
        }
    }

    /// generation: 0 for Change::left.
    void on_told(const GroupCall& call, Change change, std::string_view member,
                 std::int32_t generation) {
        auto const at = awaited_.find({change, std::string{member}, generation});
        if (at != awaited_.end() && at->second.second == call.place.term) {
            auto const [index, term] = at->second;
            require("R32.group", model_[offsets_].committed.holds(index, term),
                    {call.node, offsets_, index},
                    "tells {} of a change of group {} before entry {} of {} is committed", member,
                    call.group(), index, model_[offsets_].name);
        }
    }

private:
    using Key = std::tuple<Change, std::string, std::int32_t>;  // with member and generation
    using Entry = std::pair<LogIndex, Term>;

    void note(Key key, const Entry& entry, bool held_before) {
        if (!held_before) {
            awaited_.insert_or_assign(std::move(key), entry);
        }
    }

    PartitionId offsets_;
    std::map<Key, Entry> awaited_;
};

}  // namespace brokersim
