// muster.storage/1 in C++. The class of the store or broker also has
//   std::string not_ready() const;
//   static void verify(const Host&, const Options&, const Findings&);
//   static void repair(const Host&, const Options&, const Findings&);
// and is exported a second time: MUSTER_STORAGE(Class, MUSTER_IFACE_STORE, "name").
#pragma once

#include <muster/abi/storage.h>

#include <algorithm>
#include <string>

#include <muster/sdk/instance.hpp>

namespace muster::sdk {

class Findings {
 public:
  explicit Findings(const muster_finding_sink* sink) : sink_(sink) {}

  void note(std::string_view what) const { add(MUSTER_FINDING_NOTE, what); }
  void damage(std::string_view what) const { add(MUSTER_FINDING_DAMAGE, what); }
  void loss(std::string_view what) const { add(MUSTER_FINDING_LOSS, what); }

 private:
  void add(std::int32_t kind, std::string_view what) const {
    offered(sink_, &muster_finding_sink::finding)(sink_->self, kind, to_str(what));
  }

  const muster_finding_sink* sink_;
};

namespace detail {

// A string literal as a template argument.
template <std::size_t Size>
struct InterfaceId {
  constexpr InterfaceId(const char (&id)[Size]) { std::copy_n(id, Size, value); }
  char value[Size]{};
};

template <class T>
void storage_not_ready(void* self, const muster_bytes_sink* out) noexcept {
  guarded_void(Instance<T>::complaint(self, "not_ready"), [&] {
    const std::string reason = Instance<T>::of(self).not_ready();
    if (reason.empty()) return;
    offered(out, &muster_bytes_sink::bytes)(out->self, {as_bytes(reason).data(), reason.size()});
  });
}

template <auto Run>
muster_code storage_command(const muster_host* host, const muster_options* options,
                            const muster_finding_sink* out,
                            const muster_error_sink* error) noexcept {
  return guarded_code(Complaint{error}, [&] { Run(Host{host}, Options{options}, Findings{out}); });
}

}  // namespace detail

template <class T, detail::InterfaceId Extends>
inline constexpr muster_storage_v1 storage_table{
    sizeof(muster_storage_v1), Extends.value, &detail::storage_not_ready<T>,
    &detail::storage_command<&T::verify>, &detail::storage_command<&T::repair>};

}  // namespace muster::sdk

#define MUSTER_STORAGE(Class, extends, name)                                                \
  (muster_export{MUSTER_IFACE_STORAGE, name, &::muster::sdk::storage_table<Class, extends>, \
                 nullptr, 0, nullptr, 0})
