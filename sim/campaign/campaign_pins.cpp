// Finds the pins of a campaign from any directory.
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

/// Where the paths of pins begin; empty: at the current directory.
files::path home_of_pins(const reports::Manifest& manifest) {
    files::path const home{manifest.directory};
    std::error_code error;
    bool const is_elsewhere = files::is_directory(home / RegressCommand{}.folder, error) &&
                              !files::equivalent(home, ".", error);
    return is_elsewhere ? home : files::path{};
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
    files::path const home = home_of_pins(manifest);
    std::set<std::string> open{manifest.pins.begin(), manifest.pins.end()};
    for (const std::string& path : find_pins((home / RegressCommand{}.folder).string())) {
        open.insert(home.empty() ? path : files::path{path}.lexically_relative(home).string());
    }
    std::erase_if(open, [&](const std::string& pin) { return was_replayed(results, pin); });
    std::vector<std::string> paths;
    for (const std::string& pin : open) {
        paths.push_back((home / pin).string());
    }
    std::vector<reports::PinResult> replayed = replay_pins(paths, &stop);
    auto name = open.begin();
    for (reports::PinResult& result : replayed) {
        result.path = *name++;
    }
    return replayed;
}

}  // namespace brokersim
