// Run picture: an interactive space-time diagram of a run. It shows a lane per broker, network
// messages as arrows, disk writes and syncs, leaders by term, the path of one message, and violated
// rules.
#pragma once

#include "reports/diagnosis/diagnosis.h"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace brokersim::reports {

/// The states of each process and of its disk, from one event to another.
struct StateHistory {
    struct Field {
        std::string node;   // "n1"
        std::string part;   // "orders/0", "disk"
        std::string group;  // "raft.log"; may be empty
        std::string name;
    };

    std::uint64_t from = 0;  // the changes of this event are the whole state
    std::uint64_t to = 0;
    std::vector<Field> fields = {};
    /// A line for each: the events since the last one, the index of the field, and the value.
    std::string changes = {};
    std::uint64_t last_event = from;

    /// value: empty if it is gone.
    void add(std::uint64_t event, std::uint32_t field, std::string_view value);
    /// As picture/state.js reads it. It is long and repeats itself, so it is compressed.
    [[nodiscard]] std::string packed() const;
};

struct PictureFocus {
    std::uint64_t event = 0;               // initially selected, unless a rule was violated
    std::optional<std::uint32_t> message;  // the message whose path is drawn initially
    std::string program;                   // how to invoke brokersim, for the commands shown
    std::string subject;                   // bundle, or scenario and seed, for the commands shown
    std::uint64_t opens_at = 0;            // if not 0, this event is selected at first
    std::uint32_t partition = 0;           // that is shown at first
    std::span<const CausalStep> causes = {};
};

/// With more data than this a picture leaves out messages, so that the page of a long run stays
/// below 5 MB. All disk writes and moments of the timeline stay.
inline constexpr std::size_t picture_bytes_max = 2'300'000;

/// The picture as HTML. states: StateHistory::packed(); empty: it has no panel. still: fallback
/// HTML for browsers that do not run scripts.
std::string run_picture(const Timeline& timeline, const PictureFocus& focus, std::string_view still,
                        std::string_view states = {});

/// The picture's CSS, to be added to the style sheet of the page.
std::string_view picture_style();

}  // namespace brokersim::reports
