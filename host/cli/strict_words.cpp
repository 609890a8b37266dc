#include "cli/strict_words.hpp"

#include <base/ascii.hpp>

#include <algorithm>
#include <map>
#include <optional>
#include <ranges>

namespace muster::host {
namespace {

std::optional<bool> truth_of(std::string_view value) {
  for (const auto& [yes, no] : {std::pair<std::string_view, std::string_view>{"true", "false"},
                                {"yes", "no"},
                                {"on", "off"},
                                {"1", "0"}}) {
    if (base::same_ignoring_case(value, yes)) return true;
    if (base::same_ignoring_case(value, no)) return false;
  }
  return std::nullopt;
}

std::expected<void, std::string> check_flag_value(const CLI::Option& option,
                                                  std::string_view value) {
  if (base::trim(value).empty()) return std::unexpected("has an empty value");
  const std::string type = option.get_type_name();
  const bool is_integer = type.starts_with("INT") || type.starts_with("UINT");
  for (const auto part : std::views::split(value, option.get_delimiter())) {
    const auto item = base::trim(std::string_view(part.begin(), part.end()));
    if (item.empty()) return std::unexpected("has an empty item in its list");
    if (is_integer && item.size() > 1 && item[0] == '0' && item[1] != 'x') {
      return std::unexpected(
          "must be an integer without leading zeros");  // CLI11 would read it as octal.
    }
  }
  return {};
}

class StrictWords {
 public:
  StrictWords(const CLI::App& root, std::span<const char* const> words)
      : command_(&root), rest_(words) {}

  std::expected<std::vector<const char*>, std::string> read() {
    if (!rest_.empty()) take();
    std::optional<std::size_t> mark;  // the place of "--" in `kept_`
    std::vector<const char*> last_words;
    while (!rest_.empty()) {
      // Flags may follow the arguments behind "--", as when --server is added to a pasted command.
      if (mark && last_words.empty() && kept_.size() > *mark + 1 && has_all_arguments() &&
          std::string_view(rest_.front()).starts_with("--")) {
        last_words.assign(kept_.begin() + static_cast<std::ptrdiff_t>(*mark), kept_.end());
        kept_.resize(*mark);
        mark.reset();
      }
      const std::string word = take();
      const bool flags_ended = mark.has_value();
      if (word == "--" && !flags_ended) {
        mark = kept_.size() - 1;
        continue;
      }
      if (!flags_ended && is_member_id(word)) {
        last_words = {"--", kept_.back()};
        kept_.pop_back();
        ++arguments_;
        continue;
      }
      const auto done =
          !flags_ended && word.starts_with("--") ? read_flag(word) : read_argument(word);
      if (!done) return std::unexpected(done.error());
    }
    kept_.insert(kept_.end(), last_words.begin(), last_words.end());
    return kept_;
  }

 private:
  // Clients choose their ids, and a UUID in Base64 can begin with a hyphen.
  [[nodiscard]] bool is_member_id(const std::string& word) const {
    constexpr std::size_t uuid_letters = 22;
    const CLI::Option* const member = command_->get_option_no_throw("MEMBER");
    return member != nullptr && arguments_ == 1 && word.starts_with('-') &&
           word.size() >= uuid_letters &&
           command_->get_option_no_throw(word.substr(0, word.find('='))) == nullptr;
  }

  [[nodiscard]] bool has_all_arguments() const {
    const auto declared =
        command_->get_options([](const CLI::Option* one) { return one->get_positional(); });
    return !declared.empty() && !declared.back()->get_allow_extra_args() &&
           arguments_ >= declared.size();
  }

  const char* take() {
    kept_.push_back(rest_.front());
    rest_ = rest_.subspan(1);
    return kept_.back();
  }

  std::expected<void, std::string> read_argument(const std::string& word) {
    const auto named =
        command_->get_subcommands([&](const CLI::App* one) { return one->check_name(word); });
    if (!named.empty()) {
      command_ = named.front();
      return {};
    }
    const std::size_t index = arguments_++;
    const auto declared =
        command_->get_options([](const CLI::Option* one) { return one->get_positional(); });
    // CLI11 would split it at its commas, and drop the brackets.
    if (word.starts_with('[') && word.ends_with(']') && !declared.empty() &&
        declared.back()->get_allow_extra_args()) {
      return std::unexpected("this command cannot take " + declared.back()->get_name() +
                             " in square brackets");
    }
    if (!word.empty()) return {};
    const std::string name = index < declared.size() ? declared[index]->get_name() : "an argument";
    // Kafka allows a group whose id is empty.
    if (name == "ID") return {};
    return std::unexpected(name + " is empty");
  }

  std::expected<void, std::string> read_flag(const std::string& word) {
    const std::size_t sign = word.find('=');
    const bool has_value = sign != std::string::npos;
    const std::string name = word.substr(0, sign);
    const CLI::Option* const option = command_->get_option_no_throw(name);
    if (option == nullptr) return {};
    if (option->get_items_expected_max() == 0) {
      return read_switch(*option, name, has_value ? truth_of(word.substr(sign + 1)) : true);
    }
    if (!has_value && (rest_.empty() || std::string_view(rest_.front()).starts_with("--"))) {
      return std::unexpected(name + " has no value");
    }
    const auto valid = check_flag_value(*option, has_value ? word.substr(sign + 1) : take());
    if (valid) return {};
    return std::unexpected(name + " " + valid.error());
  }

  std::expected<void, std::string> read_switch(const CLI::Option& option, const std::string& name,
                                               std::optional<bool> is_on) {
    if (!is_on) return std::unexpected(name + " takes no value other than true or false");
    if (switches_.try_emplace(&option, *is_on).first->second != *is_on) {
      return std::unexpected(name + " is both true and false");
    }
    if (*is_on) return {};
    if (option.get_disable_flag_override())
      return std::unexpected(name + " cannot be turned off; see --help");
    kept_.pop_back();
    return {};
  }

  const CLI::App* command_;
  std::span<const char* const> rest_;
  std::vector<const char*> kept_;
  std::map<const CLI::Option*, bool> switches_;
  std::size_t arguments_ = 0;
};

}  // namespace

std::expected<std::vector<const char*>, std::string> strict_words(
    const CLI::App& root, std::span<const char* const> words) {
  return StrictWords(root, words).read();
}

}  // namespace muster::host
