// Converts two lists to a history without times, retries and rebalances, on which the judge
// decides. Information that the lists lack is never held against the broker:
//   - A message that was not received is lost if its partition was read below and above its offset,
//     or if the user says that the lists are complete. Otherwise it is only reported.
//   - A message at two offsets is a duplicate if the producer was idempotent; otherwise a retry
//     explains it. Without offsets it may also have been delivered twice.
#include "reports/history/equal_payloads.h"
#include "reports/import/questions.h"
#include "reports/judge.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <stdexcept>
#include <tuple>

namespace brokersim::reports::lists {
namespace {

class HistoryBuilder {
public:
    HistoryBuilder(Lists& lists, const Assumptions& known, ListVerdict& verdict)
        : lists_{lists}, known_{known}, verdict_{verdict} {
        history_.names = std::move(lists.names);
        producer_ = history_.names.process(1);
        history_.config = {.idempotent = known.is_idempotent,
                           .contiguous = false,
                           .realtime = false,
                           .compacted = known.is_compacted,
                           .unknown = {Choice::yes, Choice::yes, Choice::yes}};
    }

    /// Builds the history, moving the messages out of the lists. `again` receives a finding for
    /// each message without an offset that was received more often than it was sent.
    History build(std::vector<Finding>& again) {
        std::vector<Message> sent = std::move(lists_.sent.messages);
        std::vector<Message> received = std::move(lists_.received.messages);
        complete_partitions(sent, received);
        // The same payload may be sent to several topics, so the topic is part of a message's
        // identity.
        auto const id_of = [](const Message& one) { return std::pair{one.value, one.topic}; };
        std::ranges::stable_sort(sent, {}, id_of);
        std::ranges::stable_sort(received, {}, id_of);
        history_.reserve(sent.size(), received.size());
        records_.reserve(received.size());
        bool has_equal_payloads = false;
        for (std::span<Message> first{sent}, second{received}; !first.empty() || !second.empty();) {
            auto const id = second.empty() || (!first.empty() && id_of(first[0]) < id_of(second[0]))
                                ? id_of(first[0])
                                : id_of(second[0]);
            auto const take = [&](std::span<Message>& rest) {
                std::span const same{rest.begin(), std::ranges::find_if(rest, [&](auto& one) {
                                         return id_of(one) != id;
                                     })};
                rest = rest.subspan(same.size());
                return same;
            };
            auto const sends = take(first);
            has_equal_payloads = has_equal_payloads || sends.size() > 1;
            add_message(sends, take(second), again);
        }
        add_reads();
        if (has_equal_payloads) {
            (void)tell_apart(history_);
        }
        return std::move(history_);
    }

private:
    /// Assigns a message without a partition to its topic's only partition. If the topic has
    /// several, discards the message's offset, which is then meaningless.
    void complete_partitions(std::span<Message> sent, std::span<Message> received) {
        std::map<TextId, std::set<std::int32_t>> partitions;  // by topic; topic 0: all topics
        for (std::span<Message> const messages : {received, sent}) {
            for (const Message& message : messages) {
                if (message.partition >= 0) {
                    partitions[message.topic].insert(message.partition);
                    partitions[0].insert(message.partition);
                }
            }
        }
        for (std::span<Message> const messages : {received, sent}) {
            for (Message& message : messages) {
                if (message.partition < 0 && partitions[message.topic].size() > 1) {
                    message.offset = absent;
                } else if (message.partition < 0) {
                    const auto& only = partitions[message.topic];
                    message.partition = only.empty() ? 0 : *only.begin();
                }
            }
        }
        any_record_ = received.empty() ? Message{} : received.front();
    }

    /// The history key of a partition. A negative partition gives a separate key for messages
    /// without a position, whose order is unknown.
    KeyId key_of(TextId topic, std::int32_t partition) {
        auto const [entry, is_new] = keys_.try_emplace({topic, partition});
        if (is_new) {
            entry->second = history_.names.key(
                fmt::format("{}{}{}", lists_.topics.text(topic), topic == 0 ? "" : "/",
                            partition < 0 ? "-" : std::to_string(partition)));
        }
        return entry->second;
    }

