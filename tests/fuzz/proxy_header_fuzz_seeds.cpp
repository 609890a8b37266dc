// Writes the seeds of proxy_header_fuzz: each kind of header, followed by the start of TLS.
#include <filesystem>
#include <fstream>

int main(int argc, char** argv) {
  if (argc != 2) return 2;
  const std::filesystem::path folder = argv[1];
  std::filesystem::create_directories(folder);
  const auto version_2 = [](char command, char protocol, char length) {
    return std::string("\r\n\r\n\0\r\nQUIT\n", 12) + command + protocol + '\0' + length +
           std::string(static_cast<std::size_t>(length), '\x01');
  };
  const std::string headers[] = {"PROXY TCP4 192.0.2.1 192.0.2.2 50000 9092\r\n",
                                 "PROXY TCP6 2001:db8::1 ::ffff:192.0.2.2 1 2\r\n",
                                 "PROXY UNKNOWN\r\n",
                                 version_2(0x20, 0x00, 0),
                                 version_2(0x21, 0x11, 19),
                                 version_2(0x21, 0x21, 36)};
  int number = 0;
  for (const std::string& header : headers) {
    std::ofstream(folder / std::to_string(++number)) << header << "\x16\x03\x01";
  }
}
