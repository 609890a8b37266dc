#include <upstream/placeholder_release.hpp>

#include <algorithm>
#include <thread>
#include <utility>

#include <base/durable_file.hpp>
#include <muster/protocol/errors.hpp>
#include <muster/protocol/messages/delete_groups_request.hpp>
#include <muster/protocol/messages/delete_groups_response.hpp>
#include <muster/protocol/messages/describe_cluster_request.hpp>
#include <muster/protocol/messages/describe_cluster_response.hpp>
#include <muster/protocol/messages/describe_groups_request.hpp>
#include <muster/protocol/messages/describe_groups_response.hpp>
#include <muster/protocol/messages/leave_group_request.hpp>
#include <muster/protocol/messages/leave_group_response.hpp>
#include <muster/protocol/messages/offset_fetch_request.hpp>
#include <muster/protocol/messages/offset_fetch_response.hpp>
#include <upstream/access.hpp>
#include <upstream/placeholder_names.hpp>
#include <upstream/placeholder_search.hpp>

namespace muster::upstream {
namespace {

using protocol::Error;
using std::chrono::seconds;

// It outlasts the election of a coordinator, and the session of a host that was killed.
constexpr seconds release_patience{12};

// Repeats `attempt` until it returns true or the time is up.
void repeat_for(seconds time, const std::function<bool()>& attempt) {
  const auto deadline = std::chrono::steady_clock::now() + time;
  while (!attempt() && std::chrono::steady_clock::now() < deadline) {
    std::this_thread::sleep_for(std::chrono::milliseconds(500));
  }
}

// The error of a response's only entry.
std::int16_t sole_error(const auto& entries) {
  return entries.size() == 1 ? entries.front().error_code : code(Error::unknown_server_error);
}

client::ClusterConfig release_cluster(const ReleaseOrder& order) {
  const Access access = Access::read(sdk::Options{order.gateway_options}, gateway_client_id);
  client::ClusterConfig config;
  config.bootstrap = access.bootstrap;
  config.real_addresses = access.fronted;
  config.credentials = order.login ? client::Credentials{*order.login} : access.read_credentials();
  if (order.login && client::uses_tls(order.login->protocol)) {
    auto tls = client::TlsContext::load(client::TlsRole::client, order.login->tls);
    if (!tls) throw sdk::Failure(MUSTER_INVALID_ARGUMENT, tls.error().what);
    config.credentials.tls = std::move(*tls);
  }
  // A gateway reveals itself only to this client id.
  config.credentials.settings.client_id = gateway_client_id;
  config.vet = [](const client::BrokerVersions& versions,
                  std::string_view peer) -> client::Result<void> {
    if (!versions.features.contains(gateway_feature)) return vet_broker(versions, peer);
    return client::fail(client::Cause::settings,
                        sdk::text(peer, " is a running Muster host; stop the hosts, and name the ",
                                  "Kafka brokers"));
  };
  return config;
}

class Release {
 public:
  explicit Release(const ReleaseOrder& order)
      : order_(order), options_(order.gateway_options), cluster_(release_cluster(order)) {}
  ~Release() { cluster_.stop(); }

  client::Result<ReleaseReport> run() {
    const auto topology = brokers_.refresh();
    if (!topology) return std::unexpected(topology.error());
    identify((*topology)->cluster_id);
    client::Result<PlaceholderSearch> search;
    repeat_for(release_patience, [&] {
      search = search_placeholders(brokers_, report_.deployment, [&](std::string_view group) {
        return order_.groups.empty() || order_.groups.contains(group);
      });
      return search && (search->gaps.empty() || has_all_named(*search));
    });
    if (!search) return std::unexpected(search.error());
    order_.groups.empty() ? choose_all(*search) : choose_named(*search);

    const Hosts hosts = look_for_hosts();
    for (const auto& [group, placeholder] : chosen_) {
      report_.groups[group] = {Result::would_release, placeholder.deployment, ""};
      if (order_.dry_run) continue;
      hosts == Hosts::running ? fail(group, "a host is running") : remove(group, placeholder);
    }
    verify(hosts);
    if (const auto failed = count(Result::failed); failed != 0 && hosts != Hosts::running) {
      report_.problems.push_back(
          sdk::text(failed, " of ", report_.groups.size(), " groups failed"));
    }
    return std::move(report_);
  }

 private:
  using Result = ReleaseReport::Result;
  enum class Hosts { down, unknown, running };  // from best to worst

  void identify(const std::string& cluster_id) {
    const auto served = base::read_stored_line(order_.gateway_folder / "cluster.id", "");
    has_own_data_ = served && *served == cluster_id;
    own_name_ = configured_deployment_name(options_);
    if (own_name_.empty() && has_own_data_) {
      own_name_ = generated_deployment_name(order_.gateway_folder.parent_path());
    }
    report_.deployment = order_.deployment.empty() ? own_name_ : order_.deployment;
  }

  [[nodiscard]] bool has_all_named(const PlaceholderSearch& search) const {
    return !order_.groups.empty() &&
           search.found.size() + search.without.size() == order_.groups.size();
  }

