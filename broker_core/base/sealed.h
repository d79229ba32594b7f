// Sealed: a reply that relies on stored state; and the proofs that state is durable. Only the log
// can open the former and create the latter.
#pragma once

#include "broker_core/base/ids.h"

#include <cstdint>
#include <utility>

namespace broker {

namespace wal {
class HardStateFile;
class Progress;
class Promises;
}  // namespace wal

/// A value that only the write-ahead log can take out again.
///
/// Code that composes a reply that relies on stored state seals it and hands it to the log,
/// together with the state it relies on. The log opens it once a sync has covered that state. Code
/// that tries to send it earlier does not compile. That is the purpose: in one incident a broker
/// acknowledged batches that it had never written, and its fix wrote them twice; both were possible
/// because an ack could leave by a second path.
template <class T>
class Sealed {
public:
    explicit Sealed(const T& value) : value_{value} {}
    explicit Sealed(T&& value) : value_{std::move(value)} {}
    Sealed(Sealed&&) noexcept = default;
    Sealed& operator=(Sealed&&) noexcept = default;
    Sealed(const Sealed&) = delete;
    Sealed& operator=(const Sealed&) = delete;
    ~Sealed() = default;

    /// Encodes the value without unsealing it: `encode` receives the content, and its result is
    /// sealed.
    template <class Encode>
    [[nodiscard]] auto map(Encode encode) && {
        return Sealed<decltype(encode(std::move(value_)))>{encode(std::move(value_))};
    }

private:
    friend class wal::Promises;

    T&& open() && { return std::move(value_); }

    T value_;
};

/// What the entries covered by a proof survive: after a completed write, a crash of the process;
/// after a completed sync, also a power loss.
enum class Survives : std::uint8_t { process, power_loss };

/// Proof that every entry up to `index()`, whose term is `term()`, is stored in the local log as
/// its durability mode requires. Source: Raft thesis 10.2.1. `generation()` counts the truncations
/// so far: an entry that was truncated and appended again is not stored just because it once was.
class DurableLog {
public:
    [[nodiscard]] LogIndex index() const { return index_; }
    [[nodiscard]] Term term() const { return term_; }
    [[nodiscard]] Generation generation() const { return generation_; }
    [[nodiscard]] Survives survives() const { return survives_; }

private:
    friend class wal::Progress;
    DurableLog(LogIndex index, Term term, Generation generation, Survives survives)
        : index_{index}, term_{term}, generation_{generation}, survives_{survives} {}

    LogIndex index_;
    Term term_;
    Generation generation_;
    Survives survives_;
};

/// Proof that the node stored this term and vote durably (Raft paper, figure 2: persistent state).
class DurableVote {
public:
    [[nodiscard]] Term term() const { return term_; }
    [[nodiscard]] BrokerId vote() const { return vote_; }

private:
    friend class wal::HardStateFile;
    DurableVote(Term term, BrokerId vote) : term_{term}, vote_{vote} {}

    Term term_;
    BrokerId vote_;
};

}  // namespace broker
