// pattern_verdicts NAMES: prints Muster's verdict on each input line, as Verdicts.java does.
#include <patterns/pattern.hpp>

#include <fstream>
#include <iostream>
#include <vector>

int main(int argc, char** argv) {
  if (argc != 2) return 2;
  std::ifstream file(argv[1]);
  std::vector<std::string> names;
  for (std::string name; std::getline(file, name, '\0');) names.push_back(name);
  for (std::string line; std::getline(std::cin, line);) {
    std::cout << line << '\t';
    if (const auto translated = muster::patterns::translate(line); !translated) {
      std::cout << translated.error() << '\n';
      continue;
    }
    const muster::patterns::Pattern pattern(line);
    std::cout << (pattern.compiled() ? "matches" : "RE2 rejects the translation");
    for (std::size_t i = 0; i < names.size(); ++i) {
      if (pattern.matches(names[i])) std::cout << ' ' << i;
    }
    std::cout << '\n';
  }
}
