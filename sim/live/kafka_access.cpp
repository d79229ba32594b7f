// Reads the properties as kcat 1.7 does (read_conf_file in kcat.c), and lets librdkafka check them.
#include "sim/live/kafka_access.h"

#include "files/text_input.h"
#include "sim/process/exit_code.h"

#include <fmt/core.h>

#include <algorithm>
#include <array>
#include <boost/algorithm/string/replace.hpp>
#include <boost/algorithm/string/trim.hpp>
#include <librdkafka/rdkafka.h>
#include <memory>
#include <ranges>
#include <re2/re2.h>
#include <utility>

namespace brokersim {
namespace {

/// The scenario decides all else, such as acks or auto.offset.reset, since the verdict depends on
/// it.
bool concerns_connections(const std::string& name) {
    static const RE2 names{
        R"((enable\.)?(ssl|sasl)\..*|security\.protocol|broker\.(address|version)\..*|)"
        R"(api\.version\.(request|fallback\.ms)|socket\.keepalive\.enable|plugin\.library\.paths)"};
    return RE2::FullMatch(name, names);
}

bool is_secret(const std::string& name) {
    static const RE2 names{R"(password|secret|key\.pem|oauthbearer\.config)"};
    return RE2::PartialMatch(name, names);
}

/// The properties of librdkafka that a line means. Java's clients write some of them differently.
KafkaSettings translated(const std::string& name, const std::string& value) {
    static const RE2 username{R"re(\busername\s*=\s*(?:"([^"]*)"|'([^']*)'))re"};
    static const RE2 password{R"re(\bpassword\s*=\s*(?:"([^"]*)"|'([^']*)'))re"};
    std::array<std::string, 4> parts;
    if (name == "sasl.jaas.config" && RE2::PartialMatch(value, username, &parts[0], &parts[1]) &&
        RE2::PartialMatch(value, password, &parts[2], &parts[3])) {
        return {{"sasl.username", parts[0] + parts[1]}, {"sasl.password", parts[2] + parts[3]}};
    }
    if (name.starts_with("ssl.truststore.")) {
        return {{"ssl.truststore.location", value}};  // librdkafka says what to write instead
    }
    if (name == "ssl.endpoint.identification.algorithm" && value.empty()) {
        return {{name, "none"}};
    }
    return {{name == "sasl.mechanism" ? "sasl.mechanisms" : name, value}};
}

}  // namespace

std::string_view KafkaAccess::operator[](std::string_view name) const {
    auto const found = std::ranges::find_last(properties, name, &KafkaSettings::value_type::first);
    return found.empty() ? std::string_view{} : found.front().second;
}

std::string KafkaAccess::without_secrets(std::string text) const {
    for (const auto& [name, value] : properties) {
        if (is_secret(name) && !value.empty()) {
            boost::replace_all(text, value, "***");
        }
    }
    return text;
}

PropertiesFile parse_properties(std::string_view text, std::string_view name) {
    static const RE2 setting{R"(([a-z0-9_]+(?:\.[a-z0-9_]+)*)(?:=|\s+=\s*)(.*))", RE2::Latin1};
    std::unique_ptr<rd_kafka_conf_t, decltype(&rd_kafka_conf_destroy)> const trial{
        rd_kafka_conf_new(), rd_kafka_conf_destroy};
    PropertiesFile file;
    std::string unfinished;  // only Java continues a line, and a password of kcat may end like one
    for (auto const [index, raw] : text | std::views::split('\n') | std::views::enumerate) {
        auto const refuse = [&](std::string_view why) {
            fail_with(ExitCode::usage, "{}:{}: {}", name, index + 1, why);
        };
        std::string line =
            std::exchange(unfinished, {}) + boost::trim_copy(std::string{raw.begin(), raw.end()});
        if (line.starts_with("sasl.jaas.config") && line.ends_with('\\')) {
            unfinished = line.substr(0, line.size() - 1);
            continue;
        }
        boost::replace_all(line, "\\:", ":");
        boost::replace_all(line, "\\=", "=");
        std::string key;
        std::string written;
        if (line.empty() || line.starts_with('#') || line.starts_with("schema.registry.")) {
            continue;
        }
        if (!RE2::FullMatch(line, setting, &key, &written)) {
            refuse("write one property=value in each line, as for kcat -F");
        }
        if (key == "sasl.jaas.config" && written.contains('\\')) {
            refuse("for a login with escapes, write sasl.username and sasl.password without them");
        }
        for (const auto& [property, value] : translated(key, written)) {
            std::array<char, 512> why{};
            std::string const bare =
                property.starts_with("topic.") && !property.contains("metadata")
                    ? property.substr(std::size("topic"))
                    : property;
            rd_kafka_conf_res_t const result =
                rd_kafka_conf_set(trial.get(), bare.c_str(), value.c_str(), why.data(), why.size());
            if (result == RD_KAFKA_CONF_UNKNOWN) {  // a word without a dot may be part of a secret
                refuse(property.contains('.') ? why.data() : "librdkafka has no such property");
            } else if (result != RD_KAFKA_CONF_OK) {
                refuse(fmt::format("{}: {}", property,
                                   value.empty() ? why.data()
                                                 : boost::replace_all_copy(std::string{why.data()},
                                                                           value, "***")));
            } else if (property == "bootstrap.servers" || property == "metadata.broker.list") {
                if (value.contains('@')) {
                    refuse("an address is HOST:PORT; the login is sasl.username and sasl.password");
                }
                file.access.brokers = value;
            } else if (concerns_connections(property)) {
                file.access.properties.emplace_back(property, value);
            } else {
                file.ignored.push_back(property);
            }
        }
    }
    return file;
}

PropertiesFile read_properties(const std::string& path) {
    constexpr SizeLimit limit{64U << 10U};  // a member gets them in one message
    auto const read = read_text(path, limit);
    if (!read) {
        fail_with(ExitCode::usage, "{}: {}", path, read.error());
    }
    return parse_properties(read->text, path);
}

}  // namespace brokersim
