#include "database.hpp"

#include <rocksdb/cache.h>
#include <rocksdb/memtablerep.h>
#include <rocksdb/options.h>
#include <rocksdb/slice_transform.h>
#include <rocksdb/table.h>

namespace muster::rocks_store {
namespace {

constexpr std::size_t megabyte = std::size_t{1} << 20;

// Offsets and members are written again and again under their keys, so what was written last is
// found by a hash and written over in place: most of a commit was comparing keys otherwise. Writers
// must go one by one, and the database sees to that where they may not be concurrent; and what is
// read must not be written meanwhile, which CommitQueue sees to. Order is made when the memtable is
// flushed or read.
void keep_newest_in_place(rocksdb::Options& options) {
  constexpr std::size_t buckets = 16384;
  constexpr int never_log = 0;
  options.inplace_update_support = true;
  options.allow_concurrent_memtable_write = false;
  options.prefix_extractor.reset(rocksdb::NewNoopTransform());  // all of a key
  options.memtable_factory.reset(rocksdb::NewHashLinkListRepFactory(buckets, 0, never_log, false));
}

}  // namespace

// Small on purpose: what is hot lives in the protocols' memory, and with RocksDB's own defaults the
// process would grow by some 60 MB.
rocksdb::Options database_options() {
  rocksdb::Options options;
  options.compression = rocksdb::kLZ4Compression;
  options.write_buffer_size = 4 * megabyte;
  options.max_write_buffer_number = 2;
  options.max_open_files = 256;
  options.track_and_verify_wals_in_manifest = true;
  keep_newest_in_place(options);
  rocksdb::BlockBasedTableOptions table;
  // Only a load reads, so the cache holds nothing but indexes, most of them of deleted files.
  table.block_cache = rocksdb::NewLRUCache(megabyte / 4);
  table.cache_index_and_filter_blocks = true;
  options.table_factory.reset(rocksdb::NewBlockBasedTableFactory(table));
  return options;
}

}  // namespace muster::rocks_store
