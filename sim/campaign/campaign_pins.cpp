// Finds and replays a campaign's pinned failures, whatever the working directory is.
#include "sim/campaign/campaign_pins.h"

#include "sim/harness/regress.h"

#include <algorithm>
#include <filesystem>
#include <iterator>
#include <set>

namespace brokersim {
namespace {

namespace files = std::filesystem;

bool was_replayed(const reports::Merge& results, const std::string& pin) {
    auto const found = results.pins().find(pin);
    return found != results.pins().end() && found->second.was_replayed();
}

/// The pins that the manifest lists, and those that exist now in the campaign's original directory
/// or in the current one.
std::set<std::string> all_pins(const reports::Manifest& manifest) {
    std::string const folder = RegressCommand{}.folder;
    std::set<std::string> pins{manifest.pins.begin(), manifest.pins.end()};
    for (std::string& path : find_pins(folder)) {
        pins.insert(std::move(path));
    }
    files::path const home{manifest.directory};
    std::error_code error;
    if (!home.empty() && files::is_directory(home / folder, error)) {
        for (const std::string& path : find_pins((home / folder).string())) {
            pins.insert(files::path{path}.lexically_relative(home).string());
        }
    }
    return pins;
}

}  // namespace

std::vector<std::string> unplayed_pins(const reports::Manifest& manifest,
                                       const reports::Merge& results) {
    std::vector<std::string> pins;
    std::ranges::copy_if(manifest.pins, std::back_inserter(pins),
                         [&](const std::string& pin) { return !results.pins().contains(pin); });
    return pins;
}

std::vector<reports::PinResult> replay_open_pins(const reports::Manifest& manifest,
                                                 const reports::Merge& results,
                                                 const StopSignal& stop) {
    std::set<std::string> open = all_pins(manifest);
    std::erase_if(open, [&](const std::string& pin) { return was_replayed(results, pin); });
    std::vector<std::string> paths;
    for (const std::string& pin : open) {
        std::error_code error;
        paths.push_back(
            files::exists(pin, error) ? pin : (files::path{manifest.directory} / pin).string());
    }
    std::vector<reports::PinResult> replayed = replay_pins(paths, &stop);
    auto name = open.begin();
    for (reports::PinResult& result : replayed) {
        result.path = *name++;
    }
    return replayed;
}

}  // namespace brokersim
