// Counters, gauges, histograms, and their text.
#include "observe/metrics.hpp"

#include <gmock/gmock.h>

#include <thread>

namespace muster::host {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

muster_str str(std::string_view text) { return {text.data(), text.size()}; }

TEST(Metrics, CounterCountsFromManyThreads) {
  Metrics metrics;
  Counter& counter = metrics.counter({"requests", "Requests."});
  std::vector<std::thread> threads;
  for (int i = 0; i < 4; ++i) {
    threads.emplace_back([&] {
      for (int j = 0; j < 1000; ++j) counter.add();
    });
  }
  for (std::thread& thread : threads) thread.join();
  counter.add(5);

  EXPECT_EQ(counter.value(), 4005u);
  EXPECT_THAT(metrics.text(), HasSubstr("# HELP requests Requests.\n# TYPE requests counter\n"
                                        "requests 4005"));
}

TEST(Metrics, SameNameAndLabelsAreTheSameObject) {
  Metrics metrics;
  Counter& a = metrics.counter({"groups", "Groups.", "state=Empty,type=consumer"});
  Counter& b = metrics.counter({"groups", "Groups.", "type=consumer,state=Empty"});
  Counter& c = metrics.counter({"groups", "Groups.", "state=Stable,type=consumer"});
  a.add();

  EXPECT_EQ(&a, &b);
  EXPECT_NE(&a, &c);
  EXPECT_THAT(metrics.text(), HasSubstr("groups{state=\"Empty\",type=\"consumer\"} 1"));
}

TEST(Metrics, GaugeGoesUpAndDown) {
  Metrics metrics;
  Gauge& gauge = metrics.gauge({"parked", "Parked requests."});
  gauge.set(10);
  gauge.add(-3);

  EXPECT_EQ(gauge.value(), 7);
  EXPECT_THAT(metrics.text(), HasSubstr("# TYPE parked gauge\nparked 7"));
}

// The three metrics with which a plugin exports a histogram.
std::string text_of_buckets(std::initializer_list<std::string> bounds,
                            std::string_view sum_labels) {
  Metrics metrics;
  std::uint64_t count = 0;
  for (const std::string& bound : bounds) {
    metrics.counter({"s_bucket", "Time.", "k=v,le=" + bound}).add(++count);
  }
  metrics.counter({"s_count", "Time.", "k=v"}).add(count);
  metrics.gauge({"s_sum", "Time.", sum_labels}).set(1.5);
  return metrics.text();
}

TEST(Metrics, APluginsBucketsSumAndCountBecomeOneHistogram) {
  EXPECT_EQ(text_of_buckets({"0.1", "2", "10", "+Inf"}, "k=v"), R"(# HELP s Time.
# TYPE s histogram
s_count{k="v"} 4
s_sum{k="v"} 1.5
s_bucket{k="v",le="0.1"} 1
s_bucket{k="v",le="2"} 2
s_bucket{k="v",le="10"} 3
s_bucket{k="v",le="+Inf"} 4
)");
}

TEST(Metrics, APluginsBucketsStayCountersIfAHistogramWouldHaveOtherSeries) {
  for (const std::string& text :
       {text_of_buckets({"1"}, "k=v"), text_of_buckets({"1.0", "+Inf"}, "k=v"),
        text_of_buckets({"small", "+Inf"}, "k=v"), text_of_buckets({"", "+Inf"}, "k=v"),
        text_of_buckets({"1", "+Inf"}, "k=other")}) {
    EXPECT_THAT(text, ::testing::HasSubstr("# TYPE s_bucket counter\n"));
    EXPECT_THAT(text, ::testing::HasSubstr("# TYPE s_sum gauge\n"));
  }
}

TEST(Metrics, HistogramBucketsAreCumulativeInTheText) {
  Metrics metrics;
  const double bounds[] = {1, 10};
  Histogram& histogram = metrics.histogram({"ms", "Time."}, bounds);
  for (const double value : {0.5, 1.0, 5.0, 50.0}) histogram.observe(value);

  const std::string text = metrics.text();
  EXPECT_THAT(text, HasSubstr("ms_count 4"));
  EXPECT_THAT(text, HasSubstr("ms_sum 56.5"));
  EXPECT_THAT(text, HasSubstr("ms_bucket{le=\"1\"} 2"));
  EXPECT_THAT(text, HasSubstr("ms_bucket{le=\"10\"} 3"));
  EXPECT_THAT(text, HasSubstr("ms_bucket{le=\"+Inf\"} 4"));
}

TEST(Metrics, OtherKindOfAKnownNameIsNotExported) {
  Metrics metrics;
  metrics.counter({"x", "X."}).add(2);
  metrics.gauge({"x", "X."}).set(9);

  EXPECT_THAT(metrics.text(), HasSubstr("x 2"));
  EXPECT_THAT(metrics.text(), Not(HasSubstr("9")));
}

TEST(Metrics, PluginsNamesAreMadeLegal) {
  Metrics metrics;
  metrics.counter({"group-count", "G.", "my label=a b"}).add();

  EXPECT_THAT(metrics.text(), HasSubstr("group_count{my_label=\"a b\"} 1"));
}

TEST(Metrics, ServiceGivesTheSameHandleTwiceAndAdds) {
  Metrics metrics;
  const muster_metrics_v1* service = metrics.service();
  const std::int32_t gauge = service->gauge(service->self, str("members"), str("M."), str("g=a"));
  const std::int32_t counter = service->counter(service->self, str("bumps"), str("B."), {});

  EXPECT_EQ(gauge, service->gauge(service->self, str("members"), str("M."), str("g=a")));
  EXPECT_NE(gauge, counter);
  service->add(service->self, gauge, 2);
  service->add(service->self, gauge, -1);
  service->add(service->self, counter, 3);
  service->add(service->self, counter, -3);
  service->add(service->self, -1, 1);
  service->add(service->self, 4000, 1);
  EXPECT_THAT(metrics.text(), HasSubstr("members{g=\"a\"} 1"));
  EXPECT_THAT(metrics.text(), HasSubstr("bumps 3"));
}

TEST(Metrics, WhatIsDroppedAsOftenAsItWasAskedForIsGone) {
  Metrics metrics;
  const muster_metrics_v1* service = metrics.service();
  const auto gauge = [&](std::string_view labels) {
    return service->gauge(service->self, str("in_flight"), str("F."), str(labels));
  };
  const std::int32_t first = gauge("partition=0");
  EXPECT_EQ(gauge("partition=0"), first);
  service->add(service->self, first, 7);
  service->drop(service->self, first);
  EXPECT_THAT(metrics.text(), HasSubstr("in_flight{partition=\"0\"} 7"));
  service->drop(service->self, first);
  EXPECT_THAT(metrics.text(), Not(HasSubstr("in_flight")));
  service->drop(service->self, first);
  service->add(service->self, first, 1);

  EXPECT_EQ(gauge("partition=1"), first);
  EXPECT_THAT(metrics.text(), HasSubstr("in_flight{partition=\"1\"} 0"));
}

TEST(Metrics, ANameWithoutSeriesIsForgotten) {
  Metrics metrics;
  const muster_metrics_v1* service = metrics.service();
  service->drop(service->self, service->gauge(service->self, str("x"), str("Old."), {}));
  metrics.counter({"x", "New."}).add();
  EXPECT_THAT(metrics.text(), HasSubstr("# HELP x New.\n# TYPE x counter\nx 1"));
}

TEST(Metrics, AskingAgainForAnotherKindMakesNothingNew) {
  Metrics metrics;
  metrics.counter({"x", "X."}).add();
  EXPECT_EQ(&metrics.gauge({"x", "X.", "group=a"}), &metrics.gauge({"x", "X.", "group=b"}));
}

TEST(Metrics, TheCountersAboutAnAssignorLastWhileItIsLoaded) {
  Metrics metrics;
  const muster_metrics_v1* service = metrics.service();
  const auto count = [&] {
    metrics.add_while_loaded({"muster_runs", "R.", "assignor=mine"}, 1);
    metrics.add_while_loaded({"muster_faults", "F.", "plugin=file"}, 1);
    const auto moves =
        service->counter(service->self, str("muster_moves"), {}, str("assignor=mine"));
    service->add(service->self, moves, 1);
    service->drop(service->self, moves);
  };
  for (int round = 0; round < 2; ++round) {
    metrics.set_loaded({{"mine"}, {"file"}});
    count();
    metrics.set_loaded({{"mine", "other"}, {"file"}});
    count();
    EXPECT_THAT(metrics.text(), HasSubstr(R"(muster_runs{assignor="mine"} 2)"));
    EXPECT_THAT(metrics.text(), HasSubstr(R"(muster_faults{plugin="file"} 2)"));
    EXPECT_THAT(metrics.text(), HasSubstr(R"(muster_moves{assignor="mine"} 2)"));
    metrics.set_loaded({});
    EXPECT_EQ(metrics.text(), "");
    count();  // a run that outlasts the reload
    EXPECT_EQ(metrics.text(), "");
  }
}

TEST(Metrics, APluginsOwnSeriesAreExportedWhileItIsLoaded) {
  Metrics metrics;
  const auto count = [&](const std::string& plugin, std::string_view name) {
    const muster_metrics_v1* service = metrics.service_for(plugin);
    service->add(service->self, service->counter(service->self, str(name), {}, {}), 1);
  };
  metrics.set_loaded({{}, {"a", "b"}});
  count("a", "own");
  count("a", "shared");
  count("b", "shared");
  EXPECT_THAT(metrics.text(), HasSubstr("own 1"));
  metrics.set_loaded({{}, {"b"}});
  EXPECT_THAT(metrics.text(), Not(HasSubstr("own")));
  EXPECT_THAT(metrics.text(), HasSubstr("shared 2"));
}

TEST(Metrics, ThereMayBeManyThousands) {
  Metrics metrics;
  const muster_metrics_v1* service = metrics.service();
  std::int32_t last = -1;
  for (int i = 0; i < 10'000; ++i) {
    last = service->gauge(service->self, str("g"), {}, str("n=" + std::to_string(i)));
  }
  service->add(service->self, last, 3);
  EXPECT_THAT(metrics.text(), HasSubstr("g{n=\"9999\"} 3"));
}

TEST(Metrics, ValuesOfLabelsMayHaveCommas) {
  Metrics metrics;
  metrics.counter({"x", "X.", R"(group=a\,b=c\\,partition=3)"}).add();

  EXPECT_THAT(metrics.text(), HasSubstr(R"(x{group="a,b=c\\",partition="3"} 1)"));
}

}  // namespace
}  // namespace muster::host
