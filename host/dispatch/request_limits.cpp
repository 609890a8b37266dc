#include "dispatch/request_limits.hpp"

#include "config/muster_apis.hpp"
#include "runtime/ports.hpp"

#include <muster/protocol/errors.hpp>
#include <muster/protocol/layout.hpp>
#include <muster/protocol/reader.hpp>
#include <muster/protocol/record_batch.hpp>
#include <muster/protocol/writer.hpp>

#include <algorithm>

namespace muster::host {
namespace {

using protocol::FieldLayout;
using protocol::StructLayout;

struct RequestCost {
  std::uint64_t elements = 0;
  std::uint64_t record_bytes = 0;
  std::uint64_t largest_bytes_field = 0;
  // Each string's size times the elements nested in its struct. Record keys and error messages
  // repeat a group id or a topic name for each partition.
  std::uint64_t repeated_bytes = 0;
  bool has_compressed_batch = false;
};

// Walks a body without allocating. It must accept everything that the generated decoders accept,
// or the rest of such a body would go uncounted.
class CostMeter {
 public:
  CostMeter(const muster_request& request, std::uint64_t max_elements)
      : in_(from_abi(request.body)), version_(request.version), max_elements_(max_elements) {}

  RequestCost measure(const StructLayout& layout) {
    walk_struct(layout);
    return cost_;
  }

 private:
  void count(std::uint64_t elements) {
    cost_.elements += elements;
    if (cost_.elements > max_elements_) in_.fail("too many elements");
  }

  void walk_struct(const StructLayout& layout) {
    const std::uint64_t before = cost_.elements;
    std::uint64_t string_bytes = 0;
    for (const FieldLayout& field : layout.fields) {
      if (field.tag < 0 && field.versions.contains(version_)) string_bytes += walk_field(field);
    }
    if (layout.flexible.contains(version_)) {
      in_.read_tagged_fields([&](std::uint32_t tag) {
        count(1);
        const auto field = std::ranges::find(layout.fields, std::int64_t{tag}, &FieldLayout::tag);
        if (field == layout.fields.end()) return false;
        string_bytes += walk_field(*field);
        return true;
      });
    }
    cost_.repeated_bytes += string_bytes * (cost_.elements - before);
  }

  // Returns the size of the field if it is a single string, otherwise 0.
  std::size_t walk_field(const FieldLayout& field) {
    if (!field.array) {
      const bool optional =
          field.kind == FieldLayout::Kind::structure && field.nullable.contains(version_);
      return optional && !in_.read_presence(field.tag >= 0) ? 0 : walk_value(field);
    }
    const auto size = static_cast<std::size_t>(
        std::max(in_.read_nullable_count(field.flexible.contains(version_), 1), 0));
    count(size);
    if (field.kind == FieldLayout::Kind::fixed) {
      in_.read_raw(size * field.width);
    } else {
      for (std::size_t i = 0; i < size && in_.ok(); ++i) walk_value(field);
    }
    return 0;
  }

  std::size_t walk_value(const FieldLayout& field) {
    const bool compact = field.flexible.contains(version_);
    const auto read_bytes = [&] {
      return in_.read_nullable_bytes(compact).value_or(protocol::Bytes{});
    };
    switch (field.kind) {
      case FieldLayout::Kind::string: return in_.read_nullable_string(compact).value_or("").size();
      case FieldLayout::Kind::fixed: in_.read_raw(field.width); break;
      case FieldLayout::Kind::structure: walk_struct(*field.structure); break;
      case FieldLayout::Kind::records: walk_records(read_bytes()); break;
      case FieldLayout::Kind::bytes:
        cost_.largest_bytes_field =
            std::max<std::uint64_t>(cost_.largest_bytes_field, read_bytes().size());
        break;
    }
    return 0;
  }

  // Kafka accepts one batch for each partition.
  void walk_records(protocol::Bytes records) {
    cost_.record_bytes += records.size();
    const auto batch = protocol::RecordBatchView::first(records);
    if (batch && batch->compression() != protocol::Compression::none) {
      cost_.has_compressed_batch = true;
    }
  }

