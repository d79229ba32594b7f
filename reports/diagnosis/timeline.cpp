// Names and texts of a timeline.
#include "reports/diagnosis/timeline.h"

#include <fmt/core.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <utility>

namespace brokersim::reports {
namespace {

bool read_number(std::string_view text, std::uint32_t& number) {
    auto const [at, error] = std::from_chars(text.data(), text.data() + text.size(), number);
    return error == std::errc{} && at == text.data() + text.size() && !text.empty();
}

using Identity = std::pair<std::uint32_t, std::uint32_t>;  // producer, sequence

/// Parses "PRODUCER/SEQUENCE" or "RUN/PRODUCER/SEQUENCE"; nullopt if it is malformed or names
/// another run.
std::optional<Identity> identity_of(std::string_view name, std::string_view run) {
    std::size_t const last = name.rfind('/');
    if (last == std::string_view::npos) {
        return std::nullopt;
    }
    std::string_view before = name.substr(0, last);
    if (std::size_t const slash = before.rfind('/'); slash != std::string_view::npos) {
        if (before.substr(0, slash) != run) {
            return std::nullopt;
        }
        before = before.substr(slash + 1);
    }
    Identity identity;
    if (!read_number(before, identity.first) ||
        !read_number(name.substr(last + 1), identity.second)) {
        return std::nullopt;
    }
    return identity;
}

}  // namespace

std::string_view name_of(Step step) {
    constexpr std::array<std::string_view, step_count> names = {
        "sent",      "received", "admitted", "appended",  "written", "synced",
        "committed", "ack sent", "acked",    "truncated", "lost"};
    return names[static_cast<std::size_t>(step)];
}

std::string_view name_of(Cargo cargo) {
    constexpr std::array<std::string_view, cargo_count> names = {
        "produce request",   "produce response", "append",           "append reply",
        "heartbeat",         "heartbeat reply",  "vote request",     "vote",
        "snapshot",          "message",          "pre-vote request", "pre-vote",
        "order to campaign", "snapshot reply"};
    return names[static_cast<std::size_t>(cargo)];
}

std::optional<std::uint32_t> Timeline::find(std::uint32_t producer, std::uint32_t sequence) const {
    auto const at =
        std::find_if(messages.begin(), messages.end(), [&](const TracedMessage& message) {
            return message.producer == producer && message.sequence == sequence;
        });
    if (at == messages.end()) {
        return std::nullopt;
    }
    return static_cast<std::uint32_t>(at - messages.begin());
}

std::optional<std::uint32_t> Timeline::find(std::string_view name) const {
    std::optional<Identity> const identity = identity_of(name, run);
    return identity ? find(identity->first, identity->second) : std::nullopt;
}

MessageIndex::MessageIndex(const Timeline& timeline) : run_{timeline.run} {
    messages_.reserve(timeline.messages.size());
    for (const TracedMessage& message : timeline.messages) {
        messages_.emplace_back(Identity{message.producer, message.sequence}, messages_.size());
    }
    std::ranges::sort(messages_);
}

std::optional<std::uint32_t> MessageIndex::find(std::string_view name) const {
    std::optional<Identity> const identity = identity_of(name, run_);
    if (!identity) {
        return std::nullopt;
    }
    auto const at = std::ranges::lower_bound(messages_, std::pair{*identity, 0U});
    return at != messages_.end() && at->first == *identity ? std::optional{at->second}
                                                           : std::nullopt;
}

std::string Timeline::message_text(std::uint32_t message) const {
    const TracedMessage& one = messages[message];
    return fmt::format("{} #{} of producer-{}", partitions[one.partition].label, one.sequence,
                       one.producer);
}

std::string Timeline::message_id(std::uint32_t message) const {
    return fmt::format("{}/{}", messages[message].producer, messages[message].sequence);
}

std::string seconds_text(std::int64_t nanoseconds) {
    return fmt::format("{}.{:06} s", nanoseconds / 1'000'000'000, nanoseconds / 1'000 % 1'000'000);
}

}  // namespace brokersim::reports
