// A fault that does nothing makes its run void, whatever its kind.
//
// Every kind has one scripted control. With the real injector the control passes; with an idle one
// every run is void. So no kind can stop working unnoticed. A kind without a control fails the
// test.
#include "faults/engine/active_fault.h"
#include "scenarios/parser.h"
#include "sim/run.h"
#include "tests/support/written_scenario.h"

#include <catch2/catch.hpp>
#include <fmt/core.h>

#include <algorithm>
#include <string>

namespace brokersim {
namespace {

/// Does nothing, but reports the duration and the chances of the real fault, so that only the
/// effect is missing.
class IdleFault final : public ActiveFault {
public:
    explicit IdleFault(std::unique_ptr<ActiveFault> real) : real_{std::move(real)} {}

    bool begin(FaultScene& /*scene*/) override { return true; }
    [[nodiscard]] bool lasting() const override { return real_->lasting(); }
    [[nodiscard]] bool ends_with_hosts() const override { return real_->ends_with_hosts(); }
    [[nodiscard]] std::uint64_t chances(const FaultScene& scene) const override {
        return real_->chances(scene);
    }
    [[nodiscard]] bool had_chance(const Element& element, std::uint64_t chances) const override {
        return real_->had_chance(element, chances);
    }

private:
    std::unique_ptr<ActiveFault> real_;
};

/// it: the keys of the element under test, which has the id "it". before: elements that it needs,
/// each with a comma behind it.
struct Control {
    std::string_view kind;
    const char* it;
    const char* before = "";
    std::uint32_t brokers = 3;
    const char* limits = "{}";
};

constexpr Control controls[] = {
    {"crash", R"j("at":"1s","target":"n1","for":"1s","args":{"kind":"process"})j"},
    {"shutdown", R"j("at":"1s","target":"n1","for":"1s")j"},
    {"restart", R"j("at":"2s","target":"n1")j",
     R"j({"id":"down","at":"1s","do":"crash","target":"n1","args":{"kind":"process"}},)j"},
    {"all_down", R"j("at":"2s","for":"500ms","args":{"kind":"power"})j"},
    {"start_order", R"j("at":"2s","for":"200ms","args":{"kind":"process","by":"1s"})j"},
    {"rolling_restart", R"j("at":"1s","target":"all","args":{"by":"300ms"})j"},
    {"crash_loop", R"j("at":"1s","target":"n1","args":{"kind":"power","times":3})j"},
    {"pause", R"j("at":"1s","target":"leader(orders/0)","for":"1s")j"},
    {"suspend", R"j("at":"1s","target":"leader(orders/0)","for":"2s")j"},
    {"slow_cpu", R"j("at":"1s","target":"leader(orders/0)","for":"2s","args":{"by":"5ms"})j"},
    {"late_timer", R"j("at":"1s","target":"leader(orders/0)","for":"3s","args":{"by":"50ms"})j"},
    {"memory_limit",
     R"j("at":"100ms","target":"leader(orders/0)","for":"1s","args":{"bytes":"1B"})j"},
    {"start_conflict", R"j("at":"1s","target":"n1","for":"1s")j"},
    {"clock_skew", R"j("at":"1s","target":"leader(orders/0)","for":"3s","args":{"offset":"10m"})j"},
    {"clock_drift", R"j("at":"1s","target":"n1","for":"3s","args":{"ppm":50000})j"},
    {"clock_forward", R"j("at":"1s","target":"leader(orders/0)","for":"2s","args":{"by":"24h"})j"},
    {"clock_back", R"j("at":"1s","target":"leader(orders/0)","for":"2s","args":{"by":"1h"})j"},
    {"clock_freeze", R"j("at":"1s","target":"leader(orders/0)","for":"2s")j"},
    {"monotonic_drift", R"j("at":"1s","target":"n1","for":"3s","args":{"ppm":1000000})j"},
    {"partition", R"j("at":"1s","for":"2s","topology":"leader")j"},
    {"drop", R"j("at":"1s","for":"2s","args":{"probability":0.2})j"},
    {"duplicate", R"j("at":"1s","for":"2s","args":{"probability":0.5})j"},
    {"reorder", R"j("at":"1s","for":"2s","args":{"probability":0.5,"by":"20ms"})j"},
    {"delay", R"j("at":"1s","target":"leader(orders/0)","for":"2s","args":{"by":"60ms"})j"},
    {"reset", R"j("at":"1s","target":"clients")j"},
    {"clog", R"j("at":"1s","target":"follower(orders/0)","for":"1s")j"},
    {"slow_link", R"j("at":"1s","target":"leader(orders/0)","for":"2s","args":{"factor":50})j"},
    {"bandwidth", R"j("at":"1s","for":"3s","args":{"bytes_per_second":20000,"queue":4})j"},
    {"flap", R"j("at":"1s","for":"3s","topology":"leader","args":{"by":"300ms"})j"},
    {"client_partition", R"j("at":"1s","target":"leader(orders/0)","for":"2s")j"},
    {"half_open", R"j("at":"1s")j"},
    {"refuse", R"j("at":"1s","target":"all","for":"1s")j",
     R"j({"id":"reset","at":"1100ms","do":"reset","target":"clients"},)j"},
    {"intercept", R"j("at":"1s","target":"all")j"},
    {"disk_stall", R"j("at":"1s","target":"leader(orders/0)","for":"1s")j"},
    {"slow_disk", R"j("at":"1s","target":"leader(orders/0)","for":"2s","args":{"factor":50})j"},
    {"sync_error", R"j("at":"1s","target":"leader(orders/0)","for":"1s")j"},
    {"write_error", R"j("at":"1s","target":"leader(orders/0)","for":"1s")j"},
    {"file_error", R"j("at":"1200ms","target":"n1","for":"1s","args":{"error_at":"rename"})j",
     R"j({"id":"down","at":"1s","do":"crash","target":"n1","for":"500ms"},)j"},
    {"read_error", R"j("at":"1200ms","target":"n1","for":"2s","args":{"strikes":"all"})j",
     R"j({"id":"down","at":"1s","do":"crash","target":"n1","for":"500ms"},)j"},
    {"disk_full", R"j("at":"1200ms","target":"n1","for":"1s","args":{"strikes":"all"})j",
     R"j({"id":"down","at":"1s","do":"crash","target":"n1","for":"500ms"},)j"},
    {"short_write",
     R"j("at":"1s","target":"leader(orders/0)","for":"3s","args":{"strikes":"all"})j"},
    {"short_read", R"j("at":"1s","target":"n1","for":"3s","args":{"strikes":"all"})j",
     R"j({"id":"down","at":"2s","do":"crash","target":"n1","for":"500ms"},)j"},
    {"lost_write", R"j("at":"2s","target":"follower(orders/0)","args":{"lost_at":"tail"})j"},
    {"lost_file", R"j("at":"5500ms","target":"n1")j",
     R"j({"id":"roll","at":"5s","do":"shutdown","target":"n1","for":"10ms"},)j"},
    {"cut_file", R"j("at":"5500ms","target":"n1")j",
     R"j({"id":"roll","at":"5s","do":"shutdown","target":"n1","for":"10ms"},)j"},
    {"stale_read", R"j("at":"2s","target":"leader(orders/0)")j"},
    {"bit_rot", R"j("at":"2s","target":"follower(orders/0)")j"},
    {"sector_error", R"j("at":"2s","target":"follower(orders/0)")j"},
    {"misdirected_write", R"j("at":"2s","target":"follower(orders/0)")j"},
    {"read_flip", R"j("at":"2s","target":"follower(orders/0)")j"},
    {"misdirected_read", R"j("at":"2s","target":"follower(orders/0)")j"},
    {"lost_fsync", R"j("at":"1s","target":"n2","for":"4s","args":{"then_power":true})j"},
    {"stale_image", R"j("at":"500ms","target":"follower(orders/0)","for":"1s")j"},
    {"wipe", R"j("at":"2s","target":"follower(orders/0)")j"},
    {"replace", R"j("at":"2s","target":"follower(orders/0)")j"},
    {"transfer_leader", R"j("at":"2s","target":"follower(orders/0)")j"},
    {"add_voter", R"j("at":"2s","target":"one","args":{"partition":"orders/0"})j", "", 4},
    {"remove_voter", R"j("at":"2s","target":"leader(orders/0)")j"},
    {"add_learner", R"j("at":"2s","target":"one","args":{"partition":"orders/0"})j", "", 4},
    {"promote", R"j("at":"3s","args":{"partition":"orders/0"})j",
     R"j({"id":"learn","at":"1s","do":"add_learner","target":"one",)j"
     R"j("args":{"partition":"orders/0"}},)j",
     4},
    {"replace_voter",
     R"j("at":"2s","target":"follower(orders/0)","args":{"partition":"orders/0"})j", "", 4},
    {"reassign", R"j("at":"2s","target":["n2","n3","n4"],"args":{"partition":"orders/0"})j", "", 4},
    {"joint_change", R"j("at":"2s","args":{"partition":"orders/0"})j", "", 5},
    {"delete_records", R"j("at":"2s","args":{"partition":"orders/0","percent":60})j"},
    {"create_topic", R"j("at":"2s","args":{"topic":"audit"})j"},
    {"delete_topic", R"j("at":"3s","args":{"topic":"audit"})j",
     R"j({"id":"new","at":"1s","do":"create_topic","args":{"topic":"audit"}},)j"},
    {"force_reconfigure", R"j("at":"2s")j",
     R"j({"id":"down2","at":"1s","do":"crash","target":"n2"},)j"
     R"j({"id":"down3","at":"1s","do":"crash","target":"n3"},)j",
     3, R"j({"budget":"beyond"})j"},
    {"force_leader", R"j("at":"2s")j",
     R"j({"id":"wipe2","at":"1s","do":"wipe","target":"n2"},)j"
     R"j({"id":"wipe3","at":"1s","do":"wipe","target":"n3"},)j",
     3, R"j({"budget":"beyond"})j"},
    {"drill", R"j("at":"2s","target":"n1","args":{"action":"wrong_flags"})j"},
    {"request", R"j("at":"2s","target":"n1","args":{"requests":20})j"},
    {"heal", R"j("at":"2s","args":{"fault":"sleep"})j",
     R"j({"id":"sleep","at":"1s","do":"pause","target":"n1","for":"3s"},)j"},
    {"member_crash", R"j("at":"2s","target":"member(billing)","for":"1s")j"},
    {"member_leave", R"j("at":"2s","target":"members(billing)","for":"1s")j"},
    {"member_stall",
     R"j("at":"1s","target":"member(billing/2)","for":"3s","args":{"phase":"committing"})j"},
    {"member_resubscribe", R"j("at":"2s","target":"member(billing/1)","for":"1s")j"},
    {"group_admin", R"j("at":"2s","args":{"action":"describe"})j"},
};

constexpr std::uint64_t seeds[] = {1, 2, 3};

const Control* control_of(FaultKind kind) {
    auto const* const found = std::find_if(std::begin(controls), std::end(controls),
                                           [=](const Control& c) { return c.kind == kind->name; });
    return found == std::end(controls) ? nullptr : found;
}

Scenario scenario_of(const Control& control) {
    constexpr const char* members = R"j(,"group":"billing","members":2,"session_timeout":"2s")j";
    std::string const text = fmt::format(
        R"j({{"format":1,"name":"control","why":"A test.","extends":"base-three-brokers.json",
             "cluster":{{"brokers":{},"topics":[
                 {{"name":"orders","partitions":2,"replication_factor":3}}]}},
             "workload":{{"messages":600{}}},"run":{{"virtual_time":"6s"}},
             "faults":{{"limits":{},"script":[{}{{"id":"it","do":"{}",{}}}]}}}})j",
        control.brokers, fault_kind(control.kind)->group == "consumer" ? members : "",
        control.limits, control.before, control.kind, control.it);
    return test::written_scenario("control", text);
}

