#include "plugins/isolation/channel.hpp"

#include <poll.h>
#include <sys/socket.h>

#include <algorithm>
#include <cerrno>
#include <system_error>

namespace muster::host::isolation {

bool Decoder::take(bool& value) {
  std::uint8_t byte = 0;
  if (!take(byte)) return false;
  value = byte != 0;
  return true;
}

bool Decoder::take(muster_str& text) {
  std::uint32_t size = 0;
  if (!take(size)) return false;
  if (size == MUSTER_NONE) {
    text = {};
    return true;
  }
  if (size >= rest_.size() || rest_[size] != '\0') return false;
  const std::string_view taken = rest_.substr(0, size);
  text = {taken.data(), taken.size()};
  rest_.remove_prefix(text.size + 1);
  return true;
}

bool Decoder::take(const char*& text) {
  muster_str whole{};
  if (!take(whole)) return false;
  text = whole.data;
  return true;
}

int checked(int result, const char* call) {
  if (result < 0) throw std::system_error(errno, std::generic_category(), call);
  return result;
}

bool Channel::await(short event, const Patience& patience) const {
  pollfd wanted{socket_.get(), event, 0};
  const int ready = ::poll(&wanted, 1, static_cast<int>(patience.tick.count()));
  return !patience.keep_waiting || patience.keep_waiting(ready <= 0);
}

std::expected<void, ChannelError> Channel::send(Kind kind, std::string_view body,
                                                const Patience& patience) {
  std::string frame = encode(kind, static_cast<std::uint32_t>(body.size()));
  frame += body;
  for (std::string_view rest = frame; !rest.empty();) {
    const ssize_t sent =
        ::send(socket_.get(), rest.data(), rest.size(), MSG_DONTWAIT | MSG_NOSIGNAL);
    if (sent >= 0) {
      rest.remove_prefix(static_cast<std::size_t>(sent));
    } else if (errno != EAGAIN && errno != EINTR) {
      return std::unexpected(ChannelError::closed);
    } else if (!await(POLLOUT, patience)) {
      return std::unexpected(ChannelError::gave_up);
    }
  }
  return {};
}

std::expected<void, ChannelError> Channel::fill(std::size_t bytes, const Patience& patience) {
  if (end_ - begin_ >= bytes) return {};
  constexpr std::size_t read_ahead = 4096;
  std::memmove(buffer_.data(), buffer_.data() + begin_, end_ - begin_);
  end_ -= std::exchange(begin_, 0);
  buffer_.resize(std::max(buffer_.size(), bytes + read_ahead));
  while (end_ < bytes) {
    if (!await(POLLIN, patience)) return std::unexpected(ChannelError::gave_up);
    const ssize_t got =
        ::recv(socket_.get(), buffer_.data() + end_, buffer_.size() - end_, MSG_DONTWAIT);
    if (got > 0) {
      end_ += static_cast<std::size_t>(got);
    } else if (got == 0 || (errno != EAGAIN && errno != EINTR)) {
      return std::unexpected(ChannelError::closed);
    }
  }
  return {};
}

std::expected<Message, ChannelError> Channel::receive(const Patience& patience) {
  Kind kind{};
  std::uint32_t size = 0;
  constexpr std::size_t header = sizeof kind + sizeof size;
  if (const auto got = fill(header, patience); !got) return std::unexpected(got.error());
  Decoder({buffer_.data() + begin_, header}).read(kind, size);
  if (kind > Kind::response || size > max_body_bytes_) {
    return std::unexpected(ChannelError::malformed);
  }
  if (const auto got = fill(header + size, patience); !got) return std::unexpected(got.error());
  begin_ += header + size;
  return Message{kind, {buffer_.data() + begin_ - size, size}};
}

void Channel::shut_down() const { ::shutdown(socket_.get(), SHUT_RDWR); }

}  // namespace muster::host::isolation
