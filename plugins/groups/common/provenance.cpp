#include <common/provenance.hpp>

#include <base/ascii.hpp>
#include <common/tagged_fields.hpp>
#include <muster/protocol/reader.hpp>
#include <muster/protocol/writer.hpp>
#include <muster/sdk/failure.hpp>
#include <muster/sdk/types.hpp>

#include <cstdint>
#include <optional>
#include <string>

namespace muster::groups {
namespace {

constexpr std::uint32_t provenance_tag = 32700;
constexpr std::uint32_t member_tags_tag = 0;  // within that field
constexpr std::uint32_t plugin_tag = 1;
constexpr std::uint32_t leaves_unassigned_tag = 2;
constexpr std::uint32_t pairs_tag = 3;
// The version and the assignment epoch precede the tagged fields.
constexpr std::size_t tag_count_offset = 6;

}  // namespace

Provenance to_provenance(const muster_assignor_info& info) {
  const muster_str plugin = info.build == 0 ? muster_str{} : info.plugin;
  return {std::string(sdk::to_view(info.name)),
          std::string(sdk::to_view(info.version)),
          info.build,
          std::string(sdk::to_view(info.options)),
          0,
          std::string(sdk::to_view(plugin)),
          (info.flags & MUSTER_ASSIGNOR_LEAVES_UNASSIGNED) != 0};
}

std::string Provenance::build_text() const {
  if (build == 0) return {};
  const bool adds_plugin = !plugin.empty() && !name.contains('/');
  return (adds_plugin ? plugin + "/" : "") + name + "@" + base::short_hash(build);
}

void append_provenance(const Provenance& provenance, protocol::Buffer& value) {
  protocol::Buffer field;
  {
    protocol::Writer out(field);
    out.write_string(provenance.name, true);
    out.write_string(provenance.version, true);
    out.write_int64(static_cast<std::int64_t>(provenance.build));
    out.write_bytes(sdk::as_bytes(provenance.options), true);  // may be too long for a string
    out.write_uvarint(
        (provenance.member_tags == 0 ? 0U : 1U) + (provenance.plugin.empty() ? 0U : 1U) +
        (provenance.leaves_unassigned ? 1U : 0U) + (provenance.pairs == PairRule::none ? 0U : 1U));
    if (provenance.member_tags != 0) {
      out.write_tag(member_tags_tag, sizeof provenance.member_tags);
      out.write_int64(static_cast<std::int64_t>(provenance.member_tags));
    }
    if (!provenance.plugin.empty()) {
      out.write_tag(plugin_tag, sizeof(std::int16_t) + provenance.plugin.size());
      out.write_string(provenance.plugin, false);
    }
    if (provenance.leaves_unassigned) {
      out.write_tag(leaves_unassigned_tag, 1);
      out.write_bool(true);
    }
    if (provenance.pairs != PairRule::none) {
      out.write_tag(pairs_tag, 1);
      out.write_int8(static_cast<std::int8_t>(provenance.pairs));
    }
  }
  append_tagged_field(value, tag_count_offset, provenance_tag, field);
}

std::optional<Provenance> read_provenance(protocol::Bytes value) {
  std::optional<Provenance> out;
  protocol::Reader in(value);
  in.read_raw(tag_count_offset);
  in.read_tagged_fields([&](std::uint32_t tag) {
    if (tag != provenance_tag) return false;
    out.emplace().name = in.read_string(true);
    out->version = in.read_string(true);
    out->build = static_cast<std::uint64_t>(in.read_int64());
    out->options = sdk::as_text(in.read_bytes(true));
    in.read_tagged_fields([&](std::uint32_t inner) {
      if (inner == member_tags_tag) out->member_tags = static_cast<std::uint64_t>(in.read_int64());
      if (inner == plugin_tag) out->plugin = in.read_string(false);
      if (inner == leaves_unassigned_tag) out->leaves_unassigned = in.read_bool();
      if (inner == pairs_tag) out->pairs = static_cast<PairRule>(in.read_int8());
      return inner <= pairs_tag;
    });
    return true;
  });
  if (!in.ok()) throw sdk::Failure(MUSTER_CORRUPT, "malformed assignor in a target assignment");
  return out;
}

}  // namespace muster::groups