    /// Adds all sends and reads of one payload in one topic.
    void add_message(std::span<const Message> sends, std::span<const Message> reads,
                     std::vector<Finding>& again) {
        bool const reads_have_positions =
            lists_.received.has_offsets && std::ranges::count(reads, absent, &Message::offset) == 0;
        std::vector<std::pair<KeyId, std::int64_t>> acked_positions;
        for (const Message& send : sends) {
            bool const has_position = send.answer == Answer::stored && send.offset != absent &&
                                      (reads_have_positions || !lists_.received.has_offsets);
            // In a compacted topic, a record of any partition may have superseded a missing message
            // whose position is unknown.
            bool const is_anywhere = known_.is_compacted && reads.empty() && !has_position &&
                                     (send.topic == 0 || send.topic == any_record_.topic) &&
                                     (send.partition < 0 || !reads_have_positions);
            const Message& place = is_anywhere ? any_record_ : send;
            SendMop const mop{
                key_of(place.topic, reads_have_positions || has_position ? place.partition : -1),
                send.value, has_position ? send.offset : absent};
            if (has_position && !reads_have_positions) {
                acked_positions.emplace_back(mop.key, mop.offset);
            }
            bool const is_invisible = send.answer == Answer::aborted && known_.is_read_committed;
            history_.send_done(absent, producer_,
                               send.answer == Answer::stored ? OpType::ok
                               : is_invisible                ? OpType::fail
                                                             : OpType::info,
                               {&mop, 1});
        }
        for (std::size_t i = 0; i < reads.size(); ++i) {
            const Message& read = reads[i];
            if (reads_have_positions) {
                records_.emplace_back(key_of(read.topic, read.partition), read.offset, read.value);
            } else if (i < acked_positions.size()) {
                records_.emplace_back(acked_positions[i].first, acked_positions[i].second,
                                      read.value);
            } else if (i < std::max<std::size_t>(sends.size(), 1)) {
                records_.emplace_back(key_of(read.topic, -1), next_offset_++, read.value);
            } else if (i + 1 == reads.size()) {
                again.push_back(
                    {Code::received_again,
                     {{"value",
                       false,
                       {{Datum::Kind::text, 0, history_.names.value_text(read.value)}}},
                      {"times", false, {{Datum::Kind::number, std::ssize(reads), {}}}}}});
            }
        }
    }

    void add_reads() {
        std::ranges::sort(records_);
        auto const repeats = std::ranges::unique(records_);
        verdict_.redelivered = repeats.size();
        records_.erase(repeats.begin(), repeats.end());
        ProcessId const reader = history_.names.process("reader");
        auto next = records_.begin();
        for (KeyId key = 0; key < history_.names.key_count(); ++key) {
            std::vector<Record> read;
            for (; next != records_.end() && std::get<0>(*next) == key; ++next) {
                read.push_back({std::get<1>(*next), std::get<2>(*next)});
            }
            if (known_.is_complete) {
                history_.drain(absent,
                               {key, 0, read.empty() ? 0 : read.back().offset + 1, read, {}, {}});
            } else if (!read.empty()) {
                PollPart const part{.key = key, .records = read, .corrupt = {}};
                history_.poll_done(absent, reader, OpType::ok, {&part, 1});
            }
        }
    }

    Lists& lists_;
    const Assumptions& known_;
    ListVerdict& verdict_;
    History history_;
    ProcessId producer_ = 0;
    Message any_record_;
    std::map<std::pair<TextId, std::int32_t>, KeyId> keys_;  // by topic and partition
    std::vector<std::tuple<KeyId, std::int64_t, ValueId>> records_;
    std::int64_t next_offset_ = 0;  // made-up offsets for records without a position
};

}  // namespace

std::expected<ListVerdict, Question> judge_lists(Lists lists, const Assumptions& known) {
    if (known.is_read_committed && lists.received.reading.format == "dump-log") {
        // A log keeps aborted records, and hides them from consumers.
        std::erase_if(lists.received.messages,
                      [](auto& one) { return one.answer == Answer::aborted; });
    }
    if (auto question = question_before(lists, known)) {
        return std::unexpected{std::move(*question)};
    }
    std::vector<const Message*> const read = by_value(lists.received, lists.names);
    ListVerdict result{
        .sent = lists.sent.reading,
        .received = lists.received.reading,
        .sent_count = lists.sent.messages.size(),
        .received_count = lists.received.messages.size(),
        .distinct = read.size() - static_cast<std::size_t>(std::ranges::count(read, nullptr)),
        .warning = fmt::to_string(fmt::join(lists.warnings, "; "))};
    auto const aborted = std::ranges::count(lists.sent.messages, Answer::aborted, &Message::answer);
    std::vector<Finding> again;
    History const history = HistoryBuilder{lists, known, result}.build(again);
    auto judged = judge(history);
    if (!judged) {
        throw std::logic_error{judged.error().text};
    }
    Judgement& judgement = result.judgement = std::move(*judged);
    // Lists do not record polls, so rules about polls do not apply.
    std::erase_if(judgement.anomalies, [](const Finding& finding) {
        return finding.code == Code::poll_skip || finding.code == Code::poll_nonmonotonic;
    });
    std::ranges::sort(again);
    std::ranges::move(again, std::back_inserter(judgement.notes));
    bool const is_conclusive =
        judgement.sums.acked > 0 && again.empty() && judgement.count(Code::unseen) == 0 &&
        (known.is_idempotent || judgement.count(Code::duplicate_allowed) == 0);
    judgement.verdict = !judgement.anomalies.empty() ? Verdict::fail
                        : is_conclusive              ? Verdict::pass
                                                     : Verdict::inconclusive;
    if (auto doubt = question_after(lists, result, known, aborted)) {
        return std::unexpected{std::move(*doubt)};
    }
    return result;
}

}  // namespace brokersim::reports::lists
