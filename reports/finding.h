// The judge's result: findings with named fields, sums and a verdict. Does not depend on History.
#pragma once

#include "files/escape.h"

#include <array>
#include <compare>
#include <cstdint>
#include <functional>
#include <iosfwd>
#include <memory>
#include <source_location>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace brokersim::reports {

/// Anomalies and notes; judge.h defines both. The values are stable, so new codes go to the end.
enum class Code : std::uint8_t {
    lost_acked,
    duplicate,
    aborted_read,
    phantom,
    wrong_partition,
    read_before_send,
    corrupt_record,
    inconsistent_offset,
    ack_offset_mismatch,
    realtime_reorder,
    producer_reorder,
    poll_nonmonotonic,
    poll_skip,
    offset_gap,
    read_then_lost,
    read_above_hw,
    hw_regression,
    hw_ahead,
    ack_before_durable,
    replica_divergence,
    committed_truncated,
    torn_batch,
    acked_after_deletion,
    // notes
    duplicate_allowed,
    recovered,
    lost_excused,
    unseen,
    vacuous,
    removed,
    rewind_allowed,
    gap_allowed,
    received_again,
    // anomalies of consumer groups
    group_skip,
    commit_lost,
    deletion_lost,
    phantom_offset,
    two_owners,
    zombie_commit,
    // notes about consumer groups
    committed_unhandled,
    skipped_by_reset,
    skipped_by_admin,
    skipped_by_seek,
    expired_unhandled,
    not_reached,
    repeated_uncommitted,
    repeated_by_zombie,
    repeated_by_reset,
    repeated_by_rewind,
    subscriber_gap,
    // anomalies of transactions
    uncommitted_read,
    torn_transaction,
    fenced_commit,
    input_skipped,
    input_repeated,
};
inline constexpr std::size_t code_count = 54;
inline constexpr std::size_t anomaly_count = 34;

/// Whether only a history with transactions, which no simulation has, can have this anomaly.
constexpr bool is_of_transactions(Code code) {
    return code >= Code::uncommitted_read;
}
constexpr bool is_anomaly(Code code) {
    return code <= Code::acked_after_deletion ||
           (code >= Code::group_skip && code <= Code::zombie_commit) || is_of_transactions(code);
}
/// The anomalies in the order of their rules, then the notes.
inline constexpr std::array<Code, code_count> all_codes = [] {
    std::array<Code, code_count> codes{};
    std::size_t anomaly = 0;
    std::size_t note = anomaly_count;
    for (std::size_t i = 0; i < code_count; ++i) {
        codes.at(is_anomaly(static_cast<Code>(i)) ? anomaly++ : note++) = static_cast<Code>(i);
    }
    return codes;
}();
inline constexpr std::span<const Code> anomaly_codes{all_codes.data(), anomaly_count};
inline constexpr std::span<const Code> note_codes = std::span{all_codes}.subspan(anomaly_count);

/// The name that reports and JSON use, such as LOST_ACKED.
std::string_view code_name(Code code);

/// A field's value: null, a number or a text. Sort order: null, numbers by value, texts by code
/// point (which for UTF-8 is the order of bytes).
struct Datum {
    enum class Kind : std::uint8_t { null, number, text };
    Kind kind = Kind::null;
    std::int64_t number = 0;
    std::string text;

    friend auto operator<=>(const Datum&, const Datum&) = default;
};

/// One named field; a list if `is_list`, else exactly one value.
struct Field {
    std::string_view name;  // static text
    bool is_list = false;
    std::vector<Datum> values;

    /// Compares values only: findings of one code have the same fields in the same order.
    friend std::strong_ordering operator<=>(const Field& left, const Field& right) {
        return left.values <=> right.values;
    }
    friend bool operator==(const Field& left, const Field& right) {
        return left.name == right.name && left.is_list == right.is_list &&
               left.values == right.values;
    }
};

/// One anomaly or note. Ordered by code, then field by field; the first field is `key`, except for
/// VACUOUS and FENCED_COMMIT, which concern none.
struct Finding {
    Code code;
    std::vector<Field> fields;

    friend auto operator<=>(const Finding&, const Finding&) = default;
    /// The field of that name; nullptr if this code does not have it.
    [[nodiscard]] const Field* field(std::string_view name) const;
};

