// Notices when files have been replaced or rewritten, also behind symbolic links as in a Kubernetes
// secret. One thread at a time.
#pragma once

#include <sys/stat.h>

#include <filesystem>
#include <tuple>
#include <utility>
#include <vector>

namespace muster::host {

class FileWatch {
 public:
  // A change that was not applied is reported again after this many polls.
  static constexpr int polls_per_retry = 15;

  explicit FileWatch(std::vector<std::filesystem::path> files)
      : files_(std::move(files)), applied_(stamps()), seen_(applied_) {}

  // Returns true if the files differ from the applied ones and have not changed since the last
  // poll, so that a certificate and its key are taken together.
  [[nodiscard]] bool poll() {
    const Stamps now = stamps();
    steady_polls_ = std::exchange(seen_, now) == now ? (steady_polls_ + 1) % polls_per_retry : 0;
    return steady_polls_ == 1 && now != applied_;
  }
  // The files of the last poll are in use.
  void applied() { applied_ = seen_; }

 private:
  using Stamps = std::vector<std::tuple<ino_t, off_t, time_t, long>>;

  [[nodiscard]] Stamps stamps() const {
    Stamps all(files_.size());
    for (std::size_t i = 0; i < files_.size(); ++i) {
      struct stat status{};
      if (::stat(files_[i].c_str(), &status) != 0) continue;
      all[i] = {status.st_ino, status.st_size, status.st_ctim.tv_sec, status.st_ctim.tv_nsec};
    }
    return all;
  }

  std::vector<std::filesystem::path> files_;
  Stamps applied_;
  Stamps seen_;
  int steady_polls_ = 0;
};

}  // namespace muster::host
