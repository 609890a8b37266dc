// A fixture whose instances follow every response, as Kafka Streams does.
#pragma once

#include <gmock/gmock.h>

#include <map>
#include <string>

#include "shapes.hpp"
#include "streams_rig.hpp"

namespace muster::streams {

class Application : public ::testing::TestWithParam<Door> {
 protected:
  using Offsets = std::vector<std::pair<std::string, std::int64_t>>;

  struct Instance {
    Beat join;
    Answer last;
    std::string tasks;
    std::string endpoints;
    std::int32_t epoch = 0;
    std::int32_t endpoint_epoch = -1;
    // They are sent with a join, after an error and after report().
    Offsets offsets;
    Offsets ends;
    bool has_news = true;
  };

  void SetUp() override;

  // Returns the response to the join. An instance that gets a fatal error is gone.
  Answer start(const Beat& join, Offsets on_disk = {});
  Answer beat(const std::string& id);
  void report(const std::string& id, Offsets offsets, Offsets ends = {});
  void stop(const std::string& id);
  // Each instance heartbeats once a second. Returns their tasks: "a: A0:0; b: S0:0".
  std::string run(int seconds = 6);

  StreamsRig rig{GetParam()};
  std::map<std::string, Instance> instances;
  std::map<std::string_view, std::pair<std::int64_t, std::int64_t>> logs{{"log", {0, 1'000'000}}};

 private:
  void check_readers();
};

}  // namespace muster::streams
