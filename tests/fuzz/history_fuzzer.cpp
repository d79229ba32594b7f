// Any bytes give a history or an error, as EDN and as JSON. The judge takes every history.
#include "reports/history/history_json.h"
#include "reports/history/unknowns.h"
#include "reports/judge.h"
#include "tests/fuzz/fuzz_target.h"

#include <cstdlib>
#include <sstream>

// NOLINTNEXTLINE(readability-identifier-naming): the name is libFuzzer's.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using namespace brokersim;
    std::istringstream in{std::string{data, data + size}};
    TextInput text{in};
    std::string cut;
    reports::EqualPayloads equal;
    auto history = reports::read_history(text, "fuzzed", cut, &equal);
    if (!history) {
        return 0;
    }
    reports::infer_unknowns(*history);
    auto const judgement = reports::judge(*history);
    if (!judgement && judgement.error().kind == reports::JudgeError::Kind::broken_accounting) {
        std::abort();
    }
    return 0;
}
