#include <client/subject.hpp>

#include <base/ascii.hpp>

#include <openssl/err.h>
#include <openssl/x509.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <memory>
#include <vector>

namespace muster::client {
namespace {

struct Keyword {
  int nid;
  std::string_view text;
};

// Java writes every other attribute as OID=#HEX.
constexpr std::array<Keyword, 9> java_keywords{{{NID_commonName, "CN"},
                                                {NID_countryName, "C"},
                                                {NID_localityName, "L"},
                                                {NID_stateOrProvinceName, "ST"},
                                                {NID_organizationName, "O"},
                                                {NID_organizationalUnitName, "OU"},
                                                {NID_streetAddress, "STREET"},
                                                {NID_domainComponent, "DC"},
                                                {NID_userId, "UID"}}};
constexpr std::array java_text_types{V_ASN1_UTF8STRING, V_ASN1_PRINTABLESTRING, V_ASN1_T61STRING,
                                     V_ASN1_IA5STRING, V_ASN1_BMPSTRING};

// Calls an OpenSSL function that allocates its output and returns the length.
template <class Object, class Write>
std::optional<std::string> output_of(const Object* object, Write write) {
  unsigned char* bytes = nullptr;
  const int size = write(object, &bytes);
  std::optional<std::string> out;
  if (size >= 0) out.emplace(bytes, bytes + size);
  OPENSSL_free(bytes);
  return out;
}

std::string with_java_escapes(std::string_view text) {
  constexpr std::string_view blanks = " \r";
  const std::size_t first = text.find_first_not_of(blanks);
  const std::size_t last = text.find_last_not_of(blanks);
  std::string out;
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (text[i] == '\0') {
      out += "\\00";
      continue;
    }
    if (i < first || i > last || std::string_view(",=+<>#;\"\\").contains(text[i])) out += '\\';
    out += text[i];
  }
  return out;
}

std::optional<std::string> java_attribute(const X509_NAME_ENTRY* entry) {
  const ASN1_OBJECT* const type = X509_NAME_ENTRY_get_object(entry);
  const ASN1_STRING* const value = X509_NAME_ENTRY_get_data(entry);
  const auto* const keyword = std::ranges::find(java_keywords, OBJ_obj2nid(type), &Keyword::nid);
  std::string out;
  if (keyword == java_keywords.end()) {
    const int size = OBJ_obj2txt(nullptr, 0, type, 1);
    if (size <= 0) return std::nullopt;
    out.resize(static_cast<std::size_t>(size));
    OBJ_obj2txt(out.data(), size + 1, type, 1);
  } else {
    out = keyword->text;
    if (std::ranges::count(java_text_types, ASN1_STRING_type(value)) != 0) {
      const auto text = output_of(value, [](const ASN1_STRING* string, unsigned char** bytes) {
        return ASN1_STRING_to_UTF8(bytes, string);
      });
      return text ? std::optional(out + "=" + with_java_escapes(*text)) : std::nullopt;
    }
  }
  const auto encoded = output_of(value, i2d_ASN1_PRINTABLE);
  if (!encoded) return std::nullopt;
  out += "=#";
  for (const char byte : *encoded) out += base::hex_byte(static_cast<std::uint8_t>(byte));
  return out;
}

std::vector<std::string_view> split_unescaped(std::string_view text, char separator) {
  std::vector<std::string_view> parts;
  std::size_t start = 0;
  for (std::size_t i = 0; i < text.size(); i += text[i] == '\\' ? 2 : 1) {
    if (text[i] != separator) continue;
    parts.push_back(text.substr(start, i - start));
    start = i + 1;
  }
  parts.push_back(text.substr(start));
  return parts;
}

std::string der_value(int tag, std::string_view content) {
  std::array<unsigned char, 8> header{};
  unsigned char* end = header.data();
  const bool is_constructed = tag == V_ASN1_SET || tag == V_ASN1_SEQUENCE;
  ASN1_put_object(&end, is_constructed ? 1 : 0, static_cast<int>(content.size()), tag,
                  V_ASN1_UNIVERSAL);
  return std::string(header.data(), end).append(content);
}

// Reverses java_attribute, apart from the type of a text. Empty if it is malformed.
std::string der_attribute(std::string_view attribute) {
  const std::size_t equals = attribute.find('=');
  if (equals == std::string_view::npos) return {};
  const std::string name(attribute.substr(0, equals));
  std::string_view text = attribute.substr(equals + 1);
  const auto* const keyword = std::ranges::find(java_keywords, name, &Keyword::text);
  const std::unique_ptr<ASN1_OBJECT, void (*)(ASN1_OBJECT*)> type(
      keyword == java_keywords.end() ? OBJ_txt2obj(name.c_str(), 1) : OBJ_nid2obj(keyword->nid),
      ASN1_OBJECT_free);
  const auto encoded_type = type ? output_of(type.get(), i2d_ASN1_OBJECT) : std::nullopt;
  if (!encoded_type) return {};
  std::string value;
  if (text.starts_with('#')) {
    for (text.remove_prefix(1); text.size() >= 2; text.remove_prefix(2)) {
      unsigned char byte = 0;
      const std::string_view digits = text.substr(0, 2);
      std::from_chars(digits.data(), digits.data() + digits.size(), byte, 16);
      value += static_cast<char>(byte);
    }
    return der_value(V_ASN1_SEQUENCE, *encoded_type + value);
  }
  while (!text.empty()) {
    const bool is_nul = text.starts_with("\\00");
    if (text.size() > 1 && text.front() == '\\') text.remove_prefix(is_nul ? 2 : 1);
    value += is_nul ? '\0' : text.front();
    text.remove_prefix(1);
  }
  return der_value(V_ASN1_SEQUENCE, *encoded_type + der_value(V_ASN1_UTF8STRING, value));
}

bool is_written_alike(std::string_view subject) {
  const auto is_special = [](unsigned char c) {
    return c < ' ' || c == 0x7F || c == '#' || c == '+' || c == '\\';
  };
  return !subject.contains('=') ||
         (std::ranges::none_of(subject, is_special) && !subject.contains("STREET="));
}

}  // namespace

