// Names the groups of a live run, and follows their coordinators.
#include "sim/live/live_groups.h"

#include "sim/live/live_error.h"

#include <fmt/core.h>

#include <algorithm>

namespace brokersim {

LiveGroups::LiveGroups(const Setting& setting, const LiveStage& stage)
    : setting_{setting}, brokers_{stage.listed}, coordinators_(setting.config.groups.size()) {
    for (std::size_t i = 0; i < stage.ports.size(); ++i) {
        brokers_.push_back({stage.ids[i], "127.0.0.1", stage.ports[i]});
    }
    for (const GroupConfig& group : setting.config.groups) {
        names_.push_back(
            stage.is_own ? group.name
                         : fmt::format("brokersim-{:016x}-{}", setting.config.run_id, group.name));
    }
}

std::optional<std::uint32_t> LiveGroups::uncoordinated() const {
    for (std::uint32_t group = 0; group < coordinators_.size(); ++group) {
        if (!coordinators_[group]) {
            return group;
        }
    }
    return std::nullopt;
}

void LiveGroups::begin_watching() {
    if (!names_.empty()) {
        watch_.emplace(brokers_, names_);
    }
}

void LiveGroups::look() {
    if (!watch_) {
        return;
    }
    std::vector<FoundCoordinator> const found = watch_->coordinators();
    for (std::uint32_t group = 0; group < found.size(); ++group) {
        if (!found[group].refusal.empty() && !coordinators_[group]) {
            throw LiveError{ExitCode::environment,
                            fmt::format("the cluster refuses the group {}: {}", names_[group],
                                        found[group].refusal)};
        }
        auto const broker =
            std::ranges::find(brokers_, found[group].id.value_or(-1), &BrokerAddress::id);
        auto const host = static_cast<std::uint32_t>(broker - brokers_.begin());
        if (broker != brokers_.end() && host != coordinators_[group]) {
            coordinators_[group] = host;
            setting_.trace.line([&] {
                return fmt::format("n{} coordinates {}", host + 1,
                                   setting_.config.groups[group].name);
            });
        }
    }
}

std::vector<std::string> LiveGroups::delete_all() const {
    std::vector<std::string> staying;
    for (std::uint32_t group = 0; group < names_.size(); ++group) {
        if (delete_group(BrokerSocket{address_of(group)}, names_[group]) < AdminOutcome::absent) {
            staying.push_back(names_[group]);
        }
    }
    return staying;
}

}  // namespace brokersim
