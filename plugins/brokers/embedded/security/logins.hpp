// The server's side of SASL PLAIN and SCRAM. A login starts with `begin`, takes one `step` for
// PLAIN or two for SCRAM, and is forgotten after its last step or a failure.
//
// Keys for the users file are derived when it is read, so a step costs only a few HMACs. An unknown
// user gets the same steps and work as a known one with a wrong password. Any thread.
#pragma once

#include <cstdint>
#include <map>
#include <mutex>
#include <string>
#include <unordered_map>
#include <vector>

#include "security/access_control.hpp"

namespace muster::embedded {

class Logins {
 public:
  static constexpr std::size_t message_bytes_max = 16384;

  // Throws sdk::Failure if the users file or the enabled mechanisms are invalid.
  Logins(const sdk::Host& host, const Settings& settings, const AccessControl& access);
  // For `muster check`: throws what the constructor would, and reports likely mistakes.
  static void check(const sdk::Host& host, const Settings& settings, const sdk::Findings& out);

  // Reads the users file again. If that throws, the previous users remain. One call at a time.
  // It logs each user that was added, removed or has a new password.
  void reload();

  const std::vector<client::Mechanism>& mechanisms() const { return mechanisms_; }
  // Returns false if the mechanism is not enabled.
  bool begin(std::uint64_t connection, std::string_view mechanism);

  struct Step {
    Error error = Error::none;
    std::string message{};  // for the client: the error's text, or else the SASL bytes
    std::string user{};     // who has logged in, if the login is complete
    std::string cause{};    // for the log, which may say more than the client is told
  };
  Step step(std::uint64_t connection, std::string_view message);
  void gone(std::uint64_t connection);

 private:
  struct FileUser {
    std::string password_digest;
    std::map<client::Mechanism, client::ScramKeys> keys;
  };
  using FileUsers = std::map<std::string, FileUser>;
  struct Exchange {
    client::Mechanism mechanism{};
    client::ScramClientFirst first{};
    client::ScramServerFirst challenge{};  // its nonce is empty until the first step
  };
  struct Found {
    Credential credential;
    bool known = false;
  };

  Step plain(std::string_view message) const;
  Step scram_first(Exchange& exchange, std::string_view message) const;
  Step scram_final(const Exchange& exchange, std::string_view message) const;
  Found find(const std::string& user, client::Mechanism mechanism) const;
  void read_users_file();
  std::string digest(std::string_view purpose, std::string_view text) const;
  std::string salt_for(const std::string& user, client::Mechanism mechanism) const;

  const sdk::Host host_;
  const AccessControl& access_;
  const std::string users_path_;
  const std::vector<client::Mechanism> mechanisms_;
  Published<FileUsers> users_;
  std::mutex mutex_;                                       // guards exchanges_
  std::unordered_map<std::uint64_t, Exchange> exchanges_;  // by connection
};

}  // namespace muster::embedded
