// CHECK: a condition that holds by construction, tested in every build. A failure is a bug of the
// broker.
// CHECK_KEPT: the same, on the assumption that no quorum lost entries that it had synced. If more
// disks revert to an older state than the cluster tolerates, stopping is the correct reaction and
// no bug.
// CHECK_RULE: a CHECK that the simulator reports under the id of a rule (docs/reference/rules.md).
#pragma once

#include <cstdint>
#include <string>

namespace broker {

/// A failed CHECK: its location, function and condition.
struct CheckFailure {
    const char* file;
    int line;
    const char* function;
    const char* condition;
    bool takes_quorum = false;   // from CHECK_KEPT
    const char* rule = nullptr;  // from CHECK_RULE
};

/// Called on a failed CHECK. It must not return: it throws to a host that can discard the node, or
/// aborts. The simulator installs a handler that ends the node and records a finding. Without a
/// handler, the process prints the failure and aborts.
using CheckHandler = void (*)(const CheckFailure&);

/// Installs `handler` (nullptr: the default) and returns the previous one.
CheckHandler set_check_handler(CheckHandler handler);
/// The same for the calling thread only, where it takes precedence over that of the process.
CheckHandler set_thread_check_handler(CheckHandler handler);

/// Takes the fields one by one: compilers build a structure before they test the condition.
[[noreturn, gnu::cold]] void check_failed(const char* file, int line, const char* function,
                                          const char* condition, bool takes_quorum);
[[noreturn, gnu::cold]] void check_failed(const CheckFailure& failure);

}  // namespace broker

#define BROKER_CHECK(condition, takes_quorum)                                               \
    do {                                                                                    \
        if (!(condition)) [[unlikely]] {                                                    \
            ::broker::check_failed(__FILE__, __LINE__, __func__, #condition, takes_quorum); \
        }                                                                                   \
    } while (false)

#define CHECK(condition) BROKER_CHECK(condition, false)
#define CHECK_KEPT(condition) BROKER_CHECK(condition, true)
#define CHECK_RULE(rule, condition)                                                          \
    do {                                                                                     \
        if (!(condition)) [[unlikely]] {                                                     \
            ::broker::check_failed({__FILE__, __LINE__, __func__, #condition, false, rule}); \
        }                                                                                    \
    } while (false)
