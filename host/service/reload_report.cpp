#include "service/reload_report.hpp"

#include <muster/protocol/messages/reload_response.hpp>

#include <algorithm>
#include <iterator>

namespace muster::host {
namespace {

// Groups that fail or move come first, in case there is no room for all.
void add_reload_previews(const LiveCheck& check, protocol::ReloadResponse& response) {
  std::size_t room = std::size_t{16} << 20;
  for (const bool notable : {true, false}) {
    for (const GroupVerdict& group : check.groups) {
      const std::size_t size = group.id.size() + group.why.size() + group.preview.size();
      if (notable != (group.has_moves || group.kind == GroupVerdict::Kind::breaks) || size > room)
        continue;
      room -= size;
      response.previews.push_back({group.id, group.type, group.why, Bytes(group.preview)});
    }
  }
}

}  // namespace

void respond_to_reload(const ReplyTo& to, const ReloadReport& report, std::string_view host) {
  constexpr std::size_t longest_string = 32767;
  const auto fit = [&](std::string_view text) { return text.substr(0, longest_string); };
  protocol::ReloadResponse response;
  response.host = fit(host);
  response.error_code = code_of(report.error);
  response.error_message = fit(report.why);
  if (report.error == Error::none) {
    response.assignors = report.assignors;
    response.changes_assignors = report.changes_assignors;
    response.ticket = report.ticket;
    std::ranges::transform(report.changes, std::back_inserter(response.changes), fit);
    std::ranges::transform(report.need_restart, std::back_inserter(response.need_restart), fit);
    std::ranges::transform(report.warnings, std::back_inserter(response.warnings), fit);
    if (const auto count = report.reassigned_groups) {
      response.reassigned_groups = static_cast<std::int32_t>(*count);
    }
  }
  std::ranges::transform(report.check.coverage, std::back_inserter(response.coverage), fit);
  for (const GroupVerdict& group : report.check.groups) {
    ++response.live_groups;
    if (group.kind != GroupVerdict::Kind::untried) ++response.tried_groups;
    if (group.kind == GroupVerdict::Kind::breaks) ++response.failed_groups;
  }
  if (report.is_dry_run) add_reload_previews(report.check, response);
  protocol::Buffer body;
  protocol::encode(response, 0, body);
  to.body(body);
}

}  // namespace muster::host
