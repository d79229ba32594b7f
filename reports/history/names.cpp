// Interning: an open-addressing table for texts, arrays indexed by sequence for messages.
#include "reports/history/names.h"

#include "broker_core/base/hash.h"
#include "reports/history/decimal.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace brokersim::reports {

namespace {

constexpr ProcessId no_process = std::numeric_limits<ProcessId>::max();

/// Ids do not depend on the hash.
std::uint32_t hash_of(std::string_view text) {
    return static_cast<std::uint32_t>(broker::hash_bytes(broker::as_bytes(text)));
}

ProcessId& entry_of(std::vector<ProcessId>& ids, std::size_t index) {
    if (index >= ids.size()) {
        ids.resize(index + 1, no_process);
    }
    return ids[index];
}

}  // namespace

[[gnu::always_inline]] inline std::size_t Texts::place_of(std::string_view text,
                                                          std::uint32_t hash) const {
    std::size_t const mask = table_.size() - 1;
    for (std::size_t place = hash & mask;; place = (place + 1) & mask) {
        Slot const slot = table_[place];
        if (slot.id == missing || (slot.hash == hash && this->text(slot.id) == text)) {
            return place;
        }
    }
}

TextId Texts::find(std::string_view text) const {
    return table_.empty() ? missing : table_[place_of(text, hash_of(text))].id;
}

TextId Texts::intern(std::string_view text) {
    if (table_.empty()) {
        grow();
    }
    std::uint32_t const hash = hash_of(text);
    std::size_t const place = place_of(text, hash);
    TextId const id = table_[place].id;
    return id == missing ? add(text, hash, place) : id;
}

[[gnu::noinline]] TextId Texts::add(std::string_view text, std::uint32_t hash, std::size_t place) {
    TextId const id = size();
    table_[place] = {id, hash};
    arena_.insert(arena_.end(), text.begin(), text.end());
    begins_.push_back(arena_.size());
    if (2 * begins_.size() > table_.size()) {
        grow();
    }
    return id;
}

[[gnu::noinline]] void Texts::grow() {
    std::vector<Slot> larger(table_.empty() ? 16 : 2 * table_.size());
    std::size_t const mask = larger.size() - 1;
    for (Slot const slot : table_) {
        if (slot.id == missing) {
            continue;
        }
        std::size_t place = slot.hash & mask;
        while (larger[place].id != missing) {
            place = (place + 1) & mask;
        }
        larger[place] = slot;
    }
    table_ = std::move(larger);
}

Names::Names() {
    lanes_.push_back({});
    process("drain");
    process("sim");
}

ValueId Names::value(std::string_view text) {
    std::string_view const prefix = text.substr(0, text.rfind('/') + 1);
    if (auto const sequence = parse_decimal(text.substr(prefix.size()), INT64_MAX);
        sequence && !prefix.empty()) {
        TextId known = prefixes_.find(prefix);
        known = known != Texts::missing ? known : add_prefix(prefix);
        if (known != Texts::missing) {
            return in_lane(lane_of_prefix_[known], *sequence, Kind::message);
        }
    }
    TextId const id = value_texts_.intern(text);
    if (id == value_of_text_.size()) {
        value_of_text_.push_back(value_count());
        values_.push_back({.number = id, .lane = 0, .kind = Kind::text});
    }
    return value_of_text_[id];
}

ValueId Names::value(std::int64_t number) {
    return in_lane(0, number, Kind::number);
}

ValueId Names::value(RunId run, std::uint32_t client, std::int64_t sequence) {
    return in_lane(lane_of(run, client), sequence, Kind::message);
}

std::uint32_t Names::lane_of(RunId run, std::uint32_t client) {
    if (last_lane_ != 0 && lanes_[last_lane_].run == run && lanes_[last_lane_].client == client) {
        return last_lane_;
    }
    auto const fresh = static_cast<std::uint32_t>(lanes_.size());
    auto const [place, added] = lane_ids_.try_emplace({run, client}, fresh);
    if (added) {
        lanes_.push_back({.run = run, .client = client, .ids = {}});
    }
    last_lane_ = place->second;
    return last_lane_;
}