  protocol::Reader in_;
  std::int16_t version_;
  std::uint64_t max_elements_;
  RequestCost cost_;
};

// Writes the error into a struct whose other fields are null, empty or zero.
void write_invalid_request(const StructLayout& layout, std::int16_t version,
                           std::string_view message, protocol::Writer& out) {
  for (const FieldLayout& field : layout.fields) {
    if (field.tag >= 0 || !field.versions.contains(version)) continue;
    const bool compact = field.flexible.contains(version);
    if (field.name == "ErrorCode") {
      out.write_int16(protocol::code(protocol::Error::invalid_request));
    } else if (field.array || field.kind == FieldLayout::Kind::bytes ||
               field.kind == FieldLayout::Kind::records) {
      field.nullable.contains(version) ? out.write_null_count(compact)
                                       : out.write_count(0, compact);
    } else if (field.kind == FieldLayout::Kind::string) {
      out.write_string(field.name == "ErrorMessage" ? message : "", compact);
    } else if (field.kind == FieldLayout::Kind::fixed) {
      for (int i = 0; i < field.width; ++i) out.write_int8(0);
    } else if (field.nullable.contains(version)) {
      out.write_presence(false, false);
    } else {
      write_invalid_request(*field.structure, version, message, out);
    }
  }
  if (layout.flexible.contains(version)) out.write_uvarint(0);
}

}  // namespace

std::expected<void, std::string> check_request_limits(const muster_request& request,
                                                      const RequestLimits& limits,
                                                      std::uint32_t copies) {
  const bool lists_partitions =
      request.api_key == steer_group_key || request.api_key == rebalance_group_key;
  const std::size_t most = lists_partitions ? steer_request_bytes : muster_request_bytes;
  if (is_muster_api(request.api_key) && request.body.size > most) {
    return std::unexpected("the request exceeds " + std::to_string(most) + " bytes");
  }
  const StructLayout* const layout = protocol::request_layout(request.api_key);
  if (layout == nullptr || !layout->versions.contains(request.version)) return {};
  const RequestCost cost = CostMeter(request, limits.request_elements).measure(*layout);
  if (cost.elements * copies > limits.request_elements) {
    return std::unexpected("the request exceeds limits.request_elements=" +
                           std::to_string(limits.request_elements));
  }
  const auto too_large = [&](const std::string& what) {
    return std::unexpected(what + " limits.request_bytes=" + std::to_string(limits.request_bytes));
  };
  if ((request.body.size - cost.record_bytes) * copies > limits.request_bytes) {
    return too_large("the request exceeds");
  }
  if (cost.largest_bytes_field > limits.request_bytes / 4) {
    return too_large("a bytes field of the request exceeds a quarter of");
  }
  if (cost.repeated_bytes / 2 > limits.request_bytes) {
    return too_large("the request's names, counted once per nested element, exceed twice");
  }
  return {};
}

ProduceWork work_of_produce(const muster_request& request) {
  constexpr std::uint64_t most_elements = 1000;
  const StructLayout* const layout = protocol::request_layout(request.api_key);
  if (layout == nullptr || !layout->versions.contains(request.version)) return {};
  const RequestCost cost = CostMeter(request, most_elements).measure(*layout);
  return {
      cost.elements > most_elements || request.body.size - cost.record_bytes >= large_request_bytes,
      cost.has_compressed_batch};
}

std::optional<Buffer> invalid_request_response(const muster_request& request,
                                               std::string_view message) {
  const StructLayout* const layout = protocol::response_layout(request.api_key);
  if (layout == nullptr) return std::nullopt;
  const auto code = std::ranges::find(layout->fields, "ErrorCode", &FieldLayout::name);
  if (code == layout->fields.end() || !code->versions.contains(request.version))
    return std::nullopt;
  Buffer body;
  {
    protocol::Writer out(body);
    write_invalid_request(*layout, request.version, message, out);
  }
  return body;
}

}  // namespace muster::host
