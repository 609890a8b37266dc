// The loaders `py` and `jar`. Each starts a runtime, and builds a descriptor from what that
// reports.

#include "assignor.hpp"
#include "fields.hpp"
#include "jvm.hpp"
#include "runtime.hpp"

#include <muster/abi/loader.h>
#include <muster/sdk/plugin.hpp>

#include <unistd.h>

#include <array>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <deque>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace muster::bridge {
namespace {

// Any Python can parse this. It also keeps the working directory off the module path.
constexpr const char* python_start =
    "import sys; sys.version_info >= (3, 14) or "
    "sys.exit('Muster requires Python 3.14 or later, but this is ' + sys.version.split()[0]); "
    "sys.path[:] = [sys.argv[1]] + [folder for folder in sys.path if folder]; "
    "from muster_assignor._bridge import main; main()";

RuntimeCommand python_command(const std::string& folder) {
  // With a random seed, the order of a set of strings would differ between processes.
  ::setenv("PYTHONHASHSEED", "0", 1);  // NOLINT(concurrency-mt-unsafe): no other thread reads it
  return {"Python", "python3", {"-B", "-u", "-c", python_start, folder + "/python"}};
}

RuntimeCommand java_command(const std::string& folder) {
  const std::string jar = folder + "/muster-assignor.jar";
  if (::access(jar.c_str(), R_OK) != 0) {
    throw sdk::Failure(MUSTER_UNAVAILABLE,
                       "this Muster was built without Java support: " + jar +
                           " is missing; install JDK 25 or later, and build Muster again");
  }
  const char* const home = std::getenv("JAVA_HOME");  // NOLINT(concurrency-mt-unsafe): never set
  require_utf8_locale();
  std::vector<std::string> arguments = jvm_tuning();
  arguments.insert(arguments.end(), {"-cp", jar, "org.muster.assignor.bridge.Main"});
  return {"Java", home == nullptr || *home == '\0' ? "java" : std::string(home) + "/bin/java",
          std::move(arguments), level_of_java_line};
}

enum Kind : std::uint8_t { consumer, share, streams };
constexpr std::array<std::string_view, 3> kind_names{"consumer", "share", "streams"};

// The file of this process, and all that its descriptor points to.
struct LoadedFile {
  explicit LoadedFile(const RuntimeCommand& command) : runtime(command) {}

  const char* keep(std::optional<std::string_view> text) {
    return text ? texts.emplace_back(*text).c_str() : nullptr;
  }