[[gnu::noinline]] TextId Names::add_prefix(std::string_view prefix) {
    std::string_view const both = prefix.substr(0, prefix.size() - 1);
    std::size_t const slash = both.find('/');
    if (slash == 0 || slash == std::string_view::npos) {
        return Texts::missing;
    }
    auto const client = parse_decimal(both.substr(slash + 1), UINT32_MAX);
    if (!client) {
        return Texts::missing;
    }
    lane_of_prefix_.push_back(
        lane_of(run(both.substr(0, slash)), static_cast<std::uint32_t>(*client)));
    return prefixes_.intern(prefix);
}

ValueId Names::in_lane(std::uint32_t lane, std::int64_t number, Kind kind) {
    const std::vector<ValueId>& ids = lanes_[lane].ids;
    auto const index = static_cast<std::uint64_t>(number);
    return index < ids.size() && ids[index] != no_value ? ids[index]
                                                        : add_to_lane(lane, number, kind);
}

[[gnu::flatten, gnu::noinline]] ValueId Names::add_to_lane(std::uint32_t lane, std::int64_t number,
                                                           Kind kind) {
    std::vector<ValueId>& ids = lanes_[lane].ids;
    auto const index = static_cast<std::uint64_t>(number);
    if (index == ids.size() && value_of_far_.empty()) {  // the usual case: the next sequence number
        ids.push_back(value_count());
        values_.push_back({.number = number, .lane = lane, .kind = kind});
        return ids.back();
    }
    std::array<std::int64_t, 2> const name{lane, number};
    std::string_view const bytes{reinterpret_cast<const char*>(name.data()), sizeof name};
    // A new number may at most double the array, plus 256 entries. Larger and negative numbers go
    // to the hash table, and enter the array when it has grown to reach them.
    bool const near = index < 2 * ids.size() + 256;
    TextId const far = near ? far_.find(bytes) : far_.intern(bytes);
    bool const is_new = far >= value_of_far_.size();
    ValueId const id = is_new ? value_count() : value_of_far_[far];
    if (is_new) {
        values_.push_back({.number = number, .lane = lane, .kind = kind});
    }
    if (near) {
        ids.resize(std::max(ids.size(), index + 1), no_value);
        ids[index] = id;
    } else if (is_new) {
        value_of_far_.push_back(id);
    }
    return id;
}

ProcessId Names::find_or_add(ProcessId& id, Process process) {
    if (id == no_process) {
        id = process_count();
        processes_.push_back(process);
    }
    return id;
}

ProcessId Names::process(std::int64_t number) {
    constexpr std::int64_t small = 1024;
    ProcessId& id = number >= 0 && number < small
                        ? entry_of(process_of_small_number_, static_cast<std::size_t>(number))
                        : process_of_number_.try_emplace(number, no_process).first->second;
    return find_or_add(id, {.number = number, .is_number = true});
}

ProcessId Names::process(std::string_view text) {
    TextId const id = texts_.intern(text);
    return find_or_add(entry_of(process_of_text_, id), {.number = id, .is_number = false});
}

std::string Names::value_text(ValueId value) const {
    const Value& entry = values_[value];
    switch (entry.kind) {
        case Kind::number:
            return std::to_string(entry.number);
        case Kind::text:
            return std::string{value_texts_.text(static_cast<TextId>(entry.number))};
        case Kind::message:
            break;
    }
    const Lane& lane = lanes_[entry.lane];
    return fmt::format("{}/{}/{}", runs_.text(lane.run), lane.client, entry.number);
}

bool Names::message_name(ValueId value, MessageName& name) const {
    const Value& entry = values_[value];
    if (entry.kind != Kind::message) {
        return false;
    }
    name = {lanes_[entry.lane].run, lanes_[entry.lane].client, entry.number};
    return true;
}

}  // namespace brokersim::reports
