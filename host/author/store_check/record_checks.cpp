// Checks of what a store returns for what it was given. Every key has at least two bytes, as the
// host's keys do.
#include "author/store_check/checks.hpp"

#include <charconv>
#include <random>

namespace muster::host::store_check {
namespace {

bool is_host_and_port(std::string_view address) {
  const std::size_t colon = address.rfind(':');
  if (colon == 0 || colon == std::string_view::npos) return false;
  const char* const end = address.data() + address.size();
  std::uint16_t port = 0;
  return std::from_chars(address.data() + colon + 1, end, port).ptr == end && port != 0;
}

Batch random_batch(std::mt19937_64& random) {
  Batch batch(1 + random() % 6);
  for (auto& [key, value] : batch) {
    // Few keys, so that most records overwrite or delete an earlier one.
    key.resize(2 + random() % 2);
    for (char& byte : key) byte = "\0a\xff"[random() % 3];
    if (random() % 4 == 0) continue;
    value.emplace(random() % (random() % 8 == 0 ? 600 : 8), '\0');
    for (char& byte : *value) byte = static_cast<char>(random());
  }
  return batch;
}

}  // namespace

void check_create(const Trial& trial) {
  trial.run([](StoreDriver&) {});
}

void check_open(const Trial& trial) {
  trial.run([&](StoreDriver& store) {
    constexpr std::uint32_t shards = 3;
    store.open(trial.space, shards);
    for (std::uint32_t index = 0; index < shards; ++index) {
      ShardModel(store, {trial.space, index}).verify("in a new space");
    }
  });
}

void check_commit(const Trial& trial) {
  trial.run([&](StoreDriver& store) {
    ShardModel shard = open_shards(store, trial.space, 1).front();
    shard.write({{"key", "value"}});
    shard.verify("after one commit");
  });
}

void check_owner(const Trial& trial) {
  trial.run([&](StoreDriver& store) {
    for (const ShardModel& shard : open_shards(store, trial.space, 2)) {
      const std::string address = store.owner(shard.id());
      if (address.empty() || is_host_and_port(address)) continue;
      fail("owner wrote " + printable(address) + " instead of HOST:PORT or nothing");
    }
  });
}

void check_latest_value(const Trial& trial) {
  trial.run([&](StoreDriver& store) {
    ShardModel shard = open_shards(store, trial.space, 1).front();
    for (const char* value : {"first", "a longer value", "short"}) {
      shard.write({{"key", value}});
      shard.verify("after a key was overwritten");
    }
    shard.write({{"twice", "first"}, {"twice", "second"}});
    shard.verify("after one batch wrote a key twice");
  });
}

void check_tombstones(const Trial& trial) {
  trial.run([&](StoreDriver& store) {
    ShardModel shard = open_shards(store, trial.space, 1).front();
    shard.write({{"deleted", "1"}, {"deleted-not", "2"}});
    shard.write({{"deleted", std::nullopt}});
    shard.verify("after a tombstone");
    shard.write({{"unknown", std::nullopt}});
    shard.verify("after a tombstone for a key that was never written");
    shard.write({{"deleted", "3"}});
    shard.verify("after a deleted key was written again");
    shard.write({{"brief", "4"}, {"brief", std::nullopt}});
    shard.verify("after one batch wrote and deleted a key");
    shard.write({{"deleted", std::nullopt}, {"deleted", "5"}});
    shard.verify("after one batch deleted and wrote a key");
  });
}

void check_empty_values(const Trial& trial) {
  trial.run([&](StoreDriver& store) {
    ShardModel shard = open_shards(store, trial.space, 1).front();
    shard.write({{"empty", ""}});
    shard.verify("after an empty value, which is not a tombstone");
    shard.write({{"emptied", "1"}, {"emptied", ""}});
    shard.verify("after an empty value replaced another");
  });
}

void check_binary_data(const Trial& trial) {
  trial.run([&](StoreDriver& store) {
    ShardModel shard = open_shards(store, trial.space, 1).front();
    std::string every_byte;
    for (int byte = 0; byte < 256; ++byte) every_byte += static_cast<char>(byte);
    shard.write({{std::string(2, '\0'), every_byte},
                 {std::string(3, '\0'), std::string(1, '\0')},
                 {std::string(3, '\xff'), "\xff"},
                 {every_byte, "\r\n"},
                 {"case", "lower"},
                 {"CASE", "upper"}});
    shard.verify("after keys and values that are not text");
  });
}

void check_sequences(const Trial& trial) {
  trial.run([&](StoreDriver& store) {
    ShardModel shard = open_shards(store, trial.space, 1).front();
    shard.write({{"key-b", "1"}, {"key-c", "2"}, {"key-a", "3"}});
    shard.verify("after a batch of three records");
    shard.write({{"key-b", "1"}, {"key-a", std::nullopt}});
    shard.verify("after the oldest key was written again");
    shard.write({{"key-d", "4"}});
    shard.verify("after a commit reused the sequence of a tombstone from before the load");
    // A sequence that is stored as text or in the wrong byte order sorts wrongly from 10 or 256 on.
    for (int i = 0; i < 300; ++i) shard.begin({{"key-" + std::to_string(i), "5"}});
    shard.verify("after 300 more records");
  });
}

void check_isolation(const Trial& trial) {
  const std::string other_space = trial.shared.spaces.emplace_back(trial.space + "1");
  trial.run([&](StoreDriver& store) {
    // These names collide in a store that joins space, shard and key without separators.
    auto shards = open_shards(store, trial.space, 12);
    for (ShardModel& shard : open_shards(store, other_space, 2)) shards.push_back(shard);
    int number = 0;
    for (ShardModel& shard : shards) {
      const std::string value = "value " + std::to_string(number++);
      shard.begin({{"key", value}, {"1key", value}});
    }
    for (ShardModel& shard : shards) shard.settle();
    shards.front().write({{"key", std::nullopt}});
    for (ShardModel& shard : shards)
      shard.verify("after other shards and spaces got the same keys");
  });
}

void check_model(const Trial& trial) {
  trial.run([&](StoreDriver& store) {
    // The engine's output is the same in every standard library; that of a distribution is not.
    std::mt19937_64 random(trial.request.seed);
    auto shards = open_shards(store, trial.space, 3);
    const std::string seed = " with seed " + std::to_string(trial.request.seed);
    for (int step = 1; step <= 1000; ++step) {
      ShardModel& shard = shards[random() % shards.size()];
      if (random() % 16 == 0) {
        shard.verify("at step " + std::to_string(step) + seed);
      } else {
        shard.begin(random_batch(random));
        shard.settle(random() % 32);
      }
    }
    for (ShardModel& shard : shards) shard.verify("after the last step" + seed);
  });
}

}  // namespace muster::host::store_check
