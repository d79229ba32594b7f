// Which part of a campaign this process runs, from the command line or from the environment of a
// job scheduler.
#pragma once

#include <cstdint>
#include <expected>
#include <functional>
#include <optional>
#include <string>

namespace brokersim {

struct Shard {
    std::uint32_t index = 0;  // from 0
    std::uint32_t count = 1;
    std::string rule;  // the option or variable that set it; empty: none did
    /// If a scheduler gave this process an index but it runs the whole campaign anyway: a note that
    /// names the missing option. Otherwise empty.
    std::string note;

    /// Whether the user named the part, and not a scheduler.
    [[nodiscard]] bool is_named() const { return rule.starts_with("--shard"); }
};

/// The sharding options as given on the command line.
struct ShardWords {
    std::string shard;                   // "3/16", counted from 1; overrides everything else
    std::optional<std::uint32_t> index;  // from 0
    std::optional<std::uint32_t> count;
    bool has_seed = false;  // --seed, which all parts must share
};

/// Determines this process's shard. read: returns the value of an environment variable, empty if it
/// is unset. Errors: a message for the user.
std::expected<Shard, std::string> find_shard(const ShardWords& words,
                                             const std::function<std::string(const char*)>& read);

/// Tells Bazel that this program runs only its part, by creating the file that Bazel names. Errors:
/// why it could not.
std::expected<void, std::string> confirm_shard(const Shard& shard,
                                               const std::function<std::string(const char*)>& read);

}  // namespace brokersim
