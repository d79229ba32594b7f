// Successors: the targets of leadership transfers (Raft thesis 3.10). Checks R26.
//
// A leader may choose any successor. It tells that one to campaign only once it has the whole log,
// and reports a transfer that it abandons.
#pragma once

#include "sim/oracle/invariants/checker.h"

namespace brokersim {

class Successors : Checker {
public:
    using Checker::Checker;

    void on(const LeaderStepped& e) {
        Transfer const now{e.raft().term(),
                           e.leader().transfer() ? e.leader().transfer()->deadline : Time::never()};
        Transfer const before = std::exchange(open_[e], now);
        if (before.term == now.term && before.deadline == now.deadline) {
            return;
        }
        if (before.term == now.term && before.deadline != Time::never()) {
            auto const is_report = [&](const broker::Fact& fact) {
                return fact.kind == broker::FactKind::transfer_failed &&
                       fact.partition == e.model.id && fact.reason != nullptr;
            };
            require("R26.silent", std::ranges::any_of(e.broker.facts(), is_report), e.node,
                    "abandons the transfer of {} and reports no reason", e.model.name);
        }
    }

    void on(const SteppingDown& e) {
        led_[e] = {e.term, e.log().last_index(), e.log().last().chain};
    }

    /// A leader appends nothing while it waits for the transfer. But it may have stepped down after
    /// it wrote the message, and followed another leader since.
    void on(const MessageSent<MessageKind::timeout_now>& e) {
        Led const led = e.message.term <= led_[e].until
                            ? led_[e]
                            : Led{{}, e.log().last_index(), e.log().last().chain};
        // In a later term it ignores the order, and may have replaced entries.
        require("R26.transfer",
                led.last == LogIndex{} ||
                    model_.losses.was_stored_by(e.to(), e.model.id, led.last, led.chain) ||
                    disks_.hard_state(e.message.to.value(), e.model.id).term > e.message.term,
                e.about(e.message.index),
                "tells {} to campaign for {} in term {}, though that node lacks its last entry {}",
                e.message.to, e.model.name, e.message.term, led.last);
    }

    void on(const ProcessEnded& e) {
        open_.reset(e.node);
        led_.reset(e.node);  // it may not have stored the term in which it stepped down
    }

private:
    struct Transfer {
        Term term;
        Time deadline;  // never: there is none
    };
    /// The last entry that a leader had when it stepped down.
    struct Led {
        Term until;
        LogIndex last;
        std::uint64_t chain = 0;
    };

    PerReplica<Transfer> open_{topics_};
    PerReplica<Led> led_{topics_};
};

}  // namespace brokersim
