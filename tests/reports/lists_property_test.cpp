// `check --csv` in every pair of formats, with payloads that look like columns, answers and quotes:
// one loss or copy never passes, and a sound log never fails.
#include "list_writers.h"
#include "reports/import/check_lists.h"

#include <catch2/catch.hpp>

#include <cstdlib>
#include <random>

namespace brokersim::reports::lists {
namespace {

enum class Planted : std::uint8_t { nothing, loss, copy };

class ListDice {
public:
    explicit ListDice(std::uint64_t seed) : engine_{seed} {}

    std::size_t below(std::size_t bound) { return engine_() % bound; }

    /// A payload that no other number gives. Those of one style are all alike, which misleads a
    /// reader more than a mixture does.
    std::string payload(std::size_t style, std::size_t number, bool may_break) {
        std::string_view const status = below(2) == 0 ? "failed" : "ok";
        switch (style) {
            case 0:
                return fmt::format(
                    R"({{"id": "o{}", "status": "{}", "partition": {}, "offset": {}}})", number,
                    status, below(2), below(2) == 0 ? "null" : std::to_string(number));
            case 1:
                return fmt::format("{},{},{}", number, below(3), status);
            case 2:
                return fmt::format("id={} partition={} offset={} status={}", number, below(2),
                                   below(9), status);
            case 3:
                return fmt::format("\"u{}\"{}", number, below(2) == 0 ? " paid" : "");
            case 4:
                return fmt::format("b3Jk{}eA==", number);
            case 5:
                return fmt::format("{} {} {}", below(2), number, status);
            case 6:
                return std::to_string(number);
            default:
                return fmt::format("{}<{}>{}", noise(may_break), number, noise(may_break));
        }
    }
    static constexpr std::size_t styles = 10;

private:
    std::string noise(bool may_break) {
        constexpr std::array parts{"\"", "'",    "=",      ",",       ";",  "|",        " ", "\t",
                                   "\\", "0",    "17",     "-1",      "ok", "error",    "{", "}",
                                   "[",  "\"\"", "value=", "timeout", "ü",  "Offset:3", "\n"};
        std::string text;
        for (std::size_t left = below(5); left > 0; --left) {
            text += parts.at(below(parts.size() - (may_break ? 0 : 1)));
        }
        return text;
    }

