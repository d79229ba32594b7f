// Reads brokersim-history/1 line by line, and the ops of clients.
#include "files/json_text.h"
#include "files/text_lines.h"
#include "reports/history/history_reader.h"
#include "reports/history/loose_sends.h"
#include "reports/history/pairing.h"
#include "reports/history/unknowns.h"

namespace brokersim::reports {

using namespace json_fields;

namespace {

Choice optional_choice(const Json& parent, const JsonKey& name) {
    const Json* found = given(parent, name);
    if (found == nullptr) {
        return Choice::unset;
    }
    return boolean(*found, name) ? Choice::yes : Choice::no;
}

}  // namespace

std::expected<History, ReadError> HistoryReader::read(TextInput& in, FastPath fast_path) {
    TextLines lines{in};
    while (true) {
        if (has_header_ && fast_path == FastPath::on) {
            read_plain_lines(lines);
        }
        auto const next = lines.next();
        if (!next) {
            break;
        }
        std::string_view const line = *next;
        ++line_;
        std::size_t const begin = line.find_first_not_of(" \t");
        if (begin == std::string_view::npos || line.substr(begin).starts_with("//")) {
            continue;
        }
        if (!has_header_ && line[begin] == '[') {
            return malformed(line_,
                             "'line' must be an object: a history has one a line, not one array "
                             "(`jq -c '.[]'` makes lines)");
        }
        if (auto error = read_line(line, lines.is_last() ? Place::last_line : Place::inside)) {
            return std::unexpected{*error};
        }
    }
    if (in.is_cut() && cut_.empty()) {
        cut_ = fmt::format("{}: {}", file_, in.error());
    } else if (!in.error().empty() && !in.is_cut()) {
        return std::unexpected{
            ReadError{ReadError::Kind::malformed, fmt::format("{}: {}", file_, in.error())}};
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
            ReadError::Kind::malformed,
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
        return std::unexpected{ReadError{
            ReadError::Kind::malformed,
            fmt::format(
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
    return std::unexpected{
        ReadError{ReadError::Kind::malformed, fmt::format("{}:{}: {}", file_, line, what)}};
}

std::optional<ReadError> HistoryReader::read_line(std::string_view line, Place place) {
    try {
        const Json* const read = document_.parse(line);
        if (read == nullptr) {
            on_syntax_error(line, place);
            return std::nullopt;
        }
        const Json& json = *read;
        object(json, "line");
        if (auto const key = document_.duplicate_key()) {
            refuse("'{}' stands twice in one object", *key);
        }
        if (has_header_ && json.find("format") != nullptr && json.find("process") == nullptr) {
            refuse("a second header: several histories are joined here. Check each one alone");
        }
        if (!has_header_) {
            read_header(json, line);
            has_header_ = true;
        } else {
            lines_of_ops_.push_back(line_);
            read_op(json);
        }
    } catch (const LineError& error) {
        return malformed(line_, error.text).error();
    }
    if (transactional_) {
        return ReadError{
            ReadError::Kind::transactional,
            fmt::format(
                "{}:{}: the atomicity of transactions is not judged. To judge their messages, read "
                "with isolation.level=read_committed, record each send as \"ok\" once its "
                "transaction "
                "has committed, as \"fail\" if it was aborted and as \"info\" if that is unknown, "
                "and "
                "write \"contiguous\":false in place of \"transactional\":true",
                file_, line_)};
    }
    return std::nullopt;
}

void HistoryReader::on_syntax_error(std::string_view line, Place place) {
    JsonMistake const wrong = json_mistake_in(line).value();
    if (wrong.is_limit) {
        refuse("{}", wrong.message);
    }
    if (!wrong.is_cut || place != Place::last_line || !has_header_) {
        refuse("not JSON: {}{}{}", wrong.message, wrong.help.empty() ? "" : ": ", wrong.help);
    }
    cut_ = fmt::format("{}:{}: the last line is cut off", file_, line_);
}

void HistoryReader::read_op(const Json& json) {
    const Json& process = required(json, "process");
    if (!process.is_string() && !process.is_integer()) {
        refuse("'process' must be an integer or a string");
    }
    type_ = parse_type(required(json, "type"));
    std::string_view const f = text(required(json, "f"), "f");
    time_ = optional_integer(json, "time");
    if (const Json* pos = given(json, "pos")) {
        auto const expected = static_cast<std::int64_t>(lines_of_ops_.size() - 1);
        if (integer(*pos, "pos") != expected) {
            refuse("'pos' must be {}, the number of this op", expected);
        }
    }
    process_ = process.is_string() ? history_.names.process(process.text())
                                   : history_.names.process(integer(process, "process"));
    if (process_ == Names::sim) {
        read_sim_op(json, f);
    } else if (process_ == Names::drain) {
        read_drain(json, f);
    } else {
        read_client_op(json, f);
    }
}

OpType HistoryReader::parse_type(const Json& json) {
    std::string_view const word = text(json, "type");
    if (word == "invoke") {
        return OpType::invoke;
    }
    if (word == "ok") {
        return OpType::ok;
    }
    if (word == "fail") {
        return OpType::fail;
    }
    if (word != "info") {
        refuse("'type' must be \"invoke\", \"ok\", \"fail\" or \"info\"");
    }
    return OpType::info;
}

ValueId HistoryReader::value(const Json& json) {
    if (json.is_null() && history_.config.compacted) {
        return history_.names.value(deletion_value);
    }
    return json.is_string() ? value(json.text()) : history_.names.value(value_number(json));
}

std::int64_t HistoryReader::value_number(const Json& json) {
    if (!json.is_integer()) {
        refuse("'value' must be an integer or a string");
    }
    return integer(json, "value");
}

void HistoryReader::mark_drained(KeyId key) {
    drained_.resize(std::max<std::size_t>(drained_.size(), key + 1U), false);
    drained_[key] = true;
}

void HistoryReader::read_client_op(const Json& json, std::string_view f) {
    if (f == "send") {
        read_send(json);
    } else if (f == "poll") {
        read_poll(json);
    } else {
        read_group_op(json, f);
    }
}

void HistoryReader::read_send(const Json& json) {
    std::vector<SendMop>& mops = mops_;
    mops.clear();
    std::vector<std::pair<std::uint32_t, std::string_view>> record_keys;
    for (const Json& mop : list(required(json, "mops"), "mops")) {
        if (text(required(object(mop, "mop"), "f"), "f") != "send") {
            refuse("a mop of a send must have the f \"send\"");
        }
        SendMop const read{key(required(mop, "key")), value(required(mop, "value")),
                           unless_negative(optional_offset(mop, "offset"))};
        if (const Json* found = given(mop, "record_key")) {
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
    if (const Json* acks = given(json, "acks")) {
        fields.acks = parse_acks(*acks);
    }
    fields.idempotent = optional_choice(json, "idempotent");
    fields.batch = optional_choice(json, "batch");
    bool const one_key = std::all_of(
        mops.begin(), mops.end(), [&](const SendMop& mop) { return mop.key == mops.front().key; });
    if (fields.batch == Choice::yes && !one_key) {
        refuse("a batch has one key");
    }
    if (type_ == OpType::invoke) {
        history_.send_invoke(time_, process_, mops, fields);
    } else {
        history_.send_done(time_, process_, type_, mops, fields);
    }
    for (const auto& [number, record_key] : record_keys) {
        history_.name_record_key(number, record_key);
    }
}

std::uint32_t HistoryReader::optional_count(const Json& json, const JsonKey& name) {
    const Json* found = given(json, name);
    if (found == nullptr) {
        return 0;
    }
    return static_cast<std::uint32_t>(integer_within(*found, name, 1, count_max));
}

std::vector<Record> HistoryReader::records(const Json& json) {
    std::vector<Record> read;
    read.reserve(list(json, "records").size());
    for (const Json& pair : json) {
        if (!pair.is_array() || pair.size() != 2) {
            refuse("a record must be [offset, value]");
        }
        read.push_back({offset_in(pair[0], "offset"), value(pair[1])});
    }
    return read;
}

std::vector<std::int64_t> HistoryReader::offsets(const Json& parent, const JsonKey& name) {
    std::vector<std::int64_t> read;
    const Json* found = given(parent, name);
    if (found != nullptr) {
        for (const Json& offset : list(*found, name)) {
            read.push_back(offset_in(offset, name));
        }
    }
    return read;
}

void HistoryReader::read_poll(const Json& json) {
    history_.begin_poll(time_, process_, type_);
    std::uint32_t number = 0;
    for (const Json& mop : list(required(json, "mops"), "mops")) {
        if (text(required(object(mop, "mop"), "f"), "f") != "poll") {
            refuse("a mop of a poll must have the f \"poll\"");
        }
        read_poll_mop(mop, number++);
    }
}

void HistoryReader::read_poll_mop(const Json& mop, std::uint32_t number) {
    std::vector<std::pair<KeyId, Part>> parts;
    auto const each = [&](const JsonKey& name, auto use) {
        const Json* found = given(mop, name);
        if (found == nullptr) {
            return false;
        }
        for (const Json& json : object(*found, name)) {
            KeyId const id = history_.names.key(json.key());
            if (is_drained(id)) {
                refuse("key {} is read after its drain, which must be the last read", json.key());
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
    bool const result = each("records", [&](Part& part, const Json& read) {
        part.records = records(read);
        part.has_records = true;
    });
    each("hw", [](Part& part, const Json& read) { part.hw = offset_in(read, "hw"); });
    each("from", [](Part& part, const Json& read) { part.from = offset_in(read, "from"); });
    each("epoch", [](Part& part, const Json& read) { part.epoch = integer(read, "epoch"); });
    each("corrupt", [](Part& part, const Json& read) {
        for (const Json& offset : list(read, "corrupt")) {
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

void HistoryReader::read_drain(const Json& json, std::string_view f) {
    if (f != "drain" || type_ == OpType::invoke) {
        refuse("process \"drain\" has only ops of f \"drain\", and no invocations");
    }
    KeyId const drained = key(required(json, "key"));
    if (type_ != OpType::ok) {
        const Json* const error = given(json, "error");
        history_.failed_drain(time_, drained, error == nullptr ? "" : text(*error, "error"));
        return;
    }
    if (is_drained(drained)) {
        refuse("key {} is drained twice", history_.names.key_text(drained));
    }
    mark_drained(drained);
    auto const read = records(required(json, "records"));
    auto const control = offsets(json, "control");
    auto const corrupt = offsets(json, "corrupt");
    const Json* source = json.find("source");
    std::string_view const word = source == nullptr ? "" : text(*source, "source");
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
        return std::unexpected{ReadError{ReadError::Kind::malformed, reader.cut()}};
    }
    return history;
}

std::expected<History, ReadError> read_history(TextInput& in, std::string_view file,
                                               std::string& cut) {
    HistoryReader reader{file, HistoryReader::Sends::tied};
    auto history = reader.read(in);
    cut = reader.cut();
    return history;
}

std::expected<History, ReadError> read_any_history(TextInput& in, std::string_view file,
                                                   EqualPayloads& equal, std::string& cut) {
    HistoryReader reader{file, HistoryReader::Sends::tied, &equal};
    auto history = reader.read(in);
    cut = reader.cut();
    return history;
}

}  // namespace brokersim::reports
