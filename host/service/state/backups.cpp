#include "service/state/backups.hpp"

#include "service/data_folder.hpp"
#include "service/state/state_export.hpp"
#include "service/storage.hpp"

#include <base/private_directory.hpp>
#include <base/threads.hpp>

#include <algorithm>
#include <array>
#include <ctime>

namespace muster::host::state {
namespace {

constexpr std::int64_t backup_poll_ms = 250;
constexpr std::int64_t backup_retry_ms = 60'000;
constexpr std::string_view backup_suffix = ".state";
constexpr std::string_view stamp_shape = "20000101T000000Z";
// The temporary file of an export that is this old belongs to a process that was killed.
constexpr std::chrono::hours abandoned_age{1};

std::string stamp_of(std::int64_t wall_ms) {
  const std::time_t seconds = wall_ms / 1000;
  std::tm utc{};
  ::gmtime_r(&seconds, &utc);
  std::array<char, stamp_shape.size() + 1> text{};
  return {text.data(), std::strftime(text.data(), text.size(), "%Y%m%dT%H%M%SZ", &utc)};
}

bool is_stamp(std::string_view text) {
  const auto is_digit = [](char c) { return c >= '0' && c <= '9'; };
  return std::ranges::equal(text, stamp_shape, [&](char c, char shape) {
    return is_digit(shape) ? is_digit(c) : c == shape;
  });
}

std::string deployment_name(const Options& options) {
  return options.find(cluster_name_option) != nullptr ? options.string(cluster_name_option)
                                                      : "muster";
}

}  // namespace

std::expected<void, std::string> check_backups(const HostConfig& config, const Registry& registry) {
  if (config.backup_dir.empty()) {
    for (const char* name : {"host.backup_interval_ms", "host.backup_keep"}) {
      if (config.given_settings.contains(name))
        return std::unexpected(std::string("'") + name + "' has no effect without host.backup_dir");
    }
    return {};
  }
  if (shared_store_of(registry) == nullptr) {
    return std::unexpected(
        "host.backup_dir is set, but the store '" + registry.bound_store().definition +
        "' can be exported only while the host is stopped; set cluster.name, or remove the "
        "setting");
  }
  const std::error_code error = why_unwritable(config.backup_dir);
  if (!error) return {};
  return std::unexpected("host.backup_dir " + config.backup_dir.string() +
                         " cannot be written: " + error.message());
}

Backups::Backups(Parts parts)
    : parts_(std::move(parts)),
      prefix_(deployment_name(*parts_.composition.options) + "-"),
      last_complete_(parts_.metrics.gauge({"muster_backup_last_complete_seconds",
                                           "Unix time of the newest complete backup, or 0"})),
      failures_(parts_.metrics.counter(
          {"muster_backup_failures_total", "Backups that failed or lacked shards"})) {
  parts_.metrics.gauge({"muster_backup_interval_seconds", "Time between two backups"})
      .set(static_cast<double>(parts_.config.backup_interval_ms) / 1000);
  thread_ =
      base::start_periodic_thread(backup_poll_ms, std::bind_front(&Backups::run_if_due, this));
}

std::vector<std::filesystem::path> Backups::files(std::string_view suffix) const {
  std::vector<std::filesystem::path> found;
  std::error_code error;
  for (std::filesystem::directory_iterator at(parts_.config.backup_dir, error), end;
       !error && at != end; at.increment(error)) {
    const std::string name = at->path().filename().string();
    if (!name.starts_with(prefix_)) continue;
    const std::string_view rest = std::string_view(name).substr(prefix_.size());
    if (!is_stamp(rest.substr(0, stamp_shape.size()))) continue;
    if (suffix.empty() || rest.substr(stamp_shape.size()) == suffix) found.push_back(at->path());
  }
  std::ranges::sort(found);
  return found;
}

void Backups::run_if_due(const std::stop_token& stop) {
  const std::int64_t now_ms = parts_.clock.monotonic_ms();
  const std::int64_t interval_ms = parts_.config.backup_interval_ms;
  if (now_ms < due_ms_) return;
  const auto complete = files(backup_suffix);
  if (const auto newest = complete.empty() ? std::nullopt : header_of(complete.back())) {
    last_complete_.set(static_cast<double>(newest->created_ms) / 1000);
    const std::int64_t age_ms = parts_.clock.wall_ms() - newest->created_ms;
    due_ms_ = now_ms + interval_ms - age_ms;
    if (age_ms >= 0 && age_ms < interval_ms) return;
  }
  due_ms_ = now_ms;
  if (!parts_.is_settled()) return;
  std::expected<void, std::string> result;
  try {
    result = back_up(stop);
  } catch (const std::exception& error) {
    result = std::unexpected(error.what());
  }
  due_ms_ = now_ms + (result ? interval_ms : std::min(interval_ms, backup_retry_ms));
  if (result || stop.stop_requested()) return;
  failures_.add();
  parts_.log.error("backup", "no complete backup was made", {{"why", result.error()}});
}

std::expected<void, std::string> Backups::back_up(const std::stop_token& stop) {
  const std::filesystem::path& folder = parts_.config.backup_dir;
  if (const std::error_code error = base::create_private_directory(folder))
    return std::unexpected("cannot create " + folder.string() + ": " + error.message());
  const auto done = export_state(
      parts_.config, parts_.composition,
      folder / (prefix_ + stamp_of(parts_.clock.wall_ms()) + std::string(backup_suffix)), stop);
  if (!done) return std::unexpected(done.error());
  prune(done->file);
  if (!done->gaps.empty()) {
    return std::unexpected(done->file.string() + " lacks " + std::to_string(done->gaps.size()) +
                           " of the shards: " + done->gaps.front());
  }
  last_complete_.set(static_cast<double>(done->header.created_ms) / 1000);
  parts_.log.info("backup", "made a backup",
                  {{"file", done->file.string()}, {"records", done->records}});
  return {};
}

// Another host may be deleting the same files.
void Backups::prune(const std::filesystem::path& newest) const {
  std::vector<std::filesystem::path> old =
      files(std::string(backup_suffix).append(incomplete_suffix));
  std::erase(old, newest);
  std::vector<std::filesystem::path> complete = files(backup_suffix);
  const bool counts = std::erase(complete, newest) != 0 && !is_empty_export(newest);
  // An empty backup displaces only empty ones, since the state may have been lost.
  const auto empty = std::ranges::stable_partition(complete, std::not_fn(is_empty_export));
  if (newest.extension() == backup_suffix) old.insert(old.end(), empty.begin(), empty.end());
  complete.erase(empty.begin(), empty.end());
  const std::size_t kept = parts_.config.backup_keep - (counts ? 1 : 0);
  complete.resize(complete.size() - std::min(complete.size(), kept));
  old.insert(old.end(), complete.begin(), complete.end());
  std::error_code error;
  const auto long_ago = std::filesystem::file_time_type::clock::now() - abandoned_age;
  for (const std::filesystem::path& file : files({})) {
    if (file.filename().string().contains(".partial-") &&
        std::filesystem::last_write_time(file, error) < long_ago)
      old.push_back(file);
  }
  for (const std::filesystem::path& file : old) {
    if (!std::filesystem::remove(file, error) && error) {
      parts_.log.warn("backup", "cannot delete an old backup",
                      {{"file", file.string()}, {"why", error.message()}});
    }
  }
}

}  // namespace muster::host::state
