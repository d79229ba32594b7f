// Log: the lines that a broker writes for its operator.
#pragma once

#include <fmt/format.h>

#include <string_view>
#include <utility>

namespace broker {

class Log {
public:
    Log() = default;
    Log(const Log&) = delete;
    Log& operator=(const Log&) = delete;
    virtual ~Log() = default;

    /// line: without a time, the broker's id or a line break.
    virtual void write(std::string_view line) = 0;

    template <class... Arguments>
    void say(fmt::format_string<Arguments...> text, Arguments&&... arguments) {
        write(fmt::format(text, std::forward<Arguments>(arguments)...));
    }
};

}  // namespace broker
