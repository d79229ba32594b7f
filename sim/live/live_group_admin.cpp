// Sends the requests of group_admin, and records those that may change offsets.
#include "sim/live/live_group_admin.h"

#include "sim/faults/fault_engine.h"
#include "sim/live/is_ready.h"

#include <fmt/core.h>

#include <array>
#include <utility>

namespace brokersim {

using reports::OpType;

bool LiveGroupAdmin::can(GroupAction action) {
    return action >= GroupAction::list && action <= GroupAction::set_offsets;
}

void LiveGroupAdmin::begin(std::uint32_t element, std::uint32_t group, GroupAction action,
                           std::vector<std::int64_t> offsets) {
    Call& call = calls_.emplace_back(Call{element, group, action, std::move(offsets)});
    record(call, OpType::invoke);
    call.outcome = std::async(std::launch::async, [this, &call, to = groups_.address_of(group)] {
        BrokerSocket const coordinator{to};
        const std::string& name = groups_.name_of(call.group);
        if (call.action == GroupAction::set_offsets) {
            return set_offsets(coordinator, name, setting_.topics, call.offsets);
        }
        if (call.action == GroupAction::delete_group) {
            return delete_group(coordinator, name);
        }
        return call.action == GroupAction::list ? list_groups(coordinator)
                                                : describe_group(coordinator, name);
    });
}

void LiveGroupAdmin::work() {
    std::erase_if(calls_, [this](Call& call) {
        if (!is_ready(call.outcome)) {
            return false;
        }
        AdminOutcome const outcome = call.outcome.get();
        record(call, outcome == AdminOutcome::done      ? OpType::ok
                     : outcome <= AdminOutcome::unknown ? OpType::info
                                                        : OpType::fail);
        if (outcome != AdminOutcome::unanswered) {
            faults_.mark_effective(call.element);
        }
        setting_.trace.line([&] {
            constexpr std::array texts = {"gets no answer", "gets an error", "is refused",
                                          "finds no group", "succeeds"};
            return fmt::format("the request of fault {} {}",
                               faults_.elements()[call.element].element.id,
                               texts[static_cast<std::size_t>(outcome)]);
        });
        return true;
    });
}

bool LiveGroupAdmin::read_final_offsets() {
    for (; groups_read_ < setting_.config.groups.size(); ++groups_read_) {
        std::uint32_t const group = groups_read_;
        if (!fetching_.valid()) {
            if (!groups_.coordinator_of(group)) {
                return false;
            }
            fetching_ =
                std::async(std::launch::async, [this, group, to = groups_.address_of(group)] {
                    return fetch_offsets(BrokerSocket{to}, groups_.name_of(group), setting_.topics);
                });
        }
        auto const fetched = is_ready(fetching_) ? fetching_.get() : std::nullopt;
        if (!fetched) {
            return false;
        }
        std::vector<reports::KeyOffset> offsets;
        for (std::uint32_t partition = 0; partition < fetched->size(); ++partition) {
            offsets.push_back({setting_.recorder.key(partition), (*fetched)[partition]});
        }
        // Nothing else is recorded meanwhile, so the op needs no invocation.
        auto& names = setting_.recorder.history().names;
        observations_.of_group(setting_.now_ns(), names.process("admin.end"),
                               {.kind = reports::OpKind::committed,
                                .group = names.text(setting_.config.groups[group].name),
                                .offsets = offsets});
    }
    return true;
}

void LiveGroupAdmin::record(const Call& call, OpType type) {
    bool const commits = call.action == GroupAction::set_offsets;
    if (!commits && call.action != GroupAction::delete_group) {
        return;
    }
    std::vector<reports::KeyOffset> offsets;
    for (std::uint32_t partition = 0; commits && partition < call.offsets.size(); ++partition) {
        offsets.push_back({setting_.recorder.key(partition), call.offsets[partition]});
    }
    auto& names = setting_.recorder.history().names;
    observations_.of_group(
        setting_.now_ns(), names.process(fmt::format("admin.{}", call.element)),
        {.kind = commits ? reports::OpKind::commit : reports::OpKind::delete_group,
         .type = type,
         .group = names.text(setting_.config.groups[call.group].name),
         .offsets = offsets});
}

}  // namespace brokersim
