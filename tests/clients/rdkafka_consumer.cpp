// A consumer of librdkafka that follows commands, one per line of its input, until that ends.
//
//   rdkafka_consumer SETTING=VALUE ..
//
//   subscribe TOPIC ..       joins its group, or changes its subscription
//   assign TOPIC PARTITION   reads from the committed offset, without joining
//
// It prints `value V` for each message, `owns N` whenever it is given or loses partitions, and
// `error NAME` for each error that reaches the application.
#include <array>
#include <cstdint>
#include <cstdio>
#include <iostream>
#include <librdkafka/rdkafka.h>
#include <poll.h>
#include <span>
#include <sstream>
#include <string>
#include <unistd.h>

namespace {

void on_rebalance(rd_kafka_t* consumer, rd_kafka_resp_err_t change,
                  rd_kafka_topic_partition_list_t* partitions, void* /*opaque*/) {
    bool const gains = change == RD_KAFKA_RESP_ERR__ASSIGN_PARTITIONS;
    rd_kafka_assign(consumer, gains ? partitions : nullptr);
    std::printf("owns %d\n", gains ? partitions->cnt : 0);
}

rd_kafka_t* connect(std::span<char*> settings) {
    std::array<char, 256> error{};
    rd_kafka_conf_t* const conf = rd_kafka_conf_new();
    for (std::string const setting : settings) {
        std::size_t const equals = setting.find('=');
        if (rd_kafka_conf_set(conf, setting.substr(0, equals).c_str(),
                              setting.substr(equals + 1).c_str(), error.data(),
                              error.size()) != RD_KAFKA_CONF_OK) {
            std::fprintf(stderr, "%s\n", error.data());
            rd_kafka_conf_destroy(conf);
            return nullptr;
        }
    }
    rd_kafka_conf_set_rebalance_cb(conf, on_rebalance);
    return rd_kafka_new(RD_KAFKA_CONSUMER, conf, error.data(), error.size());
}

void follow(rd_kafka_t* consumer, const std::string& line) {
    std::istringstream words{line};
    std::string command;
    std::string topic;
    words >> command;
    rd_kafka_topic_partition_list_t* const list = rd_kafka_topic_partition_list_new(1);
    if (command == "assign") {
        std::int32_t partition = 0;
        words >> topic >> partition;
        rd_kafka_topic_partition_list_add(list, topic.c_str(), partition);
        rd_kafka_assign(consumer, list);
    } else {
        while (words >> topic) {
            rd_kafka_topic_partition_list_add(list, topic.c_str(), RD_KAFKA_PARTITION_UA);
        }
        rd_kafka_subscribe(consumer, list);
    }
    rd_kafka_topic_partition_list_destroy(list);
}

void poll_once(rd_kafka_t* consumer) {
    rd_kafka_message_t* const message = rd_kafka_consumer_poll(consumer, 20);
    if (message == nullptr) {
        return;
    }
    if (message->err == RD_KAFKA_RESP_ERR_NO_ERROR) {
        std::printf("value %.*s\n", static_cast<int>(message->len),
                    static_cast<const char*>(message->payload));
    } else {
        bool const is_fatal = message->err == RD_KAFKA_RESP_ERR__FATAL;
        std::printf("error %s\n",
                    rd_kafka_err2name(is_fatal ? rd_kafka_fatal_error(consumer, nullptr, 0)
                                               : message->err));
    }
    rd_kafka_message_destroy(message);
}

}  // namespace

int main(int argc, char** argv) {
    rd_kafka_t* const consumer =
        connect(std::span{argv, static_cast<std::size_t>(argc)}.subspan(1));
    if (consumer == nullptr) {
        return 2;
    }
    std::setvbuf(stdin, nullptr, _IONBF, 0);  // so that poll() sees every command
    std::setvbuf(stdout, nullptr, _IOLBF, BUFSIZ);
    rd_kafka_poll_set_consumer(consumer);
    for (std::string line; std::cin; poll_once(consumer)) {
        pollfd input{STDIN_FILENO, POLLIN, 0};
        if (::poll(&input, 1, 0) > 0 && std::getline(std::cin, line)) {
            follow(consumer, line);
        }
    }
    rd_kafka_consumer_close(consumer);
    rd_kafka_destroy(consumer);
    return 0;
}
