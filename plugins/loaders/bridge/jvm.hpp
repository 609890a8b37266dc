// Fits a JVM into the environment that the host was given, and reads the levels in its output.
#pragma once

#include <muster/abi/host.h>

#include <langinfo.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <clocale>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <fstream>
#include <optional>
#include <sstream>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace muster::bridge {

// Appends the words of `in`, and those of the option files that they name.
inline void read_jvm_flags(std::istream& in, std::vector<std::string>& flags, int depth = 0) {
  for (std::string flag; in >> flag;) {
    std::erase_if(flag, [](char c) { return c == '"' || c == '\''; });
    if (flag.starts_with('#')) {
      std::getline(in, flag);
      continue;
    }
    for (const std::string_view prefix : {"@", "-XX:VMOptionsFile=", "-XX:Flags="}) {
      if (!flag.starts_with(prefix) || depth == 2) continue;
      std::ifstream file(flag.substr(prefix.size()));
      read_jvm_flags(file, flags, depth + 1);
    }
    flags.push_back(flag.starts_with("-XX:") ? flag.substr(4) : flag);
  }
}

// Whether the flag limits the heap to less than Muster's initial sizes need.
inline bool limits_heap_tightly(const std::string& flag) {
  for (const std::string_view prefix : {"-Xmx", "MaxHeapSize="}) {
    if (!flag.starts_with(prefix)) continue;
    char* unit = nullptr;
    const std::uint64_t size = std::strtoull(&flag[prefix.size()], &unit, 10);
    const std::size_t at = std::string_view("kKmMgGtT").find(*unit);
    return size < (128ULL << 20 >> (at == std::string_view::npos ? 0 : 10 * (at / 2 + 1)));
  }
  return false;
}

// The flags that make a JVM start quickly and stay small, less those that the environment's flags
// would contradict.
inline std::vector<std::string> jvm_tuning() {
  std::vector<std::string> given;
  for (const char* const name : {"JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"}) {
    const char* const value = std::getenv(name);  // NOLINT(concurrency-mt-unsafe): never set
    std::istringstream words(value == nullptr ? "" : value);
    read_jvm_flags(words, given);
  }
  const auto picks_collector = [](const std::string& flag) {
    return (flag.starts_with("+Use") && flag.ends_with("GC")) || flag == "+AggressiveHeap";
  };
  const auto picks_compiler = [](const std::string& flag) { return flag.contains("Tiered"); };
  // The heap has no bound of its own, so that a leak meets the host's memory limit.
  std::vector<std::string> flags{"-XX:-UsePerfData", "-XX:MaxRAMPercentage=100",
                                 "-XX:+ExitOnOutOfMemoryError"};
  if (std::ranges::none_of(given, picks_collector)) flags.emplace_back("-XX:+UseSerialGC");
  if (std::ranges::none_of(given, picks_compiler)) flags.emplace_back("-XX:TieredStopAtLevel=1");
  // A fixed young generation keeps garbage from growing the process.
  if (std::ranges::none_of(given, limits_heap_tightly)) {
    flags.insert(flags.end(), {"-Xmn32m", "-Xms48m"});
  }
  return flags;
}

// A JVM takes the encoding of paths and of its output from the locale, and Muster's is UTF-8.
inline void require_utf8_locale() {
  if (auto* const locale = ::newlocale(LC_ALL_MASK, "", nullptr)) {
    const bool is_utf8 = std::string_view(::nl_langinfo_l(CODESET, locale)) == "UTF-8";
    ::freelocale(locale);
    if (is_utf8) return;
  }
  ::setenv("LC_ALL", "C.UTF-8", 1);  // NOLINT(concurrency-mt-unsafe): no other thread reads it
}

// The first level that the line names as a word. Those in brackets are the JVM's own.
inline std::optional<std::int32_t> named_level(std::string_view line) {
  static constexpr auto names =
      std::to_array<std::pair<std::string_view, std::int32_t>>({{"TRACE", MUSTER_LOG_DEBUG},
                                                                {"DEBUG", MUSTER_LOG_DEBUG},
                                                                {"FINEST", MUSTER_LOG_DEBUG},
                                                                {"FINER", MUSTER_LOG_DEBUG},
                                                                {"FINE", MUSTER_LOG_DEBUG},
                                                                {"INFO", MUSTER_LOG_INFO},
                                                                {"WARN", MUSTER_LOG_WARN},
                                                                {"WARNING", MUSTER_LOG_WARN},
                                                                {"ERROR", MUSTER_LOG_ERROR},
                                                                {"SEVERE", MUSTER_LOG_ERROR},
                                                                {"FATAL", MUSTER_LOG_ERROR},
                                                                {"[info", MUSTER_LOG_INFO},
                                                                {"[warning", MUSTER_LOG_WARN},
                                                                {"[error", MUSTER_LOG_ERROR}});
  const auto in_word = [&](std::size_t at) {
    return at < line.size() &&
           (std::isalnum(static_cast<unsigned char>(line[at])) != 0 || line[at] == '_');
  };
  // A JSON layout may have the message before the level.
  if (const std::size_t key = line.find("level\":"); line.starts_with('{') && key < line.size()) {
    line.remove_prefix(key);
  }
  constexpr std::size_t longest_prefix = 160;
  for (std::size_t at = 0; at < std::min(line.size(), longest_prefix); ++at) {
    if (at != 0 && in_word(at - 1)) continue;
    for (const auto& [name, level] : names) {
      if (line.substr(at).starts_with(name) && !in_word(at + name.size())) return level;
    }
  }
  return std::nullopt;
}

// Logging libraries write all levels to one stream. A stack trace belongs to the line before it.
inline std::optional<std::int32_t> level_of_java_line(std::string_view line, std::int32_t of_stream,
                                                      std::int32_t of_previous) {
  // The JVM repeats these variables, which often hold the passwords of key stores.
  if (line.starts_with("Picked up JAVA_TOOL_OPTIONS:") ||
      line.starts_with("Picked up _JAVA_OPTIONS:") ||
      line.starts_with("NOTE: Picked up JDK_JAVA_OPTIONS:")) {
    return std::nullopt;
  }
  if (line.starts_with('\t') || line.starts_with("Caused by: ")) return of_previous;
  // The trace may also come from printStackTrace, which an earlier debug line must not hide.
  const std::string_view head = line.substr(0, line.find_first_of(": "));
  if (head.contains('.') && (head.ends_with("Exception") || head.ends_with("Error"))) {
    return std::max(of_previous, of_stream);
  }
  return named_level(line).value_or(of_stream);
}

}  // namespace muster::bridge
