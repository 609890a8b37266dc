// Writes the seeds of config_fuzz: one configuration in each form that it reads.
#include <filesystem>
#include <fstream>

int main(int argc, char** argv) {
  if (argc != 2) return 2;
  const std::filesystem::path folder = argv[1];
  std::filesystem::create_directories(folder);
  std::ofstream(folder / "short")
      << "broker.id = 1\n[[listener]]\nbind = 'A://:1'\n[[plugin]]\npath = '~/libp.so'\n"
         "[[plugin]]\nname = 'share'\nenabled = 'false'\n[options]\nlog.dirs = ['d']\n";
  std::ofstream(folder / "alone")
      << "[[plugin]]\nname = 's'\nid = 'x'\n[bind]\nstore = 's'\nbroker = 's/b'\n";
  std::ofstream(folder / "groups")
      << "[[group]]\nmatch = ['a', 'a-*']\nconfig.lag.stuck.timeout.ms = 1\n"
         "config.'lag.watched.topics' = ['t']\n[[group]]\nmatch = '*'\nconfig = {a.b = true}\n";
  std::ofstream(folder / "properties")
      << "listeners=A://:1,\\\n C://[::1]:2\nadvertised.listeners:A://\\u0068:1\n"
         "controller.listener.names C\nlistener.security.protocol.map=A:PLAINTEXT\n"
         "features.group.version=1\nMUSTER_LISTENERS=B://h:3\nlistener.B.bind=h:4\n";
  std::ofstream(folder / "secured")
      << "[listener]\nsecurity = 'SSL'\ncertificate = 'c'\nclient_ca = 'a'\n"
         "node_ports = ['1-3:9101', '7:9200']\n[admin]\nbind = 'https://:1'\ncertificate = 'c'\n";
  std::ofstream(folder / "one_port")
      << "[listener]\nbind = 'SSL://:1'\nadvertised = 'b.x:1'\ncertificate = 'c'\n"
         "node_hosts = 'b{node}.x'\nproxy_protocol_from = ['10.0.0.0/9', '::ffff:1.2.3.4/127']\n";
  std::ofstream(folder / "secured_properties")
      << "listeners=A://:1,SSL://:2\nlistener.security.protocol.map=A:SASL_SSL\n"
         "ssl.keystore.type=PEM\nssl.keystore.location=k\nlistener.name.a.ssl.client.auth="
         "required\n"
         "listener.name.a.plain.sasl.jaas.config=user_a\nlistener.A.node_ports=0-9:1\n";
  return 0;
}
