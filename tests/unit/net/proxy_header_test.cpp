// The PROXY protocol's headers, whole, in parts and malformed.
#include "net/proxy_header.hpp"

#include <gmock/gmock.h>

namespace muster::host::proxy_header_test {

using ::testing::HasSubstr;

std::string version_2(int command, int protocol, const std::string& body) {
  return std::string("\r\n\r\n\0\r\nQUIT\n", 12) + static_cast<char>(command) +
         static_cast<char>(protocol) + static_cast<char>(body.size() >> 8) +
         static_cast<char>(body.size()) + body;
}

// The source and the size of the header, "incomplete", or the error.
std::string outcome(std::string_view text) {
  const std::vector<std::uint8_t> bytes(text.begin(), text.end());
  const auto parsed = parse_proxy_header(bytes);
  if (!parsed) return std::string(parsed.error());
  if (!*parsed) return "incomplete";
  const ProxyHeader& header = **parsed;
  return (header.source ? header.source->text() : "none") + " " + std::to_string(header.size);
}

TEST(ProxyHeaders, GiveTheirSourceOnceTheyAreWholeAndLeaveWhatFollows) {
  const std::string v4 = "\x0a\x01\x02\x03" + std::string(8, '\x7f');
  const std::string v6 = "\xfd" + std::string(14, '\0') + "\x07" + std::string(20, '\x7f');
  const std::pair<std::string, std::string> headers[] = {
      {"PROXY TCP4 10.1.2.3 10.0.0.1 65535 0\r\n", "10.1.2.3"},
      {"PROXY TCP6 FD00:0:0:0:0:0:0:7 ::1 1 2\r\n", "fd00::7"},
      {"PROXY TCP6 ::ffff:10.1.2.3 ::1 1 2\r\n", "10.1.2.3"},
      {"PROXY UNKNOWN\r\n", "none"},
      {"PROXY UNKNOWN " + std::string(91, 'x') + "\r\n", "none"},
      {version_2(0x21, 0x11, v4), "10.1.2.3"},
      {version_2(0x21, 0x11, v4 + "\x04\x01\x01" + std::string(257, '\0')), "10.1.2.3"},
      {version_2(0x21, 0x21, v6), "fd00::7"},
      {version_2(0x20, 0x00, ""), "none"},
      {version_2(0x20, 0x11, v4), "none"},
      {version_2(0x20, 0xff, "x"), "none"},
      {version_2(0x21, 0x00, ""), "none"},
      {version_2(0x21, 0x31, std::string(216, '/')), "none"}};
  for (const auto& [header, source] : headers) {
    const std::string expected = source + " " + std::to_string(header.size());
    EXPECT_EQ(outcome(header), expected);
    EXPECT_EQ(outcome(header + "\x16\x03\r\n"), expected);
    for (std::size_t size = 0; size < header.size(); ++size) {
      EXPECT_EQ(outcome(std::string_view(header).substr(0, size)), "incomplete") << expected;
    }
  }
}

TEST(ProxyHeaders, ThatAreMalformedAreRefused) {
  const std::string headers[] = {"PROXY \r\n",
                                 "PROXY UDP4 10.1.2.3 10.0.0.1 1 2\r\n",
                                 "PROXY TCP4 ::1 ::1 1 2\r\n",
                                 "PROXY TCP6 ::1 10.0.0.1 1 2\r\n",
                                 "PROXY TCP4 local 10.0.0.1 1 2\r\n",
                                 "PROXY TCP4 010.1.2.3 10.0.0.1 1 2\r\n",
                                 "PROXY TCP4  10.1.2.3 10.0.0.1 1 2\r\n",
                                 "PROXY TCP4 10.1.2.3 10.0.0.1 1\r\n",
                                 "PROXY TCP4 10.1.2.3 10.0.0.1 65536 2\r\n",
                                 "PROXY TCP4 10.1.2.3 10.0.0.1 1 2 \r\n",
                                 "PROXY TCP4 10.1.2.3 10.0.0.1 1 2\nx\r\n",
                                 "PROXY UNKNOWN " + std::string(92, 'x') + "\r\n",
                                 version_2(0x11, 0x11, std::string(12, 'x')),
                                 version_2(0x22, 0x11, std::string(12, 'x')),
                                 version_2(0x21, 0x41, std::string(12, 'x')),
                                 version_2(0x21, 0x13, std::string(12, 'x')),
                                 version_2(0x21, 0x11, std::string(11, 'x')),
                                 version_2(0x21, 0x21, std::string(35, 'x'))};
  for (const std::string& header : headers) {
    EXPECT_THAT(outcome(header), HasSubstr("is malformed")) << header;
  }
}

TEST(ProxyHeaders, AreMissedAtTheFirstByteThatDiffers) {
  for (const std::string_view start : {std::string_view("\0", 1), {"\x16"}, {"PO"}, {"\r\r"}}) {
    EXPECT_THAT(outcome(start), HasSubstr("has no PROXY header"));
  }
}

}  // namespace muster::host::proxy_header_test
