// The messages between the host and a child. Both run the same binary, so values travel in native
// byte order and the format has no version.
#pragma once

#include <muster/abi/run_output.h>
#include <muster/abi/types.h>
#include <base/descriptor.hpp>

#include <chrono>
#include <cstdint>
#include <cstring>
#include <expected>
#include <functional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>

namespace muster::host::isolation {

// The file descriptors that a child starts with, after the standard three.
inline constexpr int command_fd = 3;     // commands, and service calls made by a callback
inline constexpr int background_fd = 4;  // service calls made by the plugin's own threads
inline constexpr int view_fd = 5;        // shared memory for the view
inline constexpr int library_fd = 6;     // only if the library is a memory file
inline constexpr int source_fd = 7;      // only if the library is to load a script or jar
inline constexpr int crash_fd = 8;       // a memory file for the backtrace of a crash
inline constexpr int copies_fd = 9;      // the first of Source::copies

enum class Kind : std::uint32_t {
  // Commands of the host. The child ends each with `done`.
  describe,  // library, source -> dependencies, kept files, the descriptor
  create,    // library, source, interface id, export name, host version, offered services
  map,       // size of the shared memory -> its address in the child
  assign,    // purpose
  validate,  // group
  // Messages of the child that have no response.
  done,  // code, the command's value or error message, and whether the process is spent
  results,
  log_write,
  metric_add,
  metric_drop,
  remember,  // size, and the memo unless it is too long
  explain,   // unit, reason
  // Service calls of the child. The host sends a `response` to each.
  log_enabled,
  metric_open,
  option_find,
  option_value,
  timestamp_age,
  authorize,
  metadata,
  node_id,
  node_advertised,
  node_owner,
  node_data_folder,
  base_assignor,
  response,
};

// Longer log and error messages of a child are truncated.
inline constexpr std::size_t max_text_bytes = 64 << 10;

template <class T>
void put(std::string& out, const T& value) {
  if constexpr (std::is_same_v<T, muster_str>) {
    put(out, value.data == nullptr ? MUSTER_NONE : static_cast<std::uint32_t>(value.size));
    if (value.data != nullptr) out.append(value.data, value.size).push_back('\0');
  } else if constexpr (std::is_same_v<T, const char*>) {
    put(out, muster_str{value, value == nullptr ? 0 : std::strlen(value)});
  } else if constexpr (std::is_same_v<T, std::string> || std::is_same_v<T, std::string_view>) {
    put(out, muster_str{value.data(), value.size()});
  } else {
    static_assert(std::is_arithmetic_v<T> || std::is_enum_v<T> || std::is_same_v<T, muster_uuid>);
    out.append(reinterpret_cast<const char*>(&value), sizeof value);
  }
}

template <class... Values>
std::string encode(const Values&... values) {
  std::string out;
  (put(out, values), ...);
  return out;
}

// Reads what `encode` wrote. Strings point into the input and are NUL-terminated.
class Decoder {
 public:
  explicit Decoder(std::string_view bytes) : rest_(bytes) {}

  // Returns false at the first value that is truncated or malformed, and leaves it unchanged.
  template <class... Values>
  bool read(Values&... values) {
    return (take(values) && ...);
  }

 private:
  template <class T>
  bool take(T& value) {
    static_assert(std::is_arithmetic_v<T> || std::is_enum_v<T> || std::is_same_v<T, muster_uuid>);
    if (rest_.size() < sizeof value) return false;
    rest_.copy(reinterpret_cast<char*>(&value), sizeof value);
    rest_.remove_prefix(sizeof value);
    return true;
  }
  bool take(bool& value);
  bool take(muster_str& text);
  bool take(const char*& text);

  std::string_view rest_;
};

// Returns `result`, or throws std::system_error with errno if it is negative.
int checked(int result, const char* call);

struct Message {
  Kind kind;
  std::string_view body;  // valid until the next receive
};

enum class ChannelError { closed, malformed, gave_up };

// How long a channel waits. By default it waits forever.
struct Patience {
  std::chrono::milliseconds tick{-1};
  // Called after every wait, which lasts one tick at most; `quiet` is true if nothing happened.
  std::function<bool(bool quiet)> keep_waiting;
};

// Length-prefixed messages over a stream socket. One thread uses it at a time.
class Channel {
 public:
  // By default, the longest memo just fits.
  explicit Channel(base::Descriptor socket, std::size_t max_body_bytes = MUSTER_MEMO_MAX + 64)
      : socket_(std::move(socket)), max_body_bytes_(max_body_bytes) {}

  // After an error, the channel is unusable.
  std::expected<void, ChannelError> send(Kind kind, std::string_view body,
                                         const Patience& patience = {});
  // After `gave_up`, the next call continues where this one stopped.
  std::expected<Message, ChannelError> receive(const Patience& patience = {});
  // [any] Makes both ends see `closed`.
  void shut_down() const;

 private:
  [[nodiscard]] bool await(short event, const Patience& patience) const;
  std::expected<void, ChannelError> fill(std::size_t bytes, const Patience& patience);

  base::Descriptor socket_;
  std::size_t max_body_bytes_;
  std::string buffer_;  // [begin_, end_) was received and not yet returned
  std::size_t begin_ = 0;
  std::size_t end_ = 0;
};

}  // namespace muster::host::isolation
