// Kafka Streams writes this format with Java's DataOutputStream, so its strings are in modified
// UTF-8: each UTF-16 unit is encoded by itself, and U+0000 takes two bytes.
#include <common/assignment_info.hpp>

#include <muster/protocol/java_string.hpp>
#include <muster/protocol/reader.hpp>
#include <muster/protocol/writer.hpp>

namespace muster::streams {
namespace {

constexpr std::string_view assignment_format = "AssignmentInfo";
// The host maps repeat a name for 8 bytes of input, so this limit also bounds their memory.
constexpr std::size_t longest_assigned_topic = 249;

using PartitionsByHost = std::map<HostInfo, PartitionsByTopic>;

void append_utf8(std::string& out, char32_t code) {
  if (code < 0x80) return out.push_back(static_cast<char>(code));
  const unsigned trailing = code < 0x800 ? 1 : code < 0x10000 ? 2 : 3;
  out.push_back(static_cast<char>((0xFF80U >> trailing) | (code >> (6 * trailing))));
  for (unsigned left = trailing; left-- > 0;) {
    out.push_back(static_cast<char>(0x80U | ((code >> (6 * left)) & 0x3FU)));
  }
}

std::string to_modified_utf8(std::string_view text) {
  std::string out;
  for (const char16_t unit : protocol::to_utf16(text)) {
    const std::size_t before = out.size();
    if (unit == 0) {
      out += "\xC0\x80";
    } else {
      append_utf8(out, unit);
    }
    if (out.size() > std::numeric_limits<std::uint16_t>::max()) return out.substr(0, before);
  }
  return out;
}

// Returns nothing for bytes that Java cannot read. A lone surrogate becomes U+FFFD.
std::optional<std::string> from_modified_utf8(protocol::Bytes bytes) {
  std::u32string codes;
  for (std::size_t at = 0; at < bytes.size();) {
    char32_t unit = bytes[at++];
    if (unit >= 0x80) {
      if (unit < 0xC0 || unit >= 0xF0) return std::nullopt;
      unsigned trailing = unit < 0xE0 ? 1 : 2;
      for (unit &= 0x1FU; trailing > 0; --trailing, ++at) {
        if (at == bytes.size() || (bytes[at] & 0xC0U) != 0x80) return std::nullopt;
        unit = (unit << 6U) | (bytes[at] & 0x3FU);
      }
    }
    if (unit >> 10U == 0xDC00U >> 10U && !codes.empty() && codes.back() >> 10U == 0xD800U >> 10U) {
      codes.back() = 0x10000 + ((codes.back() & 0x3FFU) << 10U) + (unit & 0x3FFU);
    } else {
      codes.push_back(unit);
    }
  }
  std::string out;
  for (const char32_t code : codes)
    append_utf8(out, code >= 0xD800 && code < 0xE000 ? 0xFFFD : code);
  return out;
}

class AssignmentInfoReader {
 public:
  explicit AssignmentInfoReader(protocol::Bytes bytes) : in_(bytes) {}

  std::expected<AssignmentInfo, FormatError> read() {
    const std::int32_t version = in_.read_int32();
    if (in_.ok() && version != classic_metadata_version) {
      return std::unexpected(FormatError::other_version(assignment_format, version));
    }
    AssignmentInfo info;
    info.commonly_supported_version = in_.read_int32();
    each(12, [&] { info.active_tasks.push_back(task()); });
    each(16, [&] {
      PartitionsByTopic& partitions = info.standby_tasks[task()];
      each(6, [&] { add_partition(partitions, topic()); });
    });
    each(6, [&] {
      const std::int32_t index = in_.read_int32();
      dictionary_[index] = topic();
    });
    info.partitions_by_host = hosts();
    info.standby_partitions_by_host = hosts();
    info.error = AssignorError{in_.read_int32()};
    info.next_rebalance_ms = in_.read_int64();
    if (named_) return std::unexpected(FormatError::named_topology(assignment_format));
    if (!in_.ok()) return std::unexpected(FormatError::malformed(assignment_format, in_.error()));
    return info;
  }

 private:
  // Reads a count, and that many elements of at least `minimal_size` bytes.
  void each(std::size_t minimal_size, const auto& read_element) {
    for (std::int32_t left = in_.read_count(false, minimal_size); left > 0 && in_.ok(); --left) {
      read_element();
    }
  }

  ClassicTask task() {
    const ClassicTask id{in_.read_int32(), in_.read_int32()};
    if (id.subtopology < 0 || id.partition < 0) in_.fail("negative task id");
    const auto name_length = static_cast<std::size_t>(in_.read_count(false, 2));
    in_.read_raw(2 * name_length);
    named_ = named_ || name_length > 0;
    return id;
  }