  void choose_named(const PlaceholderSearch& search) {
    for (const std::string& group : order_.groups) {
      if (const auto found = search.found.find(group); found != search.found.end()) {
        if (report_.deployment.empty() || found->second.deployment == report_.deployment) {
          chosen_.insert(*found);
          continue;
        }
        report_.groups[group].deployment = found->second.deployment;
        fail(group, "the placeholder is another deployment's; name that with --deployment");
      } else if (search.without.contains(group)) {
        report_.groups[group].result = Result::no_placeholder;
      } else if (search.denied.contains(group)) {
        fail(group, "this user lacks READ on the group");
      } else if (!search.gaps.empty()) {
        fail(group, "cannot search for the group: " + *search.gaps.begin());
      } else {
        fail(group, "the upstream has no such group, or this user lacks READ on it");
      }
    }
  }

  void choose_all(const PlaceholderSearch& search) {
    std::set<std::string> others;
    for (const auto& [group, placeholder] : search.found) {
      if (placeholder.deployment.empty()) continue;
      if (placeholder.deployment == report_.deployment) {
        chosen_.emplace(group, placeholder);
      } else {
        others.insert(placeholder.deployment);
      }
    }
    // The name may have changed, or have been generated again after the loss of the data directory.
    if (!others.empty() && chosen_.empty() && order_.deployment.empty()) {
      report_.problems.push_back("only other deployments have placeholders: " + some_names(others) +
                                 "; if one of them is this one's former name, add --deployment");
    } else if (!others.empty()) {
      report_.notes.push_back("these deployments keep their placeholders: " + some_names(others));
    }
    if (report_.deployment.empty()) {
      report_.problems.emplace_back(
          "the deployment's name is unknown; give the host's --config or --data-dir, or "
          "--deployment");
    }
    for (const std::string& gap : search.gaps) {
      report_.problems.push_back("placeholders may be left, because the search failed: " + gap);
    }
    // The service principal sees every group in which it can have a placeholder.
    if (!order_.login && report_.deployment == own_name_) return;
    if (!search.denied.empty()) {
      report_.problems.push_back("placeholders may be left, because this user lacks READ on " +
                                 some_names(search.denied));
    } else if (!may_list_all_groups()) {
      report_.problems.emplace_back(
          "placeholders may be left, because this user lacks DESCRIBE on the cluster and may not "
          "see all groups; name the groups, or use the host's --config");
    }
  }

  // Kafka names no operation at all to a principal without DESCRIBE on the cluster.
  [[nodiscard]] bool may_list_all_groups() const {
    const auto reply = client::ask<protocol::DescribeClusterResponse>(
        brokers_.node(client::any_node),
        protocol::DescribeClusterRequest{.include_cluster_authorized_operations = true}, 0,
        "a broker");
    return reply && reply->message.cluster_authorized_operations > 0;
  }

  Hosts look_for_hosts() {
    std::set<std::string> deployments;
    if (!report_.deployment.empty()) deployments.insert(report_.deployment);
    for (const auto& [group, placeholder] : chosen_) deployments.insert(placeholder.deployment);
    Hosts worst = Hosts::down;
    for (const std::string& deployment : deployments) worst = std::max(worst, hosts_of(deployment));
    return worst;
  }

  // A single host locks its data directory, and several hosts are the members of a group.
  Hosts hosts_of(const std::string& deployment) {
    if (deployment.empty()) return Hosts::unknown;
    const auto running = [&](const std::string& where) {
      report_.problems.push_back(
          sdk::text("a host of deployment '", deployment, "' is running ", where,
                    "; stop all of its hosts, or use `muster group move ID --to upstream`"));
      return Hosts::running;
    };
    const std::string cluster = deployment == own_name_ ? cluster_name(options_) : "";
    if (deployment == own_name_ && has_own_data_ && order_.data_is_in_use) {
      if (*order_.data_is_in_use) {
        return running("in " + order_.gateway_folder.parent_path().string());
      }
      if (cluster.empty()) return Hosts::down;
    }
    const std::string group = state_name(cluster.empty() ? deployment : cluster, "groups");
    std::set<std::string> addresses;
    Error error = Error::none;
    const auto read = [&](const protocol::DescribeGroupsResponse& response) {
      addresses.clear();
      for (const auto& described : response.groups) {
        for (const auto& member : described.members) addresses.emplace(member.client_host);
      }
      return sole_error(response.groups);
    };
    repeat_for(release_patience, [&] {
      error = ask<protocol::DescribeGroupsResponse>(
          group, protocol::DescribeGroupsRequest{.groups = {group}}, 5, read);
      return addresses.empty();
    });
    if (!addresses.empty()) return running("at " + some_names(addresses));
    const bool has_state_topic = routes_.topology()->find(group) != nullptr;
    return error == Error::none && has_state_topic ? Hosts::down : Hosts::unknown;
  }

