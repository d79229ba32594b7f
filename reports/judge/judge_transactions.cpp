// Decides transactions of unknown outcome from the reads (J22), and checks rules 30 to 32.
#include "reports/judge/judge_rules.h"

#include <algorithm>
#include <boost/graph/compressed_sparse_row_graph.hpp>
#include <boost/graph/strong_components.hpp>
#include <map>
#include <set>

namespace brokersim::reports {

namespace {

/// Whether a read by this process ended before the transaction could begin to commit.
bool precedes_commit(std::uint32_t read, ProcessId reader, const Transaction& transaction) {
    if (transaction.commit_invoked != none) {
        return read < transaction.commit_invoked;
    }
    // Only the order of the producer's own calls is known then.
    return !transaction.is_one_send && reader == transaction.process &&
           read < transaction.commit_answered;
}

/// Rule 31: one message of a transaction is visible, and readers have passed another one.
void torn_transaction(const Tables& tables, std::uint32_t index, Findings& findings) {
    const Visibility& visibility = tables.visibilities[index];
    if (visibility.shown == none) {
        return;
    }
    findings.look(Code::torn_transaction);
    if (visibility.passed != none) {
        const Transaction& transaction = tables.pairing.transactions[index];
        const Message& shown = tables.pairing.messages[visibility.shown];
        const Message& passed = tables.pairing.messages[visibility.passed];
        findings.add(
            Code::torn_transaction,
            {findings.key(passed.key), findings.value("value", passed.value),
             findings.key(shown.key, "visible_key"), findings.value("visible_value", shown.value),
             findings.process(transaction.process), Findings::number("op", transaction.began)});
    }
}

/// UNSEEN: readers have shown that the transaction committed, but have not come to this message.
void unseen_rest(const Tables& tables, const Message& message, Findings& findings) {
    const Send* const send = tables.send_of(message);
    const KeyTable& key = tables.key_of(message);
    if (send == nullptr || !send->shares_fate || message.has(message_flag::visible) ||
        key.drained() || key.deleted != none || tables.history.is_counted(message.value)) {
        return;
    }
    std::uint32_t const index = tables.pairing.transaction_of(send->first_op());
    const Visibility& visibility = tables.visibilities[index];
    if (tables.pairing.transactions[index].status == Status::indeterminate &&
        visibility.first_read != none && visibility.passed == none) {
        findings.add(Code::unseen,
                     {findings.key(message.key), findings.value("value", message.value),
                      Findings::number("offset", message.acked)});
    }
}

/// Rule 32: a transaction with writes has committed (J22), although its producer was fenced (J21).
void fenced_commit(const Tables& tables, std::uint32_t index, Findings& findings) {
    const History& history = tables.history;
    const Transaction& transaction = tables.pairing.transactions[index];
    // Clients commit an empty transaction without a request.
    if (!history.config.realtime || !transaction.has_writes) {
        return;
    }
    findings.look(Code::fenced_commit);
    if (transaction.fenced_by != none && tables.outcome_of(index) == OpType::ok) {
        const History::Op& init = history.ops()[transaction.fenced_by];
        findings.add(
            Code::fenced_commit,
            {Findings::text("transactional_id", history.names.free_text(init.details)),
             findings.process(transaction.process), Findings::number("op", transaction.last_op),
             findings.process(init.process, "other"),
             Findings::number("other_op", transaction.fenced_by)});
    }
}

}  // namespace

void Tables::see_transactions() {
    visibilities.resize(pairing.transactions.size());
    std::vector<EarlyRead> dependencies;
    history.each_read([&](const History::Op& op, KeyId key, History::Range records) {
        if (op.type != OpType::invoke && !op.reads_uncommitted) {
            see_committed_read(static_cast<std::uint32_t>(&op - history.ops().data()), key, records,
                               dependencies);
        }
    });
    see_cycles(dependencies);
    // Each read is listed once for each reader; the first one stays.
    std::ranges::stable_sort(uncommitted_reads, {}, &EarlyRead::message);
    uncommitted_reads.erase(std::ranges::unique(uncommitted_reads, {}, &EarlyRead::message).begin(),
                            uncommitted_reads.end());
    for (const Send& send : pairing.sends) {
        if (!send.is_transactional) {
            continue;
        }
        std::uint32_t const index = pairing.transaction_of(send.first_op());
        Visibility& visibility = visibilities[index];
        for (std::uint32_t i = send.first_message; i < send.first_message + send.message_count;
             ++i) {
            const Message& message = pairing.messages[i];
            if (history.is_counted(message.value)) {
                continue;
            }
            if (message.has(message_flag::visible)) {
                visibility.shown = visibility.shown == none ? i : visibility.shown;
            } else if (visibility.passed == none && send.shares_fate &&
                       is_passed(message, pairing.transactions[index])) {
                visibility.passed = i;
            }
        }
    }
    for (const ConsumerGroup& group : roster.groups()) {
        if (group.has_transactions && history.config.realtime &&
            history.config.unknown.commits != Choice::yes) {
            see_fetched_offsets(group);
        }
    }
}

void Tables::see_fetched_offsets(const ConsumerGroup& group) {
    // The positions at which calls began to write an offset, ascending; 0: outside transactions.
    std::map<std::pair<KeyId, std::int64_t>, std::set<std::uint32_t>> writers;
    if (std::ranges::none_of(group.calls, [&](const Call& call) {
            return history.ops()[call.began()].is_transactional && outcome_of(call) == OpType::info;
        })) {
        return;
    }
    for (const Call& call : group.calls) {
        const History::Op& op = history.ops()[call.last_op()];
        if (op.kind == OpKind::commit && outcome_of(call) != OpType::fail) {
            if (offsets_of(history, call).empty()) {
                return;  // it may have written any
            }
            for (const auto& [key, offset] : offsets_of(history, call)) {
                writers[{key, offset}].insert(op.is_transactional ? call.began() : 0);
            }
        }
    }
    std::map<KeyId, std::pair<std::uint32_t, std::int64_t>> first_answers;
    for (const Call& call : group.calls) {
        const History::Op& op = history.ops()[call.last_op()];
        if (op.kind != OpKind::committed || op.type != OpType::ok || op.reads_uncommitted) {
            continue;
        }
        for (const auto& [key, offset] : history.key_offsets(op)) {
            // The first answer may be from before the history.
            auto const [answered, first] =
                first_answers.try_emplace(key, call.completed, offset).first->second;
            const std::set<std::uint32_t>& began = writers[{key, offset}];
            if (first == offset || answered >= call.began() || began.empty() || began.contains(0) ||
                began.lower_bound(call.completed) != std::next(began.begin())) {
                continue;
            }
            if (std::uint32_t const index = pairing.transaction_of(*began.begin());
                outcome_of(index) == OpType::info) {
                visibilities[index].first_read = call.completed;
            }
        }
    }
}

void Tables::see_committed_read(std::uint32_t position, KeyId key, History::Range records,
                                std::vector<EarlyRead>& dependencies) {
    ProcessId const process = history.ops()[position].process;
    std::uint32_t const reader = pairing.transaction_of(position);
    bool const depends =
        reader != none && precedes_commit(position, process, pairing.transactions[reader]);
    for (const Record& record : history.records(records)) {
        std::uint32_t const message = pairing.find(key, record.value);
        const Send* const send = send_of(pairing.messages[message]);
        // Only a guess ties a record to one of several messages with its payload.
        if (send == nullptr || !send->is_transactional || history.is_counted(record.value)) {
            continue;
        }
        std::uint32_t const index = pairing.transaction_of(send->first_op());
        visibilities[index].first_read = std::min(visibilities[index].first_read, position);
        if (!history.config.realtime || send->status == Status::failed) {
            continue;
        }
        if (precedes_commit(position, process, pairing.transactions[index])) {
            uncommitted_reads.push_back({message, position, record.offset});
        } else if (depends) {
            dependencies.push_back({message, position, record.offset, true});
        }
    }
}

/// A writer commits before its reader does, so no order of the commits explains a cycle.
void Tables::see_cycles(const std::vector<EarlyRead>& dependencies) {
    std::vector<std::pair<std::size_t, std::size_t>> edges;
    for (const EarlyRead& read : dependencies) {
        edges.emplace_back(
            pairing.transaction_of(send_of(pairing.messages[read.message])->first_op()),
            pairing.transaction_of(read.op));
    }
    if (std::ranges::all_of(edges, [](auto edge) { return edge.first < edge.second; })) {
        return;
    }
    boost::compressed_sparse_row_graph<> const graph{
        boost::edges_are_unsorted_multi_pass, edges.begin(), edges.end(), visibilities.size()};
    std::vector<std::size_t> component(visibilities.size());
    boost::strong_components(graph, boost::make_iterator_property_map(
                                        component.begin(), boost::get(boost::vertex_index, graph)));
    for (std::size_t i = 0; i < edges.size(); ++i) {
        if (component[edges[i].first] == component[edges[i].second]) {
            uncommitted_reads.push_back(dependencies[i]);
        }
    }
}

bool Tables::is_passed(const Message& message, const Transaction& transaction) const {
    const KeyTable& key = key_of(message);
    if (history.config.compacted || key.first_budget != none || key.deleted != none) {
        return false;
    }
    const Send& send = *send_of(message);
    auto const place = static_cast<std::size_t>(&message - &pairing.messages[send.first_message]);
    std::int64_t const offset = send.completed == none
                                    ? absent
                                    : history.sends(history.ops()[send.completed])[place].offset;
    if (!key.drained()) {
        return offset != absent && overtaken(key, offset);
    }
    return key.drain_op > std::max(transaction.last_op, send.last_op()) &&
           (offset == absent ? key.start <= 0 : offset >= key.start);
}

OpType Tables::outcome_of(std::uint32_t transaction) const {
    Status const told = pairing.transactions[transaction].status;
    if (told != Status::indeterminate) {
        return told == Status::acked ? OpType::ok : OpType::fail;
    }
    const Visibility& shown = visibilities[transaction];
    return shown.first_read != none ? OpType::ok
           : shown.passed != none   ? OpType::fail
                                    : OpType::info;
}

OpType Tables::outcome_of(const Call& call) const {
    const History::Op& op = history.ops()[call.last_op()];
    OpType const own = call.completed == none ? OpType::info : op.type;
    std::uint32_t const transaction = pairing.transaction_of(call.began());
    if (transaction == none || own == OpType::fail ||
        !(op.is_transactional || op.kind == OpKind::handle)) {
        return own;
    }
    OpType const shared = outcome_of(transaction);
    return shared == OpType::ok ? own : shared;
}

TransactionAccount transaction_rules(const Tables& tables, Findings& findings) {
    TransactionAccount account;
    for (std::uint32_t index = 0; index < tables.visibilities.size(); ++index) {
        Status const told = tables.pairing.transactions[index].status;
        ++(told == Status::acked    ? account.committed
           : told == Status::failed ? account.aborted
                                    : account.unknown);
        bool const is_read = tables.visibilities[index].first_read != none;
        account.visible += told == Status::indeterminate && is_read ? 1 : 0;
        findings.look(Code::uncommitted_read, is_read ? 1 : 0);
        torn_transaction(tables, index, findings);
        fenced_commit(tables, index, findings);
    }
    if (account.visible > 0) {
        for (const Message& message : tables.pairing.messages) {
            unseen_rest(tables, message, findings);
        }
    }
    // Rule 30: a message that is not FAILED was read as committed before that could be true.
    for (const Tables::EarlyRead& read : tables.uncommitted_reads) {
        const Message& message = tables.pairing.messages[read.message];
        ProcessId const writer = tables.history.ops()[tables.send_of(message)->first_op()].process;
        findings.add(Code::uncommitted_read,
                     {findings.key(message.key), findings.value("value", message.value),
                      Findings::number("offset", read.offset),
                      findings.process(tables.history.ops()[read.op].process),
                      Findings::number("op", read.op),
                      read.is_in_cycle ? findings.process(writer, "cycle_with")
                                       : Findings::number("cycle_with", absent)});
    }
    return account;
}

}  // namespace brokersim::reports
