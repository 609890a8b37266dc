// Looks topics up without creating them. The failure for an unknown one suggests the nearest name.
#pragma once

#include "admin/operations/client.hpp"

#include <muster/protocol/messages/metadata_response.hpp>

namespace muster::host {

// Of all topics if `name` is null.
[[nodiscard]] Outcome<Reply<protocol::MetadataResponse>> topic_metadata(Client& client,
                                                                        const std::string* name);
// Sorted, and empty if the topics cannot be listed.
[[nodiscard]] std::vector<std::string> topic_names(Client& client);
// The response has the topic, without an error.
[[nodiscard]] Outcome<Reply<protocol::MetadataResponse>> existing_topic(Client& client,
                                                                        const std::string& name);
[[nodiscard]] Outcome<std::int32_t> count_partitions(Client& client, const std::string& name);
// Returns `otherwise`, unless `error` says that there is no such topic.
[[nodiscard]] Failure topic_failure(Client& client, const std::string& name,
                                    const Failure& otherwise, std::int16_t error);

}  // namespace muster::host
