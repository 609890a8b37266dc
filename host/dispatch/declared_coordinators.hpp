// The service muster.coordinators/1, and the kinds of coordinator that group protocols declare
// through it. [control] It must outlive the protocols.
#pragma once

#include "config/options.hpp"
#include "dispatch/coordinator_kinds.hpp"

#include <muster/abi/coordinators.h>

#include <deque>
#include <expected>
#include <string>
#include <vector>

namespace muster::host {

class DeclaredCoordinators {
 public:
  explicit DeclaredCoordinators(std::uint32_t shards) : shards_(shards) {}
  DeclaredCoordinators(const DeclaredCoordinators&) = delete;
  DeclaredCoordinators& operator=(const DeclaredCoordinators&) = delete;

  // The service for one protocol, which runs in `space`.
  [[nodiscard]] const muster_coordinators_v1* service_for(std::string plugin, std::string space);
  // Call it once all protocols are created. Fails if their declarations are invalid.
  [[nodiscard]] std::expected<void, std::string> finish(const Options& options);

  [[nodiscard]] const std::vector<CoordinatorKind>& kinds() const { return kinds_; }
  // The kind with the lowest key type among those that `space` serves, or null.
  [[nodiscard]] const CoordinatorKind* of_space(std::string_view space) const;

 private:
  struct Declarer {
    DeclaredCoordinators* owner;
    std::string plugin;
    std::string space;
    muster_coordinators_v1 service;
  };

  [[nodiscard]] std::expected<void, std::string> declare(const Declarer& by,
                                                         const muster_coordinator* declared);
  void add_undeclared(const Options& options);

  std::uint32_t shards_;
  std::deque<Declarer> declarers_;
  std::vector<CoordinatorKind> kinds_;
  std::string mistake_;  // the first
};

}  // namespace muster::host