  Runtime runtime;
  muster_loader_call* call = nullptr;
  std::deque<std::string> texts;
  std::array<std::vector<muster_option>, kind_names.size()> options;
  muster_partition_assignor_v1 consumer_table{};
  muster_share_assignor_v1 share_table{};
  muster_task_assignor_v1 streams_table{};
  std::vector<muster_export> exports;
  muster_plugin descriptor{};
};

// `create` has no argument that could carry it. It is never destroyed.
LoadedFile* loaded = nullptr;

template <Kind Of>
void* create(const muster_host* host, const muster_options* values,
             const muster_error_sink* error) noexcept {
  return sdk::guarded(
      sdk::Complaint{error},
      [&]() -> void* {
        return new Assignor(loaded->runtime, kind_names[Of], loaded->options[Of], sdk::Host(host),
                            *values, *loaded->call);
      },
      [](muster_code) -> void* { return nullptr; });
}

void destroy(void* self) noexcept { delete static_cast<Assignor*>(self); }

template <class View, class Sink>
muster_code assign(void* self, const View* view, const Sink* out,
                   const muster_error_sink* error) noexcept {
  return sdk::guarded_code(sdk::Complaint{error},
                           [&] { static_cast<Assignor*>(self)->assign(*view, *out); });
}

muster_code validate(void* self, muster_str group, const muster_error_sink* error) noexcept {
  return sdk::guarded_code(sdk::Complaint{error},
                           [&] { static_cast<Assignor*>(self)->validate(group); });
}

muster_option read_option(const Fields& fields) {
  const auto text = [&](std::string_view name) { return loaded->keep(fields.find(name)); };
  return {.name = text("name"),
          .type = fields.number("type"),
          .scope = fields.number("scope"),
          .config_type = fields.number("config_type"),
          .flags = static_cast<std::uint32_t>(fields.number("flags")),
          .default_value = text("default_value"),
          .min = text("min"),
          .max = text("max"),
          .one_of = text("one_of"),
          .default_of = text("default_of"),
          .min_of = text("min_of"),
          .max_of = text("max_of"),
          .above = text("above"),
          .names = text("names"),
          .doc = text("doc"),
          .since = text("since")};
}

template <Kind Of, class Table>
void export_assignor(const Fields& fields, const char* interface_id, Table& table) {
  if (fields.text("kind") != kind_names[Of]) return;
  if (table.struct_size != 0) {
    throw sdk::Failure(MUSTER_INVALID_ARGUMENT,
                       sdk::text("a file can have only one ", kind_names[Of], " assignor"));
  }
  table = {sizeof table,
           create<Of>,
           destroy,
           assign,
           static_cast<std::uint32_t>(fields.number("flags")),
           fields.number("validates") == 0 ? nullptr : validate};
  std::vector<muster_option>& options = loaded->options[Of];
  for (const std::string_view option : fields.all("option")) {
    options.push_back(read_option(Fields(option)));
  }
  loaded->exports.push_back({interface_id, loaded->keep(fields.text("name")), &table,
                             options.data(), static_cast<std::uint32_t>(options.size()), nullptr,
                             0});
}

// The host checks the descriptor as it checks a library's.
const muster_plugin* describe(const Fields& done) {
  for (const std::string_view bytes : done.all("assignor")) {
    const Fields fields(bytes);
    export_assignor<consumer>(fields, MUSTER_IFACE_PARTITION_ASSIGNOR, loaded->consumer_table);
    export_assignor<share>(fields, MUSTER_IFACE_SHARE_ASSIGNOR, loaded->share_table);
    export_assignor<streams>(fields, MUSTER_IFACE_TASK_ASSIGNOR, loaded->streams_table);
  }
  loaded->descriptor = {sizeof(muster_plugin),
                        MUSTER_ABI_MAJOR,
                        MUSTER_ABI_OLDEST_MINOR,
                        static_cast<std::uint32_t>(loaded->exports.size()),
                        loaded->keep(done.find("id")),
                        loaded->keep(done.find("version")),
                        loaded->keep(done.find("license").value_or("NOASSERTION")),
                        loaded->exports.data()};
  return &loaded->descriptor;
}

const muster_plugin* load_with(RuntimeCommand command, const muster_source& source,
                               const muster_bytes_sink& dependencies) {
  if (source.interpreter.size != 0) command.program = sdk::to_view(source.interpreter);
  loaded = new LoadedFile(command);
  loaded->call = source.call;
  FieldWriter request;
  request.text("type", "load")
      .text("path", sdk::to_view(source.path))
      .text("copy", sdk::to_view(source.copy))
      .text("class", sdk::to_view(source.class_name))
      .text("classpath", sdk::to_view(source.classpath));
  if (source.keep == nullptr) request.array("copies", source.copies.data, source.copies.size);
  const std::string bytes = loaded->runtime.load(request);
  const Fields done(bytes);
  const auto report = [&](std::string_view field, const muster_bytes_sink& to) {
    for (const std::string_view path : done.strings(field)) {
      to.bytes(to.self, sdk::to_bytes(sdk::as_bytes(std::string(path) + '\0')));
    }
  };
  report("dependencies", dependencies);
  if (source.keep != nullptr) {
    report("dependencies", *source.keep);
    report("other_files", *source.keep);
  }
  return describe(done);
}

template <RuntimeCommand (*Command)(const std::string&)>
struct Loader {
  static const muster_plugin* load(const muster_source* source,
                                   const muster_bytes_sink* dependencies,
                                   const muster_error_sink* error) noexcept {
    return sdk::guarded(
        sdk::Complaint{error},
        [&] {
          return load_with(Command(std::string(sdk::to_view(source->loader_folder))), *source,
                           *dependencies);
        },
        [](muster_code) -> const muster_plugin* { return nullptr; });
  }

  static constexpr muster_loader_v1 table{sizeof(muster_loader_v1), load};
};

template <RuntimeCommand (*Command)(const std::string&)>
constexpr muster_export export_loader(const char* suffix) {
  return sdk::make_export<Loader<Command>>(MUSTER_IFACE_LOADER, suffix, &Loader<Command>::table);
}

}  // namespace
}  // namespace muster::bridge

MUSTER_PLUGIN(muster::bridge::export_loader<muster::bridge::python_command>("py"),
              muster::bridge::export_loader<muster::bridge::java_command>("jar"));
