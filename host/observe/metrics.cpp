// Metrics: who has which name, the border's table, the text form by prometheus-cpp.
#include "observe/metrics.hpp"

#include <base/export_name.hpp>
#include <base/muting.hpp>

#include "observe/plugin_histograms.hpp"
#include "observe/valid_text.hpp"

#include <prometheus/metric_family.h>
#include <prometheus/text_serializer.h>

#include <algorithm>
#include <cassert>
#include <cctype>
#include <map>
#include <mutex>
#include <optional>

namespace muster::host {
namespace {

using Labels = std::vector<prometheus::ClientMetric::Label>;
using prometheus::MetricType;

// What plugins call their metrics must not break what reads all of them.
std::string legal_name(std::string_view name, bool is_label) {
  std::string out;
  for (const char c : name) {
    const bool good =
        std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '_' || (c == ':' && !is_label);
    out += good ? c : '_';
  }
  if (out.empty() || std::isdigit(static_cast<unsigned char>(out[0])) != 0) out.insert(0, "_");
  return out;
}

// prometheus-cpp escapes label values, but not help texts.
std::string legal_help(std::string_view help) {
  std::string out;
  for (const char c : printable_lines(help)) {
    if (c == '\\' || c == '\n') out += '\\';
    out += c == '\n' ? 'n' : c;
  }
  return out;
}

// Prometheus rejects a scrape with a repeated label or a label called __name__.
std::string unused_label(std::string name, const Labels& labels) {
  while (name == "__name__" || std::ranges::count(labels, name, &Labels::value_type::name) != 0) {
    name += '_';
  }
  return name;
}

// In a value a backslash makes what follows it part of the value.
Labels parse_labels(std::string_view text) {
  Labels labels;
  std::string name;
  std::string value;
  bool has_value = false;
  const auto end_label = [&] {
    // To Prometheus, an empty label and an absent one are the same series.
    if (!value.empty()) {
      labels.push_back({unused_label(legal_name(name, true), labels), distinct_text(value)});
    }
    name.clear();
    value.clear();
    has_value = false;
  };
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (text[i] == ',') {
      end_label();
    } else if (!has_value && text[i] == '=') {
      has_value = true;
    } else if (!has_value) {
      name += text[i];
    } else {
      if (text[i] == '\\' && i + 1 < text.size()) ++i;
      value += text[i];
    }
  }
  end_label();
  std::sort(labels.begin(), labels.end());
  return labels;
}

struct Family;

struct Series {
  Family* family = nullptr;  // NULL: it is not exported
  Labels labels;
  std::unique_ptr<Counter> counter;
  std::unique_ptr<Gauge> gauge;
  std::unique_ptr<Histogram> histogram;
  std::int32_t handle = -1;
  std::uint32_t uses = 0;   // how often it was asked for and not dropped
  std::string_view plugin;  // an assignor's plugin, if nobody else has asked for it
};

struct Family {
  std::string_view name;
  std::string help;
  MetricType type = MetricType::Untyped;
  std::map<Labels, Series> series;
};

// Whether a histogram already writes samples with this name.
bool is_histogram_sample(const std::string& name, const std::map<std::string, Family>& families) {
  if (!name.ends_with("_bucket") && !name.ends_with("_count") && !name.ends_with("_sum"))
    return false;
  const auto found = families.find(name.substr(0, name.rfind('_')));
  return found != families.end() && found->second.type == MetricType::Histogram;
}

prometheus::ClientMetric histogram_metric(const Histogram& histogram) {
  prometheus::ClientMetric metric;
  const Histogram::Reading reading = histogram.read();
  std::uint64_t total = 0;
  for (std::size_t i = 0; i < reading.upper_bounds.size(); ++i) {
    total += reading.counts[i];
    metric.histogram.bucket.push_back({total, reading.upper_bounds[i]});
  }
  metric.histogram.sample_count = total + reading.counts.back();
  metric.histogram.sample_sum = reading.sum;
  return metric;
}

prometheus::ClientMetric metric_of(const Series& series) {
  prometheus::ClientMetric metric;
  if (series.counter) metric.counter.value = static_cast<double>(series.counter->value());
  if (series.gauge) metric.gauge.value = metric.counter.value = series.gauge->value();
  if (series.histogram) metric = histogram_metric(*series.histogram);
  metric.label = series.labels;
  return metric;
}

// Which series a handle means. Read without a lock; a series never moves. What is dropped gives its
// place to the next one.
class Handles {
 public:
  Handles() = default;
  Handles(const Handles&) = delete;
  Handles& operator=(const Handles&) = delete;
  ~Handles() {
    for (auto& chunk : chunks_) delete chunk.load(std::memory_order_relaxed);
  }

