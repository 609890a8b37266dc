// An assignor of all three kinds that gives everything to one member. A file chooses that member by
// its client id, or says "fail" or "hang". The words "newest", "tag" and "data" choose the member
// that joined last, or has the greatest tag `rank` or user data.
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
  // The first member with the greatest key.
  static std::uint32_t greatest(const auto& view, const auto& key_of) {
    std::uint32_t best = 0;
    for (std::uint32_t member = 0; member < view.member_count(); ++member) {
      if (key_of(member) > key_of(best)) best = member;
    }
    return best;
  }
  template <class View>
  [[nodiscard]] std::uint32_t choose(const View& view) const {
    std::string word;
    while ((word = script(view.group_id())) == "hang") {
      std::ofstream(sdk::text(file_(), ".hanging")).flush();
      std::this_thread::sleep_for(std::chrono::milliseconds(10));
    }
    if (word == "fail") throw std::runtime_error("told to fail");
    if (word == "newest") {
      return greatest(view, [&](std::uint32_t member) {
        if (view.joined_ms(member) == 0 || view.joined_ms(member) > view.now_ms()) {
          throw std::runtime_error("a member has no plausible join time");
        }
        return view.joined_ms(member);
      });
    }
    if (word == "tag")
      return greatest(view, [&](std::uint32_t member) { return view.tag(member, "rank"); });
    if constexpr (requires { view.user_data(0); }) {
      if (word == "data")
        return greatest(view,
                        [&](std::uint32_t member) { return sdk::as_text(view.user_data(member)); });
    }
    for (std::uint32_t member = 0; member < view.member_count(); ++member) {
      if (view.client_id(member) == word && view.client_host(member) == "/127.0.0.1") return member;
    }
    return MUSTER_NONE;
  }

  sdk::StringOption file_;
  sdk::StringOption owner_;
};

class Timed : public Scripted {
 public:
  static constexpr std::uint32_t assignor_flags = MUSTER_ASSIGNOR_PERIODIC;
  using Scripted::Scripted;
};

}  // namespace

MUSTER_PLUGIN(MUSTER_PARTITION_ASSIGNOR(Scripted, "scripted"),
              MUSTER_SHARE_ASSIGNOR(Scripted, "scripted"),
              MUSTER_TASK_ASSIGNOR(Scripted, "scripted"), MUSTER_PARTITION_ASSIGNOR(Timed, "timed"),
              MUSTER_SHARE_ASSIGNOR(Timed, "timed"), MUSTER_TASK_ASSIGNOR(Timed, "timed"));