/// The sums over all keys, with the names and the order of the JSON object.
struct Sums {
    std::int64_t ops = 0;
    std::int64_t send_ops = 0;
    std::int64_t attempts = 0;
    std::int64_t sends = 0;
    std::int64_t acked = 0;
    std::int64_t handed = 0;
    std::int64_t failed = 0;
    std::int64_t indeterminate = 0;
    std::int64_t records = 0;
    std::int64_t unique = 0;
    std::int64_t extra_copies = 0;
    std::int64_t extra_legal = 0;
    std::int64_t extra_illegal = 0;
    std::int64_t acked_found = 0;
    std::int64_t recovered = 0;
    std::int64_t aborted = 0;
    std::int64_t misplaced = 0;
    std::int64_t phantom = 0;
    std::int64_t lost = 0;
    std::int64_t excused = 0;
    std::int64_t below_start = 0;
    std::int64_t unseen = 0;
    std::int64_t keys = 0;     // keys that some op names
    std::int64_t drained = 0;  // keys that were drained
    std::int64_t ignored = 0;  // ops of the simulator that no rule uses

    friend bool operator==(const Sums&, const Sums&) = default;
};

struct NamedSum {
    std::string_view name;
    std::int64_t Sums::* member;
};
extern const std::array<NamedSum, 25> sum_names;

/// Messages by the party that is to blame.
struct Blamed {
    std::int64_t broker = 0;
    std::int64_t application = 0;  // members and administrators
    std::int64_t excused = 0;      // retention, legal losses and legal copies

    [[nodiscard]] std::int64_t total() const { return broker + application + excused; }
    friend bool operator==(const Blamed&, const Blamed&) = default;
};

/// How often a consumer group handled the acknowledged messages of the keys that it reads:
/// acked = once + again + never + not_reached.
struct GroupAccount {
    std::string name;  // empty: the history names no group
    std::int64_t members = 0;
    std::int64_t commits = 0;  // acknowledged ones
    std::int64_t acked = 0;
    std::int64_t once = 0;
    Blamed again;
    Blamed never;
    std::int64_t not_reached = 0;  // the group would still get them
    bool states_commits = false;   // false: members may have committed without an op
    bool states_handling = false;  // false: a poll counts as handling
    std::vector<Datum> assumed;    // the processes that never name the group

    friend bool operator==(const GroupAccount&, const GroupAccount&) = default;
};

/// Transactions by what their producers were told.
struct TransactionAccount {
    std::int64_t committed = 0;
    std::int64_t aborted = 0;  // also those whose producer ended before a commit
    std::int64_t unknown = 0;
    std::int64_t visible = 0;  // the unknown ones that readers have shown to be committed

    [[nodiscard]] std::int64_t total() const { return committed + aborted + unknown; }
};

enum class Verdict : std::uint8_t { pass, fail, inconclusive };
std::string_view verdict_name(Verdict verdict);
/// Whether more than 1% of the runs proved nothing (with fewer than 100 runs: any run). Random
/// draws cause a few such runs; more than that indicates a flaw in the scenario or the harness.
constexpr bool prove_too_little(std::uint64_t proved_nothing, std::uint64_t runs) {
    return proved_nothing * 100 > runs;
}

class PackedFindings;

/// The judge's answer. `anomalies` and `notes` are sorted.
struct Judgement {
    Verdict verdict = Verdict::pass;
    std::vector<Finding> anomalies;
    std::vector<Finding> notes;
    Sums sums;
    /// By anomaly code: how many messages, records, offsets, watermarks or dumps its rule checked.
    /// 0 means that the history had nothing to check, which proves nothing.
    std::array<std::uint64_t, code_count> looked_at{};
    /// Set by judge_packed(): holds all findings, while `anomalies` and `notes` list only the first
    /// of each code. If it is nullptr, those lists are complete.
    std::shared_ptr<const PackedFindings> packed{};
    std::vector<GroupAccount> groups{};  // ordered by name
    /// By code: the line of the judge that has reported it.
    std::array<std::source_location, code_count> sources{};
    TransactionAccount transactions{};

    /// The number of findings with that code; probes such as `judge.lost_excused` use it.
    [[nodiscard]] std::size_t count(Code code) const;
    /// Visits the first `most` findings with that code in order, packed or not.
    void for_each(Code code, const std::function<void(const Finding&)>& visit,
                  std::size_t most = SIZE_MAX) const;
    /// Expands `packed` into `anomalies` and `notes`, at about 500 bytes per finding.
    void unpack();
};

/// The JSON object that `check --json` prints, on one line without a newline. Equal histories give
/// equal bytes.
std::string to_json(const Judgement& judgement);
/// Like to_json(), but streams the text to `out`.
void write_json(std::ostream& out, const Judgement& judgement);
/// One finding as a JSON object.
std::string to_json(const Finding& finding);

}  // namespace brokersim::reports
