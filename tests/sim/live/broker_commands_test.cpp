// The commands with which users play faults on a cluster of their own.
#include "sim/live/broker_commands.h"

#include "faults/fault_type.h"
#include "sim/process/exit_code.h"

#include <catch2/catch.hpp>

namespace brokersim {
namespace {

TEST_CASE("a command names its broker") {
    BrokerAddress const broker{7, "kafka-7.example", 9092};
    CHECK(command_for("ssh {host} stop {node} {node}:{port}", broker) ==
          "ssh kafka-7.example stop 7 7:9092");
}

std::string output_of(const std::string& pattern, const std::string& host) {
    ShellCommand shell{script_for(pattern, {7, host, 9092})};
    REQUIRE(shell.exit_code_within(std::chrono::seconds{30}) == 0);
    return shell.output();
}

TEST_CASE("the shell gets the host as one word, and never parses it") {
    std::string const pattern = GENERATE(
        as<std::string>{}, "printf %s {host}", "printf %s '{host}'", R"(printf %s "{host}")",
        R"~(printf %s "$(printf %s {host})")~", R"~(printf %s "$(printf %s '{host}')")~",
        R"~(printf %s "$( (true); printf %s "{host}")")~", R"(printf %s "`printf %s '{host}'`")",
        R"(: "it's" 'a " b' \' a#b; printf %s {host})", "# it's {host}\nprintf %s {host}",
        ": <<END\nit's\nEND\nprintf %s {host}", "tr -d '\\n' <<-END\n\t{host}\n\tEND\n",
        "tr -d '\\n' <<'END'\n{host}\nEND\n", "f() { printf %s {host}; }; f other");
    std::string const host = GENERATE(as<std::string>{}, "kafka-7.example", "[::1]",
                                      R"(a;echo b  $(echo c) `echo d` ' " \ * {node})");
    INFO(pattern);
    CHECK(output_of(pattern, host) == host);
}

TEST_CASE("node and port may be part of any word") {
    CHECK(output_of("pid7=12; echo $pid{node} $(({port} + 1)) '{node}@{host}:{port}'", "a") ==
          "12 9093 7@a:9092\n");
}

TEST_CASE("a host is a DNS name or an IP address") {
    for (const char* const host : {"localhost", "kafka-0.kafka.svc.", "project_kafka_1", "10.0.0.1",
                                   "::1", "[2001:db8::1]", "fe80::1%eth0", "::ffff:10.0.0.1"}) {
        INFO(host);
        CHECK(is_host(host));
    }
    for (const char* const host :
         {"", ".", "a..b", "-v", "a.-b", "a b", "a;b", "$(a)", "a\nb", "a@b", "a/b", "a:1", "[a]",
          "[::1", "::1%", "::1%a;b", "bücher"}) {
        INFO(host);
        CHECK_FALSE(is_host(host));
    }
    std::string const label(63, 'a');
    CHECK(is_host(label));
    CHECK_FALSE(is_host(label + "a"));
    CHECK_FALSE(is_host(label + "." + label + "." + label + "." + label));
}

TEST_CASE("a command belongs to an action") {
    BrokerCommands const commands = parse_commands({"kill=kill -9 $(cat n{node})", "stop=a=b"});
    CHECK(commands.at("kill") == "kill -9 $(cat n{node})");
    CHECK(commands.at("stop") == "a=b");
    for (const char* const wrong : {"kill", "kill=", "=true", "explode=true"}) {
        CHECK_THROWS_AS(parse_commands({wrong}), CommandError);
    }
}

TEST_CASE("a plan names the commands that it needs") {
    Element rolls;
    rolls.kind = fault_kind("rolling_restart");
    Element rests;
    rests.kind = fault_kind("pause");
    BrokerCommands const commands = parse_commands({"stop=down {node}", "start=up {node}"});
    std::vector<BrokerAddress> const brokers = {{1, "a", 1}, {2, "b", 1}};

    CHECK(commands_text({rolls}, commands, brokers) ==
          "stop broker 1: down 1\nstop broker 2: down 2\n"
          "start broker 1: up 1\nstart broker 2: up 2\n");
    CHECK(commands_text({}, {}, brokers).empty());
    CHECK_THROWS_AS(commands_text({rolls, rests}, commands, brokers), CommandError);
}

}  // namespace
}  // namespace brokersim
