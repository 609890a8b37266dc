#include "runtime/group_directory.hpp"

#include <algorithm>

namespace muster::host {

bool GroupDirectory::own(std::string_view group, int protocol) {
  const auto found = owners_.find(group);
  if (found == owners_.end()) {
    owners_.emplace(group, protocol);
    is_sorted_ = false;
    return true;
  }
  return found->second == protocol;
}

void GroupDirectory::disown(std::string_view group, int protocol) {
  const auto found = owners_.find(group);
  if (found == owners_.end() || found->second != protocol) return;
  owners_.erase(found);
  is_sorted_ = false;
}

const std::vector<std::pair<std::string_view, int>>& GroupDirectory::sorted() const {
  if (!is_sorted_) {
    sorted_.assign(owners_.begin(), owners_.end());
    std::ranges::sort(sorted_);
    is_sorted_ = true;
  }
  return sorted_;
}

}  // namespace muster::host
