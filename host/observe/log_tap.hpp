// Collects what one thread logs for a while, whatever the level of the log. Defined in log.cpp.
#pragma once

#include <string>
#include <vector>

namespace muster::host {

// It applies to the thread that creates it, which may have one at a time. Messages of the level
// info go to `infos` instead of the log. Warnings are logged and also added to `warnings`.
struct LogTap {
  LogTap(std::vector<std::string>& its_infos, std::vector<std::string>& its_warnings);
  ~LogTap();
  LogTap(const LogTap&) = delete;
  LogTap& operator=(const LogTap&) = delete;

  std::vector<std::string>& infos;
  std::vector<std::string>& warnings;
};

}  // namespace muster::host
