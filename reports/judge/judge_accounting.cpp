// The sums, and the identities that must hold between them (A1 to A6). Sends, messages and
// sightings are counted by a loop each, so that an error in a table shows as an imbalance.
#include "reports/judge/judge_rules.h"

#include <fmt/format.h>

#include <algorithm>

namespace brokersim::reports {

namespace {

class Accountant {
public:
    Accountant(const Tables& tables, Sums& sums) : tables_{tables}, sums_{sums} {}

    void count() {
        count_ops();
        count_sends();
        count_messages();
        count_records();
    }

    [[nodiscard]] std::optional<std::string> imbalance() const {
        const auto& s = sums_;
        struct Identity {
            const char* name;
            std::int64_t left;
            std::int64_t right;
        };
        Identity const identities[] = {
            {"A1 sends", s.sends, s.acked + s.handed + s.failed + s.indeterminate},
            {"A2 attempts", std::max(s.attempts, s.send_ops), s.attempts},
            {"A3 records", s.records, s.unique + s.extra_copies},
            {"A4 extra_copies", s.extra_copies, s.extra_legal + s.extra_illegal},
            {"A5 unique", s.unique,
             s.acked_found + s.recovered + s.aborted + s.misplaced + s.phantom},
            {"A6 acked", s.acked, acked_seen_ + s.lost + s.excused + s.below_start + s.unseen},
            {"A6 acked_found", s.acked_found, acked_seen_},
        };
        for (const Identity& identity : identities) {
            if (identity.left != identity.right) {
                return fmt::format("broken accounting: {} is {}, the other side {}", identity.name,
                                   identity.left, identity.right);
            }
        }
        return std::nullopt;
    }

private:
    /// The flag that marks a record of this key as read: `drained` if the key has a drain, else
    /// `polled`.
    [[nodiscard]] std::uint8_t read_flag(KeyId key) const {
        return tables_.keys[key].drained() ? sighting::drained : sighting::polled;
    }

    void count_ops() {
        sums_.ops = static_cast<std::int64_t>(tables_.history.ops().size());
        sums_.ignored = tables_.ignored;
        for (const KeyTable& key : tables_.keys) {
            sums_.keys += key.named ? 1 : 0;
            sums_.drained += key.drained() ? 1 : 0;
        }
    }

    void count_sends() {
        for (const Send& send : tables_.pairing.sends) {
            ++sums_.send_ops;
            sums_.attempts += send.attempts;
            sums_.sends += send.message_count;
            for (std::uint32_t i = 0; send.status == Status::acked && i < send.message_count; ++i) {
                count_acked(tables_.pairing.messages[send.first_message + i]);
            }
        }
    }

    void count_messages() {
        for (const Message& message : tables_.pairing.messages) {
            if (const Send* send = tables_.send_of(message)) {
                count_status(*send);
            }
            std::int64_t const count = copies(message);
            if (count > 0) {
                count_value(message);
            }
            if (count > 1) {
                count_copies(message, count);
            }
        }
    }

    void count_status(const Send& send) {
        switch (send.status) {
            case Status::acked:
                ++sums_.acked;
                break;
            case Status::failed:
                ++sums_.failed;
                break;
            case Status::indeterminate:
                ++(send.handed ? sums_.handed : sums_.indeterminate);
                break;
        }
    }

    /// Counts each distinct (offset, value) that was read; further offsets of a message are extra
    /// copies.
    void count_records() {
        std::vector<std::uint8_t> met(tables_.pairing.messages.size());
        for (const Sighting& sighting : tables_.sightings) {
            if (sighting.message == none) {
                continue;
            }
            KeyId const key = tables_.pairing.messages[sighting.message].key;
            if ((sighting.flags & read_flag(key)) == 0) {
                continue;
            }
            ++sums_.records;
            sums_.extra_copies += met[sighting.message];
            met[sighting.message] = 1;
        }
    }

    [[nodiscard]] std::int64_t copies(const Message& message) const {
        std::uint8_t const flag = read_flag(message.key);
        std::int64_t count = 0;
        for (std::uint32_t index = message.sightings; index != none;
             index = tables_.sightings[index].next_of_message) {
            count += (tables_.sightings[index].flags & flag) != 0 ? 1 : 0;
        }
        return count;
    }

    /// Counts a value that was read, by the status of its send, or as misplaced or phantom.
    void count_value(const Message& message) {
        ++sums_.unique;
        const Send* send = tables_.send_of(message);
        if (send == nullptr) {
            ++(tables_.smallest_sent_key(message.value) == no_key ? sums_.phantom
                                                                  : sums_.misplaced);
            return;
        }
        switch (send->status) {
            case Status::acked:
                ++sums_.acked_found;
                break;
            case Status::failed:
                ++sums_.aborted;
                break;
            case Status::indeterminate:
                ++sums_.recovered;
                break;
        }
    }

    void count_copies(const Message& message, std::int64_t count) {
        bool const foreign = (message.flags & message_flag::foreign) != 0;
        std::int64_t const legal =
            foreign ? 0 : std::min<std::int64_t>(count, tables_.copies_allowed(message)) - 1;
        sums_.extra_legal += legal;
        sums_.extra_illegal += count - 1 - legal;
    }

    /// Counts an acked message as found, lost, excused, below the log start or unseen.
    void count_acked(const Message& message) {
        if (tables_.is_found(message)) {
            ++acked_seen_;
        } else if ((message.flags & message_flag::missing) != 0) {
            ++(Tables::may_be_lost(message) ? sums_.excused : sums_.lost);
        } else if ((message.flags & message_flag::removed) != 0) {
            ++sums_.excused;
        } else if ((message.flags & message_flag::below_start) != 0) {
            ++sums_.below_start;
        } else {
            ++sums_.unseen;
        }
    }

    const Tables& tables_;
    Sums& sums_;
    std::int64_t acked_seen_ = 0;
};

}  // namespace

std::optional<std::string> account(const Tables& tables, Sums& sums) {
    Accountant accountant{tables, sums};
    accountant.count();
    return accountant.imbalance();
}

}  // namespace brokersim::reports
