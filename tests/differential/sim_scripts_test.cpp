// sim_scripts_test [--soak FIRST | --transcript SEED | GoogleTest options]
// Scripts in simulation: against what Kafka 4.4.0 answered, and many more against what holds of
// all.
//   --soak FIRST       1,000 seeds
//   --transcript SEED  one script's transcript
#include <gtest/gtest.h>

#include <cstdlib>
#include <fstream>
#include <iostream>
#include <sstream>
#include <string_view>

#include "compare.hpp"
#include "generate.hpp"
#include "promises.hpp"
#include "run.hpp"
#include "sim_server.hpp"
#include "support/paths.hpp"
#include "transcript_file.hpp"

namespace muster::differential {
namespace {

// Kafka's answers depend on names, hence on this.
constexpr const char* recorded_tag = "three";

Transcript lived_through(SimServer& server, std::uint64_t seed) {
  Transcript transcript;
  Run(script_of(seed, recorded_tag), server, [&](const Entry& entry) {
    transcript.push_back(entry);
  }).go();
  return transcript;
}

std::string text_of(const Transcript& transcript) {
  std::ostringstream out;
  for (const Entry& entry : transcript) write(out, entry);
  return out.str();
}

TEST(SimulatedScripts, AreAnsweredFieldByFieldAsKafkaAnsweredThem) {
  const Transcript kafka =
      read_transcript_file(muster::testing::source_path("tests/vectors/streams/scripts.txt.gz"));
  std::ifstream table(muster::testing::source_path("tests/differential/excuses.tsv"));
  ASSERT_TRUE(table);
  SimServer server;
  Transcript muster;
  std::string seed;
  for (const Entry& entry : kafka) {
    if (entry.seed == std::exchange(seed, entry.seed)) continue;
    const Transcript script = lived_through(server, std::stoull(seed));
    muster.insert(muster.end(), script.begin(), script.end());
  }
  const Comparison found = compare(kafka, muster, read_excuses(table), Ties::may_differ);
  EXPECT_GE(found.scripts, 600U);
  std::ostringstream differing;
  for (const Difference& difference : found.differences) write(differing, difference);
  EXPECT_TRUE(found.differences.empty()) << differing.str();
  // docs/compatibility.md says where ties are not met.
  EXPECT_LE(found.ties.size(), 8U);
}

TEST(SimulatedScripts, KeepTheirPromises) {
  SimServer server;
  for (std::uint64_t seed = 1001; seed <= 1300; ++seed) {
    ASSERT_EQ(broken_promise(lived_through(server, seed)), "");
  }
}

TEST(SimulatedScripts, AreAnsweredTheSameEachTime) {
  SimServer first;
  SimServer second;
  lived_through(second, 8);  // other things went before
  EXPECT_EQ(text_of(lived_through(first, 7)), text_of(lived_through(second, 7)));
}

int soak(std::uint64_t first) {
  constexpr std::uint64_t scripts = 1'000;
  SimServer server;
  for (std::uint64_t seed = first; seed < first + scripts; ++seed) {
    const std::string broken = broken_promise(lived_through(server, seed));
    if (broken.empty()) continue;
    std::cout << broken << "\nsee: sim_scripts_test --transcript " << seed << '\n';
    return 1;
  }
  std::cout << scripts << " scripts keep their promises\n";
  return 0;
}

int show(std::uint64_t seed) {
  SimServer server;
  std::cout << text_of(lived_through(server, seed));
  return 0;
}

}  // namespace
}  // namespace muster::differential

int main(int count, char** arguments) {
  ::testing::InitGoogleTest(&count, arguments);
  const std::string_view wish = count > 1 ? arguments[1] : "";
  if (wish == "--soak" && count > 2) {
    return muster::differential::soak(std::strtoull(arguments[2], nullptr, 10));
  }
  if (wish == "--transcript" && count > 2) {
    return muster::differential::show(std::strtoull(arguments[2], nullptr, 10));
  }
  return RUN_ALL_TESTS();
}
