// Gives every received line a position in a log, builds a history of sends and reads, and asks the
// user wherever the verdict would rest on a guess.
#include "reports/import/verdict.h"

#include "reports/history/equal_payloads.h"
#include "reports/import/input_warnings.h"
#include "reports/judge/judge.h"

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
        // If the received list's only numeric column is unnamed and the sent list has no offsets,
        // the column may hold record keys instead of offsets. A repeated number then does not prove
        // a redelivery.
        bool const may_have_keys = reads.size() > sends.size() && reads.size() > 1 &&
                                   !lists_.sent.has_offsets && !lists_.received.has_partitions &&
                                   lists_.received.reading.origin == Reading::Origin::cells &&
                                   reads.front().offset == reads.back().offset;
        bool const reads_have_positions = lists_.received.has_offsets && !may_have_keys &&
                                          std::ranges::count(reads, absent, &Message::offset) == 0;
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
            verdict_.open += send.answer == Answer::open && reads.empty() ? 1U : 0U;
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

std::size_t count_distinct(const Lists& lists) {
    std::vector<bool> is_read(lists.names.value_count());
    for (const Message& message : lists.received.messages) {
        is_read[message.value] = true;
    }
    return static_cast<std::size_t>(std::ranges::count(is_read, true));
}

/// Whether each whole line was taken as a payload although it begins with a number and a separator,
/// which may be a partition or an offset.
bool may_hide_positions(const Lists& lists) {
    std::string const line = lists.names.value_text(lists.sent.messages.front().value);
    std::size_t const end = line.find_first_of(" \t,;|");
    return lists.sent.reading.columns.size() == 1 && lists.received.reading.columns.size() == 1 &&
           end != line.npos && is_digits(line.substr(0, end));
}

/// A question that the user must answer before the lists can be judged at all.
std::optional<Question> question_before(const Lists& lists, const Assumptions& known) {
    if (lists.sent.messages.empty()) {
        return Question{"the first list has no messages"};
    }
    if (lists.received.reading.has(Role::answer) && !lists.sent.reading.has(Role::answer)) {
        Reading without = lists.received.reading;
        without.ignore(Role::answer);
        return Question{
            "only the second list has answers: the list of what was sent comes first. "
            "If the order is right, add " +
            without.options(Side::received)};
    }
    if (auto mistake = known.is_as_written ? std::nullopt : find_input_mistake(lists)) {
        return Question{std::move(*mistake)};
    }
    if (std::ranges::count(lists.sent.messages, Answer::unknown, &Message::answer) > 0) {
        return Question{lists.answers.question, Question::Kind::answers};
    }
    return std::nullopt;
}

/// The question to ask the user if the verdict depends on an unconfirmed assumption.
std::optional<Question> question_after(const Lists& lists, const Judgement& judgement,
                                       std::ptrdiff_t aborted) {
    const Reading& sent = lists.sent.reading;
    if (judgement.verdict == Verdict::pass && aborted > 0) {
        return Question{
            fmt::format(
                "{} messages were aborted with their transactions, and the lists do not say "
                "whether the consumer may get them. Read the topic with "
                "isolation.level=read_committed, and add --read-committed: each aborted "
                "message that was received is then an ABORTED_READ",
                aborted),
            Question::Kind::transactions};
    }
    if (judgement.verdict == Verdict::pass && lists.answers.is_by_offsets) {
        return Question{lists.answers.question, Question::Kind::answers};
    }
    if (judgement.count(Code::lost_acked) > 0 && sent.possible_answers &&
        !lists.sent.has_partitions) {
        Reading with = sent;
        with.columns[*sent.possible_answers].role = Role::answer;
        with.success_words = {"WORD"};
        return Question{fmt::format(
            "column {} of the first list may hold the answers, which decide whether a missing "
            "message is lost. If WORD means that a message was stored, add {}. If they are no "
            "answers, add {}",
            *sent.possible_answers + 1, with.options(Side::sent), sent.options(Side::sent))};
    }
    if (lists.sent.is_unfinished && !judgement.anomalies.empty() &&
        judgement.anomalies.size() == judgement.count(Code::phantom)) {
        return Question{fmt::format(
            "the producer did not shut down, so its list lacks the messages that were in flight. "
            "{} "
            "received messages may be these. Remove them, or stop the producer with SIGTERM",
            judgement.anomalies.size())};
    }
    return std::nullopt;
}

}  // namespace

tl::expected<ListVerdict, Question> judge_lists(Lists lists, const Assumptions& known) {
    if (auto question = question_before(lists, known)) {
        return tl::unexpected{std::move(*question)};
    }
    ListVerdict result{.sent_count = lists.sent.messages.size(),
                       .received_count = lists.received.messages.size(),
                       .distinct = count_distinct(lists),
                       .names_topics = lists.topics.size() > 1,
                       .may_hide_positions = may_hide_positions(lists),
                       .question = lists.answers.question,
                       .warning = input_warning(lists)};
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
        judgement.sums.acked > 0 && result.open == 0 && again.empty() &&
        judgement.count(Code::unseen) == 0 &&
        (known.is_idempotent || judgement.count(Code::duplicate_allowed) == 0);
    judgement.verdict = !judgement.anomalies.empty() ? Verdict::fail
                        : is_conclusive              ? Verdict::pass
                                                     : Verdict::inconclusive;
    if (auto question = question_after(lists, judgement, known.is_read_committed ? 0 : aborted)) {
        return tl::unexpected{std::move(*question)};
    }
    result.sent = std::move(lists.sent);
    result.received = std::move(lists.received);
    return result;
}

}  // namespace brokersim::reports::lists
