// Big-endian: magic, boot, clean stop, count, entries, zero padding, CRC-32C.
#include <database/ledger.hpp>

#include <algorithm>

#include <muster/protocol/crc32c.hpp>
#include <muster/protocol/reader.hpp>
#include <muster/protocol/writer.hpp>

namespace muster::database {
namespace {

constexpr std::int16_t ledger_magic = 0x4c31;
constexpr std::size_t most_ledger_entries = 20;
constexpr std::size_t checked_ledger_bytes = Ledger::file_size - sizeof(std::uint32_t);

}  // namespace

protocol::Buffer encode_ledger(const Ledger& ledger) {
  protocol::Buffer bytes;
  bytes.reserve(Ledger::file_size);
  {
    protocol::Writer out(bytes);
    std::size_t left = std::min(ledger.files.size(), most_ledger_entries);
    out.write_int16(ledger_magic);
    out.write_uint32(ledger.boot);
    out.write_int8(ledger.clean_stop ? 1 : 0);
    out.write_int8(static_cast<std::int8_t>(left));
    for (auto file = ledger.files.begin(); left > 0; ++file, --left) {
      out.write_int64(file->first);
      out.write_int8(file->second.manifest ? 1 : 0);
      out.write_int64(file->second.written);
      out.write_int64(file->second.synced);
    }
  }
  bytes.resize(checked_ledger_bytes, 0);
  const std::uint32_t sum = protocol::crc32c(bytes);
  for (const int shift : {24, 16, 8, 0}) bytes.push_back(static_cast<std::uint8_t>(sum >> shift));
  return bytes;
}

std::optional<Ledger> decode_ledger(protocol::Bytes bytes) {
  if (bytes.size() != Ledger::file_size) return std::nullopt;
  const protocol::Bytes checked = bytes.first(checked_ledger_bytes);
  const std::int32_t sum = protocol::Reader(bytes.subspan(checked.size())).read_int32();
  if (protocol::crc32c(checked) != static_cast<std::uint32_t>(sum)) return std::nullopt;
  protocol::Reader in(checked);
  if (in.read_int16() != ledger_magic) return std::nullopt;
  Ledger ledger;
  ledger.boot = static_cast<std::uint32_t>(in.read_int32());
  ledger.clean_stop = in.read_int8() != 0;
  for (auto left = in.read_int8(); left > 0; --left) {
    Ledger::Entry& entry = ledger.files[in.read_int64()];
    entry = {in.read_int8() != 0, in.read_int64(), in.read_int64()};
  }
  if (!in.ok()) return std::nullopt;
  return ledger;
}

}  // namespace muster::database
