// The judge against a second implementation and against legal runs; HISTORIES=N in the environment
// asks for more of them than the suite has time for.
#include "history_generator.h"
#include "reference_judge.h"
#include "reports/check.h"
#include "reports/history/history_json.h"
#include "reports/judge.h"

#include <catch2/catch.hpp>
#include <nlohmann/json.hpp>
#include <rapidcheck.h>

#include <algorithm>
#include <cstdlib>
#include <sstream>

namespace brokersim::tests {

namespace {

std::string judge_text(const std::string& text) {
    std::istringstream in{text};
    auto const history = reports::read_history(in, "generated");
    if (!history) {
        return history.error().text.find("sent twice") != std::string::npos ? "malformed"
                                                                            : history.error().text;
    }
    auto judgement = reports::judge(*history);
    if (judgement) {  // the reference knows no groups
        std::erase_if(judgement->notes, [](const reports::Finding& note) {
            return note.code == reports::Code::subscriber_gap;
        });
    }
    return judgement ? reports::to_json(*judgement)
           : judgement.error().kind == reports::JudgeError::Kind::malformed
               ? "malformed"
               : judgement.error().text;
}

/// Runs `compare(seed)` for n seeds; the base seed comes from rapidcheck, and so from RC_PARAMS.
void for_seeds(std::uint64_t usual, std::function<void(std::uint64_t)> const& compare) {
    const char* wish = std::getenv("HISTORIES");
    std::uint64_t const count = wish == nullptr ? usual : std::strtoull(wish, nullptr, 10);
    REQUIRE(rc::check([&](std::uint32_t base) {
        for (std::uint64_t i = 0; i < count / 100; ++i) {
            compare((std::uint64_t{base} << 32U) + i);
        }
    }));
}

/// Removes what the reference does not know: the findings about groups, and what follows from them.
void forget_groups(std::string& found, std::string& expected) {
    auto judged = nlohmann::json::parse(found, nullptr, false);
    auto referred = nlohmann::json::parse(expected, nullptr, false);
    if (!judged.is_object() || !referred.is_object() || judged.erase("groups") == 0) {
        return;
    }
    auto const erase = [](nlohmann::json& list, reports::Code first, reports::Code last) {
        return std::erase_if(list.get_ref<nlohmann::json::array_t&>(), [&](const auto& finding) {
            reports::Code const code =
                *std::ranges::find(reports::all_codes, finding["code"].template get<std::string>(),
                                   reports::code_name);
            return code >= first && code <= last;
        });
    };
    erase(judged["notes"], reports::Code::group_skip, reports::Code::subscriber_gap);
    if (erase(judged["anomalies"], reports::Code::group_skip, reports::Code::zombie_commit) > 0) {
        erase(referred["notes"], reports::Code::vacuous, reports::Code::vacuous);
        referred["verdict"] = "FAIL";
    }
    found = judged.dump();
    expected = referred.dump();
}

void agree(const std::string& history) {
    std::string expected = reference_judge(history);
    std::string found = judge_text(history);
    forget_groups(found, expected);
    if (expected != found) {
        RC_LOG() << history << "reference " << expected << "\njudge     " << found << "\n";
        RC_FAIL("the judges differ");
    }
}

}  // namespace

TEST_CASE("judge: agrees with the reference on random histories", "[judge][property]") {
    for_seeds(4000, [](std::uint64_t seed) { agree(wild_history(seed)); });
}

TEST_CASE("judge: agrees with the reference on mutated legal histories", "[judge][property]") {
    for_seeds(3000, [](std::uint64_t seed) {
        agree(mutated(legal_history(seed), seed, 1 + static_cast<int>(seed % 4)));
    });
}

TEST_CASE("judge: finds nothing wrong with legal histories", "[judge][property]") {
    for_seeds(10000, [](std::uint64_t seed) {
        std::string const history = legal_history(seed);
        std::string const found = judge_text(history);
        if (found.find(R"("anomalies":[],)") == std::string::npos) {
            RC_LOG() << history << found << "\n";
            RC_FAIL("an anomaly in a legal history");
        }
    });
}

TEST_CASE("judge: agrees with the reference on random transactions", "[judge][property]") {
    for_seeds(2000, [](std::uint64_t seed) { agree(wild_transactions(seed)); });
    for_seeds(500, [](std::uint64_t seed) { agree(entangled_transactions(seed)); });
}

TEST_CASE("judge: agrees with the reference on broken transactions", "[judge][property]") {
    for_seeds(300, [](std::uint64_t seed) {
        auto const bug = static_cast<TransactionBug>((seed + (seed >> 32U)) % 8);
        agree(mutated(transactional_history(seed, bug), seed, static_cast<int>(seed % 3)));
    });
}

TEST_CASE("judge: finds nothing wrong with legal transactions", "[judge][property]") {
    for_seeds(2000, [](std::uint64_t seed) {
        std::string const history = transactional_history(seed);
        std::string const found = judge_text(history);
        if (!found.contains(R"("anomalies":[],)")) {
            RC_LOG() << history << found << "\n";
            RC_FAIL("an anomaly in a legal history");
        }
    });
}

TEST_CASE("judge: each bug of transactions gets its code", "[judge]") {
    using enum TransactionBug;
    auto const [bug, code] =
        GENERATE(table<TransactionBug, std::string>({{shows_aborted, "ABORTED_READ"},
                                                     {shows_open, "UNCOMMITTED_READ"},
                                                     {loses_committed, "LOST_ACKED"},
                                                     {tears, "TORN_TRANSACTION"},
                                                     {never_fences, "FENCED_COMMIT"},
                                                     {keeps_aborted_offsets, "INPUT_SKIPPED"},
                                                     {keeps_aborted_offsets, "PHANTOM_OFFSET"},
                                                     {drops_offsets, "INPUT_REPEATED"},
                                                     {drops_offsets, "COMMIT_LOST"}}));
    int found = 0;
    for (std::uint64_t seed = 0; seed < 1000 && found < 5; ++seed) {
        found += judge_text(transactional_history(seed, bug)).contains(code) ? 1 : 0;
    }
    INFO(code);
    CHECK(found == 5);
}

TEST_CASE("history: writing and reading back preserves ops and bytes", "[history][property]") {
    for_seeds(1000, [](std::uint64_t seed) {
        std::istringstream in{seed % 2 == 0 ? wild_history(seed) : wild_transactions(seed)};
        auto const history = reports::read_history(in, "wild");
        if (!history) {
            return;
        }
        std::string const once = reports::history_text(*history);
        std::istringstream again{once};
        auto const second = reports::read_history(again, "once");
        RC_ASSERT(second.has_value());
        RC_ASSERT(reports::history_text(*second) == once);
        RC_ASSERT(reports::to_json(*reports::judge(*history)) ==
                  reports::to_json(*reports::judge(*second)));
    });
}

TEST_CASE("judge: a packed judgement gives the same reports", "[judge][property]") {
    for_seeds(1000, [](std::uint64_t seed) {
        std::istringstream in{wild_history(seed)};
        auto const history = reports::read_history(in, "wild");
        if (!history) {
            return;
        }
        reports::Judgement const listed = reports::judge(*history).value();
        reports::Judgement const packed = reports::judge_packed(*history).value();
        reports::Trust const trust = reports::assess_trust(*history, listed);
        RC_ASSERT(listed.packed == nullptr);
        RC_ASSERT(std::is_sorted(listed.anomalies.begin(), listed.anomalies.end()));
        RC_ASSERT(reports::to_json(packed) == reports::to_json(listed));
        RC_ASSERT(reports::report_text(packed, trust) == reports::report_text(listed, trust));
        RC_ASSERT(reports::closing_block(packed, "wild", 0) ==
                  reports::closing_block(listed, "wild", 0));
    });
}

TEST_CASE("judge: ids do not matter", "[judge][property]") {
    for_seeds(1000, [](std::uint64_t seed) {
        std::string const text = wild_history(seed);
        std::istringstream in{text};
        auto const history = reports::read_history(in, "wild");
        if (!history) {
            return;
        }
        // The same lines behind a line that interns the names in another order.
        auto const newline = text.find('\n');
        std::string shuffled = text.substr(0, newline + 1);
        shuffled += R"({"process":9,"type":"invoke","f":"assign","keys":["b","a"]})";
        shuffled += "\n" + text.substr(newline + 1);
        std::istringstream other{shuffled};
        auto const permuted = reports::read_history(other, "permuted");
        RC_ASSERT(permuted.has_value());
        auto const left = reports::judge(*history);
        auto const right = reports::judge(*permuted);
        RC_ASSERT(left->anomalies == right->anomalies);
        RC_ASSERT(left->notes == right->notes);
    });
}

TEST_CASE("history: bytes of any kind never crash the reader", "[history][property]") {
    REQUIRE(rc::check([](const std::string& noise, std::uint64_t seed, std::uint16_t place) {
        std::istringstream first{noise};
        (void)reports::read_history(first, "noise");

        std::string text = legal_history(seed);
        text.replace(place % text.size(), noise.size(), noise);
        std::istringstream second{text};
        auto const history = reports::read_history(second, "noise");
        if (history) {
            (void)reports::judge(*history);
        }
    }));
}

}  // namespace brokersim::tests
