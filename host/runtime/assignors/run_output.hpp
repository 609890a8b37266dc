// What an assignor returns beside its assignment (muster/abi/run_output.h). [worker]
#pragma once

#include <muster/abi/run_output.h>

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "runtime/assignors/assignor.hpp"
#include "runtime/bytes.hpp"

namespace muster::host {

// The memo of an assignor, and those of its bases. Copies share the bytes.
class Memos {
 public:
  static constexpr std::size_t max_bytes = 4 * std::size_t{MUSTER_MEMO_MAX};  // of all together

  Memos() = default;
  explicit Memos(Bytes own);

  [[nodiscard]] Bytes own() const;
  // The memory that all of them take. It is 0 if there is none.
  [[nodiscard]] std::size_t bytes() const;

 private:
  friend class RunOutput;

  // The assignor's own has the empty key. A base's keys follow the name of its call.
  std::map<std::string, std::shared_ptr<const Buffer>, std::less<>> by_caller_;
};

struct Reason {
  std::uint32_t unit = 0;
  std::string text;  // without secrets, but otherwise any bytes
  bool is_from_base = false;
};

// The memos that go into one call of `assign`, and what comes out of it. Give it to the RunScope.
class RunOutput {
 public:
  explicit RunOutput(Memos given = {}) : given_(std::move(given)) {}

  [[nodiscard]] const Memos& given() const { return given_; }
  // After the call: nothing, or why the run fails because of its memos, in one sentence.
  [[nodiscard]] std::optional<std::string> check() const;
  // What the next run gets if this one is accepted.
  [[nodiscard]] const Memos& memos() const { return memos_; }
  [[nodiscard]] const std::vector<Reason>& reasons() const { return reasons_; }
  // Whether a base, or a base of that, declares MUSTER_ASSIGNOR_WANTS_PROGRESS.
  [[nodiscard]] bool base_wants_progress() const { return base_wants_progress_; }

  // `memo` is not read if its size is over the limit.
  void remember(muster_bytes memo);
  // The assignor's own reason replaces one of a base.
  void explain(std::uint32_t unit, std::string_view text, std::string_view assignor);
  // Gives the reasons the indexes of the whole view. `part_units` has, for each unit of that, the
  // unit of this run that stands for it, or MUSTER_NONE.
  void spread_reasons(std::span<const std::uint32_t> part_units);

  // Counts a call of `base`, and returns the output for it.
  [[nodiscard]] RunOutput start_base(const Assignor& base);
  // Takes over what a base has returned. `units` has this run's index for each of the base's.
  void finish_base(const RunOutput& base, std::span<const std::uint32_t> units);
  void note_base_wants_progress() { base_wants_progress_ = true; }

 private:
  Memos given_;
  Memos memos_;
  std::size_t own_size_ = 0;  // as last given to remember()
  std::vector<Reason> reasons_;
  std::string call_name_;                            // if this is the output of a base
  std::map<std::string, std::uint32_t> base_calls_;  // by the base's name
  bool base_wants_progress_ = false;
};

}  // namespace muster::host
