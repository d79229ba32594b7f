// The list of all kinds of fault, and the short forms for faults without state.
#include "faults/kinds/kinds.h"

#include "broker_core/base/check.h"
#include "scenarios/src/format/scalar.h"

#include <algorithm>
#include <deque>
#include <mutex>
#include <utility>

namespace brokersim {
namespace {

class EachHost final : public ActiveFault {
public:
    EachHost(OnHost begins, OnHost ends, HostChances counts)
        : begin_{begins}, end_{ends}, chances_{counts} {}

    bool begin(FaultScene& scene) override {
        for (std::uint32_t const host : scene.hosts) {
            begin_(scene, host);
        }
        return !scene.hosts.empty();
    }
    bool end(FaultScene& scene) override {
        for (std::uint32_t const host : scene.hosts) {
            end_(scene, host);
        }
        return true;
    }
    [[nodiscard]] std::uint64_t chances(const FaultScene& scene) const override {
        std::uint64_t sum = 0;
        for (std::uint32_t const host : scene.hosts) {
            sum += chances_ != nullptr ? chances_(scene, scene.cluster.activity(host)) : 0;
        }
        return sum;
    }

private:
    OnHost begin_;
    OnHost end_;
    HostChances chances_;
};

class AtOnce final : public ActiveFault {
public:
    AtOnce(bool (*act)(FaultScene&), std::optional<Duration> retry) : act_{act}, retry_{retry} {}

    bool begin(FaultScene& scene) override { return act_(scene); }
    [[nodiscard]] bool lasting() const override { return false; }
    [[nodiscard]] std::optional<Duration> look_again(const FaultScene& /*scene*/) override {
        return retry_;
    }

private:
    bool (*act_)(FaultScene&);
    std::optional<Duration> retry_;
};

/// The only fault that the engine carries out itself, because it acts on the others.
std::vector<FaultType> heal_kinds() {
    auto const check = [](WrittenFault& fault) {
        const FaultSpec& faults = fault.m.scenario.faults;
        if (std::string const id{fault.element.text(arg::fault)}; !id.empty()) {
            check_fault_id(fault.m, id, fault.at + "/args/fault");
        }
        if (faults.script.size() == 1 && faults.random.empty() && !faults.swarm) {
            fault.never("there is no other fault to heal");
        }
    };
    return {{.name = "heal",
             .text = "ends one fault, or all faults, early",
             .target = TargetUse::none,
             .traits = {Trait::undoes},
             .placement = Placement::never,
             .args = {arg::fault},
             .check = check,
             .live = Live::any_cluster}};
}

struct Registry {
    Registry() {
        using Family = std::pair<std::string_view, std::vector<FaultType> (*)()>;
        for (const auto& [group, family] :
             {Family{"process", crash_kinds}, Family{"process", slowness_kinds},
              Family{"clock", clock_kinds}, Family{"network", network_kinds},
              Family{"disk", disk_error_kinds}, Family{"disk", damage_kinds},
              Family{"administration", partition_admin_kinds},
              Family{"administration", topic_kinds}, Family{"administration", operator_kinds},
              Family{"control", heal_kinds}, Family{"consumer", consumer_kinds}}) {
            for (FaultType& type : family()) {
                type.group = group;
                add(std::move(type));
            }
        }
    }

    void add(FaultType type) {
        CHECK(!std::ranges::contains(types, type.name, &FaultType::name));
        type.rank = types.size();
        for (ArgumentRow& row : type.args) {
            row.place = "args";
            if (row.type != ValueType::text && row.example.empty() && row.initial >= row.low) {
                std::string& written = defaults.emplace_back(write_scalar(row, row.initial));
                std::erase(written, '"');
                row.fallback = written;
            }
        }
        types.push_back(std::move(type));
    }

    std::mutex mutex;
    std::deque<FaultType> types;
    std::deque<std::string> defaults;  // the arguments of `types` point into them
};

Registry& registry() {
    static Registry all;
    return all;
}

}  // namespace

MakeFault each_host(OnHost begin, OnHost end, HostChances chances) {
    return make<EachHost>(begin, end, chances);
}

MakeFault at_once(bool (*act)(FaultScene&), std::optional<Duration> retry) {
    return make<AtOnce>(act, retry);
}

std::vector<FaultKind> fault_kinds() {
    std::scoped_lock const lock{registry().mutex};
    return std::vector<FaultKind>(registry().types.begin(), registry().types.end());
}

std::optional<FaultKind> fault_kind_named(std::string_view name) {
    std::scoped_lock const lock{registry().mutex};
    auto const found = std::ranges::find(registry().types, name, &FaultType::name);
    return found == registry().types.end() ? std::nullopt : std::optional{FaultKind{*found}};
}

FaultKind fault_kind(std::string_view name) {
    std::optional<FaultKind> const kind = fault_kind_named(name);
    CHECK(kind.has_value());
    return *kind;
}

void add_fault_kind(FaultType type) {
    std::scoped_lock const lock{registry().mutex};
    registry().add(std::move(type));
}

std::string what_is_missing(const std::function<bool(FaultKind)>& planned) {
    std::string off;
    for (FaultKind const kind : fault_kinds()) {
        if (kind->make && !planned(kind)) {
            off.append(off.empty() ? "; off here: " : " ").append(kind->name);
        }
    }
    return "brokers or clients that lie, bit errors on the wire or in memory, brokers of mixed "
           "versions, TCP congestion, DNS, TLS and authentication, transactions" +
           off;
}

}  // namespace brokersim
