// Writes brokersim-history/1, field by field in a fixed order.
#include "broker_core/base/append_text.h"
#include "files/escape.h"
#include "reports/history/history_json.h"
#include "reports/history/op_names.h"

#include <fmt/format.h>

#include <iterator>
#include <ostream>
#include <ranges>

namespace brokersim::reports {

namespace {

class Writer {
public:
    explicit Writer(const History& history)
        : history_{history}, reads_uncommitted_(history.names.process_count()) {}

    /// The header line. ops: their number, or `absent`.
    std::string header(std::int64_t ops) {
        line_.clear();
        const Config& config = history_.config;
        append(R"({{"format":"brokersim-history/1","config":{{"acks":"{}","idempotent":{})",
               word_for(config.acks == Acks::unset ? Acks::all : config.acks), config.idempotent);
        for (const ConfigKey& key : optional_config_keys) {
            std::visit([&](auto member) { setting(key.name, member); }, key.member);
        }
        unknown(config.unknown);
        line_ += '}';
        number("ops", ops);
        for (const auto& [name, label] : header_labels) {
            if (const std::string& text = history_.header.*label; !text.empty()) {
                append(R"(,"{}":{})", name, json_quoted(text));
            }
        }
        return line_ += "}\n";
    }

    /// The line of one op; the reference is valid until the next call.
    const std::string& op(const History::Op& op) {
        line_.clear();
        line_ += R"({"process":)";
        if (history_.names.process_is_number(op.process)) {
            append("{}", history_.names.process_number(op.process));
        } else {
            line_ += json_quoted(history_.names.process_text(op.process));
        }
        append(R"(,"type":"{}","f":)", word_for(op.type));
        if (op.kind == OpKind::ignored) {
            line_ += json_quoted(history_.names.free_text(history_.fact_of(op).text));
        } else {
            append(R"("{}")", op.is_transactional ? send_offsets_word : word_for(op.kind));
        }
        body(op);
        isolation(op);
        number("time", op.time);
        return line_ += "}\n";
    }

private:
    using Part = History::StoredPart;

    template <class... Args>
    void append(fmt::format_string<Args...> format, Args&&... args) {
        broker::append_text(line_, format, std::forward<Args>(args)...);
    }

    /// Writes a key of the config, unless it has its default.
    template <class Value>
    void setting(std::string_view name, Value Config::* member) {
        Value const value = history_.config.*member;
        if (value == Config{}.*member) {
            return;
        }
        if constexpr (std::is_enum_v<Value>) {
            append(R"(,"{}":"{}")", name, word_for(value));
        } else {
            append(R"(,"{}":{})", name, value);
        }
    }

    /// Writes the `unknown` list if the source header had one. Without the list, `contiguous`
    /// implies that control entries are known.
    void unknown(const Unknown& unknown) {
        if (unknown.retries == Choice::unset && unknown.control != Choice::yes &&
            unknown.commits != Choice::yes) {
            return;
        }
        auto const is_unknown = [&](auto& word) { return unknown.*word.second == Choice::yes; };
        line_ += R"(,"unknown":)";
        joined(unknown_words | std::views::filter(is_unknown),
               [&](auto& word) { line_ += json_quoted(word.first); });
    }

    /// A process keeps its isolation level until it names another one.
    void isolation(const History::Op& op) {
        if ((op.kind == OpKind::poll || op.kind == OpKind::committed) &&
            op.reads_uncommitted != reads_uncommitted_[op.process]) {
            reads_uncommitted_[op.process] = op.reads_uncommitted;
            append(R"(,"isolation":"{}")", word_for(Isolation{op.reads_uncommitted}));
        }
    }

    void number(const char* name, std::int64_t value) {
        if (value != absent) {
            append(R"(,"{}":{})", name, value);
        }
    }

    void value(ValueId value) {
        if (value == no_value) {
            line_ += "null";
        } else if (history_.names.is_number(value)) {
            append("{}", history_.names.number(value));
        } else {
            line_ += json_quoted(history_.names.value_text(value));
        }
    }

    void key(KeyId key) {
        if (key != no_key) {
            append(R"(,"key":{})", json_quoted(history_.names.key_text(key)));
        }
    }

