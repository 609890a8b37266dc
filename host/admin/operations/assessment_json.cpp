#include "admin/operations/assessment_json.hpp"

#include "admin/operations/group_json.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <cmath>
#include <tuple>
#include <utility>

namespace muster::host {
namespace {

nlohmann::ordered_json rate_or_null(std::optional<double> rate) {
  return rate ? nlohmann::ordered_json(std::round(*rate * 1000) / 1000) : nullptr;
}

template <class Number>
std::optional<Number> figure_in(const nlohmann::json& object, const char* name) {
  const nlohmann::json& value = object.at(name);
  return value.is_null() ? std::nullopt : std::optional(value.get<Number>());
}

std::optional<std::int64_t> milliseconds_in(const nlohmann::json& object, const char* name) {
  return figure_in<double>(object, name).transform([](double seconds) -> std::int64_t {
    return std::llround(seconds * 1000);
  });
}

}  // namespace

nlohmann::ordered_json assessment_json(const Assessment& assessment, std::size_t most_members) {
  std::vector members = assessment.members;
  if (members.size() > most_members) {
    std::ranges::sort(members, std::greater{}, [](const MemberFigures& one) {
      return std::tuple(one.trend != MemberFigures::Trend::keeps_up, one.wait_ms);
    });
    members.resize(most_members);
  }
  std::ranges::sort(members, {}, &MemberFigures::name);
  auto listed = nlohmann::ordered_json::array();
  for (const MemberFigures& one : members) {
    listed.push_back({{"id", one.id},
                      {"name", one.name},
                      {"partitions", one.partitions},
                      {"rate_in", rate_or_null(one.rate_in)},
                      {"rate_done", rate_or_null(one.rate_done)},
                      {"wait_s", seconds_or_null(one.wait_ms)},
                      {"is_wait_estimated", one.is_wait_estimated},
                      {"speed", rate_or_null(one.speed)}});
  }
  return {{"verdict", name_of(assessment.verdict)},
          {"evidence", assessment.evidence},
          {"wait_s", seconds_or_null(assessment.wait_ms)},
          {"is_wait_estimated", assessment.is_wait_estimated},
          {"catch_up_s", seconds_or_null(assessment.catch_up_ms)},
          {"members_needed", json_or_null(assessment.members_needed)},
          {"autoscaling", json_or_null(assessment.autoscaling)},
          {"members", std::move(listed)}};
}

std::optional<Assessment> assessment_in(std::string_view json) {
  if (json.empty()) return std::nullopt;
  try {
    const auto told = nlohmann::json::parse(json);
    Assessment found;
    for (std::uint8_t number = 0; number <= std::to_underlying(Verdict::keeps_up); ++number) {
      if (told.at("verdict") == name_of(Verdict{number})) found.verdict = Verdict{number};
    }
    found.evidence = told.at("evidence");
    found.wait_ms = milliseconds_in(told, "wait_s");
    found.is_wait_estimated = told.at("is_wait_estimated");
    found.catch_up_ms = milliseconds_in(told, "catch_up_s");
    found.members_needed = figure_in<std::int64_t>(told, "members_needed");
    found.autoscaling = figure_in<std::string>(told, "autoscaling").value_or("");
    for (const nlohmann::json& one : told.at("members")) {
      MemberFigures& member = found.members.emplace_back();
      member.id = one.at("id");
      member.name = one.at("name");
      member.partitions = one.at("partitions");
      member.rate_in = figure_in<double>(one, "rate_in");
      member.rate_done = figure_in<double>(one, "rate_done");
      member.wait_ms = milliseconds_in(one, "wait_s");
      member.is_wait_estimated = one.at("is_wait_estimated");
      member.speed = figure_in<double>(one, "speed");
    }
    return found;
  } catch (const nlohmann::json::exception&) {
    return std::nullopt;
  }
}

}  // namespace muster::host
