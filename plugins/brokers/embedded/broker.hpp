// The embedded broker: one process, one replica of everything, Kafka's data plane. Any thread.
#pragma once

#include <cstdint>

#include <muster/sdk/broker.hpp>
#include <muster/sdk/storage.hpp>

#include "apis/api_table.hpp"
#include "core.hpp"
#include "settings.hpp"

namespace muster::embedded {

class Broker {
 public:
  static constexpr auto apis = claims();
  static constexpr auto& options = declared_options;

  Broker(const sdk::Host& host, const sdk::Options& settings) : core_(host, settings) {}

  void handle(const sdk::Request& request, sdk::Answer answer);
  void gone(std::uint64_t connection);
  void watch(const sdk::MetadataEvents& events) { core_.topics.watch(events); }
  void cluster_id(sdk::BytesSink& out) const { out.write(core_.metadata->cluster_id()); }

  bool acls_allow(const sdk::Principal& who, sdk::Operation operation, sdk::Resource type,
                  std::string_view name) const;
  void reload_secrets();
  static void check_setup(const sdk::Host& host, const sdk::Options& values,
                          const sdk::Findings& out);

  std::string not_ready() const;
  static void verify(const sdk::Host& host, const sdk::Options& values, const sdk::Findings& out);
  static void repair(const sdk::Host& host, const sdk::Options& values, const sdk::Findings& out);

 private:
  Core core_;
};

}  // namespace muster::embedded