std::optional<std::string> java_subject(const X509_NAME* name) {
  // The last relative name comes first, but the attributes within one keep their order.
  std::vector<std::string> relative_names;
  int previous = -1;
  for (int i = 0; i < X509_NAME_entry_count(name); ++i) {
    const X509_NAME_ENTRY* const entry = X509_NAME_get_entry(name, i);
    const auto attribute = java_attribute(entry);
    if (!attribute) return std::nullopt;
    if (X509_NAME_ENTRY_set(entry) == previous) {
      relative_names.back() += "+" + *attribute;
    } else {
      relative_names.push_back(*attribute);
    }
    previous = X509_NAME_ENTRY_set(entry);
  }
  std::string subject;
  for (auto part = relative_names.rbegin(); part != relative_names.rend(); ++part) {
    subject.append(subject.empty() ? "" : ",").append(*part);
  }
  return subject;
}

std::string openssl_subject(std::string_view subject) {
  if (is_written_alike(subject)) return {};
  const std::vector<std::string_view> relative_names = split_unescaped(subject, ',');
  std::string content;
  for (auto part = relative_names.rbegin(); part != relative_names.rend(); ++part) {
    std::string attributes;
    for (const std::string_view attribute : split_unescaped(*part, '+')) {
      attributes += der_attribute(attribute);
    }
    content += der_value(V_ASN1_SET, attributes);
  }
  const std::string encoded = der_value(V_ASN1_SEQUENCE, content);
  const auto* bytes = reinterpret_cast<const unsigned char*>(encoded.data());
  const std::unique_ptr<X509_NAME, void (*)(X509_NAME*)> name(
      d2i_X509_NAME(nullptr, &bytes, static_cast<long>(encoded.size())), X509_NAME_free);
  const std::unique_ptr<BIO, int (*)(BIO*)> out(BIO_new(BIO_s_mem()), BIO_free);
  // The parser above is lenient, so only what it has read back exactly counts.
  const bool is_printed =
      name && out && java_subject(name.get()) == subject &&
      X509_NAME_print_ex(out.get(), name.get(), 0, XN_FLAG_RFC2253 & ~ASN1_STRFLGS_ESC_MSB) > 0;
  ERR_clear_error();
  if (!is_printed) return {};
  char* text = nullptr;
  const auto size = static_cast<std::size_t>(BIO_get_mem_data(out.get(), &text));
  return std::string_view(text, size) == subject ? std::string() : std::string(text, size);
}

bool has_openssl_keyword(std::string_view subject) {
  return std::ranges::any_of(split_unescaped(subject, ','), [](std::string_view part) {
    const std::string name(part.substr(0, part.find('=')));
    return part.contains('=') && OBJ_sn2nid(name.c_str()) != NID_undef &&
           std::ranges::count(java_keywords, name, &Keyword::text) == 0;
  });
}

}  // namespace muster::client
