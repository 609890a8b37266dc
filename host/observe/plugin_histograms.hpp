// The metrics service has only counters and gauges, so a plugin exports a histogram as the three
// metrics NAME_bucket, NAME_sum and NAME_count. This gives them their type for the text format.
#pragma once

#include <vector>

namespace prometheus {
struct MetricFamily;
}

namespace muster::host {

// Replaces such metrics with one histogram, if that has exactly the same series. Each family's
// series must be sorted by their labels.
void join_plugin_histograms(std::vector<prometheus::MetricFamily>& families);

}  // namespace muster::host
