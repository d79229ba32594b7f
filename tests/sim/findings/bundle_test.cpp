// Bundles within their bounds.
#include "sim/findings/bundle.h"

#include "files/text_input.h"
#include "files/write_file.h"
#include "reports/results/bundle.h"
#include "tests/support/written_scenario.h"

#include <catch2/catch.hpp>
#include <fmt/core.h>

#include <filesystem>
#include <unistd.h>

namespace brokersim {

TEST_CASE("bundle: without space only repro.json stays", "[bundle]") {
    namespace files = std::filesystem;
    files::path const folder =
        files::temp_directory_path() / ("brokersim-bundle-" + std::to_string(getpid()));
    files::create_directories(folder);
    REQUIRE(write_file((folder / "repro.json").string(), std::string(10, '{')).has_value());
    REQUIRE(write_file((folder / "history.jsonl").string(), std::string(90, ' ')).has_value());

    CHECK(trim_bundle(folder.string(), 100) == 100);
    CHECK(files::exists(folder / "history.jsonl"));
    CHECK(trim_bundle(folder.string(), 99) == 10);
    CHECK_FALSE(files::exists(folder / "history.jsonl"));
    CHECK(files::exists(folder / "repro.json"));
    files::remove_all(folder);
}

TEST_CASE("bundle: that of a long run has its page and last events, and no older file",
          "[bundle]") {
    namespace files = std::filesystem;
    files::path const root =
        files::temp_directory_path() / ("brokersim-bundles-" + std::to_string(getpid()));
    auto const bundle_with = [&](int seconds) {
        Scenario const unsettled = test::written_scenario(
            "unsettled", fmt::format(R"({{
            "format": 1, "name": "unsettled", "why": "A test.",
            "cluster": {{"brokers": 3, "topics": [{{"name": "orders", "partitions": 2}}]}},
            "workload": {{"messages": {}, "rate": "200/s"}},
            "faults": {{"script": [{{"id": "end", "at": "{}ms", "do": "crash", "target": "all"}}]}},
            "run": {{"virtual_time": "{}s", "settle": "1ms"}},
            "expect": {{"holds": ["safety", "liveness"]}}}})",
                                     200 * seconds, 1000 * seconds - 100, seconds));
        return files::path{write_bundle(root.string(), BundleOf{unsettled, "", 1}).folder.value()};
    };
    files::path const folder = bundle_with(1);
    CHECK(files::exists(folder / "history.jsonl"));

    REQUIRE(bundle_with(130) == folder);

    CHECK_FALSE(files::exists(folder / "history.jsonl"));  // it is too large
    std::string const page = read_bytes((folder / "report.html").string()).value();
    std::size_t const states_at = page.find(R"(id="states")");
    std::size_t const states = page.find("</script>", states_at) - states_at;
    CHECK(page.size() - states < 1'000'000);
    CHECK(states < 2'000'000);  // it has those of the last events only
    std::string const events = read_bytes((folder / "events.txt").string()).value();
    CHECK(std::stoull(events) > reports::event_marks_max);
    files::remove_all(root);
}

}  // namespace brokersim
