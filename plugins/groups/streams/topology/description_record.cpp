// The record of a topology's description. Values, any thread.
#include "topology/description_record.hpp"

#include <muster/protocol/reader.hpp>
#include <muster/protocol/writer.hpp>

namespace muster::streams {
namespace {

constexpr std::int16_t value_version = 0;

}  // namespace

protocol::Buffer description_key(std::string_view group) {
  protocol::Buffer key;
  {
    protocol::Writer out(key);
    out.write_int16(description_type);
    out.write_string(group, false);
  }
  return key;
}

std::optional<std::string_view> group_of_description(protocol::Bytes key) {
  protocol::Reader in(key);
  const bool is_ours = in.read_int16() == description_type;
  const std::string_view group = in.read_string(false);
  if (!is_ours || !in.ok() || in.remaining() != 0) return std::nullopt;
  return group;
}

protocol::Buffer description_value(const DescriptionUpdate& update) {
  protocol::Buffer value;
  {
    protocol::Writer out(value);
    out.write_int16(value_version);
    DescriptionUpdate stored;
    stored.topology_epoch = update.topology_epoch;
    stored.topology_description = update.topology_description;
    stored.write(out, 0);
  }
  return value;
}

std::optional<DescriptionUpdate> read_description(protocol::Bytes value) {
  protocol::Reader in(value);
  if (in.read_int16() != value_version) return std::nullopt;
  DescriptionUpdate update;
  update.read(in, 0);
  if (!in.ok() || in.remaining() != 0) return std::nullopt;
  return update;
}

}  // namespace muster::streams
