// Each general rule fails for the facts that break it, and not for those that come close.
#include "sim/kernel/reported_logs.h"

#include <catch2/catch.hpp>

#include <sstream>

namespace brokersim {
namespace {

/// Plays facts of three nodes, each as "NODE FACT NUMBER..;". Returns the first broken rule.
std::string broken_by(const std::string& facts) {
    Violations violations;
    Trace trace;
    ReportedLogs logs{3, {.announce = [](std::string_view, std::uint32_t) {}}, violations, trace};
    for (std::uint32_t node = 1; node <= 3; ++node) {
        logs.on_start(node, 1);
        logs.on_recovered(node);
    }
    std::istringstream all{facts};
    for (std::string one; std::getline(all, one, ';');) {
        std::uint32_t node = 0;
        std::string fact;
        std::uint64_t a = 0;
        std::uint64_t b = 0;
        std::string data;
        std::istringstream{one} >> node >> fact >> a >> b >> data;
        std::map<std::string, std::function<void()>> const calls = {
            {"leads", [&] { logs.leads(node, a); }},
            {"follows", [&] { logs.follows(node, a); }},
            {"appends", [&] { logs.appended(node, a, b, data); }},
            {"truncates", [&] { logs.truncated(node, a); }},
            {"snapshot", [&] { logs.snapshot(node, a, b); }},
            {"stores", [&] { logs.stored(node, a); }},
            {"commits", [&] { logs.committed(node, a); }},
            {"applies", [&] { logs.applied(node, a); }},
            {"alone", [&] { logs.members(node, {{node}}); }},
            {"restarts", [&] { logs.on_start(node, 2); }},
            {"serves", [&] { logs.on_recovered(node); }}};
        calls.at(fact)();
    }
    return violations.empty() ? "" : violations.list().front().id;
}

TEST_CASE("facts break the general rules of a replicated log", "[kernel]") {
    std::string const stored = "1 leads 1; 1 appends 1 1 x; 1 stores 1;";
    std::string const committed = stored + "2 appends 1 1 x; 2 stores 1; 1 commits 1;";
    struct Row {
        std::string rule;
        std::string wrong;
        std::string legal;
    };
    for (const Row& row : std::vector<Row>{
             {"R1", "1 leads 1; 2 leads 1", "1 leads 1; 2 leads 2; 1 leads 1"},
             {"R3", stored + "2 appends 1 1 y", stored + "2 appends 1 2 y"},
             {"R3", "1 appends 1 1 x; 2 appends 1 1 x; 1 restarts; 1 serves; 1 appends 1 1 y",
              "1 appends 1 1 x; 1 restarts; 1 serves; 1 appends 1 1 y"},
             {"R4", committed + "3 leads 2", committed + "2 leads 2"},
             {"R5", stored + "1 applies 1", committed + "1 applies 1"},
             {"R5", committed + "1 applies 1; 1 applies 1", committed + "2 commits 1; 2 applies 1"},
             {"R6", committed + "3 appends 1 2 y; 3 commits 1", committed + "3 appends 1 2 y"},
             {"R7", stored + "2 appends 1 1 x; 1 commits 1", stored + "1 alone; 1 commits 1"},
             {"R9", "1 follows 2; 1 follows 1", "1 follows 2; 1 follows 2"},
             {"R9", committed + "1 commits 0", committed + "1 restarts; 1 commits 0"},
             {"R13", committed + "2 follows 1; 2 truncates 1", stored + "1 truncates 1"},
             {"R14", "1 appends 2 1 x", "1 snapshot 1 1; 1 appends 2 1 x"},
             {"R14", "1 appends 1 2 x; 1 appends 2 1 y", "1 appends 1 1 x; 1 appends 2 2 y"},
             {"R15", "1 stores 1", "1 stores 0"},
             {"R22", committed + "3 snapshot 1 2", committed + "3 snapshot 1 1"},
             {"R23", committed + "1 snapshot 5 1", committed + "1 snapshot 1 1"},
             {"R24", stored + "1 restarts; 1 serves",
              stored + "1 restarts; 1 appends 1 1 x; 1 serves"}}) {
        INFO(row.wrong);
        CHECK(broken_by(row.wrong) == row.rule);
        CHECK(broken_by(row.legal).empty());
    }
}

}  // namespace
}  // namespace brokersim
