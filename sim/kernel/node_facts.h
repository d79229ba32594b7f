// NodeFacts: passes the facts of one process on to the model, for as long as the process lives.
#pragma once

#include "sim/kernel/reported_logs.h"
#include "sim/systems/system.h"

namespace brokersim {

class SystemNode;

class NodeFacts final : public sys::Facts {
public:
    NodeFacts(SystemNode& node, ReportedLogs& model) : node_{node}, model_{model} {}

    void leads(std::uint64_t term) override;
    void follows(std::uint64_t term) override;
    void appended(std::uint64_t index, std::uint64_t term, std::string_view data) override;
    void truncated(std::uint64_t index) override;
    void snapshot(std::uint64_t index, std::uint64_t term) override;
    void stored(std::uint64_t index) override;
    void committed(std::uint64_t index) override;
    void applied(std::uint64_t index) override;
    void members(const sys::Members& members) override;

private:
    SystemNode& node_;
    ReportedLogs& model_;
};

}  // namespace brokersim
