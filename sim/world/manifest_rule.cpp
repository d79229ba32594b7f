// Reads the manifest from the media, without the broker's decoder.
#include "sim/world/manifest_rule.h"

#include "broker_core/server/text_fields.h"
#include "sim/drills/directory_edits.h"

#include <fmt/core.h>

namespace brokersim {

void check_listed(const Host& host, const broker::Topics& topics, broker::PartitionId partition,
                  Violations& violations) {
    violations.checked(Rule::r27);
    DiskImage const durable = host.disk->files().image();
    const FileImage* const manifest = find_file(durable, broker::server::manifest_name);
    if (manifest == nullptr ||
        broker::server::as_text(manifest->written.span())
                .find(fmt::format("\nheld {}\n", partition.value())) == std::string_view::npos) {
        violations.add("R27.unlisted", host.number, [&] {
            return fmt::format("n{} serves {}, which its durable manifest does not list",
                               host.number, topics.label(partition));
        });
    }
}

}  // namespace brokersim
