// Asks through librdkafka, which does the TLS and the SASL, and says its errors in plain words.
#include "sim/live/broker_probe.h"

#include "files/escape.h"
#include "sim/live/background.h"
#include "sim/live/broker_commands.h"
#include "sim/process/exit_code.h"

#include <fmt/core.h>

#include <algorithm>
#include <poll.h>
#include <utility>

namespace brokersim {
namespace {

using namespace std::chrono_literals;
using Clock = std::chrono::steady_clock;

constexpr int answer_timeout_ms = 2'000;
// A topic that need not exist. Without one, librdkafka would ask for all topics.
constexpr const char* any_topic = "brokersim-look";

/// Keeps the most telling error of a client's connections.
class Troubles final : public KafkaReports {
public:
    explicit Troubles(const KafkaAccess& access) : access_{access} {}

    void troubled(rd_kafka_resp_err_t error, const char* why) override {
        if (is_refusal()) {
            return;
        }
        // It reads "HOST:PORT/bootstrap: REASON (after 0ms in state CONNECT)".
        std::string const whole = access_.without_secrets(why);
        std::size_t const name = whole.find(": ");
        std::size_t const begin = name == std::string::npos ? 0 : name + 2;
        error_ = error;
        text_ = whole.substr(begin, whole.find(" (after ", begin) - begin);
        is_in_login_ = whole.contains("in state AUTH");
    }

    /// Whether trying again cannot help.
    [[nodiscard]] bool is_refusal() const {
        return error_ == RD_KAFKA_RESP_ERR__AUTHENTICATION || error_ == RD_KAFKA_RESP_ERR__SSL ||
               text_.contains("certificate");
    }

    [[nodiscard]] std::string explain(std::string_view where) const {
        std::string const said = visible(text_);
        if (text_.contains("certificate verify failed")) {
            return fmt::format(
                "the certificate of {} is refused: ssl.ca.location must name its authority, and "
                "it must name that host ({})",
                where, said.substr(0, said.find(": broker certificate could not")));
        }
        if (text_.contains("alert") && (text_.contains("certificate") || text_.contains(" ca"))) {
            return fmt::format(
                "{} refuses the certificate of the client, which ssl.certificate.location and "
                "ssl.key.location name ({})",
                where, said);
        }
        if (error_ == RD_KAFKA_RESP_ERR__SSL || text_.starts_with("SSL handshake")) {
            return fmt::format("TLS with {} fails; check security.protocol ({})", where, said);
        }
        if (error_ == RD_KAFKA_RESP_ERR__AUTHENTICATION || is_in_login_) {
            return fmt::format("{} refuses the login ({}){}", where, said, scram_hint());
        }
        return fmt::format("no Kafka broker answers at {}: {}", where, why_silent());
    }

private:
    /// librdkafka issue 4895.
    [[nodiscard]] std::string scram_hint() const {
        constexpr int mended = 0x020601ff;
        return access_["sasl.mechanisms"].starts_with("SCRAM") && rd_kafka_version() < mended
                   ? fmt::format(
                         "; if the password is right: Kafka 4 accepts SCRAM only from librdkafka "
                         "2.6.1 on, and this is {}",
                         rd_kafka_version_str())
                   : "";
    }

    [[nodiscard]] std::string why_silent() const {
        std::string_view const remedy =
            access_.properties.empty()
                ? "; --properties names a file for kcat -F with its security.protocol"
                : "; check security.protocol";
        if (text_.starts_with("Disconnected") || text_.contains("unexpected eof")) {
            return fmt::format(
                "it closes the connection, as brokers do that ask for authentication or TLS{}",
                remedy);
        }
        return text_.empty() || text_.contains("Invalid response size")
                   ? "something listens there that does not speak the Kafka protocol"
                   : visible(text_);
    }

