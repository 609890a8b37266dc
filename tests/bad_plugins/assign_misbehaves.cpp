// An assignor that does what the group id says, up to its first '-'. Files in its data folder
// change that: see README.md.
#include "fixture.h"

#include <muster/sdk/instance.hpp>

#include <sys/mman.h>
#include <unistd.h>

#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <thread>

namespace {

namespace sdk = muster::sdk;

constexpr muster_option declared[] = {
    sdk::string_option("bad.text").per_group().by_default("plain").doc("Must not be 'typo'."),
    sdk::list_option("bad.list").by_default("a,b"), sdk::long_option("bad.long").by_default("-7"),
    sdk::double_option("bad.double").by_default("0.5"),
    sdk::bool_option("bad.bool").by_default("true")};

void leak(std::size_t mb) {
  (void)::mmap(nullptr, mb << 20, PROT_READ | PROT_WRITE,
               MAP_PRIVATE | MAP_ANONYMOUS | MAP_POPULATE, -1, 0);
}

// It stops at 512 MB, in case the limit is not enforced.
void hoard() {
  for (int i = 0; i < 512; ++i) leak(1);
  for (;;) ::pause();
}

class Misbehaving {
 public:
  Misbehaving(const sdk::Host& host, const sdk::Options& options)
      : host_(host), options_(options), text_(options, "bad.text"), folder_(host.data_folder()) {
    while (has("hold")) ::usleep(1000);
    if (has("broken")) throw sdk::Failure(MUSTER_UNAVAILABLE, "broken on purpose");
    host.counter("bad_starts_total", "Instances created.").add(1);
    host.gauge("bad_instances", "Instances alive.").add(1);
  }
  ~Misbehaving() { ::unlink((folder_ + "/until_destroy").c_str()); }

  void misbehave(std::string_view group, const muster_partition_sink& out) const {
    if (has("cured")) return;
    const std::string_view how = group.substr(0, group.find('-'));
    const std::uint32_t stranger = 1'000'000;
    host_.info("about to ", how);
    if (how == "crash") std::raise(SIGSEGV);
    if (how == "abort") std::abort();
    if (how == "exit") std::_Exit(3);
    if (how == "stop") std::raise(SIGSTOP);
    if (how == "hoard") hoard();
    if (how == "hoard_later") std::thread(hoard).detach();
    if (how == "leak") leak(10);
    if (how == "nonsense") out.assign(out.self, 0, 1, &stranger);
    if (how == "overflow") out.assign(out.self, 1, UINT32_MAX, &stranger);
    if (how == "print") std::puts("noise");
    if (how == "scribble") ::dprintf(3, "this is not a message");
    if (how == "services") log_services(group);
    if (how == "thread") std::thread([&] { log_services(group); }).join();
    if (how == "hang") {
      while (!has("cured")) ::usleep(10'000);
    }
    if (how == "flood") {
      for (;;) out.assign(out.self, 0, 1, &stranger);
    }
    if (how == "chatter") {
      for (;;) host_.metadata();
    }
  }

  [[nodiscard]] bool accepts(std::string_view group) const { return text_(group) != "typo"; }

 private:
  [[nodiscard]] bool has(const char* file) const {
    return ::access((folder_ + "/" + file).c_str(), F_OK) == 0;
  }

  void log_services(std::string_view group) const {
    const auto metadata = host_.metadata();
    const sdk::Topic topic = (*metadata).by_name("t").value();
    std::string racks;
    for (const std::string_view rack : topic.racks(1)) racks += rack;
    const bool local_services_work =
        host_.random_uuid() != host_.random_uuid() && host_.age_ms(host_.wall_ms() - 5000) >= 4000;
    host_.info(
        "text=", text_(group), " list=", sdk::ListOption(options_, "bad.list")()[1],
        " long=", sdk::Int64Option(options_, "bad.long")(),
        " double=", std::to_string(sdk::Float64Option(options_, "bad.double")()),
        " bool=", int{sdk::BoolOption(options_, "bad.bool")()},
        " partitions=", topic.partition_count(), " racks=", racks, " allowed=",
        int{host_.allowed({"User:a", "/h"}, sdk::Operation::read, sdk::Resource::group, group)},
        " clock_and_random=", int{local_services_work});
    // This round trip also ensures that the host has written the line above.
    const std::int32_t node_id = host_.node_id();
    if (!group.ends_with("-node")) return;
    host_.info("node=", node_id, " advertised=", host_.advertised().port,
               " owner=", host_.owner("groups", 0).endpoint.port);
  }

  sdk::Host host_;
  sdk::Options options_;
  sdk::StringOption text_;
  std::string folder_;
};

muster_code assign(void* self, const muster_partition_assignor_view* view,
                   const muster_partition_sink* out, const muster_error_sink* error) {
  sdk::Instance<Misbehaving>::of(self).misbehave(sdk::to_view(view->group_id), *out);
  return fixture_assign(self, view, out, error);
}

muster_code validate(void* self, muster_str group, const muster_error_sink* error) {
  if (sdk::Instance<Misbehaving>::of(self).accepts(sdk::to_view(group))) return MUSTER_OK;
  error->error(error->self, fixture_str("bad.text is misspelled"));
  return MUSTER_INVALID_ARGUMENT;
}

const muster_partition_assignor_v1 table{
    sizeof table, sdk::create_instance<Misbehaving>, sdk::destroy_instance<Misbehaving>,
    assign,       MUSTER_ASSIGNOR_LEAVES_UNASSIGNED, validate};
const muster_export exports[] = {{MUSTER_IFACE_PARTITION_ASSIGNOR, FIXTURE_NAME, &table, declared,
                                  std::size(declared), nullptr, 0}};

}  // namespace

FIXTURE_ENTRY(exports)
