// Reads the manifest from the media, without the broker's decoder.
#include "sim/world/manifest_rule.h"

#include "broker_core/server/text_fields.h"

#include <fmt/core.h>

namespace brokersim {

void check_listed(const Host& host, const broker::Topics& topics, broker::PartitionId partition,
                  Violations& violations) {
    violations.checked(Rule::r27);
    const DiskFiles& files = host.disk->files();
    auto const manifest = files.durable_names().find(broker::server::manifest_name);
    if (manifest == files.durable_names().end() ||
        broker::server::as_text(files.durable_bytes(manifest->second).span())
                .find(fmt::format("\nheld {}\n", partition.value())) == std::string_view::npos) {
        violations.add("R27.unlisted", host.number, [&] {
            return fmt::format("n{} serves {}, which its durable manifest does not list",
                               host.number, topics.label(partition));
        });
    }
}

}  // namespace brokersim
