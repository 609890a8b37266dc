// Writes the seeds of access_fuzz: a users file, logins, an ACL file and each of its sections.
#include <filesystem>
#include <fstream>

#include <muster/protocol/reader.hpp>

#include "security/access_state.hpp"

int main(int argc, char** argv) {
  using namespace std::string_view_literals;
  if (argc != 2) return 2;
  const std::filesystem::path folder = argv[1];
  std::filesystem::create_directories(folder);
  int count = 0;
  const auto seed = [&](std::string_view bytes) {
    std::ofstream(folder / std::to_string(++count)) << bytes;
  };
  seed("# users\nalice=one\r\n\nbob=t=o\n");
  seed("alice\0alice\0one"sv);
  seed("n,a=a=2Cb,n=a=2Cb,r=abc,tokenauth=false\nc=biws,r=abcdef,p=AAAA");

  muster::embedded::AccessState state{3, "key", {}, {}};
  muster::embedded::deny_everything(state.acls);
  state.credentials[{"alice", muster::client::Mechanism::scram_sha_256}] = {"s", 4096, {"a", "b"}};
  const muster::protocol::Buffer file = encode_access(state);
  seed(muster::protocol::as_text(file));
  for (muster::protocol::Reader in(file); in.remaining() > 0;) {
    const std::uint32_t size = in.read_uint32();
    in.read_uint32();
    seed(muster::protocol::as_text(in.read_raw(size)));
  }
  return 0;
}
