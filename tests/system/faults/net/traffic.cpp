#include "traffic.hpp"
#include "support/eventually.hpp"

namespace muster::sockets {

protocol::FetchRequest fetch_of(std::int32_t partitions) {
  protocol::FetchRequest fetch;
  auto& topic = fetch.topics.emplace_back();
  topic.topic = "t";
  for (std::int32_t i = 0; i < partitions; ++i) {
    auto& partition = topic.partitions.emplace_back();
    partition.partition = i;
    partition.partition_max_bytes = 1 << 20;
  }
  return fetch;
}

Buffer padded_request(std::size_t bytes) {
  Buffer frame = many_requests(1);
  frame.resize(4 + bytes);
  return framed(Bytes(frame).subspan(4));
}

bool is_served(const Client& client) { return client.send(many_requests(1)) && client.receive(); }

void await_metric(const Served& host, const std::string& name, double least, double most) {
  double value = 0;
  const auto is_in_range = [&] {
    value = host.metric(name);
    return value >= least && value <= most;
  };
  ASSERT_TRUE(testing::eventually(is_in_range)) << name << " is " << value;
}

}  // namespace muster::sockets
