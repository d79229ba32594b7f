// Faults that create and delete topics.
#include "faults/kinds/kinds.h"

#include <algorithm>

namespace brokersim {
namespace arg {

constexpr auto gives_up = Argument<bool>{"gives_up",
                                         "whether the administrator stops asking once a leader has "
                                         "accepted; the next leader may then keep the partition"}
                              .omitted_if_default();

}  // namespace arg

namespace {

constexpr Duration between_requests = ms * 20;

/// An administrator sends the request to the brokers that are to hold the topic. Now and then one
/// of them does not receive it, and gets the topic from the others. The administrator repeats the
/// request only after the faults are over, unless no broker received it.
class TopicCreation final : public ActiveFault {
public:
    bool begin(FaultScene& scene) override {
        partitions_ = scene.topics.partitions_of(static_cast<std::uint32_t>(scene[arg::topic]));
        bool taken = false;
        for (std::uint32_t const partition : partitions_) {
            for (broker::BrokerId const replica : scene.cluster.replicas_of(partition)) {
                bool const hears = scene.random.below(4) != 0;
                taken = (hears && scene.topics.create_partition(replica.value() - 1, partition,
                                                                scene.index)) ||
                        taken;
            }
        }
        return taken;
    }
    [[nodiscard]] bool lasting() const override { return false; }
    [[nodiscard]] std::optional<Duration> look_again(const FaultScene& scene) override {
        return scene.ask_again(between_requests);
    }
    /// The creation takes effect when a partition of the topic gets a leader.
    void on_leader(FaultScene& scene, std::uint32_t /*host*/, std::uint32_t partition) override {
        bool const mine =
            std::find(partitions_.begin(), partitions_.end(), partition) != partitions_.end();
        scene.effective = scene.effective || mine;
    }
    [[nodiscard]] bool watches_leaders() const override { return true; }

private:
    std::vector<std::uint32_t> partitions_;
};

/// An administrator asks the leader of each partition, and retries while any partition is left,
/// because an accepted deletion can be lost in a leader change.
class TopicDeletion final : public ActiveFault {
public:
    bool begin(FaultScene& scene) override {
        if (partitions_.empty()) {
            choose(scene);
        }
        return ask(scene);
    }
    void on_stage(FaultScene& scene) override {
        const std::vector<std::uint32_t>& existing = scene.topics.existing_partitions();
        bool const left =
            std::any_of(partitions_.begin(), partitions_.end(), [&](std::uint32_t partition) {
                return std::binary_search(existing.begin(), existing.end(), partition);
            });
        if (left && !scene[arg::gives_up]) {
            ask(scene);
            return;
        }
        scene.effective = true;
        scene.end_in(Duration{});
    }
    [[nodiscard]] std::optional<Duration> look_again(const FaultScene& scene) override {
        return scene.ask_again(between_requests);
    }

private:
    /// Chooses the topic to delete. A random fault never deletes the last topic: nothing would be
    /// left to test.
    void choose(FaultScene& scene) {
        std::vector<std::uint32_t> existing = scene.topics.existing_topics();
        std::erase_if(existing, [&](std::uint32_t one) {
            return scene.holds_offsets(scene.topics.partitions_of(one).front());
        });
        std::optional<std::uint32_t> topic =
            scene.topics.topic_named(scene.element.text(arg::topic));
        if (scene.element.text(arg::topic).empty() && existing.size() > 1) {
            topic = existing[scene.random.below(existing.size())];
        }
        if (topic) {
            partitions_ = scene.topics.partitions_of(*topic);
        }
    }
    /// Returns whether some leader accepted the request.
    bool ask(FaultScene& scene) {
        bool begun = false;
        for (std::uint32_t const partition : partitions_) {
            begun = scene.topics.administrate(broker::AdminRequested{
                        scene.index, broker::PartitionId{partition}, broker::DeletePartition{}}) ||
                    begun;
        }
        if (begun && scene[arg::gives_up]) {
            scene.effective = true;
            for (std::uint32_t const partition : partitions_) {
                scene.topics.give_up_deletion(partition);
            }
        }
        if (begun || asked_) {
            scene.stage_in(between_requests);
        }
        asked_ = asked_ || begun;
        return begun;
    }

    // The partitions of the topic to delete; empty until chosen.
    std::vector<std::uint32_t> partitions_;
    bool asked_ = false;
};

void check_topic_name(WrittenFault& fault) {
    if (fault.element.text(arg::topic).size() > 32'000) {  // a length has 15 bits on the wire
        fault.m.error(fault.at + "/args/topic", "SCN014",
                      "this topic name is too long for Kafka's protocol");
    }
}

void check_deleted_topic(WrittenFault& fault) {
    check_topic_name(fault);
    const Scenario& scenario = fault.m.scenario;
    std::string_view const name = fault.element.text(arg::topic);
    if (!fault.m.good({"/cluster/topics"}) ||
        may_happen(scenario, [](FaultKind kind) { return kind->name == "create_topic"; })) {
        return;
    }
    if (name.empty() && scenario.cluster.topics.size() == 1) {
        fault.warn("", "this deletes nothing: the last topic is never drawn",
                   "name it in args.topic");
    } else if (!name.empty() &&
               !std::ranges::contains(scenario.cluster.topics, name, &TopicSpec::name)) {
        fault.warn("/args/topic", "this deletes nothing: there is no such topic",
                   "name one of cluster.topics");
    }
}

}  // namespace

std::vector<FaultType> topic_kinds() {
    return {
        {.name = "create_topic",
         .text = "a new topic is created, and clients start to use it",
         .target = TargetUse::none,
         .traits = {Trait::asks_leader},
         .args = {arg::topic.means("name of the topic; default: a new one")},
         .make = make<TopicCreation>(),
         // A broker may accept the request and go down before another learns of it.
         .impact = Impact::uncertain,
         .swarm = {25, 150},
         .check = check_topic_name,
         .unfit = needs_broker},
        {.name = "delete_topic",
         .text = "a topic is deleted, and clients stop using it",
         .target = TargetUse::none,
         .traits = {Trait::asks_leader},
         .args = {arg::gives_up,
                  arg::topic.means("the topic to delete; default: drawn, but never the last one")},
         .make = make<TopicDeletion>(),
         // The partitions may have no leader while the fault lasts.
         .impact = Impact::uncertain,
         .swarm = {25, 150},
         // A swarm never deletes the only topic.
         .prepare =
             [](SwarmDraw& d) {
                 d.add_before("create_topic", "other", d.tenths_of_timeout(5, 30));
             },
         .check = check_deleted_topic,
         .unfit = needs_broker},
    };
}

}  // namespace brokersim
