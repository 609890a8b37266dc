// Any bytes as an ACL's host, a client's address and super.users. The first line is the host.
#include <cstdint>
#include <cstdlib>

#include <acls/authorizer.hpp>
#include <acls/hosts.hpp>

namespace {

using muster::acls::HostPattern;

void check_host(std::string_view host, std::string_view client) {
  const HostPattern pattern(host);
  if (pattern.matches(client) && !pattern.is_valid()) std::abort();
  const auto address = muster::base::IpAddress::parse(client);
  if (!address) return;
  // An address matches its own spelling and every range that starts at it.
  const std::string spelled = muster::acls::java_spelling(*address);
  const std::size_t bits = host.size() % (address->is_v4() ? 33 : 129);
  if (!HostPattern(spelled).matches(client)) std::abort();
  if (!HostPattern(muster::sdk::text(spelled, '/', bits)).matches(client)) std::abort();
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  const std::string_view host = text.substr(0, text.find('\n'));
  check_host(host, text.substr(std::min(size, host.size() + 1)));
  // Random bytes are rarely an address, so they are also tried in the alphabet of addresses.
  std::string narrow;
  for (std::size_t i = 0; i < size && i < 48; ++i) narrow += "0129af:::.../%[]"[data[i] % 16];
  check_host(narrow, std::string_view(narrow).substr(0, narrow.find('/')));
  try {
    for (const std::string& user : muster::acls::Policy::parse(text, false).super_users) {
      if (!user.contains(':') || user.contains(';')) std::abort();
    }
  } catch (const muster::sdk::Failure& failure) {
    if (failure.code() != MUSTER_INVALID_ARGUMENT) std::abort();
  }
  return 0;
}
