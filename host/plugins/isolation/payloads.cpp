#include "plugins/isolation/payloads.hpp"

#include "runtime/assignors/view_arrays.hpp"
#include "runtime/bytes.hpp"

#include <algorithm>
#include <span>

namespace muster::host::isolation {
namespace {

constexpr std::size_t call_header_words = 3;

// Each of these lists the fields that travel, for both directions.
bool plugin_fields(auto& plugin, const auto& transfer) {
  return transfer(plugin.abi_major, plugin.abi_minor, plugin.export_count, plugin.id,
                  plugin.version, plugin.license);
}

bool export_fields(auto& exported, auto& capabilities, const auto& transfer) {
  return transfer(exported.interface_id, exported.name, exported.option_count,
                  exported.feature_count, capabilities.flags, capabilities.validates);
}

bool option_fields(auto& option, const auto& transfer) {
  return transfer(option.name, option.type, option.scope, option.config_type, option.flags,
                  option.default_value, option.min, option.max, option.one_of, option.default_of,
                  option.min_of, option.max_of, option.above, option.names, option.doc,
                  option.since);
}

bool feature_fields(auto& feature, const auto& transfer) {
  return transfer(feature.name, feature.min, feature.max, feature.default_level);
}

bool is_well_formed(const muster_option& option) {
  return option.name != nullptr && option.type >= MUSTER_OPTION_BOOL &&
         option.type <= MUSTER_OPTION_LIST &&
         (option.scope == MUSTER_OPTION_HOST || option.scope == MUSTER_OPTION_GROUP);
}

bool decode_export(const auto& read, muster_export& exported, Descriptor::ExportParts& parts) {
  if (!export_fields(exported, parts.capabilities, read)) return false;
  while (parts.options.size() < exported.option_count) {
    muster_option& option = parts.options.emplace_back();
    if (!option_fields(option, read) || !is_well_formed(option)) return false;
  }
  while (parts.features.size() < exported.feature_count) {
    muster_feature& feature = parts.features.emplace_back();
    if (!feature_fields(feature, read) || feature.name == nullptr) return false;
  }
  exported.options = parts.options.data();
  exported.features = parts.features.data();
  return exported.interface_id != nullptr && exported.name != nullptr;
}

}  // namespace

std::optional<AssignorTable> empty_table(std::string_view interface_id) {
  if (interface_id == MUSTER_IFACE_PARTITION_ASSIGNOR) return muster_partition_assignor_v1{};
  if (interface_id == MUSTER_IFACE_SHARE_ASSIGNOR) return muster_share_assignor_v1{};
  if (interface_id == MUSTER_IFACE_TASK_ASSIGNOR) return muster_task_assignor_v1{};
  return std::nullopt;
}

std::optional<AssignorTable> table_of(const muster_export& exported) {
  auto table = empty_table(exported.interface_id);
  const auto copy = [&]<class Table>(Table& to) {
    to = known_part(*static_cast<const Table*>(exported.table));
  };
  if (table) std::visit(copy, *table);
  return table;
}

Capabilities capabilities_of(const muster_export& exported) {
  const auto table = table_of(exported);
  if (!table) return {};
  return std::visit(
      [](const auto& of) { return Capabilities{of.flags, of.validate_options != nullptr}; },
      *table);
}

std::string encode_descriptor(const muster_plugin& plugin) {
  std::string out;
  const auto write = [&](const auto&... values) {
    out += encode(values...);
    return true;
  };
  plugin_fields(plugin, write);
  for (const muster_export& exported : std::span(plugin.exports, plugin.export_count)) {
    const Capabilities capabilities = capabilities_of(exported);
    export_fields(exported, capabilities, write);
    for (const auto& option : std::span(exported.options, exported.option_count)) {
      option_fields(option, write);
    }
    for (const auto& feature : std::span(exported.features, exported.feature_count)) {
      feature_fields(feature, write);
    }
  }
  return out;
}

std::shared_ptr<Descriptor> decode_descriptor(std::string bytes) {
  auto copy = std::make_shared<Descriptor>();
  copy->strings = std::move(bytes);
  Decoder in(copy->strings);
  const auto read = [&](auto&... values) { return in.read(values...); };
  muster_plugin& plugin = copy->plugin;
  if (!plugin_fields(plugin, read) || plugin.id == nullptr || plugin.version == nullptr ||
      plugin.license == nullptr) {
    return nullptr;
  }
  while (copy->exports.size() < plugin.export_count) {
    if (!decode_export(read, copy->exports.emplace_back(), copy->parts.emplace_back())) {
      return nullptr;
    }
  }
  plugin.struct_size = sizeof plugin;
  plugin.exports = copy->exports.data();
  return copy;
}

std::string encode_dependencies(const Dependencies& dependencies) {
  std::string out = encode(dependencies.size());
  for (const auto& [path, hash] : dependencies) out += encode(path, hash);
  return out;
}

std::string encode_request(const LoadRequest& request) {
  return encode(request.path, request.loader_folder, request.class_name, request.classpath,
                request.interpreter, request.real_path) +
         encode_dependencies(request.dependencies) + encode_dependencies(request.kept);
}

bool decode_dependencies(Decoder& in, Dependencies& out) {
  std::size_t count = 0;
  if (!in.read(count)) return false;
  for (; count > 0; --count) {
    muster_str path{};
    std::uint64_t hash = 0;
    if (!in.read(path, hash)) return false;
    out.emplace(from_abi(path), hash);
  }
  return true;
}

bool decode_request(Decoder& in, LoadRequest& out) {
  for (std::string* const field : {&out.path, &out.loader_folder, &out.class_name, &out.classpath,
                                   &out.interpreter, &out.real_path}) {
    muster_str text{};
    if (!in.read(text)) return false;
    *field = from_abi(text);
  }
  return decode_dependencies(in, out.dependencies) && decode_dependencies(in, out.kept);
}

void ResultWriter::begin_call(std::uint32_t role, std::uint32_t first) {
  if (size_ + call_header_words >= words_.size()) flush();
  call_ = size_;
  words_[size_++] = role;
  words_[size_++] = first;
  words_[size_++] = 0;
}

void ResultWriter::add(std::uint32_t role, std::uint32_t first, std::uint32_t count,
                       const std::uint32_t* members) {
  if (first > total_ || count > total_ - first) {
    // `members` may be shorter than `count`. The host's sink refuses this range as well.
    static constexpr std::uint32_t any_member = 0;
    first = total_;
    count = 1;
    members = &any_member;
  }
  while (count != 0) {
    const bool continues = size_ != 0 && size_ < words_.size() && words_[call_] == role &&
                           words_[call_ + 1] + words_[call_ + 2] == first;
    if (!continues) begin_call(role, first);
    const auto taken = std::min(count, static_cast<std::uint32_t>(words_.size() - size_));
    // Many assignors report one partition per call, for which a library call is too slow.
    words_[size_] = *members;
    if (taken > 1) std::copy_n(members, taken, &words_[size_]);
    words_[call_ + 2] += taken;
    size_ += taken;
    members += taken;
    first += taken;
    count -= taken;
  }
}

void ResultWriter::flush() {
  const std::size_t bytes = std::exchange(size_, 0) * sizeof(std::uint32_t);
  // If the host is gone, the command loop notices.
  (void)channel_.send(Kind::results, {reinterpret_cast<const char*>(words_.data()), bytes});
}

bool ResultReader::replay(std::string_view batch) {
  if (batch.size() % sizeof(std::uint32_t) != 0) return false;
  words_.resize(batch.size() / sizeof(std::uint32_t));
  std::ranges::copy(batch, reinterpret_cast<char*>(words_.data()));
  for (std::span<const std::uint32_t> rest = words_; !rest.empty();) {
    if (rest.size() < call_header_words) return false;
    const std::uint32_t role = rest[0];
    const std::uint32_t count = rest[2];
    if (role >= roles_.size() || count > rest.size() - call_header_words) return false;
    roles_[role](self_, rest[1], count, rest.data() + call_header_words);
    rest = rest.subspan(call_header_words + count);
  }
  return true;
}

}  // namespace muster::host::isolation