  void remove(const std::string& group, const FoundPlaceholder& placeholder) {
    protocol::LeaveGroupRequest leave;
    leave.group_id = group;
    // With the member id, the request cannot remove a member that has joined since the search.
    leave.members.push_back({placeholder.member_id, placeholder_instance});
    const Error error = ask<protocol::LeaveGroupResponse>(group, leave, 4, [](const auto& left) {
      return left.error_code != 0 ? left.error_code : sole_error(left.members);
    });
    if (error == Error::group_authorization_failed) {
      return fail(group, "this user lacks READ on the group");
    }
    if (error != Error::none && error != Error::unknown_member_id) {
      return fail(group, sdk::text("cannot remove the placeholder: ", name(error)));
    }
    report_.groups[group].result = Result::released;
    if (!placeholder.has_topics) delete_leftover(group);
  }

  // The empty classic group would keep the members of a share group out.
  void delete_leftover(const std::string& group) {
    bool has_offsets = false;
    const protocol::OffsetFetchRequest fetch{.group_id = group, .topics = std::nullopt};
    Error error = ask<protocol::OffsetFetchResponse>(group, fetch, 7, [&](const auto& fetched) {
      has_offsets = !fetched.topics.empty();
      return fetched.error_code;
    });
    if (has_offsets) return;
    if (error == Error::none) {
      error = ask<protocol::DeleteGroupsResponse>(
          group, protocol::DeleteGroupsRequest{.groups_names = {group}}, 2,
          [](const auto& deleted) { return sole_error(deleted.results); });
    }
    if (error == Error::none) {
      report_.groups[group].detail = "deleted the empty group, which had no offsets";
    } else if (error != Error::non_empty_group && error != Error::group_id_not_found) {
      fail(group, sdk::text("removed the placeholder, but cannot delete the empty group, which ",
                            "keeps a share group out: ", name(error),
                            "; use kafka-consumer-groups.sh --delete"));
    }
  }

  // A running host brings a placeholder back after the next commit or heartbeat.
  void verify(Hosts hosts) {
    if (count(Result::released) == 0) return;
    const std::chrono::milliseconds session(
        sdk::Int64Option(options_, "upstream.offsets.session.timeout.ms")());
    const seconds enough =
        hosts == Hosts::down ? seconds(0) : std::chrono::ceil<seconds>(session / 5) + seconds(5);
    const seconds watch = order_.watch.value_or(enough);
    if (watch < enough) {
      report_.notes.emplace_back("a host may still run, and would bring the placeholders back");
    }
    if (watch > seconds(0)) {
      order_.announce_wait(sdk::text("removed the placeholders; watching for ", watch.count(),
                                     " s whether a host brings one back"));
    }
    client::Result<PlaceholderSearch> search;
    repeat_for(watch, [&] {
      search = search_placeholders(brokers_, report_.deployment, [&](std::string_view group) {
        const auto row = report_.groups.find(std::string(group));
        return row != report_.groups.end() && row->second.result == Result::released;
      });
      // Another deployment may have been waiting for the group.
      if (search && !report_.deployment.empty()) {
        std::erase_if(search->found,
                      [&](const auto& one) { return one.second.deployment != report_.deployment; });
      }
      return search && !search->found.empty();
    });
    for (const auto& [group, row] : report_.groups) {
      if (row.result != Result::released) continue;
      if (search && !search->found.empty()) {
        fail(group, "a running host brings the placeholders back; stop it, and release again");
      } else if (!search || !(search->gaps.empty() || search->without.contains(group))) {
        fail(group, "removed the placeholder, but cannot verify that: " +
                        (search ? *search->gaps.begin() : search.error().what));
      }
    }
  }

  // Calls the group's coordinator, and retries. `read` returns a response's error code.
  template <class Response, class Request, class Read>
  Error ask(const std::string& group, const Request& request, std::int16_t version,
            const Read& read) {
    Error error = Error::none;
    repeat_for(release_patience, [&] {
      const auto reply =
          client::ask<Response>(brokers_.coordinator(group), request, version, "a broker");
      error = reply ? static_cast<Error>(read(reply->message)) : Error::network_exception;
      if (retriable(error)) routes_.coordinator_moved(group);
      return !retriable(error);
    });
    return error;
  }

  void fail(const std::string& group, std::string why) {
    report_.groups[group].result = Result::failed;
    report_.groups[group].detail = std::move(why);
  }

  [[nodiscard]] std::ptrdiff_t count(Result result) const {
    return std::ranges::count_if(report_.groups,
                                 [&](const auto& row) { return row.second.result == result; });
  }

  const ReleaseOrder& order_;
  const sdk::Options options_;
  client::Cluster cluster_;
  client::Routes routes_{cluster_, {}};
  const Brokers brokers_{routes_, std::bind_front(&client::Cluster::call, &cluster_)};
  std::string own_name_;       // by the configuration and the data directory
  bool has_own_data_ = false;  // the data directory is that of a gateway to this cluster
  std::map<std::string, FoundPlaceholder> chosen_;
  ReleaseReport report_;
};

}  // namespace

client::Result<ReleaseReport> release_placeholders(const ReleaseOrder& order) {
  try {
    return Release(order).run();
  } catch (const sdk::Failure& failure) {
    return client::fail(client::Cause::settings, failure.what());
  }
}

}  // namespace muster::upstream
