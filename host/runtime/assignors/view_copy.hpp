// A view of the border copied into one block of memory. Whoever copies lists the view's arrays
// once; the list is measured, then placed. Built in a shard's turn, read by workers.
#pragma once

#include <cstring>
#include <memory>

#include "runtime/assignors/view_arrays.hpp"
#include "runtime/bytes.hpp"

namespace muster::host {

class ViewCopy {
 public:
  // each_array(visit) calls visit(array, count) for every array of the view; each then points to
  // its copy. Arrays of nothing that are NULL become zeros.
  template <class EachArray>
  explicit ViewCopy(const EachArray& each_array) {
    Measure measure;
    each_array(measure);
    memory_ = std::make_unique_for_overwrite<std::uint8_t[]>(measure.bytes);
    Place place{memory_.get()};
    each_array(place);
  }

 private:
  static constexpr std::size_t aligned(std::size_t bytes) { return (bytes + 7) & ~std::size_t{7}; }

  struct Measure {
    std::size_t bytes = 0;

    template <class T>
    void operator()(const T*&, std::size_t count) {
      bytes += aligned(count * sizeof(T));
    }
    void operator()(const muster_str*& texts, std::size_t count) {
      std::size_t total = 0;
      for (std::size_t i = 0; i < count; ++i) total += texts[i].size;
      bytes += aligned(count * sizeof(muster_str)) + aligned(total);
    }
    void operator()(muster_str& text) { bytes += aligned(text.size); }
  };

  struct Place {
    std::uint8_t* at;

    template <class T>
    void operator()(const T*& array, std::size_t count) {
      if (array != nullptr) {
        if (count != 0) std::memcpy(at, array, count * sizeof(T));
      } else {
        std::memset(at, 0, count * sizeof(T));
      }
      array = reinterpret_cast<const T*>(at);
      at += aligned(count * sizeof(T));
    }
    void operator()(const muster_str*& texts, std::size_t count) {
      auto* const copies = reinterpret_cast<muster_str*>(at);
      std::uint8_t* letters = at + aligned(count * sizeof(muster_str));
      for (std::size_t i = 0; i < count; ++i) {
        copies[i] = texts[i];
        letters = move(copies[i], letters);
      }
      texts = copies;
      at += aligned(static_cast<std::size_t>(letters - at));
    }
    void operator()(muster_str& text) {
      at += aligned(static_cast<std::size_t>(move(text, at) - at));
    }

    // Null stays null.
    static std::uint8_t* move(muster_str& text, std::uint8_t* to) {
      if (text.data == nullptr) return to;
      std::memcpy(to, text.data, text.size);
      text.data = reinterpret_cast<const char*>(to);
      return to + text.size;
    }
  };

  std::unique_ptr<std::uint8_t[]> memory_;
};

}  // namespace muster::host
