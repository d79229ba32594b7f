// Keeps each generation encoded, as the log has it.
#include "broker_core/groups/generation_table.h"

#include "broker_core/groups/offset_table.h"
#include "broker_core/groups/record_fields.h"

#include <utility>

namespace broker::groups {
namespace {

constexpr std::int16_t generation_key_version = 2;
constexpr std::int16_t version_without_instances = 1;
constexpr std::int16_t version_with_instances = 3;
constexpr std::int64_t nanoseconds_per_ms = 1'000'000;

/// How much of a generation its value holds; each includes the ones before.
enum class Detail : std::uint8_t { number, members, assignments };

Bytes encode(const Group& group, Detail detail) {
    std::vector<const Member*> members;
    for (const Member& member : group.members()) {
        if (member.in_generation && detail != Detail::number) {
            members.push_back(&member);
        }
    }
    bool const is_assigned = detail == Detail::assignments;
    using Text = std::optional<std::string_view>;
    Bytes value;
    append_be(value, version_with_instances);
    append_string(value, group.protocol_type());
    append_be(value, group.generation());
    append_nullable_string(value, members.empty() ? Text{} : Text{group.protocol()});
    append_nullable_string(value, is_assigned ? Text{group.leader()} : Text{});
    append_be(value, std::int64_t{-1});  // the time of the last change of state: unknown
    append_be(value, static_cast<std::int32_t>(members.size()));
    for (const Member* const member : members) {
        append_string(value, member->id);
        append_nullable_string(value, member->instance);
        append_string(value, member->client);
        append_string(value, member->host);
        for (Duration const timeout : {member->rebalance_timeout, member->session_timeout}) {
            append_be(value, static_cast<std::int32_t>(timeout.nanoseconds() / nanoseconds_per_ms));
        }
        ByteSpan const subscription = metadata_for(member->protocols, group.protocol());
        // A static member enters the next generation even if it does not join again.
        append_field<std::int32_t>(value,
                                   is_assigned || member->instance ? subscription : ByteSpan{});
        append_field<std::int32_t>(value, is_assigned ? ByteSpan{member->assignment} : ByteSpan{});
    }
    append_nanoseconds(value,
                       group.members().empty() ? std::optional{group.empty_since()} : std::nullopt);
    return value;
}

Member read_member(ByteReader& value, std::int16_t version, const std::string& protocol) {
    Member member;
    member.id = read_string(value);
    if (version == version_with_instances) {
        member.instance = read_nullable_string(value);
    }
    member.client = read_string(value);
    member.host = read_string(value);
    member.rebalance_timeout = Duration{value.be<std::int32_t>() * nanoseconds_per_ms};
    member.session_timeout = Duration{value.be<std::int32_t>() * nanoseconds_per_ms};
    ByteSpan const subscription = read_field<std::int32_t>(value);
    member.protocols.push_back(Protocol{protocol, Bytes{subscription.begin(), subscription.end()}});
    ByteSpan const assignment = read_field<std::int32_t>(value);
    member.assignment.assign(assignment.begin(), assignment.end());
    return member;
}

std::optional<Generation> decode(ByteSpan bytes) {
    ByteReader value{bytes};
    auto const version = value.be<std::int16_t>();
    if (version != version_without_instances && version != version_with_instances) {
        return std::nullopt;
    }
    Generation generation;
    generation.protocol_type = read_string(value);
    generation.number = value.be<std::int32_t>();
    generation.protocol = read_nullable_string(value).value_or("");
    generation.leader = read_nullable_string(value).value_or("");
    if (version == version_with_instances) {
        value.be<std::int64_t>();
    }
    for (auto left = value.be<std::int32_t>(); left > 0 && value.ok(); --left) {
        generation.members.push_back(read_member(value, version, generation.protocol));
    }
    generation.empty_since = read_nanoseconds<Time>(value);
    return value.ok() ? std::optional{std::move(generation)} : std::nullopt;
}

}  // namespace

void GenerationTable::replace(const std::string& group, std::optional<ByteSpan> value) {
    constexpr std::uint64_t fixed_bytes = 16;
    if (auto const at = values_.find(group); at != values_.end()) {
        size_bytes_ -= fixed_bytes + group.size() + at->second.size();
        values_.erase(at);
    }
    if (value) {
        size_bytes_ += fixed_bytes + group.size() + value->size();
        values_.emplace(group, Bytes{value->begin(), value->end()});
    }
}

void GenerationTable::load(partition::RecordBatchView batch) {
    partition::RecordReader reader{batch};
    for (partition::Record record; reader.next(record);) {
        ByteReader key{record.key.value_or(ByteSpan{})};
        if (key.be<std::int16_t>() != generation_key_version) {
            continue;
        }
        if (std::string const group = read_string(key); key.ok()) {
            replace(group, record.value);
        }
    }
}

std::map<std::string, Generation> GenerationTable::generations() const {
    std::map<std::string, Generation> found;
    for (const auto& [group, value] : values_) {
        if (std::optional<Generation> generation = decode(value)) {
            found.emplace(group, std::move(*generation));
        }
    }
    return found;
}

bool GenerationTable::set(const std::string& name, const Group& group) {
    Bytes value =
        encode(group, group.state() == GroupState::stable ? Detail::assignments : Detail::members);
    bool const fits = value.size() <= value_max_bytes_;
    for (Detail const less : {Detail::members, Detail::number}) {
        if (value.size() > value_max_bytes_) {
            value = encode(group, less);
        }
    }
    replace(name, value);
    changed_.insert(name);
    return fits;
}

void GenerationTable::erase(const std::string& group) {
    if (values_.contains(group)) {
        replace(group, std::nullopt);
        changed_.insert(group);
    }
}

void GenerationTable::change_all() {
    for (const auto& [group, value] : values_) {
        changed_.insert(group);
    }
}

std::vector<Bytes> GenerationTable::take_changes(std::int64_t now_ms, const GroupTuning& tuning) {
    OffsetBatches batches{tuning};
    for (const std::string& group : std::exchange(changed_, {})) {
        Bytes key;
        append_be(key, generation_key_version);
        append_string(key, group);
        auto const at = values_.find(group);
        batches.add(partition::Record{
            ByteSpan{key}, at != values_.end() ? std::optional{ByteSpan{at->second}} : std::nullopt,
            now_ms});
    }
    return batches.take();
}

}  // namespace broker::groups
