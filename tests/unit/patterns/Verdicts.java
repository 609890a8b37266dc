import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeSet;

/** Verdicts LISTED FOLDER SEED COUNT: writes names, patterns and RE2/J's verdict on each pattern. */
public final class Verdicts {
  // Capital literals are left out: RE2/J wrongly merges the prefixes of `A.|(?i)a.`.
  private static final String[] ATOMS =
      words("a a b k 1 - _ . . \\. \\d \\w \\W \\s \\S \\b \\B \\A \\z ^ $ \\n [ab] [^a] [A-K] [^\\W1] "
          + "[[:upper:]] \\pL \\P{Lu} \\x61 \\142 \\Qa.\\E \\Q\\E \u00e9 (?i) (?-i) (?s) (?m) (?U)");
  private static final String[] OPERATORS = words("* + ? *? +? ?? {0} {1} {2} {0,2} {1,3}? {2,}");
  private static final String[] GROUPS = words("( ( (?: (?i: (?s-i: (?<n> (?P<m>");
  private static final String[] FRAGMENTS =
      words("( ) ) (? (?< (?P > [ [ [^ ] ] [: :] : { } , 0 7 9 1001 | \\ \\ \\x \\x{ \\p \\p{ \\Q \\E i - ^");

  private static String[] words(String text) {
    return text.split(" ");
  }

  private static String pick(Random random, String[] choices) {
    return choices[random.nextInt(choices.length)];
  }

  private static String wellFormed(Random random, int depth) {
    StringBuilder out = new StringBuilder();
    for (int left = random.nextInt(3); left >= 0; left--) {
      boolean nested = depth > 0 && random.nextInt(3) == 0;
      out.append(nested ? pick(random, GROUPS) + wellFormed(random, depth - 1) + ")" : pick(random, ATOMS));
      if (random.nextInt(3) == 0) out.append(pick(random, OPERATORS));
      if (random.nextInt(5) == 0) out.append('|');
    }
    return out.toString();
  }

  private static String arbitrary(Random random) {
    String[][] kinds = {ATOMS, ATOMS, OPERATORS, GROUPS, FRAGMENTS, FRAGMENTS, FRAGMENTS, FRAGMENTS};
    StringBuilder out = new StringBuilder();
    for (int left = random.nextInt(7); left >= 0; left--) {
      out.append(pick(random, kinds[random.nextInt(kinds.length)]));
    }
    return out.toString();
  }

  private static TreeSet<String> keys(String type, String table) throws Exception {
    var field = Class.forName("com.google.re2j." + type).getDeclaredField(table);
    field.setAccessible(true);
    TreeSet<String> keys = new TreeSet<>();
    for (Object key : ((Map<?, ?>) field.get(null)).keySet()) keys.add((String) key);
    return keys;
  }

  /** Every class that the jar knows, and every escape of a printable character. */
  private static List<String> classes() throws Exception {
    List<String> classes = new ArrayList<>(keys("CharGroup", "POSIX_GROUPS"));
    TreeSet<String> names = keys("UnicodeTables", "CATEGORIES");
    names.addAll(keys("UnicodeTables", "SCRIPTS"));
    names.add("Any");
    for (String name : names) classes.addAll(List.of("\\p{" + name + "}", "\\p{^" + name + "}"));
    for (char c = ' '; c <= '~'; c++) classes.add("\\" + c);
    return classes;
  }

  private static List<String> names() {
    List<String> names = new ArrayList<>(List.of("", "prod-orders", "test-orders", "a\nb", "(?<a>", "a{,2}",
        "a{01}", "ab.".repeat(20) + "x", "ab.".repeat(21) + "x", "ab".repeat(11), "ab".repeat(12)));
    for (int size : new int[] {3, 4, 10, 11, 249}) names.add("a".repeat(size));
    for (char c = 1; c < 128; c++) names.add(String.valueOf(c));
    String[] alphabet = words("a b A 1 . \n");
    for (String first : alphabet) {
      for (String second : alphabet) names.addAll(List.of(first + second, first + second + "a"));
    }
    return names;
  }

  private static String verdict(String pattern, List<String> names) {
    try {
      Pattern compiled = Pattern.compile(pattern);
      StringBuilder out = new StringBuilder("matches");
      for (int i = 0; i < names.size(); i++) {
        if (compiled.matcher(names.get(i)).matches()) out.append(' ').append(i);
      }
      return out.toString();
    } catch (PatternSyntaxException error) {
      // Muster names the cause where RE2/J reports an internal error.
      return error.getDescription().replace("regexp/syntax: internal error", "unexpected )");
    }
  }

  public static void main(String[] arguments) throws Exception {
    List<String> patterns = new ArrayList<>(Files.readAllLines(Path.of(arguments[0])));
    for (String item : classes()) patterns.addAll(List.of(item, "[^" + item + "]", "(?i)[" + item + "]"));
    Random random = new Random(Long.parseLong(arguments[2]));
    for (int left = Integer.parseInt(arguments[3]); left > 0; left--) {
      patterns.add(left % 2 == 0 ? wellFormed(random, 3) : arbitrary(random));
    }
    List<String> names = names();
    Path folder = Path.of(arguments[1]);
    Files.writeString(folder.resolve("names"), String.join("\0", names));
    Files.write(folder.resolve("patterns"), patterns);
    Files.write(folder.resolve("verdicts"),
        patterns.stream().map(pattern -> pattern + "\t" + verdict(pattern, names)).toList());
  }
}
