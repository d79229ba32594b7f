// Reads brokersim-history/1 line by line, and the ops of clients.
#include "files/file_kind.h"
#include "files/json_text.h"
#include "reports/history/decimal.h"
#include "reports/history/history_reader.h"
#include "reports/history/loose_sends.h"
#include "reports/history/pairing.h"
#include "reports/history/unknowns.h"

namespace brokersim::reports {

using namespace json_fields;

namespace {

Choice optional_choice(Object parent, std::string_view name) {
    auto const found = given(parent, name);
    if (!found) {
        return Choice::unset;
    }
    return boolean(*found, name) ? Choice::yes : Choice::no;
}

}  // namespace

std::optional<ReadError> HistoryReader::read_lines(TextInput& in) {
    std::string openers;  // first lines that do not tell JSON from EDN yet
    std::uint32_t first_line = 0;
    while (auto const next = in.next_line()) {
        std::string_view const line = *next;
        ++line_;
        std::size_t const begin = line.find_first_not_of(" \t");
        if (begin == std::string_view::npos || line.substr(begin).starts_with("//")) {
            continue;
        }
        if (has_header_) {
            if (auto error = read_line(line, in)) {
                return error;
            }
            continue;
        }
        first_line = openers.empty() ? line_ : first_line;
        openers += line.substr(begin);
        if (begins_as_edn(openers)) {
            return read_jepsen(in, std::move(openers));
        }
        if (first_line == line_ && openers.find_first_not_of(edn_openers) == openers.npos) {
            continue;
        }
        if (first_line != line_ || openers.starts_with('[')) {
            break;
        }
        if (auto error = read_line(line, in)) {
            return error;
        }
    }
    if (has_header_ || openers.empty()) {
        return std::nullopt;
    }
    line_ = first_line;
    return openers.starts_with('[')
               ? malformed(line_,
                           "'line' must be an object: a history has one a line, not one array "
                           "(`jq -c '.[]'` makes lines)")
                     .error()
               : read_line(openers.substr(0, 1), in);
}

std::expected<History, ReadError> HistoryReader::read(TextInput& in) {
    if (auto error = read_lines(in)) {
        return std::unexpected{*error};
    }
    if (in.is_cut() && cut_.empty()) {
        cut_ = fmt::format("{}: {}", file_, in.error());
    } else if (!in.error().empty() && !in.is_cut()) {
        return std::unexpected{ReadError{fmt::format("{}: {}", file_, in.error())}};
    }
    if (!has_header_) {
        return malformed(std::max(line_, 1U), line_ == 0
                                                  ? "the header is missing: the text is empty"
                                                  : "the header is missing");
    }
    bool const too_few =
        ops_promised_ != absent && static_cast<std::size_t>(ops_promised_) > lines_of_ops_.size();
    if (too_few && !cut_.empty()) {
        return std::unexpected{ReadError{
            fmt::format("{}, and the header names {} ops, of which {} are there; to judge these, "
                        "remove \"ops\" from the first line",
                        cut_, ops_promised_, lines_of_ops_.size())}};
    }
    if (ops_promised_ != absent &&
        static_cast<std::size_t>(ops_promised_) != lines_of_ops_.size()) {
        return malformed(line_, fmt::format("the header names {} ops, but the file has {}",
                                            ops_promised_, lines_of_ops_.size()));
    }
    if (auto const loose = sends_ == Sends::tied ? tie_loose_sends(history_) : std::nullopt) {
        return malformed(lines_of_ops_[loose->op], loose->text);
    }
    // The simulator writes payloads exactly, so only other recorders can have changed one.
    bool const may_be_changed = equal_payloads_ != nullptr && !equal_payloads_->as_written &&
                                history_.header.recorder != "brokersim";
    if (std::string const changed = may_be_changed ? changed_payload(history_) : "";
        !changed.empty()) {
        return std::unexpected{ReadError{fmt::format(
            "{}: {}: most likely the recorder changed the text, not the cluster. Write "
            "both alike. If no program changed it, add \"as_written\":true to \"config\" "
            "in the first line: then these are different messages",
            file_, changed)}};
    }
    auto flaw = find_double_send(history_);
    if (flaw && equal_payloads_ != nullptr) {
        // Tell_apart() must know if unrecorded retries can explain extra copies.
        infer_unknowns(history_);
        *equal_payloads_ = tell_apart(history_);
        flaw = find_double_send(history_);
    }
    if (flaw) {
        return malformed(lines_of_ops_[flaw->op], flaw->text);
    }
    return std::move(history_);
}

std::unexpected<ReadError> HistoryReader::malformed(std::uint32_t line,
                                                    std::string_view what) const {
    return std::unexpected{ReadError{fmt::format("{}:{}: {}", file_, line, what)}};
}

std::optional<Object> HistoryReader::parse(std::string_view line, TextInput& in) {
    Json json;
    if (parser_.parse(line.begin(), line.size()).get(json) == simdjson::SUCCESS) {
        return object(json, "line");
    }
    // simdjson knows no comments, and does not say where a mistake is.
    auto const compact = compact_json(line);
    if (compact && parser_.parse(*compact).get(json) == simdjson::SUCCESS) {
        return object(json, "line");
    }
    if (compact || !compact.error().is_cut || !has_header_ || !in.is_at_end()) {
        refuse("{}", compact ? "it is too large to parse" : compact.error().message);
    }
    cut_ = fmt::format("{}:{}: the last line is cut off", file_, line_);
    return std::nullopt;
}

std::optional<ReadError> HistoryReader::read_line(std::string_view line, TextInput& in) {
    try {
        if (std::optional<Object> const json = parse(line, in)) {
            read_object(*json, line);
        }
    } catch (const LineError& error) {
        return malformed(line_, error.text).error();
    }
    return std::nullopt;
}

void HistoryReader::read_object(Object json, std::string_view line) {
    if (has_header_ && !find(json, "process") && find(json, "format")) {
        refuse("a second header: several histories are joined here. Check each one alone");
    }
    if (!has_header_) {
        read_header(json, line);
        has_header_ = true;
    } else {
        lines_of_ops_.push_back(line_);
        read_op(json);
    }
}

void HistoryReader::read_op(Object json) {
    Json const process = required(json, "process");
    if (!process.is_string() && !as_integer(process)) {
        refuse("'process' must be an integer or a string");
    }
    type_ = one_of<OpType>(required(json, "type"), "type");
    std::string_view const f = text(required(json, "f"), "f");
    time_ = optional_integer(json, "time");
    if (auto const pos = given(json, "pos")) {
        auto const expected = static_cast<std::int64_t>(lines_of_ops_.size() - 1);
        if (integer(*pos, "pos") != expected) {
            refuse("'pos' must be {}, the number of this op", expected);
        }
    }
    process_ = process.is_string() ? history_.names.process(text(process, "process"))
                                   : history_.names.process(integer(process, "process"));
    if (process_ == Names::sim) {
        read_sim_op(json, f);
    } else if (f == "send" && process_ != Names::drain) {
        read_send(json);
    } else {
        read_reader_op(json, f);
    }
}

void HistoryReader::read_reader_op(Object json, std::string_view f) {
    if (process_ >= isolations_.size()) {
        isolations_.resize(process_ + std::size_t{1}, isolation_);
    }
    auto const named = given(json, "isolation");
    Isolation& isolation = isolations_[process_];
    isolation = named ? one_of<Isolation>(*named, "isolation") : isolation;
    OpKind const kind = op_kind_named(f);
    if (process_ == Names::drain) {
        if (named && isolation == Isolation::read_uncommitted) {
            refuse("a drain must read with the isolation level read_committed");
        }
        read_drain(json, f);
    } else if (kind == OpKind::poll) {
        read_poll(json);
    } else if (is_transaction_kind(kind)) {
        TextId const id =
            kind == OpKind::init_transactions
                ? history_.names.text(text(required(json, "transactional_id"), "transactional_id"))
                : none;
        history_.transaction_op(time_, process_, kind, type_, id);
    } else {
        read_group_op(json, f);
    }
    if (isolation == Isolation::read_uncommitted &&
        (kind == OpKind::poll || kind == OpKind::committed)) {
        history_.mark_uncommitted();
    }
}

ValueId HistoryReader::value(Json json) {
    if (json.is_null() && history_.config.compacted) {
        return history_.names.value(deletion_value);
    }
    if (as_integer(json)) {
        return history_.names.value(integer(json, "value"));
    }
    // Many recorders send a number and read it back as text: 5 and "5" are one value.
    auto const word = as<std::string_view>(json, "value", "must be an integer or a string");
    bool const negative = word.starts_with('-');
    auto const number = parse_decimal(word.substr(negative ? 1 : 0), number_max);
    if (!number || (negative && *number == 0)) {
        return history_.names.value(word);
    }
    return history_.names.value(negative ? -*number : *number);
}

[[gnu::flatten]] void HistoryReader::read_send(Object json) {
    std::vector<SendMop>& mops = mops_;
    mops.clear();
    std::vector<std::pair<std::uint32_t, std::string_view>> record_keys;
    for (Json const item : list(required(json, "mops"), "mops")) {
        Object const mop = object(item, "mop");
        if (text(required(mop, "f"), "f") != "send") {
            refuse("a mop of a send must have the f \"send\"");
        }
        SendMop const read{key(required(mop, "key")), value(required(mop, "value")),
                           unless_negative(optional_offset(mop, "offset"))};
        if (auto const found = given(mop, "record_key")) {
            record_keys.emplace_back(static_cast<std::uint32_t>(mops.size()),
                                     text(*found, "record_key"));
        }
        mops.push_back(read);
    }
    if (mops.empty()) {
        refuse("a send has at least one mop");
    }
    SendFields fields;
    fields.pid = unless_negative(optional_integer(json, "pid"));
    fields.epoch = optional_integer(json, "epoch");
    fields.sequence = unless_negative(optional_integer(json, "seq"));
    fields.attempts = optional_count(json, "attempts");
    fields.max_copies = optional_count(json, "max_copies");
    if (auto const acks = given(json, "acks")) {
        fields.acks = one_of<Acks>(*acks, "acks");
    }
    fields.idempotent = optional_choice(json, "idempotent");
    fields.batch = optional_choice(json, "batch");
    fields.transactional = optional_choice(json, "transactional");
    bool const one_key = std::all_of(
        mops.begin(), mops.end(), [&](const SendMop& mop) { return mop.key == mops.front().key; });
    if (fields.batch == Choice::yes && !one_key) {
        refuse("a batch has one key");
    }
    history_.send_done(time_, process_, type_, mops, fields);
    for (const auto& [number, record_key] : record_keys) {
        history_.name_record_key(number, record_key);
    }
}

std::uint32_t HistoryReader::optional_count(Object json, std::string_view name) {
    auto const found = given(json, name);
    if (!found) {
        return 0;
    }
    return static_cast<std::uint32_t>(integer_within(*found, name, 1, 1'000'000'000));
}

std::vector<Record> HistoryReader::records(Json json) {
    std::vector<Record> read;
    for (Json const item : list(json, "records")) {
        auto const [offset, payload] = tuple<2>(item, "a record must be [offset, value]");
        read.push_back({offset_in(offset, "offset"), value(payload)});
    }
    return read;
}

std::vector<std::int64_t> HistoryReader::offsets(Object parent, std::string_view name) {
    std::vector<std::int64_t> read;
    auto const found = given(parent, name);
    if (found) {
        for (Json const offset : list(*found, name)) {
            read.push_back(offset_in(offset, name));
        }
    }
    return read;
}

void HistoryReader::read_poll(Object json) {
    history_.begin_poll(time_, process_, type_);
    std::uint32_t number = 0;
    for (Json const item : list(required(json, "mops"), "mops")) {
        Object const mop = object(item, "mop");
        if (text(required(mop, "f"), "f") != "poll") {
            refuse("a mop of a poll must have the f \"poll\"");
        }
        read_poll_mop(mop, number++);
    }
}

void HistoryReader::read_poll_mop(Object mop, std::uint32_t number) {
    std::vector<std::pair<KeyId, Part>> parts;
    auto const each = [&](std::string_view name, auto use) {
        auto const found = given(mop, name);
        if (!found) {
            return false;
        }
        for (auto const [partition, json] : object(*found, name)) {
            KeyId const id = history_.names.key(partition);
            if (is_drained(id)) {
                refuse("key {} is read after its drain, which must be the last read", partition);
            }
            auto part = std::find_if(parts.begin(), parts.end(),
                                     [&](const auto& other) { return other.first == id; });
            if (part == parts.end()) {
                part = parts.insert(part, {id, Part{}});
            }
            use(part->second, json);
        }
        return true;
    };
    bool const result = each("records", [&](Part& part, Json read) {
        part.records = records(read);
        part.has_records = true;
    });
    each("hw", [](Part& part, Json read) { part.hw = offset_in(read, "hw"); });
    each("from", [](Part& part, Json read) { part.from = offset_in(read, "from"); });
    each("epoch", [](Part& part, Json read) { part.epoch = integer(read, "epoch"); });
    each("corrupt", [](Part& part, Json read) {
        for (Json const offset : list(read, "corrupt")) {
            part.corrupt.push_back(offset_in(offset, "corrupt"));
        }
    });
    bool const any_records = std::any_of(parts.begin(), parts.end(),
                                         [](const auto& part) { return part.second.has_records; });
    if (parts.empty() || result != any_records) {
        history_.add_part({.key = no_key, .records = {}, .corrupt = {}, .mop = number}, result);
    }
    for (const auto& [id, part] : parts) {
        history_.add_part({.key = id,
                           .hw = unless_negative(part.hw),
                           .from = unless_negative(part.from),
                           .epoch = part.epoch,
                           .records = part.records,
                           .corrupt = part.corrupt,
                           .mop = number},
                          part.has_records);
    }
}

void HistoryReader::read_drain(Object json, std::string_view f) {
    if (f != "drain" || type_ == OpType::invoke) {
        refuse("process \"drain\" has only ops of f \"drain\", and no invocations");
    }
    KeyId const drained = key(required(json, "key"));
    if (type_ != OpType::ok) {
        auto const error = given(json, "error");
        history_.failed_drain(time_, drained, !error ? "" : text(*error, "error"));
        return;
    }
    if (is_drained(drained)) {
        refuse("key {} is drained twice", history_.names.key_text(drained));
    }
    drained_.resize(history_.names.key_count());
    drained_[drained] = true;
    auto const read = records(required(json, "records"));
    auto const control = offsets(json, "control");
    auto const corrupt = offsets(json, "corrupt");
    auto const source = find(json, "source");
    std::string_view const word = !source ? "" : text(*source, "source");
    history_.drain(time_, {.key = drained,
                           .start = offset_in(required(json, "start"), "start"),
                           .hw = offset_in(required(json, "hw"), "hw"),
                           .records = read,
                           .control = control,
                           .corrupt = corrupt,
                           .epoch = optional_integer(json, "epoch"),
                           .source = word == "oracle"     ? DrainSource::oracle
                                     : word == "vanished" ? DrainSource::vanished
                                                          : DrainSource::client});
}

std::expected<History, ReadError> read_history(std::istream& in, std::string_view file) {
    TextInput text{in};
    HistoryReader reader{file};
    auto history = reader.read(text);
    if (history && !reader.cut().empty()) {
        return std::unexpected{ReadError{reader.cut()}};
    }
    return history;
}

std::expected<History, ReadError> read_history(TextInput& in, std::string_view file,
                                               std::string& cut, EqualPayloads* equal) {
    HistoryReader reader{file, HistoryReader::Sends::tied, equal};
    auto history = reader.read(in);
    cut = reader.cut();
    return history;
}

}  // namespace brokersim::reports