ElementFate fate_of_it(const RunResult& run) {
    auto const it = std::find_if(run.faults.begin(), run.faults.end(),
                                 [](const FaultLine& line) { return line.id == "it"; });
    return it == run.faults.end() ? ElementFate::scheduled : it->fate;
}

bool lacks_effect(const RunResult& run) {
    return std::count(run.void_kinds.begin(), run.void_kinds.end(),
                      VoidReason::fault_without_effect) > 0;
}

}  // namespace

TEST_CASE("control: every kind of fault has an effect, and without it its run is void",
          "[control]") {
    for (FaultKind const kind : fault_kinds()) {
        const Control* const control = control_of(kind);
        INFO(name_of(kind));
        CHECK(control != nullptr);  // a new kind needs a control
        if (control == nullptr) {
            continue;
        }
        Scenario const scenario = scenario_of(*control);
        for (std::uint64_t const seed : seeds) {
            INFO("seed " << seed);

            RunResult const acting = run_once(scenario, seed);

            CHECK(acting.verdict == RunVerdict::pass);
            CHECK(fate_of_it(acting) == ElementFate::effective);
            if (kind->name == "heal") {
                continue;  // no injector: the next test has its control
            }
            FaultType idle = *kind;
            idle.make = [kind] { return std::make_unique<IdleFault>(kind->make()); };
            Scenario with_idle = scenario;
            with_idle.faults.script.back().kind = FaultKind{idle};
            RunResult const silent = run_once(with_idle, seed);

            CHECK(silent.verdict == RunVerdict::void_run);
            CHECK(fate_of_it(silent) != ElementFate::effective);
            CHECK(lacks_effect(silent));
        }
    }
}