  // -1: there are too many.
  std::int32_t give(Series& series) {
    std::int32_t handle = next_;
    if (!free_.empty()) {
      handle = free_.back();
      free_.pop_back();
    } else if (static_cast<std::size_t>(next_) == chunk_size * most_chunks) {
      return -1;
    } else {
      auto& chunk = chunks_[static_cast<std::size_t>(next_++) / chunk_size];
      if (chunk.load(std::memory_order_relaxed) == nullptr) {
        chunk.store(new Chunk{}, std::memory_order_release);
      }
    }
    place(handle)->store(&series, std::memory_order_release);
    return handle;
  }
  void take_back(std::int32_t handle) {
    place(handle)->store(nullptr, std::memory_order_release);
    free_.push_back(handle);
  }
  // NULL: nothing.
  [[nodiscard]] Series* find(std::int32_t handle) const noexcept {
    const auto* at = place(handle);
    return at == nullptr ? nullptr : at->load(std::memory_order_acquire);
  }

 private:
  static constexpr std::size_t chunk_size = 4096;
  static constexpr std::size_t most_chunks = 1024;
  using Chunk = std::array<std::atomic<Series*>, chunk_size>;

  [[nodiscard]] std::atomic<Series*>* place(std::int32_t handle) const noexcept {
    const auto at = static_cast<std::size_t>(handle);
    if (handle < 0 || at >= chunk_size * most_chunks) return nullptr;
    Chunk* chunk = chunks_[at / chunk_size].load(std::memory_order_acquire);
    return chunk == nullptr ? nullptr : &(*chunk)[at % chunk_size];
  }

  std::array<std::atomic<Chunk*>, most_chunks> chunks_{};
  std::vector<std::int32_t> free_;
  std::int32_t next_ = 0;
};

}  // namespace

std::string metric_label(std::string_view name, std::string_view value) {
  std::string label = std::string(name) + '=';
  for (const char c : value) {
    if (c == ',' || c == '\\') label += '\\';
    label += c;
  }
  return label;
}

std::size_t metric_stripe() noexcept {
  static std::atomic<std::size_t> next{0};
  thread_local const std::size_t mine = next.fetch_add(1, std::memory_order_relaxed);
  return mine % metric_stripes;
}

std::uint64_t Counter::value() const noexcept {
  std::uint64_t total = 0;
  for (const Stripe& stripe : stripes_) total += stripe.value.load(std::memory_order_relaxed);
  return total;
}

Histogram::Histogram(std::span<const double> upper_bounds)
    : upper_bounds_(upper_bounds.begin(), upper_bounds.end()) {
  assert(upper_bounds.size() <= max_bounds);
}

void Histogram::observe(double value) noexcept {
  std::size_t bucket = 0;
  while (bucket < upper_bounds_.size() && value > upper_bounds_[bucket]) ++bucket;
  Stripe& stripe = stripes_[metric_stripe()];
  stripe.counts[bucket].fetch_add(1, std::memory_order_relaxed);
  stripe.sum.fetch_add(value, std::memory_order_relaxed);
}

