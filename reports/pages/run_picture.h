// Run picture: a space-time diagram of a run for a browser. A lane per broker, messages as arrows,
// writes and syncs of the disks, leaders by term, the life of one message, and where a rule broke.
#pragma once

#include "reports/diagnosis/timeline.h"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace brokersim::reports {

struct PictureFocus {
    std::uint64_t event = 0;               // selected at first, unless a rule broke
    std::optional<std::uint32_t> message;  // whose life is drawn at first
    std::string program;                   // how it is called, for commands
    std::string subject;                   // bundle, or scenario and seed, for the same
};

/// With more data than this a picture leaves out messages, so that the page of a long run stays
/// below 5 MB. All disk writes and moments of the timeline stay.
inline constexpr std::size_t picture_bytes_max = 3'500'000;

/// The picture. still: HTML that stands in its place where scripts do not run.
std::string run_picture(const Timeline& timeline, const PictureFocus& focus,
                        std::string_view still);

/// The rules for its look, for the style sheet of the page.
std::string_view picture_style();

}  // namespace brokersim::reports
