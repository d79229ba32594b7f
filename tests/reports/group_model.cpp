// Plays a group step by step. A request is invoked, applied and answered in three separate steps.
#include "group_model.h"

#include "history_dice.h"

#include <algorithm>
#include <map>

namespace brokersim::tests {

namespace group_model {

using namespace reports;

constexpr KeyId key_count = 2;

struct Request {
    OpKind kind;
    std::int64_t generation;  // absent: an administrator's
    std::vector<KeyOffset> offsets;
    int era = 0;
    std::optional<bool> is_accepted{};  // set once it is applied
};

struct Client {
    ProcessId process;
    bool commits_early = false;
    bool resets_to_latest = false;
    bool is_member = true;  // for the coordinator; false: a zombie
    std::int64_t generation = absent;
    int era = 0;  // stands for its member id, which no later group of that name knows
    std::map<KeyId, std::int64_t> positions{};  // absent: not fetched yet
    std::vector<std::pair<KeyId, Record>> in_hand{};
    std::optional<Request> request{};
};

class Model {
public:
    Model(std::uint64_t seed, const Recorded& recorded, std::optional<Code> mistake)
        : dice_{seed}, recorded_{recorded}, mistake_{mistake}, ends_(key_count) {
        history_.config.idempotent = true;
        history_.config.unknown.rebalances = recorded.assigns ? Choice::no : Choice::yes;
        history_.names.key("t/0");
        history_.names.key("t/1");
    }

    GroupRun run() {
        for (int i = 0; i < 400; ++i) {
            step();
        }
        for (KeyId key = 0; key < key_count; ++key) {
            std::vector<Record> records;
            for (std::int64_t offset = 0; offset < ends_[key]; ++offset) {
                records.push_back(record(key, offset));
                run_.times_handled.push_back(handled_[{key, offset}]);
            }
            history_.drain(absent, {key, 0, ends_[key], records, {}, {}});
        }
        return std::move(run_);
    }

private:
    Record record(KeyId key, std::int64_t offset) {
        return {offset, history_.names.value(offset * key_count + key)};
    }
    void write(const Client& client, GroupOp op) {
        bool const is_commit = op.kind == OpKind::commit && &client != &administrator_;
        if ((op.type == OpType::invoke && !recorded_.invocations) ||
            (op.kind == OpKind::assign && !recorded_.assigns) ||
            (op.kind == OpKind::join && !recorded_.generations) ||
            (op.kind == OpKind::committed && !recorded_.answers) ||
            (op.kind == OpKind::handle && !recorded_.handling) ||
            (is_commit && !recorded_.commits)) {
            return;
        }
        op.group = history_.names.text("g");
        op.generation = recorded_.generations ? op.generation : absent;
        history_.group_op(absent, client.process, op);
    }
    bool errs(Code code) {
        bool const now = mistake_ == code && !run_.has_mistake;
        run_.has_mistake |= now;
        return now;
    }

    void step() {
        int const roll = dice_.below(100);
        if (roll < 15) {
            auto const key = static_cast<KeyId>(dice_.below(key_count));
            Record const sent = record(key, ends_[key]++);
            SendMop const mop{key, sent.value, sent.offset};
            history_.send_done(absent, history_.names.process("p"), OpType::ok, {&mop, 1});
        } else if (roll < 17 && !delayed_.empty()) {
            apply(delayed_.back());
            delayed_.pop_back();
        } else if (roll < 27) {
            administer();
        } else if (roll < 30 && clients_.size() < 4) {
            clients_.push_back({.process = history_.names.process(++instances_),
                                .commits_early = dice_.chance(30),
                                .resets_to_latest = dice_.chance(30)});
            std::vector<KeyId> const keys{0, 1};
            write(clients_.back(), {.kind = OpKind::subscribe, .keys = keys});
            rebalance();
        } else if (!clients_.empty()) {
            auto const client = clients_.begin() + dice_.below(static_cast<int>(clients_.size()));
            if (roll < 33) {
                remove(client);
            } else {
                work(*client);
            }
        }
    }

    void remove(std::vector<Client>::iterator client) {
        if (client->is_member && recorded_.assigns && dice_.chance(40)) {
            client->is_member = false;
        } else {
            write(*client, {.kind = OpKind::leave, .type = OpType::info});
            if (client->request && !client->request->is_accepted) {
                delay(*client->request);
            }
            has_unknown_write_ |= client->request && client->request->kind == OpKind::commit;
            clients_.erase(client);
        }
        rebalance();
    }

    [[nodiscard]] bool is_empty() const {
        return std::ranges::none_of(clients_, &Client::is_member);
    }