void Histogram::set(std::span<const std::uint64_t> counts, double sum) noexcept {
  assert(counts.size() == upper_bounds_.size() + 1);
  Stripe& stripe = stripes_.front();
  for (std::size_t i = 0; i < counts.size(); ++i) {
    stripe.counts[i].store(counts[i], std::memory_order_relaxed);
  }
  stripe.sum.store(sum, std::memory_order_relaxed);
}

Histogram::Reading Histogram::read() const {
  Reading reading{upper_bounds_, std::vector<std::uint64_t>(upper_bounds_.size() + 1), 0};
  for (const Stripe& stripe : stripes_) {
    reading.sum += stripe.sum.load(std::memory_order_relaxed);
    for (std::size_t i = 0; i < reading.counts.size(); ++i) {
      reading.counts[i] += stripe.counts[i].load(std::memory_order_relaxed);
    }
  }
  return reading;
}

struct Metrics::Impl {
  struct Service {
    Impl* impl = nullptr;
    std::string_view plugin;  // empty unless it is an assignor's
    muster_metrics_v1 table{};
  };

  mutable std::mutex mutex;
  std::map<std::string, Family> families;
  std::map<MetricType, Series> not_exported;
  std::map<std::string, Service> services;  // by plugin
  Loaded loaded;
  Handles handles;

  Series& find(const MetricName& name, MetricType type, std::string_view plugin = {}) {
    const auto [found, is_new] = families.try_emplace(legal_name(name.name, false));
    Family& family = found->second;
    if (is_new) family = {found->first, legal_help(name.help), type, {}};
    if (family.type != type) return not_exported[type];
    Labels labels = parse_labels(name.labels);
    Series& series = family.series[labels];
    series.plugin = series.family == nullptr || series.plugin == plugin ? plugin : "";
    series.labels = std::move(labels);
    series.family = &family;
    ++series.uses;
    return series;
  }

  std::int32_t handle_of(Series& series) {
    if (series.handle < 0) series.handle = handles.give(series);
    return series.handle;
  }

  [[nodiscard]] bool is_needed(const Series& series) const {
    if (series.uses > 0) return true;
    const Family& family = *series.family;
    if (family.type != MetricType::Counter || !family.name.starts_with("muster_")) return false;
    return std::ranges::any_of(series.labels, [&](const auto& label) {
      return label.name == "assignor"
                 ? loaded.assignors.contains(base::without_class(label.value))
                 : label.name == "plugin" && loaded.plugins.contains(label.value);
    });
  }

  void erase(const Series& series) {
    if (series.handle >= 0) handles.take_back(series.handle);
    Family& family = *series.family;
    family.series.erase(Labels(series.labels));
    if (family.series.empty()) families.erase(std::string(family.name));
  }

  void drop(Series* series) {
    if (series == nullptr || series->family == nullptr || series->uses == 0) return;
    --series->uses;
    if (!is_needed(*series)) erase(*series);
  }

  static std::int32_t open(void* self, const MetricName& name, MetricType type) {
    const Service& service = *static_cast<Service*>(self);
    const std::lock_guard lock(service.impl->mutex);
    Series& series = service.impl->find(name, type, service.plugin);
    if (type == MetricType::Gauge && !series.gauge) series.gauge = std::make_unique<Gauge>();
    if (type == MetricType::Counter && !series.counter)
      series.counter = std::make_unique<Counter>();
    return service.impl->handle_of(series);
  }
};

namespace {

MetricName metric_name(muster_str name, muster_str help, muster_str labels) {
  return {{name.data, name.size}, {help.data, help.size}, {labels.data, labels.size}};
}

}  // namespace

Metrics::Metrics() : impl_(std::make_unique<Impl>()) {}

Metrics::~Metrics() = default;

Counter& Metrics::counter(const MetricName& name) {
  const std::lock_guard lock(impl_->mutex);
  Series& series = impl_->find(name, MetricType::Counter);
  if (!series.counter) series.counter = std::make_unique<Counter>();
  return *series.counter;
}

