// Writes and reads offsets and records on partition 0 of a topic. Writers return the error code.
#pragma once

#include "served.hpp"

namespace muster::sockets::storage {

std::int16_t commit(Client& client, const std::string& group, std::int64_t offset,
                    std::size_t metadata_bytes = 0);
std::int64_t committed(Client& client, const std::string& group);
std::int16_t create(Client& client, const std::string& topic);
std::int16_t append(Client& client, const std::string& topic, std::size_t value_bytes = 100);
// The offsets of all records, whose checksums must be valid.
std::vector<std::int64_t> stored_offsets(Client& client, const std::string& topic);

struct Finished {
  int code = -1;
  std::string output;  // with standard error
};
// Runs a shell command.
Finished run(const std::string& command);

}  // namespace muster::sockets::storage
