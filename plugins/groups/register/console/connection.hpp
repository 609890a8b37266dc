// A blocking connection to a Kafka listener, with one request in flight.
#pragma once

#include <muster/protocol/request_header.hpp>

#include <chrono>
#include <csignal>
#include <stdexcept>
#include <string>

#include "wire.hpp"

namespace muster::registration {

using Clock = std::chrono::steady_clock;
using std::chrono::milliseconds;

// A failure that a new lookup may cure.
struct Retry : std::runtime_error {
  using std::runtime_error::runtime_error;
};

// Set by SIGINT and SIGTERM.
inline volatile std::sig_atomic_t stopping = 0;

struct Address {
  std::string host, port;
};

// Every function throws Retry if the connection fails or times out.
class Connection {
 public:
  Connection(const Address& address, std::string client_id, milliseconds timeout);
  ~Connection();
  Connection(const Connection&) = delete;
  Connection& operator=(const Connection&) = delete;

  void send(std::int16_t key, std::int16_t version, Bytes body);
  // Returns the body of the response, which is valid until the next one is received.
  Bytes receive(milliseconds timeout);

  // Sends one of this protocol's requests.
  template <class Response>
  Response call(std::int16_t key, std::int16_t version, const auto& request, milliseconds timeout) {
    send(key, version, pack(version, request));
    return checked(unpack<Response>(receive(timeout)));
  }
  // Sends one of Kafka's requests, in a version that is not flexible.
  template <class Response, class Request>
  Response ask(const Request& request, std::int16_t version) {
    Buffer body;
    protocol::encode(request, version, body);
    send(Request::api_key, version, body);
    return checked(protocol::decode<Response>(receive(timeout_), version));
  }

 private:
  template <class Decoded>
  typename Decoded::value_type checked(Decoded decoded) const {
    if (!decoded) fail("malformed response");
    return *std::move(decoded);
  }
  [[noreturn]] void fail(const std::string& why) const { throw Retry(name_ + ": " + why); }
  void wait_readable(Clock::time_point deadline) const;
  void read_exactly(std::size_t size, Clock::time_point deadline);

  std::string name_, client_id_;
  milliseconds timeout_;
  int socket_ = -1;
  std::int32_t correlation_id_ = 0;
  Buffer received_;
};

}  // namespace muster::registration