    void rebalance() {
        if (is_empty()) {
            // Only invocations show that a zombie's group may have been empty.
            generation_ = offsets_.empty() && recorded_.invocations ? 0 : generation_;
            return;
        }
        era_ += generation_ == 0 ? 1 : 0;
        bool const is_new = ++generation_ > highest_generation_;
        highest_generation_ = std::max(highest_generation_, generation_);
        std::vector<Client*> members;
        for (Client& client : clients_) {
            if (client.is_member) {
                members.push_back(&client);
                write(client, {.kind = OpKind::join, .type = OpType::invoke});
            }
        }
        for (Client* const member : members) {
            write(*member, {.kind = OpKind::assign, .generation = member->generation});
            write(*member, {.kind = OpKind::join, .generation = generation_});
            member->generation = generation_;
            member->era = era_;
            member->positions.clear();
            if (member->request && member->request->kind == OpKind::committed) {
                write(*member, {.kind = OpKind::committed, .type = OpType::fail});
                member->request.reset();
            }
        }
        for (KeyId key = 0; key < key_count; ++key) {
            auto const owner =
                static_cast<std::size_t>(dice_.below(static_cast<int>(members.size())));
            members[owner]->positions[key] = absent;
            if (members.size() > 1 && is_new && !administrator_.request && errs(Code::two_owners)) {
                members[(owner + 1) % members.size()]->positions[key] = absent;
            }
        }
        for (Client* const member : members) {
            std::vector<KeyId> keys;
            for (const auto& [key, position] : member->positions) {
                keys.push_back(key);
            }
            write(*member, {.kind = OpKind::assign, .generation = generation_, .keys = keys});
        }
    }

    void administer() {
        if (administrator_.request) {
            advance(administrator_);
        } else if (dice_.chance(30)) {
            has_committed_ = false;
            invoke(administrator_, {OpKind::delete_group, absent, {}});
        } else {
            auto const key = static_cast<KeyId>(dice_.below(key_count));
            std::int64_t const offset = dice_.below(static_cast<int>(ends_[key]) + 1);
            invoke(administrator_, {OpKind::commit, absent, {{key, offset}}});
        }
    }

    void work(Client& client) {
        std::vector<KeyOffset> unknown;
        std::vector<KeyOffset> known;
        for (const auto& [key, position] : client.positions) {
            (position == absent ? unknown : known).push_back({key, position});
        }
        int const roll = dice_.below(100);
        if (client.request && roll < 50) {
            advance(client);
        } else if (!client.request && !unknown.empty()) {
            invoke(client, {OpKind::committed, absent, unknown});
        } else if (roll >= 75 && !client.request && !known.empty() &&
                   (client.commits_early || client.in_hand.empty())) {
            invoke(client, {OpKind::commit, client.generation, known, client.era});
        } else if (!client.in_hand.empty()) {
            auto const [key, handled] = client.in_hand.front();
            client.in_hand.erase(client.in_hand.begin());
            handled_[{key, handled.offset}] += 1;
            write(client, {.kind = OpKind::handle, .key = key, .records = {&handled, 1}});
        } else if (!known.empty()) {
            poll(client, known[static_cast<std::size_t>(roll) % known.size()].key);
        }
    }

    void poll(Client& client, KeyId key) {
        std::int64_t& position = client.positions[key];
        std::vector<Record> records;
        for (int left = dice_.below(4); left > 0 && position < ends_[key]; --left) {
            records.push_back(record(key, position++));
            if (recorded_.handling) {
                client.in_hand.emplace_back(key, records.back());
            } else {
                handled_[{key, records.back().offset}] += 1;
            }
        }
        PollPart const part{.key = key, .records = records, .corrupt = {}};
        history_.poll_done(absent, client.process, OpType::ok, {&part, 1});
    }

    void invoke(Client& client, Request request) {
        write(client, {.kind = request.kind,
                       .type = OpType::invoke,
                       .generation = request.generation,
                       .offsets = request.kind == OpKind::commit ? std::span{request.offsets}
                                                                 : std::span<KeyOffset>{}});
        client.request = std::move(request);
        // Without invocations and assigns, a history shows no delay between a fetch and its use.
        while (client.request && !(recorded_.invocations && recorded_.assigns)) {
            advance(client);
        }
    }

    void delay(const Request& request) {
        if (request.kind != OpKind::committed) {
            delayed_.push_back(request);
            has_unknown_write_ = true;
        }
    }

