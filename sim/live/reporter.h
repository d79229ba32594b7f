// Reporter: the link of a member's process to its run.
#pragma once

#include "sim/live/kafka.h"
#include "sim/live/member_link.h"
#include "sim/process/exit_code.h"

#include <algorithm>
#include <map>
#include <unistd.h>

namespace brokersim {

using Positions = std::map<std::uint32_t, std::int64_t>;  // the next offset, by partition id

/// Translates between partition ids and librdkafka's lists, and reports to the run.
class Reporter {
public:
    explicit Reporter(const MemberSettings& settings) : settings_{settings} {
        for (const auto& [topic, partitions] : settings.topics) {
            for (std::uint32_t index = 0; index < partitions; ++index) {
                names_.emplace_back(topic, static_cast<std::int32_t>(index));
            }
        }
    }

    using Name = std::pair<std::string, std::int32_t>;
    [[nodiscard]] const std::vector<Name>& names() const { return names_; }
    [[nodiscard]] std::optional<std::uint32_t> id_of(const char* topic, std::int32_t index) const {
        auto const found = std::ranges::find(names_, Name{topic, index});
        if (found == names_.end()) {
            return std::nullopt;
        }
        return static_cast<std::uint32_t>(found - names_.begin());
    }
    [[nodiscard]] KafkaList list_of(const Positions& positions) const {
        KafkaList list{rd_kafka_topic_partition_list_new(0)};
        for (const auto& [partition, offset] : positions) {
            const auto& [topic, index] = names_[partition];
            rd_kafka_topic_partition_list_add(list.get(), topic.c_str(), index)->offset = offset;
        }
        return list;
    }
    /// Every offset that librdkafka has no value for becomes -1.
    [[nodiscard]] Positions positions_of(const rd_kafka_topic_partition_list_t& list) const {
        Positions positions;
        for (const rd_kafka_topic_partition_t& one : listed(list.elems, list.cnt)) {
            if (std::optional<std::uint32_t> const id = id_of(one.topic, one.partition)) {
                positions[*id] = std::max<std::int64_t>(one.offset, -1);
            }
        }
        return positions;
    }

    /// Ends the process if the run cannot be told: nothing unrecorded may happen.
    void tell(MemberReport report) const {
        report.instance = settings_.instance;
        report.text = settings_.access.without_secrets(std::move(report.text));
        if (!send_message(STDOUT_FILENO, encode_message(report))) {
            ::_exit(static_cast<int>(ExitCode::environment));
        }
    }
    void tell(MemberReport report, const Positions& positions) const {
        for (const auto& [partition, offset] : positions) {
            report.entries.push_back({partition, offset});
        }
        tell(std::move(report));
    }
    /// Ends the process after an error from which its client cannot recover.
    [[noreturn]] void give_up(std::string why) const {
        tell({.kind = MemberReport::Kind::troubled, .text = std::move(why)});
        ::_exit(1);
    }

private:
    const MemberSettings& settings_;
    std::vector<Name> names_;  // by partition id
};

}  // namespace brokersim