TEST_CASE("control: an event that waits is the effect of the slow_cpu that slowed the step",
          "[control]") {
    // The strong fault slows one step, and the next event waits for it after the fault has ended.
    std::string const weak_for = GENERATE("545ms", "1s");
    std::string const text = fmt::format(R"({{
        "format": 1, "name": "two-slow-cpus", "why": "A test.",
        "cluster": {{"brokers": 1, "topics": [{{"name": "orders", "replication_factor": 1}}]}},
        "workload": {{"messages": 1, "consumers": 0}},
        "faults": {{"script": [
            {{"id": "weak", "at": "1s", "do": "slow_cpu", "target": "n1", "for": "{}",
             "args": {{"by": "1us"}}, "may_miss": true}},
            {{"id": "it", "at": "1500ms", "do": "slow_cpu", "target": "n1", "for": "45ms",
             "args": {{"by": "100ms"}}}}]}},
        "run": {{"virtual_time": "3s"}}, "expect": {{"holds": ["safety", "liveness"]}}}})",
                                         weak_for);
    Scenario const scenario = test::written_scenario("two-slow-cpus", text);

    for (std::uint64_t const seed : seeds) {
        RunResult const run = run_once(scenario, seed);

        CHECK(run.verdict == RunVerdict::pass);
        CHECK(fate_of_it(run) == ElementFate::effective);
        CHECK(run.faults.front().fate == ElementFate::fired);
    }
}

TEST_CASE("control: a heal that ends nothing makes its run void", "[control]") {
    Control too_late = *control_of(fault_kind("heal"));
    too_late.it = R"j("at":"5s","args":{"fault":"sleep"})j";
    Scenario const scenario = scenario_of(too_late);

    for (std::uint64_t const seed : seeds) {
        RunResult const run = run_once(scenario, seed);

        CHECK(run.verdict == RunVerdict::void_run);
        CHECK(lacks_effect(run));
    }
}

}  // namespace brokersim
