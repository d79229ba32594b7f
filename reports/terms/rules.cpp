// The rules of rule_table.h, and the sentences of the other ids that a failure can name.
#include "reports/terms/rules.h"

#include <algorithm>

namespace brokersim::reports {
namespace {

// clang-format off
constexpr RuleRow rows[] = {
#define JUDGE_RULE(id, kind, properties, source, sentence) {id, sentence, #kind, source},
#define RULE(name, id, kind, properties, source, sentence, ...) {id, sentence, #kind, source},
#include "reports/terms/rule_table.h"
    {"CHECK", "The system under test failed an assertion or a rule of its own, or crashed."},
    {"I-02", "A process acknowledged batches and never completed an append."},
    {"NONDETERMINISM",
     "One seed gave two runs. Look for a global or static variable; a real clock, random number, "
     "file or thread; unset memory; or an order by address."},
    {"CRASH", "A worker process died."},
    {"HANG", "A worker process did not end."},

    // The anomalies that the judge finds in the clients' history.
    {"LOST_ACKED", "An acknowledged message, or one of a committed transaction, is gone."},
    {"DUPLICATE", "A message has more copies than its attempts explain."},
    {"ABORTED_READ", "A message that definitely failed, or whose transaction aborted, was read."},
    {"PHANTOM", "A value that no client sent was read."},
    {"WRONG_PARTITION", "A value was read from a partition to which it was not sent."},
    {"READ_BEFORE_SEND", "A message was read before it was sent."},
    {"CORRUPT_RECORD", "A record had a wrong checksum."},
    {"INCONSISTENT_OFFSET", "One offset had two values."},
    {"ACK_OFFSET_MISMATCH", "A message is not at its acknowledged offset."},
    {"REALTIME_REORDER", "A message precedes one that was known before it was sent."},
    {"PRODUCER_REORDER", "Messages of one producer changed their order."},
    {"POLL_NONMONOTONIC", "A consumer received an offset again."},
    {"POLL_SKIP", "A consumer skipped records."},
    {"OFFSET_GAP", "The final log has a hole."},
    {"READ_THEN_LOST", "A record that was read is gone, even if another copy remains."},
    {"READ_ABOVE_HW", "A record at or above the high watermark was served."},
    {"HW_REGRESSION", "The high watermark fell."},
    {"HW_AHEAD", "The high watermark passed what enough brokers had stored."},
    {"ACK_BEFORE_DURABLE", "An acks=all success came before enough brokers had stored the record."},
    {"REPLICA_DIVERGENCE", "Two replicas differ below their high watermarks."},
    {"COMMITTED_TRUNCATED", "A broker truncated below a high watermark that it had shown."},
    {"TORN_BATCH", "Only part of a batch is in the log."},
    {"ACKED_AFTER_DELETION", "A deleted topic acknowledged a message."},
    {"GROUP_SKIP", "A group skipped records, and no commit, reset or seek explains it."},
    {"COMMIT_LOST",
     "A member began, or an OffsetFetch answered, behind an acknowledged commit, or at one that "
     "it had replaced."},
    {"DELETION_LOST", "An offset outlived the acknowledged deletion of its group."},
    {"PHANTOM_OFFSET", "A group had an offset that no client committed."},
    {"TWO_OWNERS", "Two members got one partition in one generation."},
    {"ZOMBIE_COMMIT",
     "A commit was acknowledged although a later generation had been assigned before it was "
     "sent."},
    {"UNCOMMITTED_READ", "A message was read before its transaction began to commit."},
    {"TORN_TRANSACTION", "Only part of a transaction is visible."},
    {"FENCED_COMMIT",
     "A producer committed although another one had taken over its transactional id."},
    {"INPUT_SKIPPED",
     "A read-process-write loop committed past an input that no committed transaction handled."},
    {"INPUT_REPEATED",
     "A read-process-write loop handled one input in two committed transactions."},
};
// clang-format on

}  // namespace

std::span<const RuleRow> rule_table() {
    return rows;
}

std::string sentence_of_rule(std::string_view id) {
    const auto* const row = std::ranges::find(rows, id.substr(0, id.find('.')), &RuleRow::id);
    std::string sentence{row == std::end(rows) ? "" : row->sentence};
    std::erase(sentence, '`');
    return sentence;
}

}  // namespace brokersim::reports
