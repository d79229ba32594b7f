// A final read that failed, or was never tried, in the verdict and the headline of `check`.
#include "reports/check.h"
#include "reports/history/history_json.h"

#include <catch2/catch.hpp>
#include <fmt/core.h>

#include <sstream>
#include <string>

namespace brokersim::reports {

namespace {

std::string header_of(std::string_view recorder, std::string_view acks = "all") {
    return fmt::format(R"({{"format":"brokersim-history/1","recorder":"{}",)"
                       R"("config":{{"acks":"{}","idempotent":false}}}})"
                       "\n",
                       recorder, acks);
}

std::string sent_to(std::string_view key) {
    return fmt::format(R"({{"process":1,"type":"ok","f":"send",)"
                       R"("mops":[{{"f":"send","key":"{0}","value":"{0}","offset":0}}]}})"
                       "\n",
                       key);
}

std::string sent_and_polled(std::string_view key) {
    return sent_to(key) + fmt::format(R"({{"process":2,"type":"ok","f":"poll",)"
                                      R"("mops":[{{"f":"poll","records":{{"{0}":[[0,"{0}"]]}}}}]}})"
                                      "\n",
                                      key);
}

std::string drain_line(std::string_view key, std::string_view type, std::string_view more = "") {
    return fmt::format(R"({{"process":"drain","type":"{}","f":"drain","key":"{}"{}}})"
                       "\n",
                       type, key, more);
}

std::string read_of(std::string_view key) {
    return drain_line(key, "ok", fmt::format(R"(,"start":0,"hw":1,"records":[[0,"{}"]])", key));
}

std::string vanishing_of(std::string_view key) {
    return drain_line(key, "ok", R"(,"start":0,"hw":0,"records":[],"source":"vanished")");
}

/// The exit code and the first line. The closing block must repeat the remark of that line.
std::string headline_for(const std::string& history) {
    std::istringstream in{history};
    std::ostringstream out;
    std::ostringstream err;
    int const code = run_check("-", in, CheckOutput::text, out, err);
    std::string const line = out.str().substr(0, out.str().find('\n'));
    if (std::size_t const remark = line.find('('); remark != std::string::npos) {
        CHECK_THAT(err.str(), Catch::Contains(line.substr(remark)));
    }
    return fmt::format("{} {}", code, line);
}

}  // namespace

TEST_CASE("final read: the headline names the keys that lack one", "[check]") {
    std::string const polled = header_of("mine") + sent_and_polled("a") + sent_and_polled("b");
    CHECK(headline_for(polled) == "0 PASS   (no final read)");
    CHECK(headline_for(polled + read_of("a")) == "0 PASS   (no final read of b)");
    CHECK(headline_for(polled + read_of("a") + read_of("b")) == "0 PASS");
    CHECK(headline_for(polled + read_of("a") +
                       R"({"process":"sim","type":"info","f":"deleted","key":"b"})") == "0 PASS");
}

TEST_CASE("final read: a failure never passes, unless a retry succeeds", "[check]") {
    std::string const polled = header_of("mine") + sent_and_polled("a");
    CHECK(headline_for(polled + drain_line("a", "fail", R"(,"error":"timed\u001bout")")) ==
          "6 INCONCLUSIVE   (the final read of a failed: timed<U+001B>out)");
    CHECK(headline_for(polled + read_of("a") + drain_line("b", "info")) ==
          "6 INCONCLUSIVE   (the final read of b failed)");
    CHECK(headline_for(polled + drain_line("a", "fail") + read_of("a")) == "0 PASS");
    CHECK(headline_for(polled + drain_line("a", "invoke")) == "125 ");
}

TEST_CASE("final read: a failure hides no loss in another key", "[check]") {
    CHECK(headline_for(header_of("mine") + sent_to("a") + drain_line("b", "fail") +
                       drain_line("a", "ok", R"(,"start":0,"hw":0,"records":[])")) ==
          "1 FAIL   (the final read of b failed)");
}

TEST_CASE("final read: `live` always tries one, so a missing one has failed", "[check]") {
    std::string const polled =
        header_of("brokersim live") + sent_and_polled("a") + sent_and_polled("b");
    CHECK(headline_for(polled) == "6 INCONCLUSIVE   (the final read of a and 1 more failed)");
    CHECK(headline_for(polled + read_of("a")) == "6 INCONCLUSIVE   (the final read of b failed)");
    CHECK(headline_for(polled + read_of("a") + read_of("b")) == "0 PASS");
}

TEST_CASE("final read: a partition that has vanished never passes", "[check]") {
    CHECK(headline_for(header_of("mine") + sent_and_polled("a") + vanishing_of("a")) ==
          "1 FAIL   (a vanished before the final read)");
    CHECK(headline_for(header_of("mine") + sent_and_polled("a") + read_of("a") +
                       vanishing_of("b")) == "6 INCONCLUSIVE   (b vanished before the final read)");
    std::string const excuse = R"({"process":"sim","type":"info","f":"leader","node":2})"
                               "\n";
    std::string begun = sent_to("a");
    begun.replace(begun.find("ok"), 2, "invoke");
    CHECK(headline_for(header_of("mine", "1") + begun + sent_to("a") + excuse +
                       vanishing_of("a")) == "6 INCONCLUSIVE   (a vanished before the final read)");
}

TEST_CASE("final read: a failure is written as it was read", "[check]") {
    std::string const lines =
        drain_line("a", "fail", R"(,"error":"no leader")") + vanishing_of("b");
    std::istringstream in{header_of("mine") + lines};
    auto const history = read_history(in, "-");
    REQUIRE(history.has_value());
    CHECK_THAT(history_text(*history), Catch::EndsWith(lines));
}

}  // namespace brokersim::reports
