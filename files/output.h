// Standard output, checked: a command whose output was cut off must not succeed.
#pragma once

#include <ostream>
#include <sstream>
#include <string>
#include <string_view>

namespace brokersim {

/// To be called first. Fills closed standard streams, so that no file that is opened later becomes
/// standard output, and lets a write beyond a limit of the file size fail instead of ending the
/// process. Makes std::cerr safe for a console.
void begin_output();

// Text for people is made safe for a console (console.h), on standard output and on std::cerr.

/// Adds to standard output, which is written when much has come together.
void add_text(std::string_view text);
/// Writes what was added.
void flush_text();
/// Writes to standard output at once.
void print_text(std::string_view text);
/// The same for JSON, which stays valid and keeps its values.
void print_json(std::string_view json);
/// The same without any change: for the content of files, and for this program's own commands to a
/// CI runner.
void print_bytes(std::string_view bytes);

/// Standard output for functions that write to a stream.
class OutputStream final : private std::stringbuf, public std::ostream {
public:
    /// print: one of the functions above.
    explicit OutputStream(void (*print)(std::string_view) = print_text)
        : std::ostream{this}, print_{print} {}

private:
    int sync() override;

    void (*print_)(std::string_view);
};

/// Whether something that was printed is lost, so that going on is in vain.
[[nodiscard]] bool is_output_lost();

/// To be called last: writes what is left. Returns why not everything arrived; empty: it did.
[[nodiscard]] std::string end_output();

}  // namespace brokersim
