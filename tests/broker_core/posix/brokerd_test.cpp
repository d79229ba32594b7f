// brokerd as users run it: processes on this machine, killed and restarted while a librdkafka
// client uses them. The simulator's judge checks the client's acknowledgements and reads.
#include "reports/judge.h"
#include "tests/support/free_port.h"
#include "tests/support/rdkafka_client.h"

#include <catch2/catch.hpp>

#include <chrono>
#include <csignal>
#include <cstdlib>
#include <fcntl.h>
#include <filesystem>
#include <fstream>
#include <functional>
#include <iterator>
#include <string>
#include <sys/wait.h>
#include <thread>
#include <unistd.h>
#include <vector>

namespace broker {
namespace {

using test::RdkafkaClient;
using Clock = std::chrono::steady_clock;

constexpr std::chrono::seconds patience{60};

/// Some brokers in a folder that is removed with them.
class Machine {
public:
    explicit Machine(std::size_t brokers) : processes_(brokers, -1) {
        char name[] = "brokerd-test-XXXXXX";
        std::string path = std::filesystem::temp_directory_path() / name;
        REQUIRE(::mkdtemp(path.data()) != nullptr);
        folder_ = path;
        for (std::size_t i = 0; i < brokers; ++i) {
            addresses_.push_back("127.0.0.1:" + std::to_string(test::free_port()));
        }
    }
    Machine(const Machine&) = delete;
    Machine& operator=(const Machine&) = delete;
    ~Machine() {
        for (std::size_t id = 1; id <= processes_.size(); ++id) {
            end(id, SIGKILL);
        }
        std::filesystem::remove_all(folder_);
    }

    [[nodiscard]] std::string addresses() const {
        std::string all;
        for (const std::string& address : addresses_) {
            all += (all.empty() ? "" : ",") + address;
        }
        return all;
    }

    void start(std::size_t id, const std::vector<std::string>& more = {"--topic", "orders:2"}) {
        std::filesystem::path const here = std::filesystem::read_symlink("/proc/self/exe");
        std::vector<std::string> words{
            here.parent_path().parent_path().parent_path() / "broker_core/posix/brokerd", "--id",
            std::to_string(id), "--data", folder_ / std::to_string(id)};
        for (const std::string& address : addresses_) {
            words.insert(words.end(), {"--broker", address});
        }
        words.insert(words.end(), more.begin(), more.end());
        std::vector<char*> arguments;
        for (std::string& word : words) {
            arguments.push_back(word.data());
        }
        arguments.push_back(nullptr);
        std::string const log = folder_ / (std::to_string(id) + ".log");
        pid_t const child = ::fork();
        REQUIRE(child >= 0);
        if (child == 0) {
            int const file = ::open(log.c_str(), O_WRONLY | O_CREAT | O_APPEND, 0644);
            ::dup2(file, STDERR_FILENO);
            sigset_t blocked;  // as `live` starts it
            sigemptyset(&blocked);
            sigaddset(&blocked, SIGTERM);
            ::sigprocmask(SIG_BLOCK, &blocked, nullptr);
            ::execv(arguments[0], arguments.data());
            ::_exit(127);
        }
        processes_[id - 1] = child;
    }
    /// Sends the signal, 0: none, and waits for the end. Returns the exit code, or -signal.
    int end(std::size_t id, int signal) {
        pid_t& process = processes_[id - 1];
        if (process < 0) {
            return 0;
        }
        if (signal != 0) {
            ::kill(process, signal);
        }
        int status = 0;
        ::waitpid(process, &status, 0);
        process = -1;
        return WIFEXITED(status) ? WEXITSTATUS(status) : -WTERMSIG(status);
    }

