// Run picture: an interactive space-time diagram of a run. It shows a lane per broker, network
// messages as arrows, disk writes and syncs, leaders by term, the path of one message, and violated
// rules.
#pragma once

#include "reports/diagnosis/timeline.h"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace brokersim::reports {

struct PictureFocus {
    std::uint64_t event = 0;               // initially selected, unless a rule was violated
    std::optional<std::uint32_t> message;  // the message whose path is drawn initially
    std::string program;                   // how to invoke brokersim, for the commands shown
    std::string subject;                   // bundle, or scenario and seed, for the commands shown
    std::uint64_t opens_at = 0;            // if not 0, this event is selected at first
    std::string request = {};              // that got a wrong answer, in words
};

/// With more data than this a picture leaves out messages, so that the page of a long run stays
/// below 5 MB. All disk writes and moments of the timeline stay.
inline constexpr std::size_t picture_bytes_max = 3'500'000;

/// The picture as HTML. still: fallback HTML for browsers that do not run scripts.
std::string run_picture(const Timeline& timeline, const PictureFocus& focus,
                        std::string_view still);

/// The picture's CSS, to be added to the style sheet of the page.
std::string_view picture_style();

}  // namespace brokersim::reports
