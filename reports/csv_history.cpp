// Gives every received line a place in a log, and writes sends and reads as a history.
#include "reports/csv_history.h"

#include "reports/equal_payloads.h"

#include <algorithm>
#include <set>
#include <utility>
#include <vector>

namespace brokersim::reports {

namespace {

using CsvPlace = std::pair<std::string, std::int64_t>;  // partition and offset

/// Topic and value: programs send one id to several topics.
using CsvId = std::pair<std::string, std::string>;
CsvId id_of(const CsvMessage& message) {
    return {message.topic, message.value};
}

/// The partition of messages whose partition is in neither list.
std::string nowhere(const CsvMessage& message) {
    return message.topic.empty() ? "-" : message.topic + "/-";
}

class Builder {
public:
    Builder(const CsvLists& lists, const CsvCheck& check) : lists_{lists}, check_{check} {
        acks_have_places_ = lists.sent.has(CsvField::offset);
        made_.places = lists.received.has(CsvField::offset) ? CsvPlaces::received
                       : acks_have_places_                  ? CsvPlaces::acked
                                                            : CsvPlaces::none;
    }

    CsvHistory build() {
        configure();
        find_partitions();
        add_sends();
        for (const CsvMessage& message : lists_.received.messages) {
            receive(message);
        }
        made_.open = static_cast<std::size_t>(std::count_if(
            lists_.sent.messages.begin(), lists_.sent.messages.end(),
            [this](const CsvMessage& message) {
                return message.outcome == CsvOutcome::open && !received_.contains(id_of(message));
            }));
        add_reads();
        (void)tell_apart(made_.history);
        return std::move(made_);
    }

private:
    void configure() {
        Config& config = made_.history.config;
        config.idempotent = check_.is_idempotent;
        config.compacted = check_.is_compacted;
        config.realtime = false;
        config.contiguous = false;
        config.unknown = {Choice::yes, Choice::yes, Choice::yes};
    }

    /// Where only one list names partitions, the other one takes them over by message.
    void find_partitions() {
        for (const CsvMessage& message : lists_.received.messages) {
            if (made_.places == CsvPlaces::received && message.offset == absent) {
                unplaced_.insert(id_of(message));
            }
            if (check_.is_compacted && message.topic.empty()) {
                without_topic_.insert(message.value);
            }
        }
        for (const CsvList* list : {&lists_.received, &lists_.sent}) {
            for (const CsvMessage& message : list->messages) {
                if (!message.partition.empty()) {
                    partition_of_.emplace(id_of(message), message.partition);
                    partitions_[message.topic].insert(message.partition);
                    partitions_[""].insert(message.partition);
                    first_partition_.emplace(message.topic, message.partition);
                    first_partition_.emplace("", message.partition);
                }
            }
        }
    }

    [[nodiscard]] std::string partition_of(const CsvMessage& message) const {
        if (!message.partition.empty()) {
            return message.partition;
        }
        auto const known = partition_of_.find(id_of(message));
        if (known != partition_of_.end()) {
            return known->second;
        }
        auto const all = partitions_.find(message.topic);
        if (all == partitions_.end()) {
            return partitions_.empty() ? "0" : nowhere(message);
        }
        // A record of any partition may have replaced a message without a place.
        bool const any_will_do = check_.is_compacted && message.offset == absent;
        return all->second.size() == 1 || any_will_do ? first_partition_.at(message.topic)
                                                      : nowhere(message);
    }

    /// A record of any topic may have replaced a message of which neither list names the topic.
    [[nodiscard]] const CsvMessage& stand_in(const CsvMessage& sent) const {
        const std::vector<CsvMessage>& received = lists_.received.messages;
        bool const any_will_do = check_.is_compacted && sent.topic.empty() && !received.empty() &&
                                 !without_topic_.contains(sent.value);
        return any_will_do ? received.front() : sent;
    }

