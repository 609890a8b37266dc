// A group's offsets over two minutes, and the memo that an assignor has made of them.
#pragma once

#include <benchmark/benchmark.h>
#include <muster/abi/assignor.h>

#include <cstdint>
#include <random>
#include <span>
#include <string>
#include <vector>

#include "plugin_library.hpp"

namespace muster::assignors {

class History {
 public:
  // `owners` has an entry for each partition or task. With `has_slow_members`, every hundredth
  // member gets only a third of its records done.
  History(std::span<const std::uint32_t> owners, bool has_slow_members) {
    std::minstd_rand random(1);
    for (const std::uint32_t owner : owners) {
      loads_.push_back({0, 0, 1e4 / static_cast<double>(1 + random() % 100)});
      speeds_.push_back(has_slow_members && owner % 100 == 0 ? 1.0 / 3 : 1);
    }
    progress_.resize(owners.size());
    sample();
  }

  // Runs the assignor every ten seconds. Only its memo is kept, so the owners stay the same.
  template <class View>
  bool pass(const View& view, const auto& assign) {
    while (seconds_ < 120) {
      if (!run(view, assign)) return false;
      memo_ = run_output().memo;
      seconds_ += 10;
      sample();
    }
    return true;
  }

  // Calls `assign` with `view` as a host would complete it now, and returns whether it succeeded.
  template <class View>
  bool run(View view, const auto& assign) const {
    view.now_ms = now_ms();
    view.loads = loads_.data();
    view.progress = progress_.data();
    view.memo = {reinterpret_cast<const std::uint8_t*>(memo_.data()), memo_.size()};
    run_output().begin_run(static_cast<std::uint32_t>(loads_.size()));
    const muster_code code = assign(view);
    run_output().end_run();
    return code == MUSTER_OK && run_output().problem().empty();
  }

  // Reports what the last run has returned beside its assignment.
  static void describe(benchmark::State& state) {
    if (run_output().memo.empty()) return;
    state.counters["memo"] = static_cast<double>(run_output().memo.size());
    state.counters["reasons"] = static_cast<double>(run_output().reasons.size());
  }

 private:
  [[nodiscard]] std::int64_t now_ms() const { return 1'700'000'000'000 + 1000 * seconds_; }

  // The last commit of a member that keeps up is half of the default commit interval old.
  void sample() {
    const auto seconds = static_cast<double>(seconds_);
    for (std::size_t unit = 0; unit < loads_.size(); ++unit) {
      const double rate = loads_[unit].produce_rate;
      const double age = 2.5 + seconds * (1 - speeds_[unit]);
      loads_[unit].end_offset = static_cast<std::int64_t>(rate * (3600 + seconds));
      loads_[unit].committed_offset = static_cast<std::int64_t>(rate * (3600 + seconds - age));
      progress_[unit] = {static_cast<std::int64_t>(1000 * age), now_ms(), rate * speeds_[unit], 0,
                         0};
    }
  }

  std::int64_t seconds_ = 0;
  std::vector<double> speeds_;
  std::vector<muster_load> loads_;
  std::vector<muster_progress> progress_;
  std::string memo_;
};

}  // namespace muster::assignors
