// An assignor of all three kinds that gives everything to one member. A file chooses that member by
// its client id, or says "fail" or "hang".
#include <muster/sdk/plugin.hpp>

#include <chrono>
#include <fstream>
#include <stdexcept>
#include <string>
#include <thread>

namespace {
namespace sdk = muster::sdk;

class Scripted {
 public:
  static constexpr std::uint32_t assignor_flags =
      MUSTER_ASSIGNOR_WANTS_LOADS | MUSTER_ASSIGNOR_LEAVES_UNASSIGNED;
  static constexpr muster_option options[] = {
      sdk::string_option("scripted.file").by_default("").doc("The script."),
      sdk::string_option("scripted.owner").per_group().by_default("").doc("Replaces the script."),
  };

  Scripted(const sdk::Host& /*host*/, const sdk::Options& values)
      : file_(values, "scripted.file"), owner_(values, "scripted.owner") {}

  void assign(const sdk::PartitionView& view, sdk::PartitionSink& out) const {
    const std::uint32_t member = choose(view);
    for (std::uint32_t i = 0; i < view.partition_count(); ++i) out.assign(i, member);
  }
  void assign(const sdk::ShareView& view, sdk::PartitionSink& out) const {
    const std::uint32_t member = choose(view);
    for (std::uint32_t i = 0; i < view.partition_count(); ++i) {
      if (view.is_assignable(i)) out.assign(i, member);
    }
  }
  void assign(const sdk::TaskView& view, sdk::TaskSink& out) const {
    const std::uint32_t member = choose(view);
    for (std::uint32_t i = 0; i < view.task_count(); ++i) out.active(i, member);
  }

 private:
  [[nodiscard]] std::string script(std::string_view group) const {
    std::string word(owner_(group));
    if (word.empty()) std::ifstream(std::string(file_())) >> word;
    return word;
  }
  template <class View>
  [[nodiscard]] std::uint32_t choose(const View& view) const {
    std::string word;
    while ((word = script(view.group_id())) == "hang") {
      std::ofstream(sdk::text(file_(), ".hanging")).flush();
      std::this_thread::sleep_for(std::chrono::milliseconds(10));
    }
    if (word == "fail") throw std::runtime_error("told to fail");
    for (std::uint32_t member = 0; member < view.member_count(); ++member) {
      if (view.client_id(member) == word && view.client_host(member) == "/127.0.0.1") return member;
    }
    return MUSTER_NONE;
  }

  sdk::StringOption file_;
  sdk::StringOption owner_;
};

}  // namespace

MUSTER_PLUGIN(MUSTER_PARTITION_ASSIGNOR(Scripted, "scripted"),
              MUSTER_SHARE_ASSIGNOR(Scripted, "scripted"),
              MUSTER_TASK_ASSIGNOR(Scripted, "scripted"));
