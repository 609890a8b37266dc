// How the store's RocksDB is set up.
#pragma once

#include <rocksdb/options.h>

namespace muster::rocks_store {

[[nodiscard]] rocksdb::Options database_options();

}  // namespace muster::rocks_store