    std::mt19937_64 engine_;
};

struct WrittenRun {
    std::vector<Written> sent;
    std::vector<Written> log;
};

WrittenRun draw_run(ListDice& dice, const ListWriter& first, const ListWriter& second,
                    Planted planted) {
    std::size_t const style = dice.below(ListDice::styles);
    std::vector<std::int64_t> ends(1 + dice.below(3), dice.below(2) == 0 ? 0 : 700);
    WrittenRun run;
    std::vector<std::size_t> acked;  // places in the log
    for (std::size_t number = 0, count = 5 + dice.below(30); number < count; ++number) {
        std::size_t const partition = dice.below(ends.size());
        Written const record{
            dice.payload(style, number, first.takes_line_ends() && second.takes_line_ends()),
            static_cast<std::int64_t>(partition), ends[partition]};
        bool const times_out = first.has_answers() && number > 1 && dice.below(10) == 0;
        run.sent.push_back({record.value, record.partition, times_out ? -1 : record.offset});
        acked.insert(acked.end(), times_out ? 0 : 1, run.log.size());
        if (!times_out || dice.below(2) == 0) {
            run.log.push_back(record);
            ++ends[partition];
        }
    }
    auto const victim =
        run.log.begin() + static_cast<std::ptrdiff_t>(acked[dice.below(acked.size())]);
    if (planted == Planted::loss) {
        run.log.erase(victim);
    } else if (planted == Planted::copy) {
        run.log.push_back(
            {victim->value, victim->partition, ends[static_cast<std::size_t>(victim->partition)]});
    }
    return run;
}

ListArgument named_as(const ListWriter& writer) {
    return {"", parse_format(writer.format).value(), parse_columns(writer.columns).value()};
}

/// Calls `test` for each pair of formats, each planted fault and some seeds.
template <class Test>
void for_each_run(Test test) {
    const char* const asked = std::getenv("BROKERSIM_LIST_SEEDS");
    std::uint64_t seed = 0;
    for (int round = asked == nullptr ? 2 : std::stoi(asked); round > 0; --round) {
        for (const ListWriter& first : sent_writers) {
            for (const ListWriter& second : received_writers) {
                for (Planted const planted : {Planted::nothing, Planted::loss, Planted::copy}) {
                    ListDice dice{++seed};
                    WrittenRun const run = draw_run(dice, first, second, planted);
                    std::string const sent = first.write(run.sent);
                    std::string const received = second.write(run.log);
                    INFO("seed " << seed << ", " << first.format << " and " << second.format << "\n"
                                 << sent << "\n"
                                 << received);
                    test(first, second, planted, sent, received);
                }
            }
        }
    }
}

std::string result_of(const std::expected<ListVerdict, Question>& outcome) {
    return outcome ? std::string{verdict_name(outcome->judgement.verdict)} : outcome.error().text;
}

}  // namespace

TEST_CASE("lists: named formats give the exact verdict, whatever the payloads are", "[check]") {
    for_each_run([](const ListWriter& first, const ListWriter& second, Planted planted,
                    const std::string& sent, const std::string& received) {
        Assumptions const known{.is_complete = true, .is_idempotent = true, .is_as_written = true};
        auto const outcome =
            check_texts({named_as(first), named_as(second), known}, sent, received);

        // Without offsets, a copy may be a second delivery.
        bool const shows_copies = second.row.find("{o}") != second.row.npos;
        CHECK(result_of(outcome) == (planted == Planted::nothing                ? "PASS"
                                     : planted == Planted::loss || shows_copies ? "FAIL"
                                                                                : "INCONCLUSIVE"));
        if (outcome) {
            CHECK(outcome->judgement.sums.lost == (planted == Planted::loss ? 1 : 0));
            CHECK(outcome->judgement.sums.phantom == 0);
        }
    });
}

TEST_CASE("lists: without named formats no loss or copy passes, and no sound log fails",
          "[check]") {
    std::size_t runs = 0;
    std::size_t questions = 0;
    for_each_run([&](const ListWriter& first, const ListWriter& second, Planted planted,
                     const std::string& sent, const std::string& received) {
        for (bool const is_told : {false, true}) {
            auto const outcome = check_texts(
                {{}, {}, {.is_complete = is_told, .is_idempotent = is_told}}, sent, received);
            bool const is_plain = first.describes_itself && second.describes_itself;

            CHECK(result_of(outcome) != (planted == Planted::nothing ? "FAIL" : "PASS"));
            runs += is_plain ? 1 : 0;
            questions += is_plain && !outcome ? 1U : 0U;
        }
    });
    // A `check` that always asks would never be wrong either.
    CHECK(questions * 5 < runs);
}

TEST_CASE("lists: damaged lists get a verdict or a question", "[check]") {
    ListDice dice{1};
    for_each_run([&](const ListWriter& /*first*/, const ListWriter& /*second*/, Planted /*planted*/,
                     const std::string& sent, const std::string& received) {
        constexpr std::string_view marks = "\"',\n\t |{}[]()=:\\-0";
        std::array lists{sent.substr(0, dice.below(200)), received.substr(0, dice.below(200))};
        for (std::string& list : lists) {
            list.insert(dice.below(list.size() + 1), dice.below(3),
                        marks[dice.below(marks.size())]);
        }

        CHECK_NOTHROW(check_texts({}, lists[0], lists[1]));
    });
    CHECK(!check_texts({}, R"({,"value":"a"})", "b"));
}

}  // namespace brokersim::reports::lists
