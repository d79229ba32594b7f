// The program of a group member in a live run: an application on librdkafka's high-level consumer.
// A transactional producer runs it without the consumer.
//
// Each instance is a process of its own, so that SIGKILL and SIGSTOP strike it as they would in
// production. It reads MemberOrders from a socket, and sends MemberReports to its standard output.
#pragma once

#include <string_view>

namespace brokersim {

/// The first argument with which `brokersim-live` starts itself as a member.
inline constexpr std::string_view member_word = "--group-member";

/// Runs a member until it has left, or librdkafka has a fatal error. orders: the number of the
/// socket, in which MemberSettings wait.
[[noreturn]] void run_member(std::string_view orders);

}  // namespace brokersim
