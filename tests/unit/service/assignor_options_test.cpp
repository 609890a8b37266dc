// What an assignor reads from its options table while a group's configs change.
#include "service/assignor_options.hpp"

#include "../config/declared.hpp"
#include "runtime/bytes.hpp"

#include <gtest/gtest.h>

#include <future>

namespace muster::host {
namespace {

class AssignorOptionsTest : public ::testing::Test {
 protected:
  AssignorOptionsTest() {
    plugin.options({testing::host_option("group.moves", MUSTER_OPTION_INT64, "1"),
                    testing::group_option("moves", "group.moves")});
    const OptionDeclarer declarer = plugin.declarer();
    stored = Options::build(
                 {{declarer}, {testing::configured("group.moves", ValueKind::integer, "2")}, {}})
                 .value();
    options = std::make_shared<AssignorOptions>(stored, *stored, "mine", *declarer.exports[0]);
  }
  [[nodiscard]] std::int64_t moves(std::string_view group) const {
    const muster_options& table = options->table();
    return table.int64(table.self, table.find(table.self, {"moves", 5}), to_abi(group));
  }
  [[nodiscard]] std::int64_t moves_on_another_thread() const {
    return std::async(std::launch::async, [this] { return moves("g"); }).get();
  }

  testing::FakePlugin plugin{"mine"};
  std::shared_ptr<Options> stored;
  std::shared_ptr<AssignorOptions> options;
};

TEST_F(AssignorOptionsTest, EveryThreadOfARunSeesThePinnedValues) {
  stored->set_group("g", "moves", "3");
  const auto pinned = options->pin("g");
  stored->set_group("g", "moves", "4");
  pinned->while_pinned([&] {
    EXPECT_EQ(moves("g"), 3);
    EXPECT_EQ(moves_on_another_thread(), 3);
    EXPECT_EQ(moves("other"), 2);
  });
  EXPECT_EQ(moves("g"), 4);
}

TEST_F(AssignorOptionsTest, OnlyTheValidatingThreadSeesProposedValues) {
  options->propose("g", {{"moves", "9"}})->while_pinned([&] {
    EXPECT_EQ(moves("g"), 9);
    EXPECT_EQ(moves_on_another_thread(), 2);
  });
}

TEST_F(AssignorOptionsTest, TextListsWhatDiffersFromTheDeclaredDefaults) {
  EXPECT_EQ(options->pin("g")->text(), "moves=2");
  stored->set_group("g", "moves", "1");
  EXPECT_EQ(options->pin("g")->text(), "");
}

}  // namespace
}  // namespace muster::host
