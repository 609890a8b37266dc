// The log's share of the process's file descriptors. Together with the databases it stays within
// what the host reserves for storage: see docs/inner-bounds.md. Any thread.
#pragma once

#include <cstddef>
#include <memory>

namespace muster::embedded {

// How many files the cache of open files may hold.
std::size_t cached_files_limit();

// Keeps `file` open for a response until the result is destroyed. Returns null if responses already
// keep too many other files open; the caller then copies the bytes.
std::shared_ptr<const void> pin_file(const std::shared_ptr<const void>& file);

}  // namespace muster::embedded
