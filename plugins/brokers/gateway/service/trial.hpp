// What `muster check` is asked to try besides the settings. The command passes it in internal
// options.
#pragma once

#include <algorithm>
#include <array>
#include <map>

#include <client/sasl.hpp>
#include <client/settings.hpp>
#include <muster/sdk/options.hpp>

#include "probes/plan.hpp"

namespace muster::gateway {

constexpr muster_option trial_option(sdk::DeclaredOption option, const char* doc) {
  return option.internal().doc(doc).since("0.1.0");
}

inline constexpr muster_option trial_options[] = {
    trial_option(sdk::string_option("upstream.check.group"), "Set by `muster check --group`."),
    trial_option(sdk::list_option("upstream.check.topics"), "Set by `muster check --topic`."),
    trial_option(sdk::string_option("upstream.check.transactional.id"),
                 "Set by `muster check --transactional-id`."),
    trial_option(sdk::string_option("upstream.check.client.outcome")
                     .by_default("untried")
                     .one_of("untried,allowed,denied"),
                 "Set by `muster check`: what the client of `--command-config` is expected to be."),
    trial_option(sdk::string_option("upstream.check.client.id"), "That client's id, in Base64."),
    trial_option(sdk::string_option("upstream.check.client.mechanism"), "Its SASL mechanism."),
    trial_option(sdk::string_option("upstream.check.client.username"), "Its user, in Base64."),
    trial_option(sdk::string_option("upstream.check.client.secret"),
                 "Its password or OAUTHBEARER message, in Base64."),
    trial_option(sdk::string_option("upstream.check.client.certificate"),
                 "Its certificate as the listener gets it, in Base64."),
    trial_option(sdk::list_option("upstream.check.listener.certificates"),
                 "Set by `muster check`: NAME:BASE64 for each listener with a certificate."),
};

template <std::size_t Size>
constexpr auto with_trial_options(const std::array<muster_option, Size>& others) {
  std::array<muster_option, Size + std::size(trial_options)> all{};
  std::ranges::copy(trial_options, std::ranges::copy(others, all.begin()).out);
  return all;
}

struct Trial {
  struct Client {
    client::ClientSettings settings;  // without the security protocol and TLS
    std::string certificate;          // DER, or empty
    bool has_no_rights = false;
  };

  // Throws sdk::Failure.
  [[nodiscard]] static Trial read(const sdk::Options& options);

  // The rights that the named group, topics and transactional id take, of a client and of the
  // service principal alike.
  std::vector<probes::Question> needs;
  std::optional<Client> client;
  std::map<std::string, std::string> certificates;  // DER, by the name of the listener
};

}  // namespace muster::gateway
