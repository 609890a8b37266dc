// The optional members of an assignor class of any kind. muster/abi/assignor.h has the contracts.
//   static constexpr std::uint32_t assignor_flags = MUSTER_ASSIGNOR_WANTS_LOADS;
//   void validate_options(std::string_view group) const;  // [worker] throws to refuse the values
#pragma once

#include <muster/abi/assignor.h>
#include <muster/sdk/instance.hpp>

#include <cstdint>
#include <string_view>
#include <utility>

namespace muster::sdk::detail {

inline std::string_view text_at(const muster_str* texts, std::uint32_t index) {
  return texts == nullptr ? std::string_view() : to_view(texts[index]);
}

template <class Assignor>
constexpr std::uint32_t flags_of() {
  if constexpr (requires { Assignor::assignor_flags; }) {
    return Assignor::assignor_flags;
  } else {
    return 0;
  }
}

template <class Assignor>
muster_code validate_options(void* self, muster_str group,
                             const muster_error_sink* error) noexcept {
  return guarded_code(Complaint{error}, [&] {
    return std::as_const(Instance<Assignor>::of(self)).validate_options(to_view(group));
  });
}

template <class Assignor>
constexpr muster_validate_options validator_of() {
  if constexpr (requires { &Assignor::validate_options; }) {
    return &validate_options<Assignor>;
  } else {
    return nullptr;
  }
}

}  // namespace muster::sdk::detail
