// Clients, file names and log lines rely on the rule; earlier releases did not check it.
#include "broker_core/posix/topic_names.h"

#include "broker_core/broker/topic_name.h"
#include "broker_core/groups/offset_table.h"
#include "broker_core/server/data_directory.h"

#include <fstream>
#include <set>
#include <sstream>

namespace broker::posix {

std::optional<std::string> wrong_topic_name(const std::vector<TopicConfig>& topics,
                                            const std::string& directory) {
    std::ostringstream manifest;
    manifest << std::ifstream{directory + "/" + server::manifest_name}.rdbuf();
    std::vector<std::string> const held = server::recorded_topics(manifest.str());
    std::set<std::string> names;
    for (std::size_t i = 0; i < topics.size(); ++i) {
        const std::string& name = topics[i].name;
        bool const is_held = i < held.size() && held[i].substr(0, held[i].find(':')) == name;
        if (!names.insert(name).second && !is_held) {
            return "'" + name + "' is there twice";
        }
        if (!is_held && !is_topic_name(name)) {
            return "'" + name +
                   "' is no topic name: 1 to 249 of the characters a-z A-Z 0-9 . _ -, and neither "
                   "'.' nor '..'";
        }
        if (!is_held && name == groups::offsets_topic && topics[i].partitions != 1) {
            return "'" + name + "' has exactly one partition";
        }
    }
    return std::nullopt;
}

}  // namespace broker::posix
