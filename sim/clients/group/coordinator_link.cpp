// Finds the coordinator, and passes each answer to the caller of its request.
#include "sim/clients/group/coordinator_link.h"

#include "broker_core/protocol/group_admin.h"

namespace brokersim {

namespace protocol = broker::protocol;
using protocol::ApiKey;
using protocol::KafkaError;

CoordinatorLink::CoordinatorLink(const ClientConfig& config, const broker::Topics& topics,
                                 ClientPort& port, std::string name, std::string group)
    : Client{config, topics, port}, name_{std::move(name)}, group_{std::move(group)} {}

bool CoordinatorLink::is_ready() {
    wants_coordinator_ = !coordinator_;
    return coordinator_ && reach(*coordinator_);
}

void CoordinatorLink::forget_coordinator() {
    if (std::exchange(coordinator_, std::nullopt)) {
        find_at_ = now() + backoff();
    }
}

bool CoordinatorLink::handle_passing(KafkaError error) {
    bool const has_moved =
        error == KafkaError::not_coordinator || error == KafkaError::coordinator_not_available;
    if (has_moved) {
        forget_coordinator();
    }
    return has_moved || error == KafkaError::coordinator_load_in_progress;
}

RequestTag CoordinatorLink::next_tag(ApiKey api) {
    RequestTag tag = Client::next_tag(RequestKind::group, version_of(api));
    tag.may_wait = api != ApiKey::find_coordinator && api != ApiKey::heartbeat;
    return tag;
}

void CoordinatorLink::finish(const Request& request, std::optional<ByteSpan> body) {
    handlers_.extract(request.tag.correlation_id).mapped()(body);
}

void CoordinatorLink::on_broken(std::uint32_t broker) {
    if (coordinator_ == broker) {
        forget_coordinator();
    }
}

Time CoordinatorLink::own_deadline() const {
    return wants_coordinator_ && !is_finding_ && find_at_ > now() ? find_at_ : Time::never();
}

void CoordinatorLink::work() {
    if (!wants_coordinator_ || is_finding_ || now() < find_at_ || !reach(cluster_.contact())) {
        return;
    }
    is_finding_ = true;
    call_at(cluster_.contact(), protocol::FindCoordinatorRequest{.key = group_},
            protocol::decode<protocol::FindCoordinatorResponse>, config_.request_timeout,
            [this](const protocol::FindCoordinatorResponse* response) {
                is_finding_ = false;
                find_at_ = now() + backoff();
                if (response == nullptr) {
                    return;  // the broken connection has moved the contact on
                }
                cluster_.next_contact();  // a broker that is cut off keeps naming the former one
                auto const broker = static_cast<std::uint32_t>(response->node_id - 1);
                if (response->error == KafkaError::none && broker < topics_.brokers()) {
                    coordinator_ = broker;
                    wants_coordinator_ = false;
                }
            });
}

}  // namespace brokersim
