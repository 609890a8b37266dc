// Executes the service calls of one child on the host's real services. It checks every argument,
// because a faulty plugin can send any bytes. See also service_client.hpp.
#pragma once

#include "plugins/isolation/channel.hpp"

#include <muster/abi/host.h>
#include <muster/abi/timestamp_age.h>

#include <map>
#include <mutex>
#include <optional>
#include <set>

namespace muster::host::isolation {

// Any thread may use it.
class ServiceServer {
 public:
  // Without a host, it refuses every call.
  ServiceServer(const muster_host* host, const muster_options* options)
      : host_(host), options_(options) {}

  // Returns the response, which is empty if the call has none, or nothing if the call is malformed.
  std::optional<std::string> serve(const Message& call);
  // Takes the child's share out of its gauges. Afterwards the host and the options may be
  // destroyed, and calls have no effect.
  void close();

 private:
  using Response = std::optional<std::string>;

  struct OpenMetric {
    bool is_gauge = false;
    std::int64_t references = 0;
    double added = 0;
  };

  template <class Table>
  const Table* service(std::string_view id) const {
    return static_cast<const Table*>(host_->get_service(host_->self, {id.data(), id.size()}));
  }

  Response log(Kind kind, Decoder& in) const;
  Response open_metric(Decoder& in);
  Response change_metric(Kind kind, Decoder& in);
  Response find_option(Decoder& in);
  Response option_value(Decoder& in) const;
  Response timestamp_age(Decoder& in) const;
  Response authorize(Decoder& in) const;
  Response metadata(Decoder& in) const;
  Response node(Kind kind, Decoder& in) const;

  std::mutex mutex_;  // Guards the members below.
  const muster_host* host_;
  const muster_options* options_;
  bool closed_ = false;
  // A child can only use the handles that it was given.
  std::set<std::int32_t> option_handles_;
  std::map<std::int32_t, OpenMetric> metrics_;
};

}  // namespace muster::host::isolation