    template <class List, class Each>
    void joined(List&& list, Each each, std::string_view brackets = "[]") {
        line_ += brackets.front();
        bool first = true;
        for (const auto& element : list) {
            line_ += first ? "" : ",";
            first = false;
            each(element);
        }
        line_ += brackets.back();
    }

    /// Writes an object with one member for each element, which has a `key`.
    template <class List, class Each>
    void keyed(const char* name, List&& list, Each each) {
        append(R"(,"{}":)", name);
        auto const member = [&](const auto& element) {
            append("{}:", json_quoted(history_.names.key_text(element.key)));
            each(element);
        };
        joined(list, member, "{}");
    }

    void records(History::Range range) {
        joined(history_.records(range), [&](const Record& record) {
            append("[{},", record.offset);
            value(record.value);
            line_ += ']';
        });
    }

    void offsets(History::Range range) {
        joined(history_.offsets(range), [&](std::int64_t offset) { append("{}", offset); });
    }

    void named_offsets(const char* name, History::Range range) {
        if (range.count != 0) {
            append(R"(,"{}":)", name);
            offsets(range);
        }
    }

    void body(const History::Op& op) {
        if (op.kind == OpKind::send) {
            send(op);
        } else if (op.kind == OpKind::poll) {
            poll(op);
        } else if (op.kind == OpKind::drain) {
            drain(op);
        } else if (is_group_kind(op.kind)) {
            group_op(op);
        } else if (is_transaction_kind(op.kind)) {
            named_text("transactional_id", op.details);
        } else if (op.kind == OpKind::partition || op.kind == OpKind::heal) {
            line_ += R"(,"nodes":)";
            joined(history_.listed(op), [&](std::uint32_t node) { append("{}", node); });
        } else if (op.kind != OpKind::ignored) {
            fact(op);
        }
    }

    void send(const History::Op& op) {
        line_ += R"(,"mops":)";
        std::uint32_t place = 0;
        joined(history_.sends(op), [&](const SendMop& mop) {
            append(R"({{"f":"send","key":{},"value":)",
                   json_quoted(history_.names.key_text(mop.key)));
            value(mop.value);
            number("offset", mop.offset);
            named_text("record_key", history_.record_key(op, place++));
            line_ += '}';
        });
        SendFields const fields = history_.send_fields(op);
        number("attempts", fields.attempts == 0 ? absent : fields.attempts);
        number("pid", fields.pid);
        number("epoch", fields.epoch);
        number("seq", fields.sequence);
        if (fields.acks != Acks::unset) {
            append(R"(,"acks":"{}")", word_for(fields.acks));
        }
        choice("idempotent", fields.idempotent);
        number("max_copies", fields.max_copies == 0 ? absent : fields.max_copies);
        choice("batch", fields.batch);
        choice("transactional", fields.transactional);
    }

    void choice(const char* name, Choice choice) {
        if (choice != Choice::unset) {
            append(R"(,"{}":{})", name, choice == Choice::yes);
        }
    }

    void poll(const History::Op& op) {
        auto const same_mop = [](const Part& one, const Part& next) { return one.mop == next.mop; };
        line_ += R"(,"mops":)";
        joined(history_.parts(op) | std::views::chunk_by(same_mop),
               [&](std::span<const Part> parts) { mop(parts); });
    }

    void mop(std::span<const Part> parts) {
        line_ += R"({"f":"poll")";
        if (std::ranges::any_of(parts, &Part::has_records)) {
            records_by_key(parts);
        } else {
            line_ += R"(,"records":null)";
        }
        for (auto const& [name, field] :
             {std::pair{"hw", &Part::hw}, {"from", &Part::from}, {"epoch", &Part::epoch}}) {
            auto const is_given = [&](const Part& part) { return part.*field != absent; };
            if (auto given = parts | std::views::filter(is_given)) {
                keyed(name, given, [&](const Part& part) { append("{}", part.*field); });
            }
        }
        auto const is_corrupt = [](const Part& part) { return part.corrupt.count != 0; };
        if (auto corrupt = parts | std::views::filter(is_corrupt)) {
            keyed("corrupt", corrupt, [&](const Part& part) { offsets(part.corrupt); });
        }
        line_ += '}';
    }

