// Parses the ops of consumer groups: subscriptions, assignments, handling and offsets.
#include "reports/history/history_reader.h"

namespace brokersim::reports {

using namespace json_fields;

namespace {

OpKind parse_kind(std::string_view f) {
    OpKind const kind = f == send_offsets_word ? OpKind::commit : op_kind_named(f);
    if (!is_group_kind(kind)) {
        refuse(
            "unknown f \"{}\" of a client, which has send, poll, assign, subscribe, join, leave, "
            "handle, commit, committed, reset, delete_group, init_transactions, begin_transaction, "
            "send_offsets, commit_transaction and abort_transaction; only the processes \"sim\" "
            "and "
            "\"drain\" have others",
            f);
    }
    return kind;
}

bool parse_to_latest(Json json) {
    std::string_view const word = text(json, "to");
    if (word != "earliest" && word != "latest") {
        refuse("'to' must be \"earliest\" or \"latest\"");
    }
    return word == "latest";
}

}  // namespace

void HistoryReader::read_group_op(Object json, std::string_view f) {
    GroupOp op{.kind = parse_kind(f),
               .type = type_,
               .group = optional_name(json, "group"),
               .generation = unless_negative(optional_integer(json, "generation")),
               .member = optional_name(json, "member"),
               .is_transactional = f == send_offsets_word};
    std::vector<KeyId> keys;
    std::vector<KeyOffset> offsets;
    if (op.kind == OpKind::assign || op.kind == OpKind::subscribe) {
        for (Json const name : list(required(json, "keys"), "keys")) {
            keys.push_back(key(name));
        }
        auto const seek = given(json, "seek");  // a boolean, or the target of the seek
        op.seek = seek && (!seek->is_bool() || boolean(*seek, "seek"));
    } else if (op.kind == OpKind::commit || op.kind == OpKind::committed ||
               op.kind == OpKind::reset) {
        offsets = key_offsets(json, op.kind);
        if (op.kind == OpKind::commit && type_ == OpType::invoke && !offsets.empty()) {
            committers_.insert(process_);
        } else if (op.kind == OpKind::commit && type_ == OpType::ok &&
                   !committers_.contains(process_)) {
            (void)required(json, "offsets");
        }
        op.to_latest = op.kind == OpKind::reset && parse_to_latest(required(json, "to"));
    }
    op.keys = keys;
    op.offsets = offsets;
    history_.group_op(time_, process_, op);
    if (op.kind == OpKind::handle && (type_ == OpType::ok || given(json, "records"))) {
        for (auto const [partition, part] : object(required(json, "records"), "records")) {
            history_.add_part(
                {.key = history_.names.key(partition), .records = records(part), .corrupt = {}},
                true);
        }
    }
}

TextId HistoryReader::optional_name(Object json, std::string_view name) {
    auto const found = given(json, name);
    if (!found) {
        return History::none;
    }
    return as_integer(*found) ? history_.names.text(std::to_string(*as_integer(*found)))
                              : history_.names.text(text(*found, name));
}

/// A commit needs its offsets in only one of its two lines, and an OffsetFetch only in its answer.
std::vector<KeyOffset> HistoryReader::key_offsets(Object json, OpKind kind) {
    std::vector<KeyOffset> read;
    bool const is_required = kind != OpKind::commit && type_ == OpType::ok;
    if (!is_required && !given(json, "offsets")) {
        return read;
    }
    for (auto const [partition, entry] : object(required(json, "offsets"), "offsets")) {
        bool const may_lack = kind == OpKind::committed;
        std::int64_t const offset = may_lack && entry.is_null() ? -1 : offset_in(entry, "offset");
        if (offset < 0 && !may_lack) {
            refuse("the offset of {} in a {} must not be negative", partition, word_for(kind));
        }
        read.push_back({history_.names.key(partition), std::max<std::int64_t>(offset, -1)});
    }
    return read;
}

}  // namespace brokersim::reports
