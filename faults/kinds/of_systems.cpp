// Turns the faults that a user's system describes into kinds like all others.
#include "faults/kinds/kinds.h"
#include "scenarios/src/format/systems.h"

#include <deque>
#include <utility>

namespace brokersim {
namespace {

/// Calls the system's own functions, each in a step of the process. A process that has crashed
/// meanwhile has lost the fault with its memory, so the next one is not told of its end.
class SystemFault final : public ActiveFault {
public:
    explicit SystemFault(const sys::Fault* fault) : fault_{fault} {}

    bool begin(FaultScene& scene) override {
        sys::Arguments values;
        for (const ArgumentRow& row : scene.element.kind->args) {
            values.emplace(row.key, scene.element.number(row));
        }
        for (std::uint32_t const host : scene.hosts) {
            if (scene.cluster.is_running(host)) {
                struck_.emplace_back(host, scene.cluster.incarnation(host));
                scene.processes.call(host, scene.index,
                                     [fault = fault_, values](sys::Process& process) {
                                         return fault->begin(process, values);
                                     });
            }
        }
        return !struck_.empty();
    }
    bool end(FaultScene& scene) override {
        for (const auto& [host, incarnation] : struck_) {
            if (scene.cluster.is_running(host) && scene.cluster.incarnation(host) == incarnation) {
                scene.processes.call(host, scene.index, [fault = fault_](sys::Process& process) {
                    fault->end(process);
                    return false;
                });
            }
        }
        return true;
    }
    [[nodiscard]] bool lasting() const override { return fault_->end != nullptr; }

private:
    const sys::Fault* fault_;
    std::vector<std::pair<std::uint32_t, std::uint32_t>> struck_;  // host and incarnation
};

}  // namespace

void add_system_fault(const sys::Description& system, const sys::Fault& fault) {
    static std::deque<std::string> names;  // add_system() holds its lock
    FaultType type{.name = names.emplace_back(qualified(system, fault.name)),
                   .text = fault.text,
                   .traits = fault.end ? Traits{Trait::lasts} : Traits{},
                   .make = make<SystemFault>(&fault),
                   .impact = Impact::uncertain,
                   .swarm = {fault.swarm_percent, 60, 1, 50},
                   .draw =
                       [](SwarmDraw& d) {
                           for (const ArgumentRow& row : d.element.kind->args) {
                               d.element.set(row.key, d.random.between(row.low, row.high));
                           }
                       },
                   .group = system.name};
    for (const sys::Setting& argument : fault.arguments) {
        type.args.push_back({row_of(argument), argument.fallback});
    }
    add_fault_kind(std::move(type));
}

}  // namespace brokersim
