// Any bytes as the input of `muster assign`: what is accepted is written and read back unchanged,
// and gives a view that the host can copy at every step.
#include "author/offline/group_file.hpp"
#include "author/offline/group_view.hpp"

#include <cstdlib>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  namespace offline = muster::host::offline;
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  const auto groups = offline::read_group_file(text, offline::GroupType::consumer);
  if (!groups) return 0;
  const std::string written = offline::write_group_file(*groups);
  const auto again = offline::read_group_file(written, offline::GroupType::share);
  if (!again || offline::write_group_file(*again) != written) std::abort();
  int views = 0;
  for (const offline::Group& group : *groups) {
    const auto walked = offline::walk(group, [&](const offline::Event&, offline::Group& now) {
      if (!now.members.empty()) (void)offline::GroupView(now).new_run(true);
      return ++views < 8;
    });
    if (!walked) std::abort();
  }
  return 0;
}
