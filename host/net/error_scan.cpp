#include "net/error_scan.hpp"

#include <algorithm>

namespace muster::host {

// Reads across the parts of a body, which protocol::Reader cannot. After a failure it reads zeros.
class ErrorScan::Cursor {
 public:
  explicit Cursor(std::span<const muster_bytes> parts) : later_(parts) {}

  [[nodiscard]] bool ok() const { return ok_; }

  void skip(std::uint64_t size) {
    while (size > left_) {
      size -= left_;
      if (!next_part()) return;
    }
    left_ -= size;
    if (at_ != nullptr) at_ += size;
  }

  std::uint8_t byte() {
    while (left_ == 0) {
      if (!next_part()) return 0;
    }
    if (at_ == nullptr) {
      fail();
      return 0;
    }
    --left_;
    return *at_++;
  }

  std::uint32_t big_endian(int bytes) {
    std::uint32_t value = 0;
    for (int i = 0; i < bytes; ++i) value = value << 8U | byte();
    return value;
  }

  std::uint32_t uvarint() {
    std::uint32_t value = 0;
    for (unsigned shift = 0; shift < 35; shift += 7) {
      const std::uint8_t next = byte();
      value |= (next & 0x7FU) << shift;
      if (next < 0x80) return value;
    }
    fail();
    return 0;
  }

  // The length before a string, bytes or an array; null counts as empty. `bytes` is its width
  // unless it is compact.
  std::uint64_t length(bool compact, int bytes) {
    if (compact) return std::max(uvarint(), 1U) - 1;
    const std::uint32_t value = big_endian(bytes);
    return value >> (8 * bytes - 1) != 0 ? 0 : value;
  }

 private:
  bool next_part() {
    if (later_.empty()) {
      fail();
      return false;
    }
    at_ = later_.front().data;
    left_ = later_.front().size;
    later_ = later_.subspan(1);
    return true;
  }

  void fail() {
    ok_ = false;
    left_ = 0;
    later_ = {};
  }

  std::span<const muster_bytes> later_;
  const std::uint8_t* at_ = nullptr;
  std::uint64_t left_ = 0;
  bool ok_ = true;
};

ErrorScan::ErrorScan(const protocol::StructLayout& response, std::int16_t version)
    : steps_(steps_of(response, version)) {
  // Nothing is read after the last top-level field that holds an error code.
  std::size_t needed = 0;
  for (std::size_t at = 0; at < steps_.size(); at += extent(steps_[at])) {
    const auto field = std::span(steps_).subspan(at, extent(steps_[at]));
    if (std::ranges::count(field, Step::Kind::error_code, &Step::kind) != 0) {
      needed = at + field.size();
    }
  }
  steps_.resize(needed);
}

std::size_t ErrorScan::extent(const Step& step) {
  const bool nests = step.kind == Step::Kind::array || step.kind == Step::Kind::optional;
  return 1 + std::size_t{nests ? step.size : 0};
}

ErrorScan::Steps ErrorScan::steps_of(const protocol::StructLayout& layout, std::int16_t version) {
  Steps steps;
  bool after_skip = false;
  for (const protocol::FieldLayout& field : layout.fields) {
    if (field.tag >= 0 || !field.versions.contains(version)) continue;
    const Steps more = steps_of(field, version);
    const bool is_skip = more.size() == 1 && more.front().kind == Step::Kind::skip;
    if (is_skip && after_skip) {
      steps.back().size += more.front().size;
    } else {
      steps.insert(steps.end(), more.begin(), more.end());
    }
    after_skip = is_skip;
  }
  if (layout.flexible.contains(version)) steps.push_back({Step::Kind::tags});
  // Every element of an array thus either has a fixed size or reads a byte, which bounds the scan.
  if (steps.empty()) steps.push_back({Step::Kind::skip});
  return steps;
}

ErrorScan::Steps ErrorScan::steps_of(const protocol::FieldLayout& field, std::int16_t version) {
  using Kind = protocol::FieldLayout::Kind;
  const bool compact = field.flexible.contains(version);
  Steps steps;
  if (field.kind == Kind::structure) {
    steps = steps_of(*field.structure, version);
  } else if (field.kind == Kind::string) {
    steps.push_back({Step::Kind::string, compact});
  } else if (field.kind != Kind::fixed) {
    steps.push_back({Step::Kind::sized, compact, 1});
  } else if (field.width == 2 && field.name.ends_with("ErrorCode")) {
    steps.push_back({Step::Kind::error_code});
  } else {
    steps.push_back({Step::Kind::skip, false, field.width});
  }

  const auto count = static_cast<std::uint32_t>(steps.size());
  if (field.array && count == 1 && steps.front().kind == Step::Kind::skip) {
    steps.front() = {Step::Kind::sized, compact, steps.front().size};
  } else if (field.array) {
    steps.insert(steps.begin(), {Step::Kind::array, compact, count});
  } else if (field.kind == Kind::structure && field.nullable.contains(version)) {
    steps.insert(steps.begin(), {Step::Kind::optional, false, count});
  }
  return steps;
}

void ErrorScan::run(std::span<const Step> steps, Cursor& in, std::vector<std::int16_t>& codes) {
  for (std::size_t at = 0; at < steps.size(); at += extent(steps[at])) {
    const Step& step = steps[at];
    switch (step.kind) {
      case Step::Kind::skip: in.skip(step.size); break;
      case Step::Kind::string: in.skip(in.length(step.compact, 2)); break;
      case Step::Kind::sized: in.skip(in.length(step.compact, 4) * step.size); break;
      case Step::Kind::error_code: {
        const auto code = static_cast<std::int16_t>(in.big_endian(2));
        if (code != 0 && in.ok() && (codes.empty() || codes.back() != code)) codes.push_back(code);
        break;
      }
      case Step::Kind::array:
        for (auto left = in.length(step.compact, 4); left > 0 && in.ok(); --left) {
          run(steps.subspan(at + 1, step.size), in, codes);
        }
        break;
      case Step::Kind::optional:
        if (in.byte() < 0x80) run(steps.subspan(at + 1, step.size), in, codes);
        break;
      case Step::Kind::tags:
        for (auto left = in.uvarint(); left > 0 && in.ok(); --left) {
          in.uvarint();
          in.skip(in.uvarint());
        }
        break;
    }
  }
}

void ErrorScan::find(std::span<const muster_bytes> parts, std::vector<std::int16_t>& codes) const {
  Cursor in(parts);
  run(steps_, in, codes);
}

}  // namespace muster::host
