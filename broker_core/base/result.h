// Result: a value, or the external error that prevented it.
#pragma once

#include <expected>

namespace broker {

/// A code exists only if some caller handles it differently from the others.
enum class ErrorCode : unsigned char {
    not_found,    // no such file or entry
    io_error,     // the disk reported an error
    no_space,     // the disk is full
    corrupt,      // invalid checksum or format
    damaged,      // data that was acknowledged as durable is no longer intact
    foreign,      // belongs to another cluster, node or disk
    unsupported,  // a version or feature that this build does not support
    limit,        // a named limit would be exceeded
    invalid,      // the request is not valid in the current state
    not_leader,   // only the leader can do it
    busy,         // an operation of this kind is already in progress
};

struct Error {
    ErrorCode code;
    const char* where;  // static text: component and action, such as "wal: open segment"

    friend bool operator==(const Error&, const Error&) = default;
};

template <class T>
using Result = std::expected<T, Error>;

inline std::unexpected<Error> fail(ErrorCode code, const char* where) {
    return std::unexpected<Error>{Error{code, where}};
}

}  // namespace broker
