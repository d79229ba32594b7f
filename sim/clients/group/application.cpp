// The steps of the poll loop.
#include "sim/clients/group/application.h"

#include <algorithm>
#include <utility>

namespace brokersim {

void Application::work() {
    while (!is_stalled_ && !has_left_ && advance()) {
    }
    if (commits_in_background()) {
        commit_if_due();
    }
    if (!is_outside_poll()) {
        polled_at_ = context_.now();
    } else if (polled_at_ != Time::never() &&
               context_.now() >= polled_at_ + context_.config.max_poll_interval) {
        polled_at_ = Time::never();
        membership_.leave();  // KIP-62
    }
}

Time Application::deadline() const {
    Time deadline = commit_at_ > context_.now() && !owned_.empty() ? commit_at_ : Time::never();
    if (handled_at_ && !is_stalled_) {
        deadline = earlier(deadline, *handled_at_);
    }
    if (is_outside_poll() && polled_at_ != Time::never()) {
        deadline = earlier(deadline, polled_at_ + context_.config.max_poll_interval);
    }
    return deadline;
}

bool Application::advance() {
    awaits_commit_ = awaits_commit_ && offsets_.is_committing();
    return !awaits_commit_ && (batch_ ? handle() : poll());
}

void Application::commit_and_wait() {
    offsets_.commit();
    awaits_commit_ = true;
}

bool Application::commits_first() {
    if (!offsets_.has_uncommitted() || std::exchange(has_tried_commit_, true)) {
        return false;
    }
    commit_and_wait();
    return true;
}

void Application::commit_if_due() {
    if (context_.now() < commit_at_) {
        return;
    }
    commit_at_ = context_.now() + context_.config.commit_every;
    // The Java client repeats unchanged offsets; here only until the replicas are to become equal.
    // A manual commit is made up for if it has failed.
    bool const repeats = context_.is_java() && context_.config.commit == CommitMode::automatic &&
                         !context_.port.is_settling();
    if (!offsets_.is_committing() && (repeats || offsets_.has_uncommitted())) {
        offsets_.commit();
    }
}

void Application::own(PartitionSet partitions, std::int32_t generation) {
    has_tried_commit_ = false;
    if (partitions != owned_ || generation >= 0) {
        owned_ = std::move(partitions);
        offsets_.own(owned_);
        fetcher_.own(owned_);
        context_.history.assign(owned_, generation, membership_.name());
    }
}

bool Application::poll() {
    polled_at_ = context_.now();
    if (membership_.take_loss()) {
        own({});
    }
    if (is_closing_ || membership_.has_raised()) {
        if (commits_first()) {
            return true;
        }
        own({});
        membership_.leave();
        has_left_ = true;
        return false;
    }
    if (std::optional<PartitionSet>& assigned = membership_.assignment()) {
        if (!std::ranges::includes(*assigned, owned_)) {
            if (commits_first()) {
                return true;
            }
            membership_.request_rejoin();  // so that others can take the revoked partitions
        }
        own(*std::exchange(assigned, std::nullopt), membership_.generation());
    }
    if (membership_.wants_join()) {
        if (commits_first()) {
            return true;
        }
        PartitionSet kept;
        if (context_.group.assignor == Assignor::cooperative) {
            std::ranges::set_intersection(owned_,
                                          partitions_of(membership_.topics(), context_.topics),
                                          std::inserter(kept, kept.end()));
        }
        own(kept);
        membership_.join(std::move(kept));
    }
    for (const auto& [partition, offset] : offsets_.take_fetched()) {
        fetcher_.seek(partition, offset);
    }
    for (const auto& [partition, offset] : fetcher_.take_resets()) {
        if (context_.is_java()) {  // librdkafka commits only behind records that it has returned
            offsets_.store(partition, offset);
        }
    }
    if (!commits_in_background()) {
        commit_if_due();
    }
    batch_ = fetcher_.take(context_.config.poll_records);
    if (!batch_) {
        return false;
    }
    if (context_.config.commit != CommitMode::after_handling) {
        offsets_.store(batch_->partition, batch_->records.back().offset + 1);
    }
    if (context_.config.commit == CommitMode::before_handling) {
        commit_and_wait();
    }
    return true;
}

bool Application::handle() {
    std::size_t const first = handled_;
    for (; handled_ < batch_->records.size(); ++handled_) {
        if (!handled_at_) {
            handled_at_ = context_.now() + Duration{context_.config.handling_time.draw(random_)};
        }
        if (context_.now() < *handled_at_) {
            break;
        }
        handled_at_.reset();
    }
    if (handled_ > first) {
        context_.history.handle(batch_->partition,
                                std::span{batch_->records}.subspan(first, handled_ - first));
    }
    if (handled_at_) {
        return false;
    }
    if (context_.config.commit == CommitMode::after_handling) {
        offsets_.store(batch_->partition, batch_->records.back().offset + 1);
        commit_and_wait();
    }
    batch_.reset();
    handled_ = 0;
    return true;
}

}  // namespace brokersim
