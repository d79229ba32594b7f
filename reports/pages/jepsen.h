// Exports a history in the format of Jepsen's Kafka workload, so that another checker can judge the
// same run.
//
// One operation map per line, as in a Jepsen store's history.edn; lines that start with ; are EDN
// comments. The forms are those of the docstring of jepsen.tests.kafka:
//
//   {:index 0, :time 5, :type :invoke, :process 0, :f :send, :value [[:send 0 "r/1/0"]], :client 1}
//   {:index 1, :time 9, :type :ok, :process 0, :f :send, :value [[:send 0 [7 "r/1/0"]]], :client 1}
//   {:index 2, :time 9, :type :invoke, :process 1, :f :poll, :value [[:poll]], :client 2}
//   {:index 3, :time 9, :type :ok, :process 1, :f :poll, :value [[:poll {0 [[7 "r/1/0"]]}]], ..}
//
// Mapping:
//   key         an integer, in the order of names; the comments at the top list them.
//   value       the same integer or string.
//   process     A Jepsen process has one operation at a time, and none after :info. A
//               client gets further processes when it needs them; :client names it.
//   send        ok: with offset, nil if unknown. With acks "0": :info, because no broker
//               confirmed it. fail and info: without offset.
//   poll        one [:poll ..] per response; a response without result is [:poll].
//   assign, subscribe   invoked and completed at once; a seek is :seek-to-beginning? true. It
//               begins a new process: Jepsen expects the offsets that one process polls to grow.
//   drain       the same as Jepsen's final polls: a new process assigns the key, seeks to the start
//               and polls all of it. The client is "drain", or "oracle" if no client could read.
//   crash, restart, leader, partition, heal, budget_exceeded, deleted   two :info of :nemesis.
//   transaction one :send with all its messages, from its begin to its end.
//   A completion without invocation gets one right before it.
// Jepsen's format cannot express the following, so its checker rejects some legal runs. Further
// keys state them for `brokersim check`: the header in a comment; :acks, :max_copies and
// :transactional of a send; :isolation of a poll, and :member if a group may move its consumer;
// :start and :hw of a drain. The export drops watermarks, log ends, replicas, corrupt records, the
// offsets of groups and the fencing of producers.
//
// Source: jepsen-io/jepsen, jepsen.tests.kafka (operations) and jepsen.history (pairs, processes).
#pragma once

#include "reports/history.h"

#include <string>

namespace brokersim::reports {

/// Requires a well-formed history, such as read_history() returns. The same history gives the same
/// bytes.
[[nodiscard]] std::string jepsen_edn(const History& history);

}  // namespace brokersim::reports