  std::string text() {
    auto decoded = from_modified_utf8(in_.read_raw(in_.read_uint16()));
    if (!decoded) in_.fail("string is not modified UTF-8");
    return std::move(decoded).value_or("");
  }

  std::string topic() {
    std::string name = text();
    if (name.size() > longest_assigned_topic) in_.fail("topic name longer than 249 bytes");
    return name;
  }

  void add_partition(PartitionsByTopic& partitions, const std::string& name) {
    const std::int32_t partition = in_.read_int32();
    if (partition < 0) in_.fail("negative partition");
    partitions[name].insert(partition);
  }

  PartitionsByHost hosts() {
    PartitionsByHost all;
    each(10, [&] {
      PartitionsByTopic& partitions = all[HostInfo{text(), in_.read_int32()}];
      each(8, [&] {
        const auto name = dictionary_.find(in_.read_int32());
        if (name == dictionary_.end()) return in_.fail("topic index is not in the dictionary");
        add_partition(partitions, name->second);
      });
    });
    return all;
  }

  protocol::Reader in_;
  std::map<std::int32_t, std::string> dictionary_;
  bool named_ = false;
};

void write_java_string(protocol::Writer& out, std::string_view text) {
  const std::string encoded = to_modified_utf8(text);
  out.write_uint16(static_cast<std::uint16_t>(encoded.size()));
  out.write_raw(protocol::as_bytes(encoded));
}

void write_classic_task(protocol::Writer& out, const ClassicTask& task) {
  out.write_int32(task.subtopology);
  out.write_int32(task.partition);
  out.write_int32(0);  // The length of the topology's name.
}

void write_flat_partitions(protocol::Writer& out, const PartitionsByTopic& partitions,
                           const auto& write_topic) {
  std::size_t count = 0;
  for (const auto& [topic, numbers] : partitions) count += numbers.size();
  out.write_count(count, false);
  for (const auto& [topic, numbers] : partitions) {
    for (const std::int32_t number : numbers) {
      write_topic(topic);
      out.write_int32(number);
    }
  }
}

// Writes a dictionary of topic names, and then both maps with indexes into it.
void write_host_maps(protocol::Writer& out, const AssignmentInfo& info) {
  const std::array maps{&info.partitions_by_host, &info.standby_partitions_by_host};
  std::map<std::string_view, std::int32_t> dictionary;
  for (const PartitionsByHost* hosts : maps) {
    for (const auto& [host, partitions] : *hosts) {
      for (const auto& [topic, numbers] : partitions) {
        const auto index = static_cast<std::int32_t>(dictionary.size());
        if (!numbers.empty()) dictionary.try_emplace(topic, index);
      }
    }
  }
  out.write_count(dictionary.size(), false);
  for (const auto& [topic, index] : dictionary) {
    out.write_int32(index);
    write_java_string(out, topic);
  }
  for (const PartitionsByHost* hosts : maps) {
    out.write_count(hosts->size(), false);
    for (const auto& [host, partitions] : *hosts) {
      write_java_string(out, host.host);
      out.write_int32(host.port);
      write_flat_partitions(out, partitions,
                            [&](std::string_view topic) { out.write_int32(dictionary.at(topic)); });
    }
  }
}

}  // namespace

std::expected<AssignmentInfo, FormatError> AssignmentInfo::decode(protocol::Bytes user_data) {
  return AssignmentInfoReader(user_data).read();
}

protocol::Buffer AssignmentInfo::encode() const {
  protocol::Buffer bytes;
  {
    protocol::Writer out(bytes);
    out.write_int32(classic_metadata_version);
    out.write_int32(commonly_supported_version);
    out.write_count(active_tasks.size(), false);
    for (const ClassicTask& task : active_tasks) write_classic_task(out, task);
    out.write_count(standby_tasks.size(), false);
    for (const auto& [task, partitions] : standby_tasks) {
      write_classic_task(out, task);
      write_flat_partitions(out, partitions,
                            [&](std::string_view topic) { write_java_string(out, topic); });
    }
    write_host_maps(out, *this);
    out.write_int32(static_cast<std::int32_t>(error));
    out.write_int64(next_rebalance_ms);
  }
  return bytes;
}

PartitionsByTopic AssignmentInfo::assign_active(
    const std::map<ClassicTask, PartitionsByTopic>& tasks) {
  std::map<std::pair<std::string_view, std::int32_t>, ClassicTask> owners;
  for (const auto& [task, partitions] : tasks) {
    for (const auto& [topic, numbers] : partitions) {
      for (const std::int32_t number : numbers) owners.try_emplace({topic, number}, task);
    }
  }
  PartitionsByTopic assigned;
  active_tasks.clear();
  for (const auto& [partition, task] : owners) {
    assigned[std::string(partition.first)].insert(partition.second);
    active_tasks.push_back(task);
  }
  return assigned;
}

}  // namespace muster::streams
