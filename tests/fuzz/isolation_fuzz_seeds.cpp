// Writes the seed of isolation_fuzz: a valid message of each kind that a child sends.
#include "plugins/isolation/payloads.hpp"

#include <muster/sdk/options.hpp>

#include <filesystem>
#include <fstream>

// NOLINTNEXTLINE(bugprone-exception-escape): an exception fails the test, as it should
int main(int argc, char** argv) {
  using muster::host::isolation::encode;
  using muster::host::isolation::Kind;
  if (argc != 2) return 2;
  const std::filesystem::path folder = argv[1];
  std::filesystem::create_directories(folder);
  std::ofstream out(folder / "messages");
  const auto add = [&](Kind kind, const std::string& body) {
    out << encode(kind, static_cast<std::uint32_t>(body.size())) << body;
  };
  const char* const text = "n";
  const muster_option option = muster::sdk::long_option(text);
  const muster_feature feature{text, 0, 1, 1};
  const muster_export exported{text, text, nullptr, &option, 1, &feature, 1};
  add(Kind::done,
      muster::host::isolation::encode_descriptor({0, 0, 1, 1, text, text, text, &exported}));
  add(Kind::results, encode(0, 0, 2, 7, 8, 0, 5, 1, 9));
  add(Kind::log_enabled, encode(1));
  add(Kind::log_write, encode(1, text));
  add(Kind::metric_open, encode(true, text, text, std::string("a=b")));
  add(Kind::metric_add, encode(0, 1.5));
  add(Kind::metric_drop, encode(0));
  add(Kind::remember, encode(std::size_t{4}, std::string_view("memo")));
  add(Kind::explain, encode(0U, std::string_view("why")));
  add(Kind::option_find, encode(text));
  add(Kind::option_value, encode(MUSTER_OPTION_LIST, 0, text));
  add(Kind::timestamp_age, encode(std::int64_t{0}));
  add(Kind::authorize, encode(text, text, 3, 3, text));
  add(Kind::metadata, encode(UINT64_MAX));
  add(Kind::node_id, {});
  add(Kind::node_advertised, encode(text));
  add(Kind::node_owner, encode(text, 0));
  add(Kind::node_data_folder, {});
  return out.flush() ? 0 : 1;
}
