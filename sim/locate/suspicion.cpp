// Computes the surprisal of each block, and aggregates blocks into functions.
#include "sim/locate/suspicion.h"

#include <algorithm>
#include <cmath>
#include <map>
#include <utility>

namespace brokersim {
namespace {

// Window lengths in steps before the failure. A bug shows at once or some steps later; the short
// windows favour the code that ran last.
constexpr std::size_t windows[] = {1, 2, 3, 4, 6, 8, 12, 16, StepRecorder::steps_kept};

/// A function's score is the mean of this many of its highest-scoring lines, so that one rare
/// branch does not decide.
constexpr std::size_t lines_of_function = 3;

}  // namespace

void Suspicion::add(const std::deque<CoveredStep>& steps, const UsualCode& usual) {
    ++failures_;
    // By block: how many steps before the failure it last ran.
    std::map<Block, std::size_t> newest;
    for (std::size_t age = 0; age < steps.size(); ++age) {
        for (Block const block : steps[age].blocks) {
            newest.emplace(block, age);
        }
    }
    for (const auto& [block, age] : newest) {
        double absent = 1;  // the baseline probability that no step in the window runs the block
        double bits = 0;
        std::size_t from = 0;
        for (std::size_t const window : windows) {
            for (; from < std::min(window, steps.size()); ++from) {
                absent *= 1 - usual.share(steps[from].kind, block);
            }
            bits += age < window ? -std::log2(std::max(1 - absent, 1e-9)) : 0;
        }
        if (block >= sums_.size()) {
            sums_.resize(block + 1);
        }
        sums_[block] += bits / static_cast<double>(std::size(windows));
    }
}

std::vector<double> Suspicion::of_blocks() const {
    std::vector<double> bits = sums_;
    for (double& each : bits) {
        each /= static_cast<double>(std::max<std::uint64_t>(failures_, 1));
    }
    return bits;
}

std::vector<SuspectFunction> rank_functions(const std::vector<double>& bits,
                                            const std::vector<CodePlace>& places) {
    std::map<std::pair<std::string, std::string>, std::map<std::uint32_t, double>> functions;
    for (std::size_t block = 0; block < std::min(bits.size(), places.size()); ++block) {
        const CodePlace& place = places[block];
        if (!place.function.empty() && bits[block] > 0) {
            double& line = functions[{place.file, place.function}][place.line];
            line = std::max(line, bits[block]);
        }
    }
    std::vector<SuspectFunction> ranked;
    for (const auto& [name, lines] : functions) {
        std::vector<std::pair<double, std::uint32_t>> best;
        best.reserve(lines.size());
        for (const auto& [line, of_line] : lines) {
            best.emplace_back(of_line, line);
        }
        // Among lines with equal scores prefer the first, since the last is often a closing brace.
        std::sort(best.begin(), best.end(), [](const auto& a, const auto& b) {
            return a.first != b.first ? a.first > b.first : a.second < b.second;
        });
        double sum = 0;
        for (std::size_t i = 0; i < std::min(best.size(), lines_of_function); ++i) {
            sum += best[i].first;
        }
        ranked.push_back({CodePlace{name.second, name.first, best.front().second},
                          sum / static_cast<double>(lines_of_function)});
    }
    std::stable_sort(ranked.begin(), ranked.end(),
                     [](const auto& a, const auto& b) { return a.bits > b.bits; });
    return ranked;
}

}  // namespace brokersim
