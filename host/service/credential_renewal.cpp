#include "service/credential_renewal.hpp"

#include "observe/log_tap.hpp"
#include "service/read_token.hpp"

namespace muster::host {
namespace {

std::vector<std::filesystem::path> credential_files(const HostConfig& config,
                                                    const Options& options) {
  std::vector<std::filesystem::path> files{config.admin_token_file, read_token_in(config.data_dir)};
  const auto add = [&](const TlsConfig& tls) {
    files.insert(files.end(), {tls.certificate, tls.key, tls.client_ca});
  };
  for (const ListenerConfig& listener : config.listeners) add(listener.tls);
  add(config.admin_tls);
  add(config.peer.tls);
  std::vector<const char*> names(upstream_file_options.begin(), upstream_file_options.end());
  names.push_back("sasl.users.file");
  for (const char* name : names) {
    if (options.find(name) != nullptr) files.emplace_back(options.string(name));
  }
  std::erase(files, std::filesystem::path());
  return files;
}

std::expected<void, std::string> reload_broker(const Broker& broker) {
  if (!offers(broker.table, &muster_broker_v1::reload)) return {};
  ErrorText error;
  if (broker.table->reload(broker.self, error.sink()) == MUSTER_OK) return {};
  return std::unexpected("plugin '" + broker.name + "': " + error.text());
}

}  // namespace

CredentialRenewal::CredentialRenewal(Parts parts)
    : parts_(parts),
      renewal_failed_(
          parts.metrics.gauge({"muster_credentials_stale",
                               "1 while changed certificate or secret files cannot be used"})),
      files_(credential_files(parts.config, parts.options)) {}

std::expected<std::vector<std::string>, std::string> CredentialRenewal::apply(
    std::vector<std::string>& warnings) {
  auto credentials = parts_.listeners.read_credentials();
  if (!credentials) return std::unexpected(credentials.error());
  std::vector<std::string> changes = parts_.listeners.changes_in(*credentials);
  {
    const LogTap tap(changes, warnings);
    if (auto good = reload_broker(parts_.instances.broker()); !good)
      return std::unexpected(good.error());
    if (auto good = parts_.deployment.reload_store(); !good) return std::unexpected(good.error());
    parts_.listeners.use_credentials(std::move(*credentials));
  }
  show_expiries();
  renewal_failed_.set(0);
  return changes;
}

// Only the plugins' table can drop the series of a certificate that was replaced.
void CredentialRenewal::show_expiries() {
  constexpr std::string_view name = "muster_tls_certificate_expiry_seconds";
  constexpr std::string_view help = "Unix time at which a certificate expires";
  const muster_metrics_v1& metrics = *parts_.metrics.service();
  const auto credentials = parts_.listeners.credentials();
  std::map<std::string, std::int64_t> wanted;
  for (const CertificateExpiry& one : credentials->expiries) {
    const std::string labels =
        metric_label("file", one.file) + ',' + metric_label("subject", one.subject) + ',' +
        metric_label("serial", one.serial) + (one.is_trusted ? ",use=trusted" : ",use=presented");
    wanted[labels] = std::max(wanted[labels], one.expiry_s);
  }
  std::erase_if(expiry_series_, [&](const auto& series) {
    if (wanted.contains(series.first)) return false;
    metrics.drop(metrics.self, series.second.handle);
    return true;
  });
  for (const auto& [labels, expiry_s] : wanted) {
    ExpirySeries& series = expiry_series_[labels];
    if (series.handle < 0) {
      series.handle =
          metrics.gauge(metrics.self, to_abi(name), to_abi(help), to_abi(std::string_view(labels)));
    }
    metrics.add(metrics.self, series.handle,
                static_cast<double>(expiry_s - std::exchange(series.expiry_s, expiry_s)));
  }
}

void CredentialRenewal::poll() {
  if (!files_.poll()) return;
  std::vector<std::string> logged_warnings;
  std::expected<std::vector<std::string>, std::string> changes;
  try {
    changes = apply(logged_warnings);
  } catch (const std::exception& error) {
    changes = std::unexpected(error.what());
  }
  if (!changes) {
    renewal_failed_.set(1);
    return parts_.log.error(
        "host", "cannot use the changed certificates or secrets; the previous ones stay in use",
        {{"why", changes.error()}});
  }
  files_.applied();
  for (const std::string& change : *changes) parts_.log.info("host", "renewal: " + change);
}

}  // namespace muster::host
