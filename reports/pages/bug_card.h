// Bug card: all that a reader needs to know of one bug, for a page, a ticket or a console.
#pragma once

#include "reports/document/document.h"
#include "reports/results/summary.h"

#include <string>
#include <vector>

namespace brokersim::reports {

void write_card(Document& document, const Summary& summary, const SummaryBug& bug);
/// For a console: how its example failed, and commands for its bundle in the campaign's `folder`.
void write_block(Document& document, const Summary& summary, const SummaryBug& bug,
                 std::string_view folder);

/// The text of every ticket begins with this.
inline constexpr std::string_view ticket_mark = "<!-- brokersim bug ";

struct Ticket {
    std::string file;  // the same in every campaign that has this bug: "short_write_ignored.md"
    std::string markdown;
};
/// One for each bug that is not tolerated, and for each that is probably fixed by now. The first
/// line is a comment that identifies the bug and says whether it was seen; the second is the title.
std::vector<Ticket> tickets_of(const Summary& summary);

}  // namespace brokersim::reports
