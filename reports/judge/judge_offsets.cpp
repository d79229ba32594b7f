// Rules 7, 8, 14 and 16: the records at each offset.
#include "reports/judge/judge_rules.h"

#include <algorithm>

namespace brokersim::reports {

namespace {

/// Rule 7: some reader listed the offset as corrupt; reported once. Rule 8: the offset has at least
/// two of: read values, acknowledged values, "a control entry" (null).
void judge_dispute(const Tables& tables, KeyId id, std::uint32_t slot, Findings& findings) {
    const Sighting& first = tables.sightings[slot];
    std::int64_t const offset = tables.offset_of(tables.keys[id], slot);
    if ((first.slot_flags & sighting::slot_corrupt) != 0) {
        findings.add(Code::corrupt_record, {findings.key(id), Findings::number("offset", offset)});
    }
    bool const control = (first.slot_flags & sighting::slot_control) != 0;
    if (first.message == none || (first.next_in_slot == none && !control)) {
        return;
    }
    std::vector<ValueId> ids(control ? 1 : 0, no_value);
    for (std::uint32_t index = slot; index != none; index = tables.sightings[index].next_in_slot) {
        ids.push_back(tables.pairing.messages[tables.sightings[index].message].value);
    }
    Field values = findings.values("values", ids);
    std::ranges::sort(values.values);
    findings.add(Code::inconsistent_offset,
                 {findings.key(id), Findings::number("offset", offset), values});
}

/// Whether the drain has something at this offset: a record, a control entry or a corrupt record.
bool in_drain(const Tables& tables, std::uint32_t slot) {
    return (tables.flags_in(slot) & sighting::drained) != 0 ||
           (tables.sightings[slot].slot_flags &
            (sighting::slot_control | sighting::slot_drain_corrupt)) != 0;
}

}  // namespace

void disputed_offsets(const Tables& tables, Findings& findings) {
    for (KeyId id = 0; id < tables.keys.size(); ++id) {
        const KeyTable& key = tables.keys[id];
        // Every offset counts as checked, since every reader verifies checksums.
        findings.look(Code::corrupt_record, key.slot_count);
        findings.look(Code::inconsistent_offset, key.slot_count);
        for (std::uint32_t slot = key.first_slot; slot < key.first_slot + key.slot_count; ++slot) {
            if (!tables.is_undisputed(slot)) {
                judge_dispute(tables, id, slot, findings);
            }
        }
    }
}

/// Rule 14: the drain has nothing for a range of offsets between its log start and high watermark,
/// in a log that is `contiguous`, not compacted and without transactions. The range is GAP_ALLOWED
/// instead if the recorder did not know the control entries. Skips drains that the oracle assembled
/// from the disks: they lack entries without an intact copy, and other rules report those as lost.
void offset_gap(const Tables& tables, Findings& findings) {
    const Config& config = tables.history.config;
    if (!config.contiguous || config.compacted || !tables.pairing.transactions.empty()) {
        return;
    }
    Code const code = config.unknown.control == Choice::yes ? Code::gap_allowed : Code::offset_gap;
    for (KeyId id = 0; id < tables.keys.size(); ++id) {
        const KeyTable& key = tables.keys[id];
        if (!key.drained() || tables.history.drain_of(tables.history.ops()[key.drain_op]).source ==
                                  DrainSource::oracle) {
            continue;
        }
        findings.look(code);
        std::int64_t expected = key.start;
        auto const report_until = [&](std::int64_t offset) {
            if (expected < offset) {
                findings.add(code, {findings.key(id), Findings::number("first", expected),
                                    Findings::number("last", offset - 1)});
            }
        };
        std::uint32_t const end = tables.lower_slot(key, key.hw);
        for (std::uint32_t slot = tables.lower_slot(key, key.start); slot < end; ++slot) {
            if (in_drain(tables, slot)) {
                std::int64_t const offset = tables.offset_of(key, slot);
                report_until(offset);
                expected = offset + 1;
            }
        }
        report_until(key.hw);
    }
}

/// Rule 16: a polled or drained record is at or above the high watermark of its response or drain.
void read_above_hw(const Tables& tables, Findings& findings) {
    const History& history = tables.history;
    auto const check = [&](KeyId id, History::Range records, std::int64_t hw) {
        findings.look(Code::read_above_hw, records.count);
        for (const Record& record : history.records(records)) {
            if (record.offset >= hw) {
                findings.add(
                    Code::read_above_hw,
                    {findings.key(id), findings.value("value", record.value),
                     Findings::number("offset", record.offset), Findings::number("hw", hw)});
            }
        }
    };
    if (tables.is_polled_above_hw) {
        for (const CompletedPoll& poll : tables.polls) {
            for (const History::StoredPart& part : history.parts(history.ops()[poll.op])) {
                if (part.hw != absent) {
                    check(part.key, part.records, part.hw);
                }
            }
        }
    } else {
        findings.look(Code::read_above_hw, tables.records_with_hw);
    }
    for (KeyId id = 0; id < tables.keys.size(); ++id) {
        if (tables.keys[id].drained()) {
            check(id, history.drain_of(history.ops()[tables.keys[id].drain_op]).records,
                  tables.keys[id].hw);
        }
    }
}

}  // namespace brokersim::reports
