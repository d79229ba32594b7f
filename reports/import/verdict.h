// Judges the messages of two lists.
//
// The lists are converted to a history without times, retries and rebalances, and the judge
// decides. Information that the lists lack is never held against the broker:
//   - A message that was not received is lost if its partition was read below and above its offset,
//     or if the user says that the lists are complete. Otherwise it is only reported.
//   - A message at two offsets is a duplicate if the producer was idempotent; otherwise a retry
//     explains it. Without offsets it may also have been delivered twice.
#pragma once

#include "reports/import/messages.h"
#include "reports/judge/finding.h"

namespace brokersim::reports::lists {

/// Facts about the run that only the user knows.
struct Assumptions {
    bool is_complete = false;    // the consumer read everything that was written
    bool is_idempotent = false;  // the producer was idempotent
    bool is_compacted = false;   // the topic is compacted
    /// The user vouches that no program altered the lists, so messages that look alike are really
    /// different.
    bool is_as_written = false;
    bool is_read_committed = false;  // the consumer must not get aborted messages
};

/// The judgement of two lists, with what the report says about them.
struct ListVerdict {
    Judgement judgement;
    List sent;      // the sent list's properties; its messages are removed
    List received;  // the received list's properties; its messages are removed
    std::size_t sent_count = 0;
    std::size_t received_count = 0;
    std::size_t distinct = 0;     // different messages that were received
    std::size_t redelivered = 0;  // lines that repeat a record at its offset
    std::size_t open = 0;         // missing messages with Answer::open
    bool names_topics = false;
    /// Whole lines were taken as payloads, but begin with numbers that may be partitions or
    /// offsets.
    bool may_hide_positions = false;
    std::string question = {};  // about an unknown answer, if every row has that same answer
    std::string warning = {};
};

/// Throws std::logic_error if the judge finds a bug in itself.
[[nodiscard]] tl::expected<ListVerdict, Question> judge_lists(Lists lists,
                                                              const Assumptions& known);

}  // namespace brokersim::reports::lists
