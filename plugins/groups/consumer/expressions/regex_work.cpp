// Matching topic names on the pool. [worker]
#include <muster/protocol/arrays.hpp>
#include <muster/sdk/text.hpp>

#include <algorithm>
#include <map>
#include <memory>
#include <vector>

#include <patterns/pattern.hpp>

#include "expressions/regex.hpp"

namespace muster::consumer {
namespace {

using protocol::Reader;
using protocol::Writer;
using Names = std::vector<std::string_view>;

constexpr protocol::ArrayLayout strings{true, 0, 1};

// Other groups need the workers too. After this time a pattern is abandoned, and a run starts no
// further pattern.
constexpr std::int64_t match_limit_ms = 500;

struct Input {
  std::string_view group;
  std::string_view principal;
  std::string_view client_host;
  std::int64_t version = 0;
  std::int64_t timestamp = 0;
  Names patterns;
  Names topics;
};

Input read_input(sdk::Bytes bytes) {
  Reader in{protocol::Bytes(bytes)};
  Input input;
  input.group = in.read_string(true);
  input.principal = in.read_string(true);
  input.client_host = in.read_string(true);
  input.version = in.read_int64();
  input.timestamp = in.read_int64();
  protocol::read_array(in, input.patterns, strings);
  protocol::read_array(in, input.topics, strings);
  if (!in.ok() || in.remaining() != 0) {
    throw sdk::Failure(MUSTER_INVALID_ARGUMENT, "cannot decode the input of work/regex");
  }
  return input;
}

// Asked for at most once a topic, and only for topics that match something.
class Permission {
 public:
  Permission(const sdk::Host& host, const Input& input)
      : host_(host), who_{input.principal, input.client_host}, known_(input.topics.size()) {}

  bool may_describe(const Input& input, std::size_t topic) {
    Answer& answer = known_[topic];
    if (answer == Answer::not_asked) {
      const bool allowed =
          host_.allowed(who_, sdk::Operation::describe, sdk::Resource::topic, input.topics[topic]);
      answer = allowed ? Answer::yes : Answer::no;
    }
    return answer == Answer::yes;
  }

 private:
  enum class Answer : std::uint8_t { not_asked, yes, no };
  const sdk::Host& host_;
  sdk::Principal who_;
  std::vector<Answer> known_;
};

// Returns nothing if the time limit was reached.
std::optional<Names> matches(const sdk::Host& host, const Input& input, std::string_view pattern,
                             Permission& permission) {
  Names out;
  const patterns::Pattern regex(pattern);
  const std::int64_t deadline_us = host.monotonic_us() + match_limit_ms * 1000;
  for (std::size_t i = 0; i < input.topics.size(); ++i) {
    if (host.monotonic_us() > deadline_us) {
      host.warn("group ", input.group, ": the regular expression that starts with `",
                pattern.substr(0, 100), "` exceeded the limit of ", match_limit_ms, " ms after ", i,
                " of ", input.topics.size(), " topics and keeps its previous topics; simplify it");
      return std::nullopt;
    }
    const std::string_view topic = input.topics[i];
    if (regex.matches(topic) && permission.may_describe(input, i)) out.push_back(topic);
  }
  return out;
}

}  // namespace

protocol::Buffer regex_input(const Context& context, std::string_view group_id,
                             const Group& group) {
  if (!group.notes.regex_run)
    throw sdk::Failure(MUSTER_UNAVAILABLE, "no regular expression resolution is pending");
  const sdk::Metadata metadata = context.metadata();
  const Names patterns = [&] {
    Names out;
    for (const auto& [pattern, members] : group.subscribed_regexes()) out.push_back(pattern);
    // The least recently matched go first, so that runs which end early still reach every pattern.
    std::ranges::stable_sort(out, {}, [&](std::string_view pattern) {
      const ResolvedRegex* resolved = group.resolved(pattern);
      return resolved == nullptr ? std::int64_t{-1} : resolved->timestamp;
    });
    return out;
  }();
  Names topics;
  topics.reserve(metadata.size());
  for (std::uint32_t i = 0; i < metadata.size(); ++i) topics.push_back(metadata.at(i).name());
  protocol::Buffer input;
  {
    Writer out(input);
    out.write_string(group_id, true);
    out.write_string(group.notes.regex_run->principal, true);
    out.write_string(group.notes.regex_run->client_host, true);
    out.write_int64(static_cast<std::int64_t>(metadata.version()));
    out.write_int64(context.now_ms());
    protocol::write_array(out, patterns, strings);
    protocol::write_array(out, topics, strings);
  }
  return input;
}

protocol::Buffer match_regexes(const sdk::Host& host, sdk::Bytes bytes) {
  const Input input = read_input(bytes);
  Permission permission(host, input);
  std::map<std::string_view, std::optional<Names>> matched;
  std::size_t finished = 0;
  const std::int64_t deadline_us = host.monotonic_us() + match_limit_ms * 1000;
  for (const std::string_view pattern : input.patterns) {
    const auto& topics = matched[pattern] = matches(host, input, pattern, permission);
    if (topics) ++finished;
    if (host.monotonic_us() > deadline_us) break;
  }
  protocol::Buffer result;
  {
    Writer out(result);
    out.write_int64(input.version);
    out.write_int64(input.timestamp);
    out.write_bool(finished == input.patterns.size());
    out.write_count(matched.size(), true);
    for (const auto& [pattern, topics] : matched) {
      out.write_string(pattern, true);
      out.write_bool(topics.has_value());
      protocol::write_array(out, topics.value_or(Names{}), strings);
    }
  }
  return result;
}

}  // namespace muster::consumer
