// Chooses advice by the findings of a judgement and by the fields that the recorder wrote.
#include "reports/judge/doubt.h"

#include "files/alike.h"
#include "files/escape.h"
#include "reports/history/unknowns.h"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <map>
#include <string_view>
#include <vector>

namespace brokersim::reports {

namespace {

struct Advice {
    Code code;
    std::string_view text;
};

constexpr std::array all_advice{
    // Notes that appear because the recorder lacked some information.
    Advice{
        Code::duplicate_allowed,
        "retries     not recorded: a copy may come from a retry, unless it was appended after the "
        "acknowledgement; \"attempts\" of a send, or an idempotent producer, would decide it"},
    Advice{
        Code::rewind_allowed,
        "rebalances  not recorded: a consumer that went back may have been sent to its committed "
        "offset; \"assign\" with \"seek\" would say so"},
    Advice{Code::gap_allowed,
           "control     not recorded: offsets without record may hold control entries (of "
           "transactions, of new leaders); \"control\" of a drain would list them"},
    Advice{
        Code::subscriber_gap,
        "groups      not recorded: if the subscribers are members of one group, it skipped these "
        "records; \"group\" in each \"subscribe\" would decide it"},
    // Anomalies that a missing header setting or a common recorder mistake would explain.
    Advice{Code::lost_acked,
           "if the topic is compacted, say \"compacted\":true in \"config\" of the header; if old "
           "records were deleted by age or size, \"retention\":true"},
    Advice{Code::duplicate,
           "if the number of retries is not known, say \"unknown\":[\"retries\"] in \"config\" of "
           "the header"},
    Advice{Code::poll_nonmonotonic,
           "if a rebalance or a seek moved the consumer, record it as \"assign\" with \"seek\", or "
           "say \"unknown\":[\"rebalances\"] in \"config\" of the header"},
    Advice{
        Code::offset_gap,
        "if control entries or compaction take offsets, say \"contiguous\":false in \"config\" of "
        "the header"},
    Advice{Code::realtime_reorder,
           "if the lines of several processes are not in the order of time, say \"realtime\":false "
           "in \"config\" of the header"},
    Advice{
        Code::ack_offset_mismatch,
        "if the client reports one base offset for a batch, add the place of each message to it"},
    Advice{Code::read_above_hw, "\"hw\" is exclusive: the offset after the last record"},
    Advice{Code::hw_regression,
           "if the client prefetches records or caches watermarks, leave \"hw\" out of its polls"},
    Advice{Code::group_skip,
           "if auto.offset.reset or a seek moved the member, record it as \"reset\", or as "
           "\"assign\" with \"seek\""},
    Advice{Code::commit_lost,
           "if the member sought that offset, record \"assign\" with \"seek\"; if it is of another "
           "group, name that in its \"subscribe\""},
    Advice{Code::phantom_offset,
           "a commit names the offset after the last record; "
           "if the client also commits on its own, say \"unknown\":[\"commits\"] in \"config\" of "
           "the header"},
    Advice{Code::two_owners,
           "if both are instances of one static member, give them the same \"member\""},
    Advice{Code::zombie_commit,
           "if the commit was sent before the rebalance, record its \"invoke\""},
    Advice{Code::uncommitted_read,
           "if the consumer has isolation.level=read_uncommitted, say so with \"isolation\"; write "
           "the \"invoke\" of a commit before you send it"},
    Advice{Code::fenced_commit,
           "if the commit or the first init_transactions was sent earlier, record its \"invoke\""},
    Advice{Code::input_skipped,
           "after an abort, the loop must go back to its committed offsets; \"handle\" also the "
           "inputs that have no output"},
    Advice{Code::input_repeated,
           "the loop must send its offsets with the generation in which it polled, and begin at "
           "stable offsets"}};

/// Whether the header or the ops already rule out the cause that the advice for `code` suggests.
bool is_ruled_out(const History& history, Code code) {
    const Config& config = history.config;
    if (!is_anomaly(code)) {
        return code == Code::duplicate_allowed &&
               (config.unknown.retries != Choice::yes || config.idempotent);
    }
    Evidence const seen = evidence_of(history);
    if (code == Code::lost_acked) {
        return seen.log_content || config.compacted || config.retention;
    }
    if (code == Code::duplicate) {
        return config.idempotent || seen.attempts || config.unknown.retries == Choice::yes;
    }
    return code == Code::poll_nonmonotonic ? seen.positions : seen.log_content;
}

std::string transaction_caveats(const History& history, const Judgement& judgement) {
    if (!history.has_transactions()) {
        auto const may_be_torn = [&](const History::Op& op) {
            return op.kind == OpKind::send && op.type == OpType::info && op.count > 1 &&
                   history.sends(op).front().key != history.sends(op).back().key;
        };
        return judgement.count(Code::recovered) > 0 &&
                       std::ranges::any_of(history.ops(), may_be_torn)
                   ? "transactions not stated: a send to several keys may be stored in part; if "
                     "it is a transaction, say \"transactional\":true in \"config\" of the header\n"
                   : "";
    }
    std::string text;
    if (judgement.transactions.visible > 0 && !history.config.transactional &&
        std::ranges::contains(history.ops(), OpKind::begin_transaction, &History::Op::kind) &&
        std::ranges::none_of(history.ops(), [](const History::Op& op) {
            return op.kind == OpKind::commit_transaction && op.type == OpType::invoke;
        })) {
        text =
            "no commit has an \"invoke\": a transaction without an end may have committed, and "
            "reads before a commit may be missed\n";
    }
    for (auto const& [code, advice] :
         {std::pair{Code::lost_acked,
                    "a drain must read up to the high watermark; the last stable offset, which a "
                    "read_committed consumer gives as the end, may be lower"},
          {Code::aborted_read,
           "if the consumer has isolation.level=read_uncommitted, say so with \"isolation\""},
          {Code::commit_lost,
           "if the OffsetFetch does not wait for stable offsets, give it "
           "\"isolation\":\"read_uncommitted\""}}) {
        if (judgement.count(code) > 0) {
            text += fmt::format("{}: {}\n", code_name(code), advice);
        }
    }
    return text;
}

/// Advice for findings that the clients' own settings may explain, and for what was not judged.
std::string caveats(const History& history, const Judgement& judgement) {
    const Config& config = history.config;
    std::string text;
    if (judgement.count(Code::lost_acked) > 0 && config.acks == Acks::one &&
        !evidence_of(history).log_content) {
        text +=
            "LOST_ACKED: acks=1 promises nothing across a crash or a change of leader; a \"crash\" "
            "or \"leader\" op excuses the sends before it\n";
    }
    if (judgement.count(Code::duplicate) > 0 && config.unknown.retries == Choice::yes &&
        !config.idempotent) {
        text +=
            "DUPLICATE: a copy was appended after the acknowledgement. The broker has written it "
            "again, or the network has held back an earlier attempt; \"attempts\" of a send, or "
            "an idempotent producer, would decide it\n";
    }
    text += transaction_caveats(history, judgement);
    if (judgement.sums.below_start > 0 && !config.retention && !config.compacted &&
        !evidence_of(history).log_content) {
        text += fmt::format(
            "below start {} acknowledged messages count as deleted by retention; "
            "if the topic has none, they are lost\n",
            judgement.sums.below_start);
    }
    return text;
}

/// A warning about the first two names that are equal after folded(); empty if there are none.
std::string similar(std::string_view what, std::uint32_t count,
                    const std::function<std::string(std::uint32_t)>& name) {
    // Compare only this many names: more come from a program, so have no typos.
    constexpr std::uint32_t most = 10'000;
    std::map<std::string, std::string> spellings;
    for (std::uint32_t id = 0; id < std::min(count, most); ++id) {
        auto const [known, is_new] = spellings.emplace(folded(name(id)), name(id));
        if (!is_new) {
            return fmt::format("\"{}\" and \"{}\" are two {}", visible(known->second),
                               visible(name(id)), what);
        }
    }
    return "";
}

/// Finds a key that was drained too early, so that its later acks count as unknown: all its acks
/// follow the drain or, in a history without real-time order, at least one does. Returns no_key if
/// there is none.
KeyId key_drained_early(const History& history) {
    struct Seen {
        bool drain = false;
        bool timely_ack = false;
    };
    std::vector<Seen> keys(history.names.key_count());
    for (const History::Op& op : history.ops()) {
        if (op.kind == OpKind::drain) {
            keys[op.key].drain = true;
        } else if (op.kind == OpKind::send && op.type == OpType::ok) {
            for (const SendMop& mop : history.sends(op)) {
                Seen& seen = keys[mop.key];
                if (seen.drain && !(seen.timely_ack && history.config.realtime)) {
                    return mop.key;
                }
                seen.timely_ack = true;
            }
        }
    }
    return no_key;
}

}  // namespace

std::string why_unproven(const History& history, const Judgement& judgement) {
    const Config& config = history.config;
    const Sums& sums = judgement.sums;
    if (KeyId const key = sums.indeterminate > 0 ? key_drained_early(history) : no_key;
        key != no_key) {
        return fmt::format(
            "acknowledgements of {} follow its drain, so they count as unknown; if they came "
            "first, move the drain to the end",
            visible(history.names.key_text(key)));
    }
    if (sums.below_start > 0 && sums.below_start == sums.acked && !config.retention &&
        !config.compacted) {
        return "the drains start above every acknowledged message; read from an earlier offset, or "
               "say \"retention\":true in \"config\" of the header";
    }
    return "";
}

std::string unbounded_drain(const History& history) {
    for (const History::Op& op : history.ops()) {
        if (op.kind == OpKind::drain &&
            std::min(history.drain_of(op).start, history.drain_of(op).hw) < 0) {
            return fmt::format(
                "the drain of {} has a negative \"start\" or \"hw\"; ask the broker for both",
                visible(history.names.key_text(op.key)));
        }
    }
    return "";
}

std::string similar_names(const Names& names) {
    std::string const processes =
        similar("processes", names.process_count(), [&](ProcessId process) {
            return names.process_is_number(process) ? std::to_string(names.process_number(process))
                                                    : std::string{names.process_text(process)};
        });
    return !processes.empty() ? processes : similar("keys", names.key_count(), [&](KeyId key) {
        return std::string{names.key_text(key)};
    });
}

std::string doubt_text(const History& history, const Judgement& judgement) {
    std::string text;
    for (const auto& [code, advice] : all_advice) {
        if (judgement.count(code) > 0 && !is_ruled_out(history, code)) {
            text += is_anomaly(code) ? fmt::format("{}: {}\n", code_name(code), advice)
                                     : fmt::format("{}\n", advice);
        }
    }
    return text + caveats(history, judgement);
}

}  // namespace brokersim::reports
