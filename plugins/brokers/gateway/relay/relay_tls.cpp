#include "relay/relay_tls.hpp"

#include <re2/re2.h>

#include <client/connection.hpp>

namespace muster::gateway {
namespace {

template <class... Pieces>
[[noreturn]] void refuse_relay_tls(const Pieces&... pieces) {
  throw sdk::Failure(MUSTER_INVALID_ARGUMENT, sdk::text(pieces...));
}

void check_relay_certificate(const RelayTlsSettings& settings, client::SecurityProtocol protocol) {
  if (settings.relay_certificate.empty()) {
    refuse_relay_tls(relay_key_option.name, " needs ", relay_certificate_option.name);
  }
  if (protocol == client::SecurityProtocol::sasl_ssl) return;
  refuse_relay_tls(relay_certificate_option.name,
                   " needs upstream.security.protocol SASL_SSL; without SASL the upstream would "
                   "take every client for the relay. To keep clients' identities, set ",
                   issuer_certificate_option.name, " instead");
}

std::shared_ptr<const re2::RE2> permitted_subjects(const std::string& pattern) {
  if (pattern.empty()) {
    refuse_relay_tls("the issuing CA can make a client any user; set ", issuer_subjects_option.name,
                     " to a regular expression for the permitted subjects, such as "
                     "'CN=[a-z-]+,OU=apps,O=Example'");
  }
  auto compiled = std::make_shared<const re2::RE2>(pattern, re2::RE2::Quiet);
  if (compiled->ok()) return compiled;
  refuse_relay_tls(issuer_subjects_option.name, " is no regular expression: ", compiled->error());
}

client::Result<void> handshake_with(const client::Address& broker, const client::TlsContext& tls) {
  client::ClientSettings settings{.protocol = client::SecurityProtocol::ssl};
  settings.client_id = upstream::gateway_client_id;
  const auto opened = client::Connection::open(broker, settings, std::chrono::seconds(5), &tls);
  if (!opened) return std::unexpected(opened.error());
  return {};
}

}  // namespace

RelayTlsSettings RelayTlsSettings::read(const sdk::Options& options,
                                        const client::ClientSettings& service) {
  const auto text_of = [&](const muster_option& option) {
    return std::string(sdk::StringOption(options, option.name)());
  };
  RelayTlsSettings settings{text_of(relay_certificate_option), text_of(relay_key_option),
                            text_of(issuer_certificate_option), text_of(issuer_key_option),
                            nullptr};
  const std::string pattern = text_of(issuer_subjects_option);
  const bool has_relay = !(settings.relay_certificate + settings.relay_key).empty();
  if (has_relay) check_relay_certificate(settings, service.protocol);
  if ((settings.issuer_certificate + settings.issuer_key + pattern).empty()) return settings;
  if (has_relay) {
    refuse_relay_tls("a client's connection presents one certificate; remove either ",
                     relay_certificate_option.name, " or the upstream.ssl.issuer options");
  }
  if (settings.issuer_certificate.empty()) {
    refuse_relay_tls("an upstream.ssl.issuer option is set without ",
                     issuer_certificate_option.name);
  }
  if (service.tls.certificate.empty()) {
    refuse_relay_tls(issuer_certificate_option.name,
                     " needs a certificate for the service principal; set "
                     "upstream.ssl.certificate.location and upstream.security.protocol SSL");
  }
  settings.subjects = permitted_subjects(pattern);
  return settings;
}

RelayTls::RelayTls(RelayTlsSettings settings, const client::Credentials& service)
    : settings_(std::move(settings)),
      service_(service.tls.value()),
      service_certificate_(client::own_certificate(service_)),
      shared_(service_) {
  if (!needs_trial()) return;
  shared_ = upstream::load_tls(
      {service.settings.tls.ca, settings_.relay_certificate, settings_.relay_key});
  const auto relay = client::certificate_subject(client::own_certificate(shared_));
  if (relay && relay == client::certificate_subject(service_certificate_)) {
    refuse_relay_tls(relay_certificate_option.name, " has the service principal's subject '",
                     *relay,
                     "', so the upstream could give clients its rights; use a certificate with "
                     "another subject, which has no rights");
  }
  if (!settings_.subjects) return;
  auto issuer = client::CertificateIssuer::load(settings_.issuer_certificate, settings_.issuer_key);
  if (!issuer) refuse_relay_tls("upstream.ssl.issuer: ", issuer.error().what);
  issuer_ = std::move(*issuer);
}

client::Result<client::TlsContext> RelayTls::for_client(std::string_view certificate) const {
  if (certificate.empty() && !settings_.relay_certificate.empty()) {
    return client::fail(client::Cause::certificate,
                        "it has no certificate, which the relay certificate would make up for");
  }
  if (certificate.empty() || !issuer_) return shared_;
  const auto subject = client::certificate_subject(certificate);
  if (subject && re2::RE2::FullMatch(*subject, *settings_.subjects)) {
    return issuer_->issue(shared_, certificate);
  }
  return client::fail(client::Cause::certificate,
                      sdk::text("its subject '", subject.value_or(""), "' does not match ",
                                issuer_subjects_option.name));
}

client::Result<client::TlsContext> RelayTls::for_trial() const {
  if (!issuer_) return shared_;
  return issuer_->issue(shared_, service_certificate_);
}

bool RelayTls::needs_trial() const {
  return !service_certificate_.empty() || !settings_.relay_certificate.empty();
}

client::Result<void> RelayTls::try_at(const client::Address& broker) const {
  if (!needs_trial()) return {};
  const auto tls = for_trial();
  if (!tls) return client::fail(client::Cause::settings, tls.error().what);
  if (handshake_with(broker, *tls)) return {};
  // A broker may close the connection without a reason, so only the comparison shows the cause.
  if (auto own = handshake_with(broker, service_); !own) {
    return client::fail(client::Cause::unreachable, std::move(own.error().what));
  }
  const auto again = handshake_with(broker, *tls);
  if (again) return {};
  std::string remedy = sdk::text(
      "relayed clients cannot present a certificate, but the upstream's listener requires one; "
      "set ",
      relay_certificate_option.name, " if they log in with SASL, or else ",
      issuer_certificate_option.name);
  if (issuer_) {
    remedy = sdk::text("the upstream refuses the certificates of the issuing CA; add '",
                       settings_.issuer_certificate, "' to its listener's truststore");
  } else if (!settings_.relay_certificate.empty()) {
    remedy = sdk::text("the upstream refuses the relay certificate '", settings_.relay_certificate,
                       "'; use a valid one from a CA that its listener trusts");
  }
  return client::fail(client::Cause::settings, remedy + " (" + again.error().what + ")");
}

}  // namespace muster::gateway
