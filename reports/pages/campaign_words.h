// Sentences that several reports of a campaign share.
#pragma once

#include "reports/results/summary.h"

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace brokersim::reports {

/// "1 bug", "12,480 runs". The plural adds an "s".
std::string count_of(std::uint64_t count, std::string_view thing);

/// "commit 3f2a9c1d on 2027-01-05", or the part of it that is known.
std::string stamp_words(const CampaignStamp& stamp);

/// The verdict without its colour: "1 new bug in 12,480 runs of commit 3f2a9c1d, on ..".
std::string verdict_sentence(const Summary& summary);

/// "new bug", "ongoing bug", "known bug" and so on.
std::string label_of(const SummaryBug& bug);

/// How much it proves that a bug did not show.
std::string absence_sentence(const BugRecord& absent);

/// The entry that makes the bug known.
std::string known_entry(const Summary& summary, const SummaryBug& bug);

/// Facts that weaken the verdict without making it red.
std::vector<std::string> caveats_of(const Summary& summary);
/// Known findings that did not occur, and whether they look fixed.
std::vector<std::string> unseen_known_of(const Summary& summary);

}  // namespace brokersim::reports
