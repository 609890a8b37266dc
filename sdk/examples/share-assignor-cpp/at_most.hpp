// At most so many members to a partition: in a group with more members than that the rest stand by
// with less or nothing, and few members means few records in flight out of order. Who has a
// partition keeps it; free places go to who has least.
#pragma once

#include <muster/sdk/host.hpp>
#include <muster/sdk/options.hpp>
#include <muster/sdk/share_assignor.hpp>

namespace example {

class AtMost {
 public:
  static constexpr muster_option options[] = {
      muster::sdk::int_option("at.most.members")
          .by_default("2")
          .range("1", "1000")
          .doc("The maximum number of share group members assigned to one partition."),
  };

  AtMost(const muster::sdk::Host& /*host*/, const muster::sdk::Options& options)
      : members_(options, "at.most.members") {}

  void assign(const muster::sdk::ShareView& view, muster::sdk::PartitionSink& out) const;

 private:
  muster::sdk::Int64Option members_;
};

}  // namespace example
