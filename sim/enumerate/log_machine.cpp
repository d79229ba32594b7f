// A small event loop that drives one log with batches, completions and deadlines in virtual time.
#include "sim/enumerate/log_machine.h"

#include "broker_core/wal/frame.h"
#include "broker_core/wal/fresh_file.h"
#include "sim/clients/payload.h"
#include "sim/devices/operation_text.h"
#include "sim/engine/check_tripped.h"
#include "sim/enumerate/findings.h"

#include <algorithm>

namespace brokersim::enumeration {
namespace {

namespace wal = broker::wal;
using broker::BrokerId;

constexpr std::uint64_t groups_max = 4;
constexpr std::uint64_t segments_max = 3;
constexpr std::uint64_t truncated_max = 3;  // entries
constexpr wal::DiskIdentity identity{broker::ClusterId{1}, BrokerId{1}, broker::DiskUuid{1}};
constexpr HardState first_vote{Term{1}, BrokerId{1}};

/// The disk of the first broker, with unlimited capacity.
DiskSpec spec_of(const RunConfig& config) {
    return DiskSpec{traits_of(config.disks.front().profile), 0, config.disks.front().sector};
}

/// Puts the scenario's messages into batches of the first producer's size.
void draw_batches(LogPlan& plan) {
    const RunConfig& config = plan.config;
    const ProducerConfig& producer = config.producers.front();
    std::uint32_t sequence = 0;
    for (const StepConfig& step : config.steps) {
        for (std::uint32_t sent = 0; sent < step.messages; ++sent) {
            if (sent % producer.batch_records == 0) {
                plan.batches.emplace_back();
            }
            LogPlan::Batch& batch = plan.batches.back();
            batch.at = step.trigger.at + step.interval * (sent + 1);
            Bytes value;
            append_payload(value, MessageIdentity{config.run_id, 1, sequence++},
                           static_cast<std::size_t>(config.payload.draw(plan.random)),
                           producer.payload_content);
            broker::append_le(batch.payload, static_cast<std::uint32_t>(value.size()));
            broker::append(batch.payload, value);
        }
    }
    std::ranges::stable_sort(plan.batches, {}, &LogPlan::Batch::at);
}

/// Whether a write to a segment holds an entry of a client.
bool carries_batch(ByteSpan data) {
    for (std::size_t at = 0; at + wal::frame_header_bytes <= data.size();) {
        auto const length = broker::load_le<std::uint32_t>(data.data() + at + 8);
        auto const flags = broker::load_le<std::uint16_t>(data.data() + at + 12);
        auto const version = broker::load_le<std::uint16_t>(data.data() + at + 14);
        if (version != wal::frame_version) {
            at += wal::frame_alignment;  // padding
        } else if ((flags & wal::frame_entry) != 0 && (flags & wal::frame_control) == 0) {
            return true;
        } else {
            at += wal::frame_bytes(length);
        }
    }
    return false;
}

/// A reply that the log holds back until it may acknowledge the entry. Index 0 stands for the vote.
broker::Sealed<wal::Reply> reply_for(LogIndex index) {
    return broker::Sealed<wal::Reply>{
        wal::Reply{.peer = BrokerId{2},
                   .base_offset = broker::Offset{static_cast<std::int64_t>(index.value())}}};
}

/// Lets the watch see a process that hangs.
class Watched {
public:
    explicit Watched(RunWatch* watch) : watch_{watch} {
        if (watch_ != nullptr) {
            watch_->on_event(0, {}, {});
        }
    }
    Watched(const Watched&) = delete;
    Watched& operator=(const Watched&) = delete;
    ~Watched() {
        if (watch_ != nullptr) {
            watch_->on_end();
        }
    }

private:
    RunWatch* watch_;
};

}  // namespace

std::expected<LogPlan, std::string> plan_log(const RunConfig& config, RunWatch* watch) {
    LogPlan plan{.config = config,
                 .watch = watch,
                 .random = {config.seed, "enumerate.workload"},
                 .acks_are_durable = config.tuning.wal.durability == broker::Durability::fsync};
    for (const StepConfig& step : config.steps) {
        plan.records += step.messages;
    }
    std::uint64_t partitions = 0;
    for (const broker::TopicConfig& topic : config.topics) {
        partitions += topic.partitions;
    }
    auto const too_many = [](std::uint64_t count, std::string_view what, std::uint64_t most,
                             std::string_view advice) {
        return std::unexpected{
            fmt::format("{} {}; enumeration takes at most {}: {}", count, what, most, advice)};
    };
    if (plan.records == 0 || config.producers.empty()) {
        return std::unexpected{"the scenario sends no messages"};
    }
    if (plan.records > records_max) {
        return too_many(plan.records, "records", records_max, "set workload.messages");
    }
    if (spec_of(config).traits.syncs_lie) {
        return std::unexpected{
            "its disk lies about syncs, so acknowledged data may be lost: set "
            "cluster.disk.profile"};
    }
    if (partitions != 1) {
        return too_many(partitions, "partitions", 1, "set cluster.topics");
    }
    draw_batches(plan);
    TripOnCheck const trip;
    LogMachine machine{plan};
    machine.write(LogMachine::to_the_end);
    plan.entries = machine.model().known();
    plan.events = machine.events();
    plan.groups = machine.groups();
    plan.segments = machine.segments();
    if (plan.groups > groups_max) {
        return too_many(plan.groups, "groups were written", groups_max,
                        "raise wal.group_max_batches, wal.group_window or workload.batch_records");
    }
    if (plan.segments > segments_max) {
        return too_many(plan.segments, "segments", segments_max, "raise wal.segment_bytes");
    }
    return plan;
}

// ---------------------------------------------------------------------------------------------
// Processes and crashes

LogMachine::LogMachine(const LogPlan& plan, Story* story)
    : plan_{plan},
      story_{story},
      model_{plan.entries},
      disk_{plan.config.seed, 1, *this, watcher_, spec_of(plan.config)},
      latencies_{plan.config.seed, "enumerate.disk"} {}

Found LogMachine::boot() {
    events_ = 0;
    turning_points_ = {0};
    has_opened_ = false;
    log_.emplace(plan_.config.tuning.wal, identity, broker::PartitionId{}, disk_, ops_, probes_);
    broker::Result<wal::Booted> const booted = log_->boot();
    if (!booted || booted->report.damaged) {
        return {.refusal = booted ? "the result of a power loss is mistaken for damage"
                                  : booted.error().where};
    }
    const wal::Base& base = booted->base;
    Found found{{}, Entry::of(base.index, base.term, false, base.snapshot), {}, booted->hard_state};
    found.entries.reserve(booted->entries.size());
    for (const wal::RecoveredEntry& entry : booted->entries) {
        ByteSpan payload = entry.payload;
        Bytes segment;
        if (entry.shed_bytes > 0) {
            // The log has taken the head of the entry from an index, and will read the rest later.
            std::size_t const size = entry.payload.size() + entry.shed_bytes;
            segment = disk_.read_all(wal::segment_name({}, entry.place.segment)).value_or(Bytes{});
            segment.resize(entry.place.offset + wal::frame_header_bytes + size);
            payload = ByteSpan{segment}.last(size);
        }
        found.entries.push_back(Entry::of(entry.index, entry.term, entry.control, payload));
    }
    tell("the log boots with {} entries after entry {}; term {}, vote {}", found.entries.size(),
         base.index.value(), found.hard_state.term.value(), found.hard_state.vote.value());
    return found;
}

void LogMachine::write(std::size_t until) {
    Watched const watched{plan_.watch};
    found_ = boot();
    CHECK(found_.refusal.empty());
    run(until);
}

Found LogMachine::recover(std::size_t until) {
    Watched const watched{plan_.watch};
    try {
        found_ = boot();
        if (found_.refusal.empty()) {
            run(until);
        }
    } catch (const CheckTripped& tripped) {
        return {.refusal = tripped.failure.condition};
    }
    if (found_.refusal.empty() && until == to_the_end) {
        if (!has_opened_) {
            found_.refusal = "the recovery never ends";
        } else if (log_->progress().flushed() <= found_.last().index) {
            found_.refusal = "an entry appended after the recovery is never acknowledged";
        }
    }
    return found_;
}

std::optional<Judgement> LogMachine::judge_next_start() {
    Watched const watched{plan_.watch};
    tell("power fails, and only durable data is left");
    log_.reset();
    disk_.crash_power(SurvivalShape::drop_all, LieFate::come_true, NamesFate::lost);
    try {
        return model_.judge(boot());
    } catch (const CheckTripped& tripped) {
        return model_.judge({.refusal = tripped.failure.condition});
    }
}

std::vector<std::uint32_t> LogMachine::kill(const std::vector<std::uint32_t>& progress) {
    log_.reset();
    due_.clear();
    ++crashes_;
    std::vector<std::uint32_t> ways;
    disk_.crash_process([&](const DiskOperation& op, std::uint32_t count) {
        std::uint32_t const chosen =
            ways.size() < progress.size() ? std::min(progress[ways.size()], count - 1) : 0;
        ways.push_back(count);
        if (story_ != nullptr && count > 1) {
            tell("{}: {}", operation_text(disk_, op),
                 chosen == 0   ? "did not happen"
                 : chosen == 1 ? "happened"
                               : "happened up to a page boundary");
        }
        return chosen;
    });
    return ways;
}

CrashImages LogMachine::cut_power() {
    return {disk_, plan_.config.seed, wal::temporary_suffix};
}

std::unique_ptr<LogMachine> LogMachine::boot_from(const CrashImages& images) const {
    auto next = std::make_unique<LogMachine>(plan_, story_);
    next->crashes_ = crashes_ + 1;
    next->model_ = LogModel{model_.known()};
    // Each replacement counts as a start of the machine, by which the log notices a power loss.
    while (next->disk_.machine_start() < disk_.machine_start()) {
        next->disk_.files().replace({});
    }
    next->disk_.files().replace(images.image());
    return next;
}

LogModel LogMachine::model_in_cache() const {
    LogModel model = model_;
    model.promise(acknowledged_);
    return model;
}

// ---------------------------------------------------------------------------------------------
// The event loop

void LogMachine::schedule(Op op, std::uint32_t slot) {
    // The operations of a recovery take no time, so that its result depends only on the image.
    const Distribution& latency = op == Op::sync ? plan_.config.disk_sync : plan_.config.disk_write;
    Time const at = now_ + Duration{crashes_ == 0 ? latency.draw(latencies_) : 0};
    due_.insert(std::ranges::upper_bound(due_, at, {}, &Due::at), Due{at, slot});
    submitted_.push_back(slot);
}

void LogMachine::run(std::size_t until) {
    for (std::uint64_t promises = model_.promises(); count_submissions(until);) {
        take_promises();
        if (std::exchange(promises, model_.promises()) != model_.promises()) {
            note_turning_point();
        }
        if (!step(until)) {
            return;
        }
    }
}

bool LogMachine::step(std::size_t until) {
    Time const completion = due_.empty() ? Time::never() : due_.front().at;
    Time const arrival = has_opened_ && crashes_ == 0 && next_batch_ < plan_.batches.size()
                             ? std::max(now_, opened_at_ + plan_.batches[next_batch_].at)
                             : Time::never();
    Time const next = std::min({completion, arrival, log_->next_deadline()});
    if (next == Time::never()) {
        if (!has_opened_ || log_->idle()) {
            return false;
        }
        // Flush, as a stopping broker does. A log that then submits nothing never becomes idle.
        log_->flush();
        log_->finish_step(now_);
        return !submitted_.empty();
    }
    now_ = std::max(now_, next);
    if (next == completion) {
        if (events_ == until) {
            return false;
        }
        std::uint32_t const slot = due_.front().slot;
        due_.pop_front();
        count_event(Event::completion, slot);
        log_->on_disk_done(now_, disk_.complete(slot));
        if (log_->open() && !std::exchange(has_opened_, true)) {
            on_open();
        }
    } else if (next == arrival) {
        on_batch();
    }
    if (has_opened_) {
        log_->finish_step(now_);
        maybe_compact();
    }
    return true;
}

void LogMachine::note_turning_point() {
    if (turning_points_.back() != events_) {
        turning_points_.push_back(events_);
    }
}

void LogMachine::count_event(Event event, std::uint32_t slot) {
    ++events_;
    // A change may survive from its submission on, and a sync acts when it completes.
    if (disk_.operations().at(slot).is_sync() == (event == Event::completion)) {
        note_turning_point();
    }
    if (story_ != nullptr) {
        story_->push_back(fmt::format("  e{:<4} {} {}", events_,
                                      event == Event::submission ? "submit" : "done  ",
                                      operation_text(disk_, slot)));
    }
}

bool LogMachine::count_submissions(std::size_t until) {
    std::size_t const kept = std::min(submitted_.size(), until - events_);
    for (std::uint32_t const slot : std::span{submitted_}.first(kept)) {
        count_event(Event::submission, slot);
        const DiskOperation& op = disk_.operations().at(slot);
        segments_ += op.kind == DiskOperation::Kind::create && op.from.contains(".log") ? 1U : 0U;
        groups_ += op.offset >= wal::segment_header_bytes && carries_batch(op.data) ? 1U : 0U;
    }
    std::size_t const retracted = submitted_.size() - kept;
    submitted_.clear();
    if (retracted > 0) {
        disk_.retract(retracted);
    }
    return retracted == 0;
}

/// The promises of a step count only from its end.
void LogMachine::take_promises() {
    if (!log_->outbox().empty()) {
        const wal::Output& output = log_->outbox().results();
        for (const wal::Reply& reply : output.opened) {
            LogIndex const index{static_cast<std::uint64_t>(reply.base_offset.value())};
            if (index == LogIndex{}) {
                tell("the vote is sent");
                model_.promise_vote(first_vote);
            } else {
                tell("entry {} is acknowledged", index.value());
                acknowledged_ = std::max(acknowledged_, index);
                model_.promise(plan_.acks_are_durable ? index : LogIndex{});
            }
        }
        if (output.vote) {
            model_.promise_vote(HardState{output.vote->term(), output.vote->vote()});
        }
        log_->outbox().clear();
    }
    if (has_opened_) {
        model_.promise(log_->progress().flushed());
        if (!log_->compacting()) {
            model_.promise_snapshot();
        }
        if (log_->idle()) {
            model_.promise_all();
        }
    }
}

// ---------------------------------------------------------------------------------------------
// The workload

void LogMachine::on_open() {
    tell("the log is open");
    model_.restart(found_);
    opened_at_ = now_;
    if (crashes_ == 0) {
        store(first_vote);
        return append(true, {});  // a leader begins its term with an empty entry
    }
    // The entry has the size of an earlier one at its index, so that stale frames would line up
    // after it. Its bytes tell it from the entry of another recovery.
    std::size_t size = 40;
    for (const Entry& earlier : plan_.entries) {
        size = earlier.index == found_.last().index.next()
                   ? std::max<std::size_t>(earlier.size_bytes, 1)
                   : size;
    }
    term_ = std::max(found_.hard_state.term, found_.last().term);
    append(false, Bytes(size, static_cast<std::byte>('@' + crashes_)));
    log_->flush();
}

void LogMachine::on_batch() {
    std::uint64_t const last = log_->progress().last_index().value();
    if (plan_.config.brokers == 1 || next_batch_ != plan_.batches.size() / 2 || last <= 2 ||
        std::exchange(has_truncated_, true)) {
        return append(false, plan_.batches[next_batch_++].payload);
    }
    LogIndex const first{last -
                         broker::Random{plan_.random}.below(std::min(truncated_max, last - 1))};
    if (first > model_.snapshot().index) {  // the entries of a snapshot are committed
        store(HardState{term_.next(), BrokerId{}});
        tell("a leader of term {} truncates the log from entry {}", term_.value(), first.value());
        log_->truncate(now_, first, term_at(first.previous()));
        model_.truncate(first);
        acknowledged_ = std::min(acknowledged_, first.previous());
        append(true, {});
    }
}

void LogMachine::store(const HardState& state) {
    tell("the log stores term {} and vote {}", state.term.value(), state.vote.value());
    term_ = state.term;
    model_.store(state);
    std::uint64_t const number = log_->store(state);
    if (state == first_vote) {
        log_->promise(wal::Requirement{.hard_state_number = number}, reply_for(LogIndex{}));
    }
}

void LogMachine::append(bool control, ByteSpan payload) {
    LogIndex const index = log_->progress().last_index().next();
    tell("entry {} of term {} is appended, {} bytes", index.value(), term_.value(), payload.size());
    log_->append(now_, index, term_, control, payload);
    model_.append(Entry::of(index, term_, control, payload));
    log_->promise(wal::Requirement{.index = index}, reply_for(index));
}

void LogMachine::maybe_compact() {
    const broker::RaftTuning& raft = plan_.config.tuning.raft;
    std::uint64_t const flushed = log_->progress().flushed().value();
    if (crashes_ > 0 || model_.snapshot().index != LogIndex{} || log_->compacting() ||
        flushed < std::max<std::uint64_t>(raft.snapshot_threshold, 1) + raft.trailing) {
        return;
    }
    LogIndex const index{flushed - raft.trailing};
    wal::Base base{index, term_at(index), false, Bytes(8 + index.value() % 700, std::byte{0x5a})};
    broker::store_le(base.snapshot.data(), index.value() * 1000 + base.term.value());
    tell("compaction begins: a snapshot replaces the entries up to {}", index.value());
    log_->compact(base);
    model_.compact(Entry::of(index, base.term, false, base.snapshot));
}

Term LogMachine::term_at(LogIndex index) const {
    return index == LogIndex{} ? Term{} : model_.entries()[index.value() - 1].term;
}

}  // namespace brokersim::enumeration
