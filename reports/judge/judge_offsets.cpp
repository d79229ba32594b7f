// Rules 7, 8, 14 and 16: the records at each offset.
#include "reports/judge/judge_rules.h"

#include <algorithm>

namespace brokersim::reports {

namespace {

/// Calls `visit(id, key, slot)` for the table slot of every offset, ordered by key and offset.
template <class Visit>
void each_slot(const Tables& tables, Visit visit) {
    for (KeyId id = 0; id < tables.keys.size(); ++id) {
        const KeyTable& key = tables.keys[id];
        for (std::uint32_t i = 0; i < key.slot_count; ++i) {
            visit(id, key, key.first_slot + i);
        }
    }
}

}  // namespace

/// Rule 7: some reader listed the offset as corrupt; reported once.
void corrupt_record(const Tables& tables, Findings& findings) {
    for (const KeyTable& key : tables.keys) {
        // Every offset counts as checked, since every reader verifies checksums.
        findings.look(Code::corrupt_record, key.slot_count);
    }
    for (std::uint32_t const slot : tables.corrupt) {
        auto const owner = std::upper_bound(
            tables.keys.begin(), tables.keys.end(), slot,
            [](std::uint32_t wanted, const KeyTable& key) { return wanted < key.first_slot; });
        // A key without slots has the same first slot as the next key, so the last key with it is
        // the owner.
        const KeyTable& key = *(owner - 1);
        findings.add(Code::corrupt_record,
                     {findings.key(static_cast<KeyId>(&key - tables.keys.data())),
                      Findings::number("offset", tables.offset_of(key, slot))});
    }
}

/// Rule 8: one offset has at least two of: read values, acknowledged values, "a control entry"
/// (null).
void inconsistent_offset(const Tables& tables, Findings& findings) {
    each_slot(tables, [&](KeyId id, const KeyTable& key, std::uint32_t slot) {
        const Sighting& first = tables.sightings[slot];
        findings.look(Code::inconsistent_offset);
        bool const control = (first.slot_flags & sighting::slot_control) != 0;
        if (first.message == none || (first.next_in_slot == none && !control)) {
            return;
        }
        std::vector<ValueId> values;
        if (control) {
            values.push_back(no_value);
        }
        for (std::uint32_t index = slot; index != none;
             index = tables.sightings[index].next_in_slot) {
            values.push_back(tables.pairing.messages[tables.sightings[index].message].value);
        }
        findings.add(Code::inconsistent_offset,
                     {findings.key(id), Findings::number("offset", tables.offset_of(key, slot)),
                      findings.sorted_values("values", values)});
    });
}

namespace {

/// Whether the drain has something at this offset: a record, a control entry or a corrupt record.
bool in_drain(const Tables& tables, std::uint32_t slot) {
    std::uint8_t const flags = tables.sightings[slot].slot_flags;
    if ((flags & (sighting::slot_control | sighting::slot_drain_corrupt)) != 0) {
        return true;
    }
    if (tables.sightings[slot].message == none) {
        return false;
    }
    for (std::uint32_t index = slot; index != none; index = tables.sightings[index].next_in_slot) {
        if ((tables.sightings[index].flags & sighting::drained) != 0) {
            return true;
        }
    }
    return false;
}

}  // namespace

namespace {

/// Reports the gaps of all drained keys under `code`. Skips drains that the oracle assembled from
/// the disks: they lack entries without an intact copy, and other rules report those as lost.
void find_gaps(const Tables& tables, Findings& findings, Code code) {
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

}  // namespace

/// Rule 14: the drain has nothing for a range of offsets between its log start and high watermark,
/// in a log that is `contiguous` and not compacted. gap_allowed() reports the range instead if the
/// recorder did not know the control entries.
void offset_gap(const Tables& tables, Findings& findings) {
    const Config& config = tables.history.config;
    if (config.contiguous && !config.compacted && config.unknown.control != Choice::yes) {
        find_gaps(tables, findings, Code::offset_gap);
    }
}

void gap_allowed(const Tables& tables, Findings& findings) {
    const Config& config = tables.history.config;
    if (config.contiguous && !config.compacted && config.unknown.control == Choice::yes) {
        find_gaps(tables, findings, Code::gap_allowed);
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