    void add_sends() {
        Names& names = made_.history.names;
        ProcessId const producer = names.process(1);
        for (const CsvMessage& message : lists_.sent.messages) {
            bool const placed = acks_have_places_ && message.offset != absent && message.acked;
            // Messages without a place stand apart, in no known order.
            bool const apart = made_.places == CsvPlaces::none ||
                               (made_.places == CsvPlaces::acked && !placed) ||
                               unplaced_.contains(id_of(message));
            std::string const partition =
                apart ? nowhere(stand_in(message)) : partition_of(message);
            if (made_.places == CsvPlaces::acked && placed) {
                acked_places_[id_of(message)].emplace_back(partition, message.offset);
            }
            ++sent_[id_of(message)];
            SendMop const mop{names.key(partition), names.value(std::string_view{message.value}),
                              placed && !apart ? message.offset : absent};
            made_.history.send_done(absent, producer, message.acked ? OpType::ok : OpType::info,
                                    {&mop, 1});
        }
    }

    void receive(const CsvMessage& message) {
        std::size_t const before = received_[id_of(message)]++;
        if (made_.places == CsvPlaces::received && !unplaced_.contains(id_of(message))) {
            bool const is_new =
                records_[partition_of(message)].emplace(message.offset, message.value).second;
            made_.redelivered += is_new ? 0U : 1U;
            return;
        }
        auto const acked = acked_places_.find(id_of(message));
        if (acked != acked_places_.end() && before < acked->second.size()) {
            const CsvPlace& place = acked->second[before];
            records_[place.first].emplace(place.second, message.value);
            return;
        }
        auto const sent = sent_.find(id_of(message));
        if (before < (sent == sent_.end() ? 1 : sent->second)) {
            records_[nowhere(message)].emplace(next_++, message.value);
        } else {
            made_.again[message.value] = before + 1;
        }
    }

    void add_reads() {
        History& history = made_.history;
        if (check_.is_complete) {
            for (std::uint32_t key = 0; key < history.names.key_count(); ++key) {
                records_[std::string{history.names.key_text(key)}];
            }
        }
        ProcessId const reader = history.names.process("reader");
        for (const auto& [partition, records] : records_) {
            std::vector<Record> read;
            for (const auto& [offset, value] : records) {
                read.push_back({offset, history.names.value(std::string_view{value})});
            }
            KeyId const key = history.names.key(partition);
            if (check_.is_complete) {
                history.drain(absent, {.key = key,
                                       .start = 0,
                                       .hw = read.empty() ? 0 : read.back().offset + 1,
                                       .records = read,
                                       .control = {},
                                       .corrupt = {}});
            } else {
                PollPart const part{.key = key, .records = read, .corrupt = {}};
                history.poll_done(absent, reader, OpType::ok, {&part, 1});
            }
        }
    }

    const CsvLists& lists_;
    const CsvCheck& check_;
    CsvHistory made_;
    bool acks_have_places_ = false;
    std::map<std::string, std::set<std::string>> partitions_;  // by topic; "": of all
    std::map<std::string, std::string> first_partition_;       // likewise; a received one, if any
    std::set<std::string_view> without_topic_;                 // received values, if compacted
    std::set<CsvId> unplaced_;                                 // received without an offset
    std::map<CsvId, std::string> partition_of_;                // by message
    std::map<CsvId, std::vector<CsvPlace>> acked_places_;      // by message
    std::map<CsvId, std::size_t> sent_;                        // lines by message
    std::map<CsvId, std::size_t> received_;                    // lines by message
    // By partition and offset. Two messages at one offset: the judge sees both.
    std::map<std::string, std::set<std::pair<std::int64_t, std::string>>> records_;
    std::int64_t next_ = 0;
};

}  // namespace

CsvHistory csv_history(const CsvLists& lists, const CsvCheck& check) {
    return Builder{lists, check}.build();
}

}  // namespace brokersim::reports
