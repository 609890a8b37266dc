// subject_names COUNT: reads that many lines of Subjects.java. Each subject must have the JDK's
// name, and that name must lead back to what OpenSSL prints for the subject.
#include <client/subject.hpp>

#include <openssl/x509.h>

#include <charconv>
#include <iostream>
#include <memory>

namespace {

std::string from_hex(std::string_view hex) {
  std::string bytes;
  for (; hex.size() >= 2; hex.remove_prefix(2)) {
    unsigned char byte = 0;
    const std::string_view digits = hex.substr(0, 2);
    std::from_chars(digits.data(), digits.data() + digits.size(), byte, 16);
    bytes += static_cast<char>(byte);
  }
  return bytes;
}

std::string printed(const X509_NAME* name) {
  const std::unique_ptr<BIO, int (*)(BIO*)> out(BIO_new(BIO_s_mem()), BIO_free);
  X509_NAME_print_ex(out.get(), name, 0, XN_FLAG_RFC2253 & ~ASN1_STRFLGS_ESC_MSB);
  char* text = nullptr;
  const long size = BIO_get_mem_data(out.get(), &text);
  return {text, text + size};
}

// Returns what differs, or an empty string.
std::string compare(const std::string& encoded, const std::string& of_jdk) {
  const auto* bytes = reinterpret_cast<const unsigned char*>(encoded.data());
  const std::unique_ptr<X509_NAME, void (*)(X509_NAME*)> name(
      d2i_X509_NAME(nullptr, &bytes, static_cast<long>(encoded.size())), X509_NAME_free);
  if (!name) return "OpenSSL cannot read " + of_jdk;
  const std::string own = muster::client::java_subject(name.get()).value_or("nothing");
  if (own != of_jdk) return own + " instead of " + of_jdk;
  const std::string former = muster::client::openssl_subject(own);
  if ((former.empty() ? own : former) == printed(name.get())) return {};
  return "formerly '" + former + "' instead of " + printed(name.get());
}

}  // namespace

int main(int argc, char** argv) {
  int count = 0;
  int wrong = 0;
  for (std::string line; std::getline(std::cin, line); ++count) {
    const std::string encoded = line.substr(0, line.find(' '));
    const std::string difference =
        compare(from_hex(encoded), from_hex(line.erase(0, encoded.size() + 1)));
    if (!difference.empty() && ++wrong <= 20) std::cout << encoded << ": " << difference << "\n";
  }
  std::cout << wrong << " of " << count << " subjects differ\n";
  return wrong == 0 && argc == 2 && std::to_string(count) == argv[1] ? 0 : 1;
}
