// Writes the seeds of client_fuzz: one valid input for each parser.
#include <filesystem>
#include <fstream>
#include <string>

int main(int argc, char** argv) {
  using std::string_literals::operator""s;
  if (argc != 2) return 2;
  const std::filesystem::path folder = argv[1];
  std::filesystem::create_directories(folder);
  std::ofstream(folder / "plain") << "z\0user\0password"s;
  std::ofstream(folder / "client-first") << "n,a=z,n=a=2Cb=3D,r=nonce,tokenauth=true";
  std::ofstream(folder / "server-first") << "r=nonce,s=c2FsdA==,i=4096,x=y";
  std::ofstream(folder / "client-final") << "c=biws,r=nonce,x=y,p=cHJvb2Y=";
  std::ofstream(folder / "server-final") << "v=c2lnbmVk,x=y";
  std::ofstream(folder / "addresses") << "a:1, SSL://b:2,[::1]:3";
  // The responses to ApiVersions, SaslHandshake and SaslAuthenticate.
  std::ofstream(folder / "setup") << "\x1a\0\0\0\1\0\0\3\0\x11\0\0\0\1\0\0\x24\0\0\0\0\0\0\0\0\0\0"s
                                  << "\x0a\0\0\0\2\0\0\0\0\0\0"s
                                  << "\x0c\0\0\0\3\0\0\xff\xff\0\0\0\0"s;
  std::ofstream(folder / "java")
      << "security.protocol=SASL_SSL\nsasl.mechanism=PLAIN\n"
         "sasl.jaas.config=M required username=u \\\n password=\"p\\\\101\\\\\"\";\n"
         "ssl.truststore.certificates=-----BEGIN CERTIFICATE----- AAAA -----END CERTIFICATE-----\n";
  std::ofstream(folder / "librdkafka")
      << "security.protocol=sasl_ssl\nsasl.mechanisms=SCRAM-SHA-512\nsasl.username=u\n"
         "sasl.password=p\nssl.ca.location=ca\nssl.endpoint.identification.algorithm=none\n";
  std::ofstream(folder / "oauth")
      << "security.protocol=SASL_SSL\nsasl.mechanism=OAUTHBEARER\n"
         "sasl.oauthbearer.token.endpoint.url=https://a/b\n"
         "sasl.jaas.config=M required clientId=i clientSecret=s extension_a=b;\n";
  std::ofstream(folder / "url") << "https://[::1]:8443/token?a=b#c";
  std::ofstream(folder / "token") << "HTTP/1.0 200 OK\r\n\r\n"
                                  << R"({"access_token":"a.eyJleHAiOjk5fQ.c","expires_in":"60"})";
  std::ofstream(folder / "refusal")
      << "HTTP/1.1 401 No\r\nTransfer-Encoding: chunked\r\n\r\nd\r\n{\"error\":\"x\"}\r\n0\r\n\r\n";
  std::ofstream(folder / "pause")
      << "HTTP/1.1 100 Go\r\n\r\nHTTP/1.1 429 No\r\nRetry-After: 12\r\n\r\n";
  std::ofstream(folder / "dates") << "HTTP/1.1 503 No\r\nDate: Mon Jan  1 00:00:00 2024\r\n"
                                     "Retry-After: Mon, 01 Jan 2024 00:00:09 GMT\r\n\r\n";
  return 0;
}