Gauge& Metrics::fractional_counter(const MetricName& name) {
  const std::lock_guard lock(impl_->mutex);
  Series& series = impl_->find(name, MetricType::Counter);
  if (!series.gauge) series.gauge = std::make_unique<Gauge>();
  return *series.gauge;
}

Gauge& Metrics::gauge(const MetricName& name) {
  const std::lock_guard lock(impl_->mutex);
  Series& series = impl_->find(name, MetricType::Gauge);
  if (!series.gauge) series.gauge = std::make_unique<Gauge>();
  return *series.gauge;
}

Histogram& Metrics::histogram(const MetricName& name, std::span<const double> upper_bounds) {
  const std::lock_guard lock(impl_->mutex);
  Series& series = impl_->find(name, MetricType::Histogram);
  if (!series.histogram) series.histogram = std::make_unique<Histogram>(upper_bounds);
  return *series.histogram;
}

void Metrics::set_loaded(Loaded loaded) {
  const std::lock_guard lock(impl_->mutex);
  impl_->loaded = std::move(loaded);
  std::vector<const Series*> ended;
  for (const auto& [name, family] : impl_->families) {
    for (const auto& [labels, series] : family.series) {
      if (!impl_->is_needed(series)) ended.push_back(&series);
    }
  }
  for (const Series* series : ended) impl_->erase(*series);
}

void Metrics::add_while_loaded(const MetricName& name, double by) {
  const std::lock_guard lock(impl_->mutex);
  Series& series = impl_->find(name, MetricType::Counter);
  if (!series.gauge) series.gauge = std::make_unique<Gauge>();
  series.gauge->add(by);
  impl_->drop(&series);
}

const muster_metrics_v1* Metrics::service() { return service_for({}); }

const muster_metrics_v1* Metrics::service_for(const std::string& plugin) {
  const std::lock_guard lock(impl_->mutex);
  const auto [found, is_new] = impl_->services.try_emplace(plugin);
  Impl::Service& service = found->second;
  muster_metrics_v1& table = service.table;
  if (!is_new) return &table;
  service.impl = impl_.get();
  service.plugin = found->first;
  table.struct_size = sizeof table;
  table.self = &service;
  table.counter = [](void* self, muster_str name, muster_str help, muster_str labels) {
    return Impl::open(self, metric_name(name, help, labels), MetricType::Counter);
  };
  table.gauge = [](void* self, muster_str name, muster_str help, muster_str labels) {
    return Impl::open(self, metric_name(name, help, labels), MetricType::Gauge);
  };
  table.add = [](void* self, std::int32_t handle, double by) {
    Series* series = static_cast<Impl::Service*>(self)->impl->handles.find(handle);
    if (series == nullptr || base::is_plugin_muted) return;
    if (series->gauge) series->gauge->add(by);
    if (series->counter && by > 0 && by < 0x1p64)
      series->counter->add(static_cast<std::uint64_t>(by));
  };
  table.drop = [](void* self, std::int32_t handle) {
    Impl& impl = *static_cast<Impl::Service*>(self)->impl;
    const std::lock_guard dropping(impl.mutex);
    impl.drop(impl.handles.find(handle));
  };
  return &table;
}

std::string Metrics::text() const {
  std::vector<prometheus::MetricFamily> families;
  std::unique_lock lock(impl_->mutex);
  for (const auto& [name, family] : impl_->families) {
    if (is_histogram_sample(name, impl_->families)) continue;
    prometheus::MetricFamily& out = families.emplace_back();
    out.name = name;
    out.help = family.help;
    out.type = family.type;
    for (const auto& [labels, series] : family.series) {
      if (series.plugin.empty() || impl_->loaded.plugins.contains(series.plugin))
        out.metric.push_back(metric_of(series));
    }
    if (out.metric.empty()) families.pop_back();
  }
  lock.unlock();  // Shards look up series, and must not wait for the formatting.
  join_plugin_histograms(families);
  return prometheus::TextSerializer().Serialize(families);
}

}  // namespace muster::host
