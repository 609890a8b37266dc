// No text around a secret keeps it from being hidden, and any stored options can be shown.
#include <base/secrets.hpp>

#include <cstdint>
#include <cstdlib>
#include <string>
#include <vector>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  namespace base = muster::base;
  const std::string first(data, data + size / 2);
  const std::string second(data + size / 2, data + size);
  base::SecretFilter filter;
  filter.add(first + ",key=tiger," + second);
  if (filter.hide(second + "tiger" + first).contains("tiger")) std::abort();

  const std::string plain = first + "; a=tiger";
  const std::string sealed = base::sealed_options("a=[hidden]", plain);
  if (base::shown_options(sealed, {}) != "a=[hidden]") std::abort();
  (void)base::shown_options(first, second);
  std::vector<std::uint8_t> record(data, data + size);
  base::blank_digests(record);
  return 0;
}
