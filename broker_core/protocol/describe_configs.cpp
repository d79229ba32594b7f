// DescribeConfigs (key 32): the layouts of request and response.
#include "broker_core/protocol/describe_configs.h"

#include "broker_core/protocol/codecs.h"

namespace broker::protocol {

template <class Codec>
static void layout(Codec& codec, typename Codec::template Ref<DescribeConfigsRequest> request,
                   std::int16_t version) {
    codec.array(request.resources, [&](auto& resource) {
        codec.field(resource.type);
        codec.string(resource.name);
        codec.nullable_array(resource.settings, [&](auto& name) { codec.string(name); });
    });
    if (version >= 1) {
        codec.field(request.include_synonyms);
    }
}

template <class Codec>
static void layout(Codec& codec, typename Codec::template Ref<DescribeConfigsResponse> response,
                   std::int16_t version) {
    codec.field(response.throttle_time_ms);
    codec.array(response.resources, [&](auto& resource) {
        codec.field(resource.error);
        codec.nullable_string(resource.error_message);
        codec.field(resource.type);
        codec.string(resource.name);
        codec.array(resource.settings, [&](auto& setting) {
            codec.string(setting.name);
            codec.nullable_string(setting.value);
            codec.field(setting.read_only);
            if (version == 0) {
                codec.field(setting.is_default);
            } else {
                codec.field(setting.source);
            }
            codec.field(setting.is_sensitive);
            if (version >= 1) {
                codec.array(setting.synonyms, [&](auto& synonym) {
                    codec.string(synonym.name);
                    codec.nullable_string(synonym.value);
                    codec.field(synonym.source);
                });
            }
        });
    });
}

INSTANTIATE_CODECS(DescribeConfigs);

}  // namespace broker::protocol
