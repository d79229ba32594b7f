// Reads lines until the wanted run is among them. A full pipe holds the search back.
#include "sim/mutants/listed_runs.h"

#include "files/text_input.h"

#include <fmt/core.h>

namespace brokersim {

std::expected<ListedRuns, std::string> ListedRuns::read(const std::string& path) {
    ListedRuns list;
    TextInput file{path};
    while (auto const next = file.next_line()) {
        std::string const line{*next};
        std::optional<ListedRun> run = read_listed_run(line);
        if (!run) {
            return std::unexpected(fmt::format("{}:{}: the line is not CPU_NS SEED SCENARIO", path,
                                               list.runs_.size() + 1));
        }
        list.runs_.push_back(std::move(*run));
    }
    if (!file.error().empty() || list.runs_.empty()) {
        return std::unexpected(
            fmt::format("{}: {}", path, file.error().empty() ? "it lists no run" : file.error()));
    }
    return list;
}

const ListedRun* ListedRuns::at(std::uint64_t index) {
    while (index >= runs_.size() && !search_.path.empty()) {
        if (!child_) {
            child_ = std::make_unique<Subprocess>(
                search_, SubprocessOptions{.output = SubprocessOptions::Output::pipe});
        }
        Subprocess::wait_for_output({child_.get()});
        child_->read(unread_);
        std::istringstream lines{unread_.substr(0, unread_.rfind('\n') + 1)};
        unread_.erase(0, lines.view().size());
        for (std::string line; std::getline(lines, line);) {
            if (std::optional<ListedRun> run = read_listed_run(line)) {
                runs_.push_back(std::move(*run));
            }
        }
        if (!child_->has_output()) {
            has_failed_ = !child_->wait().exited_with(0) || runs_.empty();
            search_ = {};
        }
    }
    return index < runs_.size() ? &runs_[index] : nullptr;
}

}  // namespace brokersim
