// Writes and reads last-merge.json.
#include "sim/campaign/last_merge.h"

#include "files/json_text.h"
#include "files/text_input.h"

#include <fmt/core.h>
#include <nlohmann/json.hpp>

#include <filesystem>

namespace brokersim {

namespace fs = std::filesystem;

std::string last_merge_json(const std::string& folder, const MergeInputs& inputs) {
    using Json = nlohmann::ordered_json;
    std::error_code ignored;
    Json folders = Json::array();
    for (const std::string& part : inputs.folders) {
        folders.push_back(fs::proximate(part, folder, ignored).string());
    }
    Json all = {
        {"folders", folders},
        {"known", inputs.known.empty() ? "" : fs::absolute(inputs.known, ignored).string()}};
    if (!inputs.previous.empty()) {
        all["previous"] = fs::absolute(inputs.previous, ignored).string();
        all["only_new"] = inputs.only_new;
    }
    return all.dump(1, ' ', false, Json::error_handler_t::replace) + "\n";
}

bool was_merged(const std::string& folder) {
    std::error_code ignored;
    return fs::exists(fs::path{folder} / last_merge_file, ignored);
}

std::expected<MergeInputs, std::string> inputs_of_reports(const std::string& folder) {
    if (!was_merged(folder)) {
        return MergeInputs{{folder}, ""};
    }
    std::string const path = (fs::path{folder} / last_merge_file).string();
    auto const read = read_text(path);
    if (!read) {
        return std::unexpected(fmt::format("{}: {}", path, read.error()));
    }
    MergeInputs inputs;
    try {
        auto const all = parse_json(read->text).value_or(nullptr);
        all.at("known").get_to(inputs.known);
        inputs.previous = all.value("previous", "");
        inputs.only_new = all.value("only_new", false);
        all.at("folders").get_to(inputs.folders);
    } catch (const nlohmann::ordered_json::exception&) {
        inputs.folders.clear();
    }
    if (inputs.folders.empty()) {
        return std::unexpected(fmt::format("{} is damaged; `merge` writes it again", path));
    }
    std::error_code ignored;
    if (!inputs.known.empty() && !fs::is_regular_file(inputs.known, ignored)) {
        return std::unexpected(
            fmt::format("the known findings of the merge are no longer in {}", inputs.known));
    }
    for (std::string& part : inputs.folders) {
        part = part == "." ? folder : fs::proximate(fs::path{folder} / part, ignored).string();
        if (!fs::is_directory(part, ignored)) {
            return std::unexpected(fmt::format(
                "the reports in {} include the results of {}, which is gone", folder, part));
        }
    }
    return inputs;
}

}  // namespace brokersim
