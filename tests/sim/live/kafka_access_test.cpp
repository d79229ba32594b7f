// The file of properties: what kcat takes is taken, and no error repeats a secret.
#include "sim/live/kafka_access.h"

#include "sim/process/exit_code.h"

#include <catch2/catch.hpp>

namespace brokersim {

TEST_CASE("properties: only those of connections are kept", "[live]") {
    auto const [access, ignored] = parse_properties(
        "# a comment\n  bootstrap.servers=a\\:1,b:2  \n\nsecurity.protocol = SASL_SSL\n"
        "sasl.mechanism=PLAIN\nsasl.password= a=b #c\nacks=0\ntopic.auto.offset.reset=latest\n"
        "schema.registry.url=x\ndebug=all\n",
        "f");

    CHECK(access.brokers == "a:1,b:2");
    CHECK(access.properties == KafkaSettings{{"security.protocol", "SASL_SSL"},
                                             {"sasl.mechanisms", "PLAIN"},
                                             {"sasl.password", " a=b #c"}});
    CHECK(ignored == std::vector<std::string>{"acks", "topic.auto.offset.reset", "debug"});
    CHECK(access.without_secrets("not a=b #c.") == "not***.");
}

TEST_CASE("properties: the login of a Java client is understood", "[live]") {
    KafkaAccess const access =
        parse_properties(
            "sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule "
            "required \\\r\n  username\\=\"al\" \\\n  password='p\"w';\n",
            "f")
            .access;

    CHECK(access["sasl.username"] == "al");
    CHECK(access["sasl.password"] == "p\"w");
}

TEST_CASE("properties: an error names its line, and no value", "[live]") {
    auto const [line, words] = GENERATE(table<std::string, std::string>({
        {"hunter2", "property=value"},
        {"sasl.password: hunter2", "property=value"},
        {"hunter2=", "no such property"},
        {"security.protocol=hunter2", "security.protocol"},
        {"ssl.truststore.password=hunter2", "Java"},
        {"sasl.jaas.config=Krb5LoginModule required keyTab=hunter2", "JAAS"},
        {R"(sasl.jaas.config=Module required username="al" password="hunter2\\"";)", "escapes"},
        {"bootstrap.servers=al:hunter2@host:1", "HOST:PORT"},
        {"sasl.pasword=hunter2", "sasl.pasword"},
    }));
    CHECK_THROWS_WITH(parse_properties("acks=1\n" + line, "f"), Catch::StartsWith("f:2: ") &&
                                                                    Catch::Contains(words) &&
                                                                    !Catch::Contains("hunter2"));
}

}  // namespace brokersim