    void advance(Client& client) {
        Request& request = *client.request;
        bool const times_out = !mistake_ && dice_.chance(10);
        if (!request.is_accepted && !times_out) {
            bool const had_mistake = run_.has_mistake;
            bool const is_replaced = request.generation != absent && !is_empty() &&
                                     request.generation < generation_ && !offsets_.empty();
            request.is_accepted =
                apply(request) || (is_replaced && is_recent(client) && errs(Code::zombie_commit));
            if (run_.has_mistake == had_mistake) {  // else a crash could hide the wrong answer
                return;
            }
        }
        if (!request.is_accepted) {
            delay(request);
        }
        OpType const type = times_out              ? OpType::info
                            : *request.is_accepted ? OpType::ok
                                                   : OpType::fail;
        if (request.kind == OpKind::commit && type == OpType::ok) {
            has_committed_ = true;
            deleted_.clear();
        }
        bool const is_answer = request.kind == OpKind::committed;
        write(client, {.kind = request.kind,
                       .type = type,
                       .generation = request.generation,
                       .offsets = is_answer && times_out ? std::span<KeyOffset>{}
                                                         : std::span{request.offsets}});
        if (is_answer && !times_out) {
            begin(client, request.offsets);
        }
        client.request.reset();
    }

    /// Whether no generation was assigned since the client invoked its request.
    [[nodiscard]] bool is_recent(const Client& client) const {
        auto const& ops = history_.ops();
        return std::find_if(ops.rbegin(), ops.rend(), [&](const History::Op& op) {
                   return op.kind == OpKind::assign ||
                          (op.kind == OpKind::commit && op.process == client.process);
               })->kind == OpKind::commit;
    }

    void begin(Client& client, const std::vector<KeyOffset>& answer) {
        for (KeyOffset start : answer) {
            if (start.offset < 0) {
                start.offset = client.resets_to_latest ? ends_[start.key] : 0;
                write(client, {.kind = OpKind::reset,
                               .offsets = {&start, 1},
                               .to_latest = client.resets_to_latest});
            }
            client.positions[start.key] = start.offset;
        }
    }

    bool apply(Request& request) {
        if (request.kind == OpKind::committed) {
            for (KeyOffset& entry : request.offsets) {
                entry.offset = answer(entry.key);
            }
            return true;
        }
        if (request.generation == absent
                ? !is_empty()
                : is_empty() || request.generation != generation_ || request.era != era_) {
            return false;
        }
        if (request.kind == OpKind::delete_group) {
            deleted_ = has_committed_ ? decltype(offsets_){} : offsets_;
            offsets_.clear();
            generation_ = 0;
        }
        for (const KeyOffset& entry : request.offsets) {
            offsets_[entry.key] = entry.offset;
        }
        return true;
    }

    std::int64_t answer(KeyId key) {
        // A mistake is certain to show only if no write is concurrent with the read.
        auto const is_writing = [](const Client& client) {
            return client.request && client.request->kind != OpKind::committed;
        };
        bool const is_quiet = !has_unknown_write_ && !is_writing(administrator_) &&
                              std::ranges::none_of(clients_, is_writing) && was_quiet();
        if (is_quiet && offsets_.contains(key) && errs(Code::commit_lost)) {
            return -1;
        }
        if (is_quiet && deleted_.contains(key) && errs(Code::deletion_lost)) {
            return deleted_[key];
        }
        if (is_quiet && offsets_.contains(key) && errs(Code::phantom_offset)) {
            return 1000;
        }
        return offsets_.contains(key) ? offsets_[key] : -1;
    }

    /// Whether the latest op is the invocation of the only OffsetFetch in flight.
    [[nodiscard]] bool was_quiet() const {
        const History::Op& last = history_.ops().back();
        return last.kind == OpKind::committed && last.type == OpType::invoke &&
               std::ranges::count_if(
                   clients_, [](const Client& client) { return client.request.has_value(); }) == 1;
    }

    Dice dice_;
    Recorded recorded_;
    std::optional<Code> mistake_;
    GroupRun run_;
    History& history_ = run_.history;
    std::vector<std::int64_t> ends_;
    std::map<std::pair<KeyId, std::int64_t>, int> handled_;
    std::vector<Client> clients_;
    Client administrator_{.process = history_.names.process("admin")};
    std::int64_t instances_ = 0;
    // The coordinator.
    std::map<KeyId, std::int64_t> offsets_;
    std::map<KeyId, std::int64_t> deleted_;  // the offsets that a deletion has certainly removed
    std::int64_t generation_ = 0;
    std::int64_t highest_generation_ = 0;
    int era_ = 0;  // how often generations have begun at 1
    std::vector<Request> delayed_;
    bool has_unknown_write_ = false;
    bool has_committed_ = false;  // since the latest deletion was invoked
};

}  // namespace group_model

GroupRun run_group(std::uint64_t seed, const Recorded& recorded,
                   std::optional<reports::Code> mistake) {
    return group_model::Model{seed, recorded, mistake}.run();
}

}  // namespace brokersim::tests
