#include "service/storage.hpp"

#include "service/instances.hpp"
#include "service/offline_services.hpp"

#include <ostream>

namespace muster::host {
namespace {

struct FindingPrinter {
  static void print(void* self, std::int32_t kind, muster_str text) {
    auto& printer = *static_cast<FindingPrinter*>(self);
    const char* label = "note";
    if (kind == MUSTER_FINDING_DAMAGE) label = "damage";
    if (kind == MUSTER_FINDING_LOSS) label = "gave up";
    printer.damaged |= kind == MUSTER_FINDING_DAMAGE;
    printer.out << printer.plugin << ": " << label << ": " << from_abi(text) << '\n' << std::flush;
  }

  std::ostream& out;
  const std::string& plugin;
  bool damaged = false;
};

}  // namespace

const muster_storage_v1* storage_of(const Registry& registry, const Export& bound) {
  for (const Export& found : registry.find_exports(MUSTER_IFACE_STORAGE)) {
    if (found.definition != bound.definition || found.name != bound.name) continue;
    const auto* table = static_cast<const muster_storage_v1*>(found.table);
    if (table != nullptr && offers(table, &muster_storage_v1::extends) &&
        bound.interface_id == table->extends)
      return table;
  }
  return nullptr;
}

const muster_shared_store_v1* shared_store_of(const Registry& registry) {
  const Export& bound = registry.bound_store();
  for (const Export& found : registry.find_exports(MUSTER_IFACE_SHARED_STORE)) {
    if (found.definition == bound.definition && found.name == bound.name)
      return static_cast<const muster_shared_store_v1*>(found.table);
  }
  return nullptr;
}

std::expected<void, std::string> check_storage_ready(const Registry& registry, const Export& bound,
                                                     void* self) {
  const muster_storage_v1* table = storage_of(registry, bound);
  if (table == nullptr || !offers(table, &muster_storage_v1::not_ready)) return {};
  BytesCollector reason;
  table->not_ready(self, reason.sink());
  if (reason.text().empty()) return {};
  if (bound.interface_id == MUSTER_IFACE_BROKER &&
      is_relaying(static_cast<const muster_broker_v1*>(bound.table))) {
    return std::unexpected(reason.text());
  }
  return std::unexpected("plugin '" + bound.definition + "' cannot store data: " + reason.text());
}

bool check_data(const HostConfig& config, const Composition& composition, bool repair,
                std::ostream& out, std::ostream& err) {
  if (std::error_code error; !std::filesystem::is_directory(config.data_dir, error)) {
    err << "the data directory " << config.data_dir.string() << " does not exist\n";
    return false;
  }
  DataFolder folder(config.data_dir);
  if (const std::string why = folder.claim(); !why.empty()) {
    err << why << '\n';
    return false;
  }
  OfflineServices offline(config.node_id, folder);
  const Registry& registry = *composition.registry;
  folder.protect({registry.bound_store().definition, registry.bound_broker().definition});
  const auto command = repair ? &muster_storage_v1::repair : &muster_storage_v1::verify;
  bool usable = true;
  for (const Export* bound : {&registry.bound_store(), &registry.bound_broker()}) {
    const std::string& name = bound->definition;
    const muster_storage_v1* table = storage_of(registry, *bound);
    if (table == nullptr || !offers(table, command)) {
      out << name << ": skipped, because the plugin does not support this command\n";
      continue;
    }
    const std::filesystem::path own = config.data_dir / name;
    std::error_code ignored;
    const bool existed = std::filesystem::exists(own, ignored);
    FindingPrinter printer{out, name};
    const muster_finding_sink sink{sizeof sink, &printer, FindingPrinter::print};
    ErrorText error;
    if ((table->*command)(offline.services.host_for(name), composition.options->table_for(name),
                          &sink, error.sink()) != MUSTER_OK) {
      err << name << ": " << (folder.fault().empty() ? error.text() : folder.fault()) << '\n';
      usable = false;
    } else if (printer.damaged) {
      out << name << (repair ? ": repaired\n" : ": damaged\n");
      usable &= repair;
    } else {
      out << name << ": no damage found\n";
    }
    // Asking for its directory creates it, which must not hide from the next start that it is gone.
    if (!existed && std::filesystem::remove(own, ignored)) {
      out << name << ": note: " << own.string() << " does not exist\n";
    }
  }
  return usable;
}

}  // namespace muster::host
