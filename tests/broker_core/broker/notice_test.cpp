// Notices: their released bytes, their timer and their expiry.
#include "broker_core/broker/notice.h"

#include "broker_core/broker/notice_timing.h"

#include <catch2/catch.hpp>
#include <fmt/core.h>

namespace broker {
namespace {

/// Two digits for each byte, without the blanks of `spaced`.
bool has_hex(const Bytes& datagram, std::string spaced) {
    std::string digits;
    for (std::byte const byte : datagram) {
        digits += fmt::format("{:02x}", std::to_integer<unsigned>(byte));
    }
    std::erase(spaced, ' ');
    return digits == spaced;
}

}  // namespace

TEST_CASE("notices: the bytes are those of the released brokerd", "[broker]") {
    ClusterId const sender{9};
    PartitionId const about{5};
    std::vector const brokers{BrokerId{1}, BrokerId{3}};
    std::string const head = "0900000000000000 ffffffff ";

    CHECK(has_hex(encode_leader_notice(sender, std::vector{LedPartition{about, Term{7}, brokers}}),
                  head + "fe 05000000 0700000000000000 02 01000000 03000000"));
    CHECK(has_hex(encode_sync_notice(sender, std::vector{OutOfSync{about, Term{7}, 8, brokers}}),
                  head + "fb 05000000 0700000000000000 0800000000000000 02 01000000 03000000"));
    CHECK(has_hex(encode_disk_notice(sender, {DiskUuid{6}}), head + "fd 0600000000000000"));
    CHECK(has_hex(encode_disk_notice(sender, {DiskUuid{6}, about}),
                  head + "fd 0600000000000000 05000000"));
    CHECK(has_hex(
        encode_reassignments(sender, std::vector{Reassignment{about, 8, brokers, {BrokerId{2}}}}),
        head + "fc 05000000 0800000000000000 02 01000000 03000000 01 02000000"));
}

TEST_CASE("notices: a disk notice has one of two sizes", "[broker]") {
    Bytes datagram = encode_disk_notice(ClusterId{9}, {DiskUuid{6}, PartitionId{5}});
    CHECK(decode_disk_notice(datagram)->uuid == DiskUuid{6});
    CHECK(decode_disk_notice(datagram)->first_fresh == PartitionId{5});

    datagram.emplace_back();
    for (; is_notice(datagram); datagram.pop_back()) {
        std::size_t const size = body_of_notice(datagram).size();
        CHECK(decode_disk_notice(datagram).has_value() == (size == 8 || size == 12));
    }
}

TEST_CASE("notices: a timer is due at first, after each period, and for news", "[broker]") {
    RaftTuning const tuning;
    NoticeTimer timer{tuning};
    CHECK(timer.is_due(Time{}));

    timer.restart(Time{1});
    CHECK(timer.deadline() == Time{1} + tuning.election_timeout * notice_every);
    CHECK_FALSE(timer.is_due(Time{2}));
    timer.make_due(Time{2});
    CHECK(timer.is_due(Time{2}));
}

TEST_CASE("notices: an expired one is still the last", "[broker]") {
    Expiring<BrokerId, int> heard{Duration{10}};
    heard.store(Time{1}, BrokerId{2}, 7);

    CHECK(heard.find(BrokerId{2}, Time{10}) != nullptr);
    CHECK(heard.find(BrokerId{2}, Time{11}) == nullptr);
    CHECK(*heard.last(BrokerId{2}) == 7);
}

}  // namespace broker
