#include "observe/plugin_histograms.hpp"

#include <prometheus/metric_family.h>

#include <algorithm>
#include <charconv>
#include <cmath>
#include <map>
#include <optional>

namespace muster::host {
namespace {

using prometheus::ClientMetric;
using prometheus::MetricFamily;

// Returns nothing unless the serializer would write the bound as `text` again.
std::optional<double> bucket_bound(std::string_view text) {
  if (text == "+Inf") return HUGE_VAL;
  double bound = 0;
  std::from_chars(text.begin(), text.end(), bound);
  char again[32];
  char* const end =
      std::to_chars(again, std::end(again), bound, std::chars_format::general, 16).ptr;
  if (!std::isfinite(bound) || text != std::string_view(again, end)) return std::nullopt;
  return bound;
}

std::optional<std::vector<ClientMetric>> joined_series(const MetricFamily& buckets,
                                                       const MetricFamily& sums,
                                                       const MetricFamily& counts) {
  using Label = ClientMetric::Label;
  std::map<std::vector<Label>, ClientMetric::Histogram> by_labels;
  for (const ClientMetric& bucket : buckets.metric) {
    std::vector<Label> labels = bucket.label;
    const auto le = std::ranges::find(labels, "le", &Label::name);
    const auto bound = le == labels.end() ? std::nullopt : bucket_bound(le->value);
    if (!bound || !(bucket.counter.value >= 0 && bucket.counter.value < 0x1p64)) return {};
    labels.erase(le);
    by_labels[labels].bucket.push_back({static_cast<std::uint64_t>(bucket.counter.value), *bound});
  }
  if (sums.metric.size() != by_labels.size() || counts.metric.size() != by_labels.size()) return {};

  std::vector<ClientMetric> all;
  for (auto& [labels, histogram] : by_labels) {
    const ClientMetric& sum = sums.metric[all.size()];
    std::ranges::sort(histogram.bucket, {}, &ClientMetric::Bucket::upper_bound);
    if (sum.label != labels || counts.metric[all.size()].label != labels ||
        !std::isinf(histogram.bucket.back().upper_bound)) {
      return {};
    }
    histogram.sample_sum = sum.counter.value;
    histogram.sample_count = histogram.bucket.back().cumulative_count;
    ClientMetric& series = all.emplace_back();
    series.label = labels;
    series.histogram = std::move(histogram);
  }
  return all;
}

}  // namespace

void join_plugin_histograms(std::vector<MetricFamily>& families) {
  constexpr std::string_view suffix = "_bucket";
  const auto find = [&](const std::string& name) -> MetricFamily* {
    const auto found = std::ranges::find(families, name, &MetricFamily::name);
    return found == families.end() ? nullptr : &*found;
  };
  for (MetricFamily& buckets : families) {
    if (!buckets.name.ends_with(suffix) || buckets.type != prometheus::MetricType::Counter)
      continue;
    const std::string name = buckets.name.substr(0, buckets.name.size() - suffix.size());
    MetricFamily* const sums = find(name + "_sum");
    MetricFamily* const counts = find(name + "_count");
    if (sums == nullptr || counts == nullptr || find(name) != nullptr) continue;
    auto series = joined_series(buckets, *sums, *counts);
    if (!series) continue;
    buckets = {name, buckets.help, prometheus::MetricType::Histogram, std::move(*series)};
    sums->metric.clear();
    counts->metric.clear();
  }
  std::erase_if(families, [](const MetricFamily& family) { return family.metric.empty(); });
}

}  // namespace muster::host
