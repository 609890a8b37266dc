package org.muster.assignor.testing;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads Muster's own JSON output. A library for this would be on the class path of every plugin, ahead of its own. */
final class Json {
    /** Commas and colons carry no information in well-formed text. */
    private static final Pattern TOKEN = Pattern.compile("\\G[\\s,:]*+([\\[\\]{}]|\"(?:[^\"\\\\]++|\\\\.)*+\"|[-+.\\w]++)");
    private static final Pattern ESCAPE = Pattern.compile("\\\\(u\\p{XDigit}{4}|.)");

    private final Matcher tokens;

    private Json(String text) {
        tokens = TOKEN.matcher(text);
    }

    /** @throws IllegalArgumentException if the text does not start with a value */
    static Object parse(String text) {
        Json json = new Json(text);
        return json.value(json.next());
    }

    private String next() {
        if (!tokens.find()) throw new IllegalArgumentException("the output of muster assign is not JSON");
        return tokens.group(1);
    }

    private Object value(String token) {
        if (token.equals("[")) {
            List<Object> list = new ArrayList<>();
            for (String item = next(); !item.equals("]"); item = next()) list.add(value(item));
            return list;
        }
        if (token.equals("{")) {
            Map<Object, Object> map = new LinkedHashMap<>();
            for (String key = next(); !key.equals("}"); key = next()) map.put(value(key), value(next()));
            return map;
        }
        if (token.startsWith("\"")) {
            return ESCAPE.matcher(token.substring(1, token.length() - 1)).replaceAll(escape -> Matcher.quoteReplacement(unescape(escape.group(1))));
        }
        return switch (token) {
            case "null" -> null;
            case "true", "false" -> Boolean.valueOf(token);
            default -> new BigDecimal(token);
        };
    }

    private static String unescape(String escape) {
        if (escape.length() > 1) return Character.toString(Integer.parseInt(escape.substring(1), 16));
        return "bfnrt".contains(escape) ? ("\\" + escape).translateEscapes() : escape;
    }
}
