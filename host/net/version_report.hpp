// Names the client whose request was refused for its API or version. Such a client sees only a
// closed connection, and some retry forever without a word. One for each connection; not
// thread-safe.
#pragma once

#include "net/server.hpp"

#include <client/framing.hpp>
#include <muster/protocol/request_header.hpp>

namespace muster::host {

class VersionReport {
 public:
  VersionReport(NetObserver& observer, const ConnectionIdentity& who)
      : observer_(observer), who_(who) {}

  // `api` is null if the key is unknown. A frame that has no request header is not reported.
  void refused(Bytes frame, const ApiEntry* api) const {
    // Every version of the header begins as the one that is not flexible.
    const auto split = protocol::split_request(frame, INT16_MAX);
    if (!split) return;
    const protocol::RequestHeader& header = split->header;
    report(describe(header), api == nullptr
                                 ? "this host does not serve that API"
                                 : "this host serves versions " + std::to_string(api->oldest()) +
                                       " to " + std::to_string(api->claim.max));
  }

  // Only the upstream knows whether it still has an old version, and it refuses by closing the
  // connection. The outcome of a connection's first such request tells.
  void started(const protocol::RequestHeader& header, const ApiEntry& api, std::uint64_t slot) {
    if (!api.dropped.contains(header.request_api_version) || std::exchange(has_old_, true)) return;
    awaited_ = std::make_unique<Awaited>(Awaited{slot, describe(header)});
  }
  void answered(std::uint64_t slot, AnswerKind kind) {
    if (!awaited_ || awaited_->slot != slot) return;
    if (kind == AnswerKind::close) {
      report(awaited_->request, "the upstream did not respond; Kafka 4 has dropped that version");
    }
    awaited_.reset();
  }

 private:
  struct Described {
    std::string client_id;
    std::string api;
  };
  struct Awaited {
    std::uint64_t slot;
    Described request;
  };

  static Described describe(const protocol::RequestHeader& header) {
    constexpr std::size_t client_id_bytes_max = 255;
    return {std::string(header.client_id.value_or("").substr(0, client_id_bytes_max)),
            client::api_name(header.request_api_key) + " version " +
                std::to_string(header.request_api_version)};
  }
  void report(const Described& request, std::string_view why) const {
    observer_.refused_version({who_.client_host, request.client_id, request.api, why});
  }

  NetObserver& observer_;
  const ConnectionIdentity& who_;
  std::unique_ptr<Awaited> awaited_;
  bool has_old_ = false;
};

}  // namespace muster::host
