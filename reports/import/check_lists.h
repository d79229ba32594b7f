// `brokersim check --csv SENT RECEIVED`: judges a run from lists of sent and received messages.
//
// Data flow: formats.h parses each text into a table whose columns have roles (columns.h), and
// judge_lists() judges their messages. Where that would rest on a guess, it asks (questions.h).
#pragma once

#include "reports/check.h"
#include "reports/finding.h"
#include "reports/import/formats.h"
#include "reports/import/messages.h"

#include <iosfwd>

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
    Reading sent;
    Reading received;
    std::size_t sent_count = 0;
    std::size_t received_count = 0;
    std::size_t distinct = 0;     // different messages that were received
    std::size_t redelivered = 0;  // lines that repeat a record at its offset
    std::string warning = {};
};

/// Throws std::logic_error if the judge finds a bug in itself.
[[nodiscard]] std::expected<ListVerdict, Question> judge_lists(Lists lists,
                                                               const Assumptions& known);

struct ListCheck {
    ListArgument sent;
    ListArgument received;
    Assumptions known = {};
};

/// Judges the texts of both lists. The paths only appear in the commands that a question prints.
[[nodiscard]] std::expected<ListVerdict, Question> check_texts(const ListCheck& check,
                                                               std::string_view sent,
                                                               std::string_view received);

/// Judges the files as run_check() judges a history, with the same exit codes and JSON.
[[nodiscard]] int run_list_check(const ListCheck& check, CheckOutput output, std::ostream& out,
                                 std::ostream& err) noexcept;

}  // namespace brokersim::reports::lists
