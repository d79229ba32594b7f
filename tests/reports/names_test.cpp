// Names against an ordered map: one name has one id, and ids count up in the order of appearance.
#include "reports/history/names.h"

#include "broker_core/base/random.h"

#include <catch2/catch.hpp>

namespace brokersim::reports {

TEST_CASE("names: only the usual spelling of RUN/CLIENT/SEQUENCE is a message", "[reports]") {
    Names names;
    MessageName name{};
    for (const char* const text : {"r/0/0", "r/4294967295/9223372036854775807", "7/7/7"}) {
        INFO(text);
        CHECK(names.message_name(names.value(text), name));
        CHECK(names.value_text(names.value(text)) == text);
        CHECK(names.value(name.run, name.client, name.sequence) == names.value(text));
    }
    for (const char* const text :
         {"", "/", "//", "/0/0", "r/0", "r/0/", "r//0", "r/00/0", "r/0/00", "r/-1/0", "r/0/-1",
          "r/0/+1", "r/0/0/0", "a/r/0/0", "r/0/1x", "r/4294967296/0", "r/0/9223372036854775808",
          "r/0/18446744073709551616"}) {
        INFO(text);
        CHECK_FALSE(names.message_name(names.value(text), name));
        CHECK(names.value_text(names.value(text)) == text);
    }
}

TEST_CASE("names: sequences of every length behind prefixes of every length", "[reports]") {
    Names names;
    for (std::string run = "r"; run.size() < 20; run += '9') {
        for (std::int64_t sequence = 7; sequence < INT64_MAX / 10; sequence = sequence * 10 + 3) {
            std::string const text = run + "/1/" + std::to_string(sequence);
            MessageName name{};
            INFO(text);
            REQUIRE(names.value(text) == names.value(names.run(run), 1, sequence));
            REQUIRE_FALSE(names.message_name(names.value(text + ":"), name));
            REQUIRE_FALSE(
                names.message_name(names.value(run + "/1/0" + std::to_string(sequence)), name));
        }
    }
}

TEST_CASE("names: dense, sparse and negative numbers and texts keep their ids", "[reports]") {
    broker::Random random{1, "names", 0};
    Names names;
    std::map<std::string, std::size_t> values;
    std::map<std::string, std::size_t> processes{{"drain", 0}, {"sim", 1}};
    auto const id_in = [](auto& ids, const std::string& text) {
        return ids.emplace(text, ids.size()).first->second;
    };
    for (int round = 0; round < 20'000; ++round) {
        // The arrays grow over numbers that were too far out when they first came.
        auto const number = static_cast<std::int64_t>(random.below(5'000)) - 100;
        std::string const digits = std::to_string(number);
        std::string const message = "r/" + std::to_string(random.below(3)) + "/" + digits;
        std::string const text = std::string(random.below(20), 'x') + digits;

        REQUIRE(names.value(number) == id_in(values, "number " + digits));
        REQUIRE(names.value(message) == id_in(values, message));
        REQUIRE(names.value(text) == id_in(values, text));
        REQUIRE(names.process(number) == id_in(processes, "number " + digits));
        REQUIRE(names.process(text) == id_in(processes, text));
    }
}

}  // namespace brokersim::reports
