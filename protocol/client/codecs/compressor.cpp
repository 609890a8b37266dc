// See codecs/compressor.hpp.
#include <codecs/compressor.hpp>

#include <lz4frame.h>
#include <snappy.h>
#include <zlib.h>
#include <zstd.h>

#include <algorithm>
#include <array>
#include <stdexcept>
#include <string>

#include <muster/protocol/writer.hpp>

namespace muster::codecs {
namespace {

using protocol::Buffer;
using protocol::Bytes;

// The block size of Java's snappy stream, which suits the other codecs too.
constexpr std::size_t block_size = std::size_t{32} << 10;

void require(bool succeeded, const char* codec) {
  if (!succeeded) throw std::runtime_error(std::string("cannot compress with ") + codec);
}

// Appends to `out` what `fill(address)` writes, which returns how many of `room` bytes it used.
template <class Fill>
void append_up_to(Buffer& out, std::size_t room, Fill fill) {
  const std::size_t before = out.size();
  out.resize(before + room);
  out.resize(before + fill(out.data() + before));
}

class PlainCompressor final : public Compressor {
 public:
  explicit PlainCompressor(Buffer& out) : out_(out) {}

 private:
  void compress(Bytes block, bool /*last*/) override {
    out_.insert(out_.end(), block.begin(), block.end());
  }

  Buffer& out_;
};

class GzipCompressor final : public Compressor {
 public:
  explicit GzipCompressor(Buffer& out) : out_(out) {
    constexpr int gzip_header = 16;
    constexpr int memory_level = 8;
    require(deflateInit2(&stream_, Z_DEFAULT_COMPRESSION, Z_DEFLATED, MAX_WBITS + gzip_header,
                         memory_level, Z_DEFAULT_STRATEGY) == Z_OK,
            "gzip");
  }
  ~GzipCompressor() override { deflateEnd(&stream_); }
  GzipCompressor(const GzipCompressor&) = delete;
  GzipCompressor& operator=(const GzipCompressor&) = delete;

 private:
  void compress(Bytes block, bool last) override {
    stream_.next_in = const_cast<Bytef*>(block.data());
    stream_.avail_in = static_cast<uInt>(block.size());
    do {
      append_up_to(out_, block_size, [&](std::uint8_t* to) {
        stream_.next_out = to;
        stream_.avail_out = block_size;
        require(deflate(&stream_, last ? Z_FINISH : Z_NO_FLUSH) != Z_STREAM_ERROR, "gzip");
        return block_size - stream_.avail_out;
      });
    } while (stream_.avail_out == 0);
  }

  Buffer& out_;
  z_stream stream_{};
};

// The stream of Java's clients: a header, then blocks with their sizes.
class SnappyCompressor final : public Compressor {
 public:
  explicit SnappyCompressor(Buffer& out) : out_(out) {
    constexpr std::array<std::uint8_t, 16> header = {0x82, 'S', 'N', 'A', 'P', 'P', 'Y', 0,
                                                     0,    0,   0,   1,   0,   0,   0,   1};
    protocol::Writer(out_).write_raw(header);
  }

 private:
  void compress(Bytes block, bool /*last*/) override {
    if (block.empty()) return;
    snappy::Compress(reinterpret_cast<const char*>(block.data()), block.size(), &packed_);
    protocol::Writer(out_).write_bytes(protocol::as_bytes(packed_), false);
  }

  Buffer& out_;
  std::string packed_;
};

// One frame of independent blocks, the only kind that Java's clients read.
class Lz4Compressor final : public Compressor {
 public:
  explicit Lz4Compressor(Buffer& out) : out_(out) {
    LZ4F_cctx* context = nullptr;
    checked(LZ4F_createCompressionContext(&context, LZ4F_VERSION));
    context_.reset(context);
    preferences_.frameInfo.blockMode = LZ4F_blockIndependent;
    preferences_.autoFlush = 1;
    append_up_to(out_, LZ4F_HEADER_SIZE_MAX, [&](std::uint8_t* to) {
      return checked(LZ4F_compressBegin(context, to, LZ4F_HEADER_SIZE_MAX, &preferences_));
    });
  }

 private:
  static std::size_t checked(std::size_t result) {
    require(LZ4F_isError(result) == 0, "lz4");
    return result;
  }

  void compress(Bytes block, bool last) override {
    // The bound includes the end of the frame.
    const std::size_t room = LZ4F_compressBound(block.size(), &preferences_);
    append_up_to(out_, room, [&](std::uint8_t* to) {
      const std::size_t used = checked(
          LZ4F_compressUpdate(context_.get(), to, room, block.data(), block.size(), nullptr));
      if (!last) return used;
      return used + checked(LZ4F_compressEnd(context_.get(), to + used, room - used, nullptr));
    });
  }

  Buffer& out_;
  std::unique_ptr<LZ4F_cctx, decltype(&LZ4F_freeCompressionContext)> context_{
      nullptr, &LZ4F_freeCompressionContext};
  LZ4F_preferences_t preferences_{};
};

class ZstdCompressor final : public Compressor {
 public:
  explicit ZstdCompressor(Buffer& out) : out_(out) { require(context_ != nullptr, "zstd"); }

 private:
  void compress(Bytes block, bool last) override {
    ZSTD_inBuffer in{block.data(), block.size(), 0};
    std::size_t unflushed = 0;
    do {
      append_up_to(out_, block_size, [&](void* to) {
        ZSTD_outBuffer room{to, block_size, 0};
        unflushed =
            ZSTD_compressStream2(context_.get(), &room, &in, last ? ZSTD_e_end : ZSTD_e_continue);
        require(ZSTD_isError(unflushed) == 0, "zstd");
        return room.pos;
      });
    } while (in.pos < in.size || (last && unflushed != 0));
  }

  Buffer& out_;
  std::unique_ptr<ZSTD_CCtx, decltype(&ZSTD_freeCCtx)> context_{ZSTD_createCCtx(), &ZSTD_freeCCtx};
};

}  // namespace

void Compressor::write(Bytes bytes) {
  while (!bytes.empty()) {
    if (pending_.size() == block_size) {
      compress(pending_, false);
      pending_.clear();
    }
    const Bytes part = bytes.first(std::min(bytes.size(), block_size - pending_.size()));
    pending_.insert(pending_.end(), part.begin(), part.end());
    bytes = bytes.subspan(part.size());
  }
}

std::unique_ptr<Compressor> open_compressor(Codec codec, Buffer& out) {
  switch (codec) {
    case Codec::none: return std::make_unique<PlainCompressor>(out);
    case Codec::gzip: return std::make_unique<GzipCompressor>(out);
    case Codec::snappy: return std::make_unique<SnappyCompressor>(out);
    case Codec::lz4: return std::make_unique<Lz4Compressor>(out);
    case Codec::zstd: return std::make_unique<ZstdCompressor>(out);
  }
  return nullptr;
}

}  // namespace muster::codecs