    const KafkaAccess& access_;
    rd_kafka_resp_err_t error_ = RD_KAFKA_RESP_ERR_NO_ERROR;
    std::string text_;
    bool is_in_login_ = false;
};

struct Look {
    std::vector<BrokerAddress> brokers;
    std::string failure;  // empty: the cluster has answered
    bool is_refusal = false;
};

/// Asks for the brokers until one answers or refuses, or the time is over.
Look look_at(const KafkaAccess& access, const std::string& topic, std::string_view where,
             Clock::duration timeout) {
    Troubles troubles{access};
    KafkaClient const client =
        connect_kafka(RD_KAFKA_PRODUCER, access, "brokersim-look", {}, &troubles);
    Clock::time_point const until = Clock::now() + timeout;
    for (int wait_ms = 250; Clock::now() < until && !troubles.is_refusal();
         wait_ms = std::min(2 * wait_ms, answer_timeout_ms)) {
        if (KafkaMetadata const answer = ask_metadata(client.get(), topic, wait_ms)) {
            Look look;
            for (const auto& one : listed((*answer)->brokers, (*answer)->broker_cnt)) {
                look.brokers.push_back({one.id, one.host, one.port});
            }
            return look;
        }
        rd_kafka_poll(client.get(), 20);
    }
    return {{}, troubles.explain(where), troubles.is_refusal()};
}

/// Rejects a broker with an invalid id or address, since these values reach the user's shell
/// commands and the programs that the commands start.
void check_address(const BrokerAddress& broker) {
    if (!is_host(broker.host)) {
        fail_with(ExitCode::environment,
                  "the cluster advertises broker {} at '{}', which is no DNS name or IP address",
                  broker.id, visible(broker.host));
    }
    if (broker.id < 0 || !std::in_range<std::uint16_t>(broker.port)) {
        fail_with(ExitCode::environment,
                  "the cluster advertises broker {} at port {}; ids begin at 0, "
                  "and ports range from 0 to 65535",
                  broker.id, broker.port);
    }
}

}  // namespace

std::vector<BrokerAddress> brokers_of(const KafkaAccess& cluster, const std::string& topic) {
    std::string const asked = topic.empty() ? any_topic : topic;
    Look look = look_at(cluster, asked, cluster.brokers, 5s);
    if (!look.failure.empty()) {
        fail_with(ExitCode::environment, "{}", look.failure);
    }
    std::ranges::for_each(look.brokers, check_address);
    std::ranges::sort(look.brokers, {}, &BrokerAddress::id);
    // Each broker has its own certificate, for the name under which it is advertised.
    std::vector<std::future<Look>> each;
    for (std::size_t i = 0; i < look.brokers.size() && !cluster.properties.empty(); ++i) {
        each.push_back(std::async(std::launch::async, [&, &broker = look.brokers[i]] {
            return look_at({broker.text(), cluster.properties}, asked,
                           fmt::format("broker {} at {}", broker.id, broker.text()), 2s);
        }));
    }
    for (std::future<Look>& one : each) {
        if (Look const seen = one.get(); seen.is_refusal) {
            fail_with(ExitCode::environment, "{}", seen.failure);
        }
    }
    return look.brokers;
}

void require_transactions(const KafkaAccess& cluster) {
    constexpr int timeout_ms =
        15'000;  // Kafka creates its log of transactions at the first request
    std::string const id = fmt::format("brokersim-{:x}-look",
                                       std::chrono::system_clock::now().time_since_epoch().count());
    KafkaClient const client =
        connect_kafka(RD_KAFKA_PRODUCER, cluster, "brokersim-look", {{"transactional.id", id}});
    if (KafkaFailure const error{rd_kafka_init_transactions(client.get(), timeout_ms)}) {
        fail_with(ExitCode::unsupported,
                  "the scenario has transactions, and the cluster refuses the transactional id {}: "
                  "{}",
                  id, visible(cluster.without_secrets(rd_kafka_error_string(error.get()))));
    }
}

BrokerProbe::BrokerProbe(const KafkaAccess& cluster, const BrokerAddress& broker)
    : client_{connect_kafka(RD_KAFKA_PRODUCER, {broker.text(), cluster.properties},
                            "brokersim-look", {}, this)} {}

int BrokerProbe::connect(int socket, const sockaddr* address, socklen_t size,
                         std::string_view name) {
    if (has_answered()) {  // it would reach another broker, or another process
        return ECONNREFUSED;
    }
    int error = KafkaReports::connect(socket, address, size, name);
    pollfd connecting{socket, POLLOUT, 0};
    if (error == 0 && ::poll(&connecting, 1, answer_timeout_ms) > 0) {
        error = (connecting.revents & POLLERR) != 0 ? ECONNREFUSED : 0;
        has_connected_ = has_connected_ || error == 0;
    }
    ++attempts_;
    return error;
}

bool BrokerProbe::answers() {
    constexpr int attempts_max = 3;  // a host name may have addresses at which nothing listens
    std::uint64_t const before = answers_;
    Clock::time_point const until = Clock::now() + std::chrono::milliseconds{answer_timeout_ms};
    while (answers_ == before && !is_lost_ && Clock::now() < until &&
           (has_answered() || attempts_ <= attempts_max)) {
        (void)ask_metadata(client_.get(), any_topic, 50);
        rd_kafka_poll(client_.get(), 1);
    }
    return answers_ > before && !is_lost_;
}

}  // namespace brokersim
