// Checks expectations: properties and probes must exist and match the planted bug and the workload.
#include "broker_core/base/probes.h"
#include "files/suggest.h"
#include "scenarios/src/check/meaning.h"
#include "scenarios/src/format/properties.h"
#include "scenarios/src/format/systems.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

namespace brokersim {
namespace {

/// Whether any topic can delete records.
bool may_delete_records(const Scenario& scenario) {
    return may_happen(scenario, [](FaultKind kind) { return kind->has(Trait::deletes_records); }) ||
           scenario.tuning.swarm ||
           std::any_of(scenario.cluster.topics.begin(), scenario.cluster.topics.end(),
                       [](const TopicSpec& topic) {
                           return topic.retention_bytes.largest() > 0 ||
                                  topic.retention_time.largest() > 0;
                       }) ||
           std::any_of(scenario.tuning.knobs.begin(), scenario.tuning.knobs.end(),
                       [](const auto& knob) {
                           return (knob.name == "partition.retention_bytes" ||
                                   knob.name == "partition.retention_time") &&
                                  knob.value.largest() > 0;
                       });
}

/// Returns the property that a common synonym stands for, such as no_duplicates for "exactly_once".
std::optional<std::string> property_for(std::string_view word) {
    struct CommonWord {
        std::string_view word;
        std::string_view property;
    };
    constexpr std::array common_words = {
        CommonWord{"no_loss", "no_lost_acks"},          CommonWord{"no_data_loss", "no_lost_acks"},
        CommonWord{"no_lost_messages", "no_lost_acks"}, CommonWord{"durability", "no_lost_acks"},
        CommonWord{"exactly_once", "no_duplicates"},    CommonWord{"idempotence", "no_duplicates"},
        CommonWord{"ordering", "no_reorder"},           CommonWord{"fifo", "no_reorder"},
        CommonWord{"availability", "recovers"},
    };
    auto const* const at = std::find_if(common_words.begin(), common_words.end(),
                                        [&](const CommonWord& one) { return one.word == word; });
    return at == common_words.end() ? std::nullopt : std::optional{std::string{at->property}};
}

void check_property(Meaning& m, const std::string& name, const std::string& at, bool anomaly) {
    auto const codes = anomaly_codes();
    if (!ids_of_property(name).empty() ||
        (anomaly && std::find(codes.begin(), codes.end(), name) != codes.end())) {
        return;
    }
    std::vector<Candidate> candidates{{"safety"}, {"liveness"}};
    for (const PropertyRow& row : property_table()) {
        candidates.push_back({row.name});
    }
    for (std::string_view const code : codes) {
        if (anomaly) {
            candidates.push_back({code});
        }
    }
    std::optional<std::string> const common = property_for(name);
    std::optional<std::string> const near = common ? common : nearest(name, candidates);
    m.findings.add(
        m.span(at), at,
        {"SCN011", fmt::format("unknown property {}", json_quoted(name)),
         near ? fmt::format("did you mean \"{}\"?", *near) : "", near ? json_quoted(*near) : ""});
}

/// Maps a rule id to the property that needs the same kind of workload, and returns other names
/// unchanged. B4 is not mapped: it limits the copies of a message even where retries make
/// duplicates legal.
std::string_view property_behind(std::string_view name) {
    return name == "B2"                    ? "no_lost_acks"
           : name == "B3"                  ? "no_duplicates"
           : name == "B9" || name == "B10" ? "dedup_sound"
           : name == "B11"                 ? "retention_sound"
                                           : name;
}

/// Reports properties and rules that this workload can never violate.
void check_violable(Meaning& m, const std::string& name, const std::string& at) {
    const WorkloadSpec& workload = m.scenario.workload;
    if (!m.good({"/workload"})) {
        return;
    }
    std::string_view const property = property_behind(name);
    auto const report = [&](std::string code, std::string message, std::string help = "") {
        if (property == name) {
            m.error(at, std::move(code), std::move(message), std::move(help));
        } else {  // only a warning: released scenarios pair rule ids with any workload
            m.findings.warn(m.span(at), at, "SCN108", std::move(message), std::move(help));
        }
    };
    bool const never_all = workload.acks.largest() < static_cast<int>(ProducerAcks::all);
    bool const never_idempotent = workload.idempotent.largest() == 0 || never_all;
    if (property == "no_lost_acks" && workload.acks.largest() == 0) {
        report("SCN209", "acks is always 0: no message is acknowledged, so none can be lost");
    } else if (property == "no_duplicates" && workload.retry_attempts.largest() > 0 &&
               never_idempotent) {
        report(
            "SCN210",
            "when a producer that is not idempotent retries, the message may be stored twice (T03)",
            R"(write "idempotent": true, or "retry_attempts": 0)");
    } else if (property == "dedup_sound" && never_idempotent) {
        report("SCN212",
               "no producer in this scenario is idempotent, so the broker deduplicates nothing");
    } else if (property == "retention_sound" && !may_delete_records(m.scenario)) {
        report("SCN212", "no topic in this scenario deletes records");
    }
}

void check_probes(Meaning& m, const std::vector<std::string>& names, const std::string& at,
                  bool notes) {
    for (std::size_t i = 0; i < names.size(); ++i) {
        auto const judged = judge_notes();
        bool const note =
            notes && std::find(judged.begin(), judged.end(), names[i]) != judged.end();
        bool const is_event =
            m.scenario.system != nullptr && std::ranges::contains(events_of_systems(), names[i]);
        if (note || is_event || broker::probe_named(names[i]) ||
            std::ranges::contains(system_probes(), names[i])) {
            continue;
        }
        std::vector<Candidate> candidates;
        for (std::string_view const probe : broker::probe_names) {
            candidates.push_back({probe});
        }
        for (std::string_view const probe : system_probes()) {
            candidates.push_back({probe});
        }
        for (std::string_view const name : judged) {
            if (notes) {
                candidates.push_back({name});
            }
        }
        std::optional<std::string> const near = nearest(names[i], candidates);
        std::string const pointer = pointer_to(at, i);
        m.findings.add(m.span(pointer), pointer,
                       {"SCN229", fmt::format("unknown probe {}", json_quoted(names[i])),
                        near ? fmt::format("did you mean \"{}\"?", *near) : "",
                        near ? json_quoted(*near) : ""});
    }
}

}  // namespace

void check_expect(Meaning& m) {
    const ExpectSpec& expect = m.scenario.expect;
    bool const planted = !m.scenario.plant.empty();
    bool const demonstration = contains(m.scenario.tags, "demonstration");
    bool const whole = m.good({"/expect"}) && m.written("", "expect");
    if (whole && expect.kind == ExpectSpec::Kind::holds && planted) {
        m.error("/expect/holds", "SCN211", "a scenario with a planted bug must expect to find it",
                "write \"violates\" instead of \"holds\"");
    }
    if (whole && expect.kind != ExpectSpec::Kind::holds && !planted && !demonstration &&
        m.scenario.system == nullptr) {
        m.error("/expect", "SCN211",
                "only a scenario with a planted bug, or a demonstration, may expect a failure",
                "add \"plant\", or the tag \"demonstration\"");
    }
    if (expect.kind != ExpectSpec::Kind::violates && m.written("/expect", "in_seeds")) {
        m.error("/expect/in_seeds", "SCN015", "\"in_seeds\" is only allowed with \"violates\"");
    } else if (!m.scenario.run.seed_list.empty() && m.written("/expect", "in_seeds")) {
        m.error("/expect/in_seeds", "SCN216", "in_seeds needs run.seeds.count, not a list");
    }
    for (std::size_t i = 0; i < expect.holds.size(); ++i) {
        check_property(m, expect.holds[i], pointer_to("/expect/holds", i), false);
        check_violable(m, expect.holds[i], pointer_to("/expect/holds", i));
    }
    if (expect.kind == ExpectSpec::Kind::violates) {
        check_property(m, expect.violates, "/expect/violates", true);
    }
    check_probes(m, expect.reaches, "/expect/reaches", false);
    check_probes(m, expect.sometimes, "/expect/sometimes", true);
}

}  // namespace brokersim