    void records_by_key(std::span<const Part> parts) {
        auto const is_read = [](const Part& part) {
            return part.key != no_key && part.has_records;
        };
        keyed("records", parts | std::views::filter(is_read),
              [&](const Part& part) { records(part.records); });
    }

    void named_text(const char* name, TextId text) {
        if (text != History::none) {
            append(R"(,"{}":{})", name, json_quoted(history_.names.free_text(text)));
        }
    }

    void group_op(const History::Op& op) {
        History::Membership const stated = history_.membership_of(op);
        named_text("group", stated.group);
        number("generation", stated.generation);
        named_text("member", stated.member);
        if (op.kind == OpKind::assign || op.kind == OpKind::subscribe) {
            line_ += R"(,"keys":)";
            joined(history_.listed(op),
                   [&](KeyId id) { line_ += json_quoted(history_.names.key_text(id)); });
            line_ += op.seek ? R"(,"seek":true)" : "";
        } else if (op.kind == OpKind::handle) {
            records_by_key(history_.parts(op));
        } else if (op.kind == OpKind::commit || op.kind == OpKind::committed ||
                   op.kind == OpKind::reset) {
            keyed("offsets", history_.key_offsets(op),
                  [&](const KeyOffset& entry) { append("{}", entry.offset); });
        }
        if (op.kind == OpKind::reset) {
            append(R"(,"to":"{}")", stated.to_latest ? "latest" : "earliest");
        }
    }

    void drain(const History::Op& op) {
        const History::StoredDrain& drain = history_.drain_of(op);
        key(op.key);
        number("start", drain.start);
        number("hw", drain.hw);
        line_ += R"(,"records":)";
        records(drain.records);
        named_offsets("control", drain.control);
        named_offsets("corrupt", drain.corrupt);
        number("epoch", drain.epoch);
        line_ += drain.source == DrainSource::oracle ? R"(,"source":"oracle")" : "";
        line_ += drain.source == DrainSource::vanished ? R"(,"source":"vanished")" : "";
    }

    void fact(const History::Op& op) {
        bool const is_hw = op.kind == OpKind::hw;
        bool const is_leo = op.kind == OpKind::leo;
        History::Fact const fact = is_hw || is_leo ? history_.offsets_of(op) : history_.fact_of(op);
        key(op.key);
        named_text(op.kind == OpKind::failed_drain ? "error" : "reason", fact.text);
        if (fact.node != History::none) {
            append(R"(,"node":{})", fact.node);
        }
        bool const is_end = op.kind == OpKind::end;
        number(is_hw ? "hw" : is_leo ? "leo" : "start", fact.first);
        number(is_end ? "end" : is_leo ? "flushed" : "hw", fact.second);
        number(is_end ? "control" : "epoch", fact.epoch);
        if (op.kind == OpKind::crash || op.kind == OpKind::restart) {
            append(R"(,"disk":"{}")", word_for(op.disk));
        } else if (op.kind == OpKind::replica) {
            line_ += R"(,"entries":)";
            joined(history_.entries(op), [&](const ReplicaEntry& entry) {
                append("[{},{},", entry.offset, entry.epoch);
                value(entry.value);
                line_ += ']';
            });
        }
    }

    const History& history_;
    std::vector<bool> reads_uncommitted_;  // by process
    std::string line_;
};

}  // namespace

void write_history(const History& history, std::ostream& out) {
    Writer writer{history};
    out << writer.header(std::ssize(history.ops()));
    for (const History::Op& op : history.ops()) {
        out << writer.op(op);
    }
}

std::string header_text(const History& history) {
    return Writer{history}.header(absent);
}

std::string history_text(const History& history) {
    return history_text_within(history, SIZE_MAX);
}

std::string history_text_within(const History& history, std::size_t bytes_max) {
    Writer writer{history};
    std::string text = writer.header(std::ssize(history.ops()));
    for (const History::Op& op : history.ops()) {
        text += writer.op(op);
        if (text.size() > bytes_max) {
            return "";
        }
    }
    return text;
}

}  // namespace brokersim::reports
