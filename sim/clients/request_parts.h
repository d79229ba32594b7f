// Helpers for the per-partition parts of requests and responses.
//
// Clients and invariants both find a part by topic name and partition index, in whatever order the
// broker lists them.
#pragma once

#include "broker_core/base/random.h"
#include "broker_core/broker/topics.h"
#include "sim/devices/connection.h"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

namespace brokersim {

/// Calls `visit` with the tag of each partition of a request and its place among them, from 0.
template <class Tag, class Visit>
void for_each_part(Tag& tag, Visit visit) {
    visit(tag, std::size_t{0});
    for (std::size_t i = 0; i < tag.further.size(); ++i) {
        visit(tag.further[i], i + 1);
    }
}

/// Extends a request's tag to `count` partitions, and calls `name` to fill in each partition's tag.
template <class Name>
void name_parts(RequestTag& tag, std::size_t count, Name name) {
    if (count > 1) {
        tag.further.assign(count - 1, tag);
    }
    for_each_part(tag, name);
}

/// Finds one partition, by topic name and index, in a decoded request or response. Returns nullptr
/// if it is absent or decoding failed.
template <class Decoded>
[[nodiscard]] auto part_named(const Decoded& message, std::string_view topic, std::int32_t index)
    -> decltype(&message->topics[0].partitions[0]) {
    if (!message) {
        return nullptr;
    }
    for (const auto& of_topic : message->topics) {
        if (of_topic.name != topic) {
            continue;
        }
        for (const auto& part : of_topic.partitions) {
            if (part.index == index) {
                return &part;
            }
        }
    }
    return nullptr;
}

template <class Decoded>
[[nodiscard]] auto part_about(const Decoded& message, const broker::Topics& topics,
                              std::uint32_t partition) {
    const broker::PartitionInfo& info = topics.partition(broker::PartitionId{partition});
    return part_named(message, topics.topics()[info.topic].name, info.index);
}

/// A partition index that does not exist in the topic of `partition`.
[[nodiscard]] inline std::int32_t missing_index(const broker::Topics& topics,
                                                std::uint32_t partition) {
    return static_cast<std::int32_t>(topics.topic_of(broker::PartitionId{partition}).partitions);
}

/// One in 16 multi-partition requests also names a nonexistent partition. Draws the position of
/// that partition, or nothing.
[[nodiscard]] inline std::optional<std::uint32_t> draw_missing(broker::Random& random) {
    constexpr std::uint64_t one_in = 16;
    return random.below(one_in) == 0 ? std::optional{static_cast<std::uint32_t>(random.below(2))}
                                     : std::nullopt;
}

/// Adds the partitions of `tag` to a request, grouped by topic. Calls `add` with each partition's
/// tag and its new entry in the request. A nonexistent partition gets the first partition's tag.
template <class Message, class Add>
void add_parts(Message& message, const RequestTag& tag, const broker::Topics& topics, Add add) {
    std::size_t place = 0;
    auto const add_one = [&](const RequestTag& of, std::int32_t index) {
        std::string_view const name = topics.topic_of(broker::PartitionId{of.partition}).name;
        auto* topic = message.topics.data();
        while (topic != message.topics.end() && topic->name != name) {
            ++topic;
        }
        auto& into = topic != message.topics.end() ? *topic : message.topics.add();
        into.name = name;
        auto& part = into.partitions.add();
        part.index = index;
        add(of, part);
        ++place;
    };
    auto const maybe_add_missing = [&] {
        if (tag.missing_at == place) {
            add_one(tag, missing_index(topics, tag.partition));
        }
    };
    for_each_part(tag, [&](const RequestTag& of, std::size_t) {
        maybe_add_missing();
        add_one(of, topics.partition(broker::PartitionId{of.partition}).index);
    });
    maybe_add_missing();
}

}  // namespace brokersim
