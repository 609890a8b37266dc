// The subject of a certificate as text, for principals. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>

struct X509_name_st;  // OpenSSL's X509_NAME

namespace muster::client {

// Returns what Java's X500Principal.getName() does, or nothing if OpenSSL is out of memory.
[[nodiscard]] std::optional<std::string> java_subject(const X509_name_st* name);

// Takes a result of java_subject, and returns the subject as OpenSSL writes RFC 2253. Returns an
// empty string if that is the same text, or if `subject` is not such a result.
[[nodiscard]] std::string openssl_subject(std::string_view subject);

// Whether `subject` names an attribute as only OpenSSL does, such as emailAddress.
[[nodiscard]] bool has_openssl_keyword(std::string_view subject);

}  // namespace muster::client
