// muster-register-consumer: prints the records of the partitions that a register group assigns.
// It parses its own arguments, so that it builds from the protocol package alone.
#include <charconv>
#include <iostream>
#include <ranges>
#include <span>

#include "session.hpp"

namespace muster::registration {
namespace {

constexpr auto usage =
    R"(usage: muster-register-consumer --group ID (--topic NAME | --include REGEX)...

  --bootstrap-server HOST:PORT,...  where to look up the coordinator (127.0.0.1:9092)
  --group ID                        the register group to join
  --topic NAME,...                  topics to read; may be repeated
  --include REGEX                   also read every topic whose whole name matches
  --session-timeout-ms N            (10000)
  --heartbeat-frequency N           heartbeats per session timeout (3)
  --failed-heartbeat-threshold N    missed heartbeats after which the consumer is dead (3)
  --max-messages N                  leave the group after N records
  --details                         print consumer, generation, partition and offset too
  --client-id ID                    (register-consumer)
  --api-keys LOOKUP,REGISTER,HEARTBEAT  (30000,30001,30002)
)";

std::vector<std::string> split(std::string_view list) {
  std::vector<std::string> items;
  for (const auto item : std::views::split(list, ',')) items.emplace_back(item.begin(), item.end());
  return items;
}

template <class Number>
Number positive(const std::string& flag, std::string_view text) {
  Number value = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
  if (error == std::errc{} && end == text.data() + text.size() && value > 0) return value;
  throw std::invalid_argument(flag + " needs a number from 1 to " +
                              std::to_string(std::numeric_limits<Number>::max()) + ", not '" +
                              std::string(text) + "'");
}

Address address_of(const std::string& text) {
  const std::size_t colon = text.rfind(':');
  if (colon == std::string::npos) {
    throw std::invalid_argument("--bootstrap-server needs HOST:PORT, not '" + text + "'");
  }
  Address address{text.substr(0, colon), text.substr(colon + 1)};
  positive<std::uint16_t>("the port of --bootstrap-server", address.port);
  std::erase_if(address.host, [](char c) { return c == '[' || c == ']'; });
  return address;
}

void set(Arguments& out, const std::string& flag, const auto& next_value) {
  if (flag == "--details") {
    out.output.details = true;
  } else if (flag == "--bootstrap-server") {
    for (const std::string& item : split(next_value())) out.bootstrap.push_back(address_of(item));
  } else if (flag == "--group") {
    out.group = next_value();
  } else if (flag == "--client-id") {
    out.client_id = next_value();
  } else if (flag == "--topic") {
    for (const std::string& item : split(next_value())) out.topics.push_back(item);
  } else if (flag == "--include") {
    const std::string pattern = next_value();
    try {
      out.include.emplace(pattern);
    } catch (const std::regex_error&) {
      throw std::invalid_argument("--include needs a regular expression such as 'orders.*', not '" +
                                  pattern + "'");
    }
  } else if (flag == "--session-timeout-ms") {
    out.timing.session_timeout_ms = positive<std::int32_t>(flag, next_value());
  } else if (flag == "--heartbeat-frequency") {
    out.timing.frequency = positive<std::int32_t>(flag, next_value());
  } else if (flag == "--failed-heartbeat-threshold") {
    out.timing.threshold = positive<std::int32_t>(flag, next_value());
  } else if (flag == "--max-messages") {
    out.output.records_left = positive<std::int64_t>(flag, next_value());
  } else if (flag == "--api-keys") {
    const auto keys = split(next_value());
    if (keys.size() != 3) throw std::invalid_argument("--api-keys needs three keys");
    out.keys = {positive<std::int16_t>(flag, keys[0]), positive<std::int16_t>(flag, keys[1]),
                positive<std::int16_t>(flag, keys[2])};
  } else {
    throw std::invalid_argument("unknown option '" + flag + "'");
  }
}

// Returns nothing for --help.
std::optional<Arguments> parse_arguments(std::span<char*> words) {
  Arguments out;
  for (std::size_t i = 1; i < words.size(); ++i) {
    const std::string word = words[i];
    if (word == "--help" || word == "-h") return std::nullopt;
    const std::size_t equals = word.find('=');
    set(out, word.substr(0, equals), [&]() -> std::string {
      if (equals != std::string::npos) return word.substr(equals + 1);
      if (++i == words.size()) throw std::invalid_argument(word + " needs a value");
      return words[i];
    });
  }
  if (out.group.empty()) throw std::invalid_argument("--group is required");
  if (out.topics.empty() && !out.include) {
    throw std::invalid_argument("--topic or --include is required");
  }
  if (!out.timing.is_valid()) {
    throw std::invalid_argument("the heartbeat frequency or threshold is too high for the session");
  }
  if (out.bootstrap.empty()) out.bootstrap.push_back({"127.0.0.1", "9092"});
  return out;
}

}  // namespace
}  // namespace muster::registration

int main(int argc, char** argv) {
  namespace registration = muster::registration;
  try {
    auto arguments = registration::parse_arguments({argv, static_cast<std::size_t>(argc)});
    if (!arguments) {
      std::cout << registration::usage;
      return 0;
    }
    for (const int signal : {SIGINT, SIGTERM}) {
      std::signal(signal, [](int number) {
        registration::stopping = 1;
        std::signal(number, SIG_DFL);  // a second signal ends the process at once
      });
    }
    registration::consume(std::move(*arguments));
    return 0;
  } catch (const std::invalid_argument& error) {
    std::cerr << "error: " << error.what() << "\n\n" << registration::usage;
    return 2;
  } catch (const std::exception& error) {
    std::cerr << "error: " << error.what() << '\n';
    return 1;
  }
}
