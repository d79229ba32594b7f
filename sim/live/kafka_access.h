// KafkaAccess: where a cluster is, and how clients log in to it. Every client is made from one.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace brokersim {

/// Settings of librdkafka; a later one overrides an earlier one.
using KafkaSettings = std::vector<std::pair<std::string, std::string>>;

struct KafkaAccess {
    std::string brokers;  // HOST:PORT, separated by commas
    /// They hold secrets, which must reach no file, message or command line.
    KafkaSettings properties = {};

    /// The value of a property; empty if there is none.
    [[nodiscard]] std::string_view operator[](std::string_view name) const;
    /// For a text of librdkafka or a broker, which may repeat what it was told.
    [[nodiscard]] std::string without_secrets(std::string text) const;
};

struct PropertiesFile {
    KafkaAccess access;                // brokers: bootstrap.servers, if the file has that
    std::vector<std::string> ignored;  // the names of the properties that concern no connection
};

/// Reads a file for `kcat -F`. name: for errors, which never quote a value. Throws CommandError.
PropertiesFile parse_properties(std::string_view text, std::string_view name);
PropertiesFile read_properties(const std::string& path);

}  // namespace brokersim
