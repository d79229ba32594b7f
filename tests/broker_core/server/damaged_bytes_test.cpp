// Every flipped byte, zeroed end and cut end in the files of one broker, with the default settings.
#include "broker_core/server/text_fields.h"
#include "sim/drills/directory_edits.h"
#include "tests/broker_core/server/server_bench.h"

#include <fmt/core.h>

namespace broker::test {
namespace {

using brokersim::DiskImage;

/// Brokers that ended right after the last acknowledgement.
struct Wreck {
    std::map<BrokerId, DiskImage> directories;
    BrokerId leader;
    BrokerId follower;  // has all records, too
    BrokerId behind;    // lacks the later ones
    Bytes acknowledged;

    Wreck(std::uint32_t brokers, bool loses_power) {
        // Both benches take the same steps. The consumer's would give the first one time to settle.
        ServerBench bench{brokers};
        write(bench, brokers);
        for (BrokerId id{1}; id.value() <= brokers; ++id) {
            if (loses_power) {
                bench.host(id).lose_power();
            }
            directories[id] = bench.host(id).unload();
        }
        ServerBench twin{brokers};
        write(twin, brokers);
        acknowledged = twin.consume(leader);
    }

    void write(ServerBench& bench, std::uint32_t brokers) {
        leader = bench.form();
        follower = BrokerId{leader.value() % brokers + 1};
        behind = BrokerId{follower.value() % brokers + 1};
        for (std::size_t const size : {30U, 3500U, 30U, 600U, 30U, 30U}) {  // two segments
            bench.produce(leader, std::string(size, 'r'));
            bench.host(behind).is_cut_off = brokers > 1;
        }
    }
};

/// Calls `check` with each damaged form of the directory. Returns their number.
template <class Check>
std::size_t for_each_damage(const DiskImage& directory, const Check& check) {
    std::size_t count = 0;
    for (const brokersim::FileImage& file : directory) {
        Bytes const whole = file.content();
        for (std::size_t at = 0; at < whole.size(); ++at) {
            Bytes flipped = whole;
            flipped[at] ^= std::byte{1} << at % 8;
            Bytes const cut{whole.begin(), whole.begin() + static_cast<std::ptrdiff_t>(at)};
            Bytes zeroed = cut;
            zeroed.resize(whole.size());
            auto const try_with = [&](std::string_view how, const Bytes& content) {
                DiskImage damaged = directory;
                brokersim::put_text(damaged, file.name, server::as_text(content));
                if (!check(damaged)) {
                    FAIL(fmt::format("{} is {} at byte {}", file.name, how, at));
                }
                ++count;
            };
            try_with("flipped", flipped);
            try_with("cut", cut);
            if (whole[at] != std::byte{}) {  // else the same as from the next byte on
                try_with("zeroed", zeroed);
            }
        }
    }
    return count;
}

}  // namespace

TEST_CASE("damaged bytes: three brokers, one of them behind, lose no record", "[server]") {
    Wreck const wreck{3, GENERATE(false, true)};
    bool const hits_leader = GENERATE(false, true);
    REQUIRE(wreck.acknowledged.size() > 4220);
    BrokerId const victim = hits_leader ? wreck.leader : wreck.follower;
    BrokerId const intact = hits_leader ? wreck.follower : wreck.leader;

    std::size_t const cases =
        for_each_damage(wreck.directories.at(victim), [&](const DiskImage& damaged) {
            ServerBench bench{3};
            for (const auto& [id, directory] : wreck.directories) {
                bench.host(id).load(id == victim ? damaged : directory);
            }
            // These two get the first chance to elect a leader that lacks records.
            (void)bench.start(victim);
            (void)bench.start(wreck.behind);
            (void)bench.await_leader(2_s);
            (void)bench.start(intact);
            // A leader that meets damage while it reads hands over, or ends.
            for (int attempt = 0; attempt < 3; ++attempt) {
                BrokerId const leader = bench.await_leader(5_s);
                if (leader != BrokerId{} && bench.consume(leader) == wreck.acknowledged) {
                    return true;
                }
                bench.cluster().run_for(1_s);
            }
            UNSCOPED_INFO(bench.host(victim).log());
            return false;
        });

    CHECK(cases > 30'000);
}

TEST_CASE("damaged bytes: an only broker serves every record, or reports and waits", "[server]") {
    Wreck const wreck{1, GENERATE(false, true)};
    std::size_t reports = 0;

    std::size_t const cases =
        for_each_damage(wreck.directories.at(wreck.leader), [&](const DiskImage& damaged) {
            ServerBench bench{1};
            brokersim::DrillHost& host = bench.host(wreck.leader);
            host.load(damaged);
            // The second start follows damage that a consumer's read has met.
            for (int start = 0; start < 2; ++start) {
                if (!bench.start(wreck.leader) || bench.await_leader(2_s) == BrokerId{}) {
                    ++reports;
                    UNSCOPED_INFO(host.log());
                    return host.has_logged("damaged") || host.has_logged("unreadable");
                }
                if (bench.consume(wreck.leader) == wreck.acknowledged) {
                    return true;
                }
                bench.cluster().run_for(2_s);
                UNSCOPED_INFO(host.log());
                if (host.is_up()) {
                    break;
                }
            }
            return false;
        });

    CHECK(reports > 3 * 4220);
    CHECK(cases > 2 * reports);
}

}  // namespace broker::test
