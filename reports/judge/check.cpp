// Reads, judges and prints a history, and turns every kind of failure into an exit code.
#include "reports/check.h"

#include "reports/history/history_json.h"
#include "reports/history/unknowns.h"
#include "reports/judge.h"
#include "reports/judge/check_exit.h"
#include "reports/judge/doubt.h"
#include "reports/judge/final_reads.h"

#include <fmt/format.h>

#include <cstdio>
#include <exception>
#include <iostream>
#include <new>

namespace brokersim::reports {

namespace {

constexpr int exit_internal = 70;
constexpr int exit_environment = 75;

std::string equal_text(const EqualPayloads& equal) {
    return equal.messages == 0
               ? std::string{}
               : fmt::format(
                     "equal       {} payloads of {} messages; {} of these have no offset and "
                     "are only counted: which of them it was is not known\n",
                     equal.payloads, equal.messages, equal.counted);
}

/// How much is missing at the end of a truncated recording.
enum class Missing : std::uint8_t { nothing, last_line, any_lines };

/// Why the recording does not support the verdict; empty if it does.
std::string objection(const History& history, const Judgement& judgement, Missing missing) {
    bool const passes = judgement.verdict == Verdict::pass;
    if (passes && missing == Missing::any_lines) {
        return "its compressed data ends early, so whole partitions may be missing; if the rest is "
               "all that was recorded, unpack it first";
    }
    if (passes && missing == Missing::last_line && judgement.sums.drained < judgement.sums.keys) {
        return "that line may be a final read, which would show a loss; remove it if it is none";
    }
    if (history.header.recorder.starts_with("brokersim") ||
        judgement.verdict == Verdict::inconclusive) {
        return "";
    }
    return passes ? why_unproven(history, judgement) : unbounded_drain(history);
}

int check(const std::string& path, TextInput& in, CheckOutput output, std::ostream& out,
          std::ostream& err) {
    std::string const name = path == "-" ? "stdin" : path;
    EqualPayloads equal;
    std::string cut;
    auto history = read_history(in, name, cut, &equal);
    if (!history) {
        err << history.error().text << '\n';
        return exit_cannot_judge;
    }
    if (!cut.empty()) {
        err << cut << "; the rest is judged\n";
    }
    if (std::string const similar = similar_names(history->names); !similar.empty()) {
        err << name << ": " << similar << "; if they are one, write them alike\n";
    }
    infer_unknowns(*history);
    auto judgement = judge_packed(*history);
    if (!judgement) {
        err << name << ": " << judgement.error().text << '\n';
        return judgement.error().kind == JudgeError::Kind::malformed ? exit_cannot_judge
                                                                     : exit_internal;
    }
    Missing const missing = in.is_cut()   ? Missing::any_lines
                            : cut.empty() ? Missing::nothing
                                          : Missing::last_line;
    if (std::string const why = objection(*history, *judgement, missing); !why.empty()) {
        err << name << ": " << why << '\n';
        if (judgement->verdict == Verdict::fail) {
            return exit_cannot_judge;
        }
        judgement->verdict = Verdict::inconclusive;
    }
    if (output == CheckOutput::json) {
        write_json(out, *judgement);
        out << '\n';
    } else {
        out << report_text(*judgement, assess_trust(*history, *judgement)) << equal_text(equal)
            << doubt_text(*history, *judgement);
    }
    out.flush();
    err << closing_block(*judgement, path, history->ops().size(), final_read_gap(*history).text);
    return exit_code(judgement->verdict);
}

}  // namespace

int exit_code(Verdict verdict) {
    switch (verdict) {
        case Verdict::pass:
            return 0;
        case Verdict::fail:
            return 1;
        case Verdict::inconclusive:
            break;
    }
    return 6;
}

int exit_code_of(const std::string& path, const std::function<int()>& check) noexcept {
    try {
        return check();
    } catch (const std::bad_alloc&) {
        std::fputs("brokersim: out of memory\n", stderr);
        return exit_environment;
    } catch (const std::exception& error) {
        std::cerr.clear();
        std::cerr << path << ": " << error.what() << '\n';
        return exit_internal;
    }
}

int run_check(const std::string& path, std::istream& in, CheckOutput output, std::ostream& out,
              std::ostream& err) noexcept {
    return exit_code_of(path, [&] {
        TextInput text = path == "-" ? TextInput{in} : TextInput{path};
        return check(path, text, output, out, err);
    });
}

int run_check(const std::string& path, CheckOutput output, std::ostream& out,
              std::ostream& err) noexcept {
    return run_check(path, std::cin, output, out, err);
}

}  // namespace brokersim::reports