    /// Waits until the broker has printed this, in all its lives, as often.
    void hear(std::size_t id, const std::string& words, std::size_t times = 1) const {
        auto const until = Clock::now() + patience;
        for (std::size_t heard = 0; heard < times;) {
            REQUIRE(Clock::now() < until);
            std::this_thread::sleep_for(std::chrono::milliseconds{10});
            std::ifstream log{folder_ / (std::to_string(id) + ".log")};
            std::string const said{std::istreambuf_iterator<char>{log}, {}};
            heard = 0;
            for (std::size_t at = said.find(words); at != std::string::npos;
                 at = said.find(words, at + 1)) {
                ++heard;
            }
        }
    }

private:
    std::filesystem::path folder_;
    std::vector<std::string> addresses_;
    std::vector<pid_t> processes_;
};

}  // namespace

TEST_CASE("brokerd: brokers die and restart under load, and no acknowledged message is lost",
          "[brokerd]") {
    namespace reports = brokersim::reports;
    constexpr std::size_t messages = 3000;
    constexpr std::int32_t partitions = 2;
    Machine machine{3};
    for (std::size_t id = 1; id <= 3; ++id) {
        machine.start(id, {"--topic", "orders:2", "--new-cluster"});
    }
    // The events of the test, each after this many acknowledged messages.
    std::vector<std::pair<std::size_t, std::function<void()>>> events{
        {500, [&] { CHECK(machine.end(1, SIGKILL) == -SIGKILL); }},
        {1000, [&] { machine.start(1); }},
        {1500, [&] { CHECK(machine.end(2, SIGTERM) == 0); }},
        {1700, [&] { machine.start(2); }},
        {2300, [&] { CHECK(machine.end(3, SIGKILL) == -SIGKILL); }},
    };

    reports::History history;
    history.config.idempotent = true;
    history.config.max_in_flight = 5;
    history.config.contiguous = false;  // clients do not see control entries
    history.config.required_acks = 2;
    std::vector<reports::KeyId> const keys{history.names.key("orders/0"),
                                           history.names.key("orders/1")};
    reports::ProcessId const client = history.names.process("client");
    auto const start = Clock::now();
    auto const now = [start] {
        return std::chrono::duration_cast<std::chrono::nanoseconds>(Clock::now() - start).count();
    };
    std::vector<reports::SendMop> sends;
    for (std::size_t i = 0; i < messages; ++i) {
        sends.push_back({keys[i % partitions], history.names.value(static_cast<std::int64_t>(i))});
    }

    RdkafkaClient producer{RD_KAFKA_PRODUCER,
                           machine.addresses(),
                           {{"enable.idempotence", "true"},
                            {"acks", "all"},
                            {"linger.ms", "2"},
                            {"message.timeout.ms", "60000"}}};
    std::size_t sent = 0;
    std::size_t answered = 0;
    auto event = events.begin();
    while (answered < messages && Clock::now() < start + patience) {
        // Few enough in flight that they do not span several events.
        for (int i = 0; i < 10 && sent < messages && sent < answered + 200; ++i, ++sent) {
            history.send_invoke(now(), client, {&sends[sent], 1});
            producer.produce("orders", static_cast<std::int32_t>(sent % partitions),
                             std::to_string(sent), sent);
        }
        producer.poll(5);
        for (; answered < producer.deliveries().size(); ++answered) {
            const RdkafkaClient::Delivery& delivery = producer.deliveries()[answered];
            reports::SendMop mop = sends[delivery.number];
            bool const stored = delivery.offset >= 0;
            mop.offset = stored ? delivery.offset : reports::absent;
            history.send_done(now(), client, stored ? reports::OpType::ok : reports::OpType::info,
                              {&mop, 1});
        }
        for (; event != events.end() && event->first <= answered; ++event) {
            event->second();
        }
    }
    REQUIRE(answered == messages);
    REQUIRE(event == events.end());

    for (std::int32_t partition = 0; partition < partitions; ++partition) {
        RdkafkaClient consumer{
            RD_KAFKA_CONSUMER, machine.addresses(), {{"enable.partition.eof", "true"}}};
        consumer.read_from_beginning("orders", partition);
        std::vector<reports::Record> records;
        bool at_end = false;
        while (!at_end && Clock::now() < start + 2 * patience) {
            if (std::optional<RdkafkaClient::Read> const read = consumer.read(100, &at_end)) {
                records.push_back({read->offset, history.names.value(std::stoll(read->value))});
            }
        }
        REQUIRE(at_end);
        REQUIRE_FALSE(records.empty());
        history.drain(now(), reports::Drain{.key = keys[static_cast<std::size_t>(partition)],
                                            .start = 0,
                                            .hw = records.back().offset + 1,
                                            .records = records,
                                            .control = {},
                                            .corrupt = {}});
    }
    auto const judgement = reports::judge(history);
    REQUIRE(judgement.has_value());
    INFO(reports::to_json(*judgement));
    CHECK(judgement->verdict == reports::Verdict::pass);
    CHECK(machine.end(1, SIGTERM) == 0);
}

TEST_CASE("brokerd: it refuses to start on a disk that the command line does not describe",
          "[brokerd]") {
    constexpr int refused = 75;
    Machine machine{1};
    machine.start(1);
    CHECK(machine.end(1, 0) == refused);  // an empty disk without a flag that allows it

    machine.start(1, {"--topic", "orders:2", "--topic", "bills", "--new-cluster"});
    machine.hear(1, "bills/0 is recovered");
    CHECK(machine.end(1, SIGTERM) == 0);

    machine.start(1, {"--topic", "orders:2", "--topic", "bills"});
    machine.hear(1, "starts", 2);
    CHECK(machine.end(1, SIGTERM) == 0);  // whether it still reads its log or not

    machine.start(1, {"--topic", "orders:2"});
    CHECK(machine.end(1, 0) == refused);  // a topic is gone
    machine.start(1, {"--topic", "orders:2", "--topic", "bills", "--cluster", "other"});
    CHECK(machine.end(1, 0) == refused);
    machine.start(1, {"--topic", "orders:2", "--topic", "bills", "--broker", "127.0.0.1:1"});
    CHECK(machine.end(1, 0) == refused);  // another broker would change who holds a partition
    machine.hear(1, "belongs to a cluster of 1 brokers, and --broker names 2");
}

}  // namespace broker
