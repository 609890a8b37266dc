// Broker configs that DescribeConfigs reports but that are not options: the host derives them.
//
// Threads: [any].
#pragma once

#include <cstdint>
#include <map>
#include <mutex>
#include <string>
#include <string_view>
#include <utility>

namespace muster::host {

struct NodeConfig {
  enum class Type : std::int8_t { string = 2, int32 = 3, list = 7 };  // Kafka's ConfigType

  std::string value;
  Type type = Type::string;
  std::string_view doc;
};

class NodeConfigs {
 public:
  // `name` and `config.doc` must be string literals.
  void set(std::string_view name, NodeConfig config) {
    const std::lock_guard lock(mutex_);
    configs_[name] = std::move(config);
  }
  [[nodiscard]] std::map<std::string_view, NodeConfig> all() const {
    const std::lock_guard lock(mutex_);
    return configs_;
  }

 private:
  mutable std::mutex mutex_;  // guards configs_
  std::map<std::string_view, NodeConfig> configs_;
};

}  // namespace muster::host
