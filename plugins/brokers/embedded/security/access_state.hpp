// The ACLs and SCRAM credentials that the broker stores, and their encoding. The encoding has three
// sections (header, ACLs, credentials), each preceded by its size and CRC-32C. Pure functions.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include <acls/binding.hpp>
#include <client/sasl.hpp>
#include <muster/protocol/types.hpp>

namespace muster::embedded {

struct Credential {
  std::string salt;
  std::int32_t iterations = 0;
  client::ScramKeys keys;
};

// By user and mechanism.
using Credentials = std::map<std::pair<std::string, client::Mechanism>, Credential>;

struct AccessState {
  std::int64_t generation = 0;  // counts the stored changes
  std::string salt_key;         // makes up the salts of users who have no stored credential
  std::vector<acls::Binding> acls;
  Credentials credentials;
};

inline constexpr std::size_t access_bytes_max = std::size_t{16} << 20;

struct DecodedAccess {
  AccessState state;  // without what is lost
  bool acls_lost = false;
  bool credentials_lost = false;
  bool newer_format = false;  // if set, nothing else is
};

protocol::Buffer encode_access(const AccessState& state);
DecodedAccess decode_access(protocol::Bytes bytes);

// Adds ACLs that deny everything to all but super users. They take the place of lost ACLs.
void deny_everything(std::vector<acls::Binding>& acls);

}  // namespace muster::embedded
