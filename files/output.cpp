// Keeps the first error of standard output until the end.
#include "files/output.h"

#include "files/escape.h"

#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstring>
#include <fcntl.h>
#include <iostream>
#include <unistd.h>

namespace brokersim {
namespace {

constexpr int unknown = -1;
int first_error = 0;

void note_error(bool good) {
    if (!good && first_error == 0) {
        first_error = errno == 0 ? unknown : errno;
    }
}

void add_bytes(std::string_view bytes) {
    errno = 0;
    note_error(std::fwrite(bytes.data(), 1, bytes.size(), stdout) == bytes.size());
}

/// Writes whole lines, since a command to a CI runner may arrive in pieces.
class ErrorBuffer final : public std::stringbuf {
public:
    ErrorBuffer() : std::stringbuf{std::ios::out | std::ios::ate} {}

    void write(std::size_t size) {
        std::fputs(console_safe(view().substr(0, size)).c_str(), stderr);
        str(std::string{view().substr(size)});
    }

private:
    int sync() override {
        write(view().rfind('\n') + 1);
        return 0;
    }
};

/// Never destroyed, as std::cerr is not.
ErrorBuffer& error_buffer() {
    static auto* const buffer = new ErrorBuffer;
    return *buffer;
}

}  // namespace

void begin_output() {
    std::cerr.rdbuf(&error_buffer());
    std::signal(SIGXFSZ, SIG_IGN);
    for (int const stream : {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO}) {
        if (fcntl(stream, F_GETFD) < 0) {
            // Opened the wrong way round, so that using it is still an error. It gets the lowest
            // free number, which is this one.
            (void)::open("/dev/null", stream == STDIN_FILENO ? O_WRONLY : O_RDONLY);
        }
    }
}

void add_text(std::string_view text) {
    add_bytes(console_safe(text));
}

void flush_text() {
    errno = 0;
    note_error(std::fflush(stdout) == 0);
}

void print_text(std::string_view text) {
    add_text(text);
    flush_text();
}

void print_json(std::string_view json) {
    print_bytes(console_safe(json, Notation::json));
}

void print_bytes(std::string_view bytes) {
    add_bytes(bytes);
    flush_text();
}

int OutputStream::sync() {
    print_(view());
    str("");
    return is_output_lost() ? -1 : 0;
}

bool is_output_lost() {
    return first_error != 0 || std::ferror(stdout) != 0;
}

std::string end_output() {
    error_buffer().write(error_buffer().view().size());
    flush_text();
    note_error(std::ferror(stdout) == 0);
    // A network file system may report a full disk only when a descriptor is closed.
    int const last = dup(STDOUT_FILENO);
    if (last >= 0) {
        note_error(::close(last) == 0);
    }
    return first_error == 0         ? ""
           : first_error == unknown ? "a part of it could not be written"
                                    : std::strerror(first_error);
}

}  // namespace brokersim
