// The tagged fields that Muster adds to Kafka's record values. Kafka's tools and older releases of
// Muster skip them. Any thread.
#pragma once

#include <muster/protocol/codec.hpp>
#include <muster/protocol/reader.hpp>
#include <muster/protocol/types.hpp>
#include <muster/protocol/writer.hpp>

#include <cstddef>
#include <cstdint>

namespace muster::groups {

// When a member joined, as an int64 in the MemberMetadata value of every group type.
inline constexpr std::uint32_t join_time_tag = 32701;

// Adds a field to an encoded value. `tag` must be higher than the tags that the value has.
inline void append_tagged_field(protocol::Buffer& value, std::size_t count_offset,
                                std::uint32_t tag, protocol::Bytes field) {
  ++value.at(count_offset);
  protocol::Writer out(value);
  out.write_tag(tag, field.size());
  out.write_raw(field);
}

// Where the encoding of a MemberMetadata value has the count of its tagged fields.
template <class Value>
std::size_t member_tag_count_offset(const Value& value) {
  std::size_t size = 0;
  if constexpr (requires { value.classic_member_metadata; }) {
    Value untagged = value;
    untagged.classic_member_metadata.emplace();  // the default, which is not written
    size = untagged.size(0);
  } else {
    size = value.size(0);
  }
  return sizeof(std::int16_t) + size - 1;
}

// `bytes` are the encoding of `value`. A time of 0 is unknown, and is not written.
template <class Value>
void append_join_time(std::int64_t joined_ms, const Value& value, protocol::Buffer& bytes) {
  if (joined_ms == 0) return;
  protocol::Buffer field;
  protocol::Writer(field).write_int64(joined_ms);
  append_tagged_field(bytes, member_tag_count_offset(value), join_time_tag, field);
}

// `value` is what `bytes` decode to. Returns 0 if they have no readable time.
template <class Value>
std::int64_t read_join_time(const Value& value, protocol::Bytes bytes) {
  std::int64_t joined_ms = 0;
  protocol::Reader in(bytes);
  in.read_raw(member_tag_count_offset(value));
  in.read_tagged_fields([&](std::uint32_t tag) {
    if (tag == join_time_tag) joined_ms = in.read_int64();
    return tag == join_time_tag;
  });
  return in.ok() ? joined_ms : 0;
}

}  // namespace muster::groups
