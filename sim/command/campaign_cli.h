// The command line of campaign, merge, status, regress, and of the workers' hidden commands.
#pragma once

#include "sim/process/exit_code.h"

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

namespace CLI {
class App;
}

namespace brokersim {

struct CampaignWords;

/// Adds its subcommands to an application, and runs the one on the command line.
class CampaignCli {
public:
    explicit CampaignCli(CLI::App& app);
    CampaignCli(const CampaignCli&) = delete;
    CampaignCli& operator=(const CampaignCli&) = delete;
    ~CampaignCli();

    [[nodiscard]] bool asked() const;
    /// arguments: the whole command line, passed on to the executable with a planted bug.
    ExitCode run(const std::vector<std::string>& arguments) const;

private:
    std::unique_ptr<CampaignWords> words_;
};

/// Parses the time that an option gives, or throws CLI::ValidationError.
std::int64_t budget_or_throw(const std::string& option, const std::string& text);

}  // namespace brokersim
