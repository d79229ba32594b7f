// A table of the variables that each job scheduler sets.
#include "sim/campaign/shard.h"

#include "files/write_file.h"

#include <fmt/core.h>

#include <charconv>

namespace brokersim {
namespace {

constexpr std::uint32_t shards_max = 100'000;
constexpr const char* bazel_index = "TEST_SHARD_INDEX";

using Read = std::function<std::string(const char*)>;

/// The environment variables in which one job scheduler numbers its tasks; nullptr: it sets no such
/// variable.
struct Numbering {
    const char* index;
    std::uint32_t first;  // value of the first index, if `first_in` is unset
    const char* count;    // nullptr: it follows from `last`
    /// The variable that holds the first index, if the scheduler lets job arrays begin anywhere.
    const char* first_in;
    const char* last;
    const char* step;
    /// If true, a task without --seed runs the whole campaign unsharded. If false, a task without
    /// --seed is a usage error.
    bool only_with_seed;
};

constexpr Numbering numberings[] = {
    // Slurm
    {"SLURM_ARRAY_TASK_ID", 0, "SLURM_ARRAY_TASK_COUNT", "SLURM_ARRAY_TASK_MIN",
     "SLURM_ARRAY_TASK_MAX", "SLURM_ARRAY_TASK_STEP", false},
    // Kubernetes, Indexed Job
    {"JOB_COMPLETION_INDEX", 0, nullptr, nullptr, nullptr, nullptr, false},
    // GitLab
    {"CI_NODE_INDEX", 1, "CI_NODE_TOTAL", nullptr, nullptr, nullptr, false},
    // CircleCI
    {"CIRCLE_NODE_INDEX", 0, "CIRCLE_NODE_TOTAL", nullptr, nullptr, nullptr, false},
    // Buildkite
    {"BUILDKITE_PARALLEL_JOB", 0, "BUILDKITE_PARALLEL_JOB_COUNT", nullptr, nullptr, nullptr, false},
    // Bazel
    {bazel_index, 0, "TEST_TOTAL_SHARDS", nullptr, nullptr, nullptr, false},
    // Grid Engine
    {"SGE_TASK_ID", 1, nullptr, "SGE_TASK_FIRST", "SGE_TASK_LAST", "SGE_TASK_STEPSIZE", false},
    // PBS
    {"PBS_ARRAY_INDEX", 0, nullptr, nullptr, nullptr, nullptr, false},
    // LSF, where index 0 means that the job is not an array
    {"LSB_JOBINDEX", 1, nullptr, nullptr, "LSB_JOBINDEX_END", "LSB_JOBINDEX_STEP", true},
    // AWS Batch
    {"AWS_BATCH_JOB_ARRAY_INDEX", 0, "AWS_BATCH_JOB_ARRAY_SIZE", nullptr, nullptr, nullptr, true},
    // Cloud Run
    {"CLOUD_RUN_TASK_INDEX", 0, "CLOUD_RUN_TASK_COUNT", nullptr, nullptr, nullptr, false},
    // Nomad
    {"NOMAD_ALLOC_INDEX", 0, nullptr, nullptr, nullptr, nullptr, false},
    // GNU parallel
    {"PARALLEL_SEQ", 1, nullptr, nullptr, nullptr, nullptr, false},
};

std::optional<std::uint32_t> number_of(const std::string& text) {
    std::uint32_t number = 0;
    const char* const end = text.data() + text.size();
    auto const [at, error] = std::from_chars(text.data(), end, number);
    return error != std::errc{} || at != end ? std::nullopt : std::optional{number};
}

std::optional<std::uint32_t> number_in(const char* variable, const Read& read) {
    return variable == nullptr ? std::nullopt : number_of(read(variable));
}

std::expected<Shard, std::string> checked(const Shard& shard) {
    if (shard.index >= shard.count || shard.count > shards_max) {
        return std::unexpected(fmt::format("{} sets part {} of {}, counted from 0", shard.rule,
                                           shard.index, shard.count));
    }
    return shard;
}

/// An unsharded campaign, with a note that names the option that sharding would need.
Shard whole(const Numbering& one, std::uint32_t index, std::string_view missing) {
    Shard shard;
    shard.note =
        fmt::format("{} is {}, but this is the whole campaign, not a part of it: {} is missing",
                    one.index, index, missing);
    return shard;
}

/// The shard that this scheduler's variables assign; nothing if they are not set.
std::optional<std::expected<Shard, std::string>> numbered_by(const Numbering& one,
                                                             const ShardWords& words,
                                                             const Read& read) {
    auto const index = number_in(one.index, read);
    std::uint32_t const first = number_in(one.first_in, read).value_or(one.first);
    std::uint32_t const step = number_in(one.step, read).value_or(1);
    if (!index || *index < first || step == 0) {
        return std::nullopt;
    }
    auto const last = number_in(one.last, read);
    std::optional<std::uint32_t> const spanned =
        last && *last >= first ? std::optional{(*last - first) / step + 1} : std::nullopt;
    auto const told = one.count == nullptr ? spanned : number_in(one.count, read);
    bool const has_gaps = told && spanned && *told != *spanned;
    bool const other_count =
        one.first_in != nullptr && told && words.count.value_or(*told) != *told;
    if (has_gaps || other_count) {
        return std::unexpected(fmt::format(
            "{} is {}, one of {} tasks{}: which part that is cannot be known; name it with --shard "
            "I/N",
            one.index, *index, *told,
            has_gaps ? fmt::format(" from {} to {}", first, *last)
                     : fmt::format(", and --shard-count is {}", *words.count)));
    }
    auto const count = words.count ? words.count : told;
    if (!count) {
        return whole(one, *index, "--shard-count");
    }
    if (one.only_with_seed && !words.count && !words.has_seed && *count > 1) {
        return whole(one, *index, "--seed, the same for all parts,");
    }
    // The scheduler reruns one task of a larger job array, whose size is therefore unknown.
    if (*count == 1 && *index > 1) {
        return whole(one, *index, "--shard I/N");
    }
    return checked(Shard{(*index - first) / step, *count, one.index, ""});
}

}  // namespace

std::expected<Shard, std::string> find_shard(const ShardWords& words, const Read& read) {
    if (!words.shard.empty()) {
        std::size_t const slash = words.shard.find('/');
        auto const index = number_of(words.shard.substr(0, slash));
        auto const count =
            slash == std::string::npos ? std::nullopt : number_of(words.shard.substr(slash + 1));
        std::uint32_t const first_is_one = index.value_or(0);
        std::uint32_t const shards = count.value_or(0);
        if (first_is_one == 0 || first_is_one > shards || shards > shards_max) {
            return std::unexpected(
                fmt::format("\"{}\" is not I/N with 1 <= I <= N, as 3/16", words.shard));
        }
        return Shard{first_is_one - 1, shards, "--shard", ""};
    }
    if (words.index) {
        return words.count ? checked(Shard{*words.index, *words.count, "--shard-index", ""})
                           : std::unexpected(std::string{"--shard-index needs --shard-count"});
    }
    if (words.count == std::uint32_t{1}) {
        return Shard{0, 1, "--shard-count", ""};
    }
    for (const Numbering& one : numberings) {
        if (auto const shard = numbered_by(one, words, read)) {
            return *shard;
        }
    }
    if (words.count) {
        return std::unexpected(
            std::string{"--shard-count needs --shard-index: no known job scheduler sets the part"});
    }
    return Shard{};
}

std::expected<void, std::string> confirm_shard(const Shard& shard, const Read& read) {
    std::string const path = shard.rule == bazel_index ? read("TEST_SHARD_STATUS_FILE") : "";
    return path.empty() ? std::expected<void, std::string>{} : write_file(path, "");
}

}  // namespace brokersim
