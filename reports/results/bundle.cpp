// Reads and writes repro.json and trace.hash.
#include "reports/results/bundle.h"

#include "broker_core/base/bytes.h"
#include "reports/results/stored_members.h"
#include "reports/results/upgrade.h"

#include <fmt/core.h>
#include <nlohmann/json.hpp>

#include <algorithm>

namespace brokersim::reports {
namespace {

using Json = nlohmann::ordered_json;

constexpr std::string_view marks_magic = "BSTRACE1";
constexpr std::size_t mark_bytes = 16;

}  // namespace

std::string canonical_json(std::string_view json) {
    return Json::parse(json, nullptr, false).dump(-1, ' ', false, Json::error_handler_t::replace);
}

void members(StoredMembers& json, Repro::PlanElement& element) {
    json.required("drawn", element.drawn);
    json.embedded("element", element.json, -1);
}

/// A replay does not depend on these rows.
void members(StoredMembers& json, Repro::FaultRow& row) {
    json.optional("id", row.id);
    json.optional("kind", row.kind);
    json.optional("target", row.target);
    json.optional("fate", row.fate);
}

void members(StoredMembers& json, Repro& repro) {
    json.required("signature", repro.signature);
    json.required("signature_version", repro.signature_version);
    json.required("verdict", repro.verdict);
    json.required("violated", repro.violated);
    json.required("summary", repro.summary);
    json.required("scenario_name", repro.scenario_name);
    json.required("scenario_path", repro.scenario_path);
    json.required("scenario_hash", repro.scenario_hash);
    json.hex("seed", repro.seed, seed_text);
    json.required("mutant", repro.mutant);
    json.sparse("patch", repro.patch);
    json.required("source", repro.source);
    json.required("commit", repro.commit);
    json.required("dirty", repro.dirty);
    json.required("build", repro.build);
    json.hex("trace_hash", repro.trace_hash, hash_text);
    json.required("events", repro.events);
    json.required("virtual_ns", repro.virtual_ns);
    json.required("failed_at", repro.failed_at);
    json.required("messages", repro.messages);
    json.list("faults", repro.faults);
    json.sparse("fewest_faults_are", repro.fewest_faults_are);
    json.sparse("fewest_faults", repro.fewest_faults);
    json.list("plan", repro.plan);
    json.required("checkpoint_every", repro.checkpoint_every);
    json.hex("checkpoints", repro.checkpoints, hash_text);
    Json files = {{"trace.hash", 1}, {"history.jsonl", "brokersim-history/1"}};
    json.optional("files", files);
    json.embedded("scenario", repro.scenario_json, 2);
}

std::string to_json(const Repro& repro) {
    return json_text(StoredMembers::write(repro, {{"v", 1}}), 1) + "\n";
}

std::expected<Repro, std::string> parse_repro(std::string_view json) {
    return parse_stored(json).and_then([](Json object) {
        upgrade_bundle(object);
        return StoredMembers::read<Repro>(object);
    });
}

std::string encode_marks(const std::vector<EventMark>& marks) {
    broker::Bytes bytes;
    std::size_t const count = std::min(marks.size(), event_marks_max);
    bytes.reserve(marks_magic.size() + count * mark_bytes);
    for (char const c : marks_magic) {
        bytes.push_back(static_cast<std::byte>(c));
    }
    for (std::size_t i = 0; i < count; ++i) {
        const EventMark& mark = marks[i];
        broker::append_le(bytes, mark.state);
        broker::append_le(bytes, (std::uint32_t{mark.kind} << 24U) | (mark.target & 0xffffffU));
        broker::append_le(bytes, static_cast<std::uint64_t>(mark.time_ns));
    }
    return std::string{reinterpret_cast<const char*>(bytes.data()), bytes.size()};
}

std::vector<EventMark> decode_marks(std::string_view bytes) {
    std::vector<EventMark> marks;
    if (!bytes.starts_with(marks_magic)) {
        return marks;
    }
    bytes.remove_prefix(marks_magic.size());
    for (; bytes.size() >= mark_bytes; bytes.remove_prefix(mark_bytes)) {
        const auto* const at = reinterpret_cast<const std::byte*>(bytes.data());
        EventMark mark;
        mark.state = broker::load_le<std::uint32_t>(at);
        std::uint32_t const what = broker::load_le<std::uint32_t>(at + 4);
        mark.kind = static_cast<std::uint8_t>(what >> 24U);
        mark.target = what & 0xffffffU;
        mark.time_ns = static_cast<std::int64_t>(broker::load_le<std::uint64_t>(at + 8));
        marks.push_back(mark);
    }
    return marks;
}

}  // namespace brokersim::reports
