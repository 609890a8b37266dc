// Checks the evaluator against Kafka's verdicts on standard input: acl_verdicts SETS.
// Verdicts.java prints the lines, whose fields are separated by tabs. Enums are Kafka's numbers.
//   range   RANGE CLIENT VALID MATCHES
//   set     SUPER_USERS ALLOW_EVERYONE                      starts a set
//   acl     TYPE NAME PATTERN PRINCIPAL HOST OPERATION PERMISSION
//   ask     PRINCIPAL CLIENT TYPE NAME OPERATIONS OPERATIONS_ON_ANY_RESOURCE     as bit sets
//   filter  the fields of `acl`, then a 0 or 1 for each ACL of the set
#include <iostream>
#include <ranges>

#include <acls/authorizer.hpp>
#include <acls/hosts.hpp>

namespace muster::acls {
namespace {

using Fields = std::vector<std::string>;

template <class Enum>
Enum number(const std::string& field) {
  return static_cast<Enum>(std::stoi(field));
}

template <class Acl>
Acl acl_of(const Fields& line, auto text) {
  return {number<ResourceType>(line.at(1)),
          text(line.at(2)),
          number<PatternType>(line.at(3)),
          text(line.at(4)),
          text(line.at(5)),
          number<Operation>(line.at(6)),
          number<Permission>(line.at(7))};
}

class Comparison {
 public:
  int sets = 0;
  int allowed = 0;
  int denied = 0;

  // Returns whether Muster agrees with the line.
  bool agrees(const Fields& line) {
    const std::string& kind = line.at(0);
    if (kind == "ask") return ask(line);
    if (kind == "filter") return filter(line);
    if (kind == "range") {
      const HostPattern range(line.at(1));
      return sdk::text(range.is_valid()) == line.at(3) &&
             sdk::text(range.matches(line.at(2))) == line.at(4);
    }
    acls_.reset();
    if (kind == "acl") return !add(line).fault() || line.at(1) == "4";  // Misnamed clusters.
    ++sets;
    policy_ = Policy::parse(line.at(1), line.at(2) == "true");
    bindings_.clear();
    return kind == "set";
  }

 private:
  const Binding& add(const Fields& line) {
    return bindings_.emplace_back(acl_of<Binding>(line, std::identity{}));
  }

  bool ask(const Fields& line) {
    if (!acls_) acls_ = std::make_unique<AclSet>(bindings_);
    const sdk::Principal who{line.at(1), line.at(2)};
    const auto type = number<ResourceType>(line.at(3));
    int on_resource = 0;
    int on_any = 0;
    for (int code = 3; code <= 15; ++code) {
      const auto operation = static_cast<Operation>(code);
      const bool allows = acls_->allows(policy_, who, operation, type, line.at(4));
      ++(allows ? allowed : denied);
      if (allows) on_resource |= 1 << code;
      if (acls_->allows_any(policy_, who, operation, type)) on_any |= 1 << code;
    }
    return on_resource == std::stoi(line.at(5)) && on_any == std::stoi(line.at(6));
  }

  bool filter(const Fields& line) const {
    const auto filter = acl_of<Filter>(line, [](std::string_view text) {
      return text == "null" ? std::nullopt : std::optional(text);
    });
    std::string matched;
    for (const Binding& binding : bindings_) matched += filter.matches(binding) ? '1' : '0';
    return !filter.fault() && matched == line.at(8);
  }

  Policy policy_;
  std::vector<Binding> bindings_;
  std::unique_ptr<AclSet> acls_;
};

bool compare(int expected_sets) {
  Comparison comparison;
  int differences = 0;
  for (std::string line; std::getline(std::cin, line);) {
    Fields fields;
    for (const auto field : std::views::split(line, '\t')) {
      fields.emplace_back(field.begin(), field.end());
    }
    if (!comparison.agrees(fields) && ++differences <= 20) {
      std::cout << "set " << comparison.sets << " differs at: " << line << '\n';
    }
  }
  std::cout << comparison.sets << " sets, " << comparison.allowed << " allowed, "
            << comparison.denied << " denied, " << differences << " differences\n";
  return differences == 0 && comparison.sets == expected_sets && comparison.allowed > 0 &&
         comparison.denied > 0;
}

}  // namespace
}  // namespace muster::acls

int main(int argc, char** argv) {
  try {
    if (argc == 2) return muster::acls::compare(std::stoi(argv[1])) ? 0 : 1;
    std::cerr << "usage: acl_verdicts SETS <VERDICTS\n";
  } catch (const std::exception& error) {
    std::cerr << "malformed input: " << error.what() << '\n';
  }
  return 2;
}
