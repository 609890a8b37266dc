package org.muster.assignor;

import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.muster.assignor.bridge.Fields;

/**
 * An immutable declaration of an option. Unless it is {@link #hostWide}, it is a group config, and the host option
 * {@code group.NAME} sets its default for all groups.
 *
 * <pre>{@code
 * static final Option<Long> PERCENT = Option.of("canary.percent", 10).range(0L, 100L).doc("The canaries' share.");
 * }</pre>
 */
public final class Option<T> {
    /** The numbers are those of muster_option's {@code type} and {@code config_type}. */
    private enum Type {
        BOOLEAN(0, 1), LONG(1, 5), DOUBLE(2, 6), STRING(3, 2), LIST(4, 7);

        final int abi;
        final int config;

        Type(int abi, int config) {
            this.abi = abi;
            this.config = config;
        }
    }

    private static final int SECRET_FLAG = 4;

    private final String name;
    private final Function<List<String>, T> parser;
    private final Fields declaration;

    private Option(String name, Function<List<String>, T> parser, Fields declaration) {
        this.name = name;
        this.parser = parser;
        this.declaration = declaration;
    }

    private static <T> Option<T> declare(String name, Type type, Object byDefault, Function<List<String>, T> parser) {
        return new Option<>(name, parser, new Fields().put("name", Objects.requireNonNull(name, "an option's name"))
            .put("type", type.abi).put("config_type", type.config).put("scope", 1)
            .put("default_value", Objects.requireNonNull(byDefault, "an option's default").toString()));
    }

    public static Option<Boolean> of(String name, boolean byDefault) {
        return declare(name, Type.BOOLEAN, byDefault, texts -> Boolean.valueOf(texts.get(0)));
    }

    public static Option<Long> of(String name, long byDefault) {
        return declare(name, Type.LONG, byDefault, texts -> Long.valueOf(texts.get(0)));
    }

    public static Option<Double> of(String name, double byDefault) {
        return declare(name, Type.DOUBLE, byDefault, texts -> Double.valueOf(texts.get(0)));
    }

    public static Option<String> of(String name, String byDefault) {
        return declare(name, Type.STRING, byDefault, texts -> texts.isEmpty() ? "" : texts.get(0));
    }

    public static Option<List<String>> of(String name, List<String> byDefault) {
        return declare(name, Type.LIST, String.join(",", byDefault), List::copyOf);
    }

    /** Limits a number. Both bounds are inclusive, and null means no bound. */
    public Option<T> range(T min, T max) {
        return with("min", min).with("max", max);
    }

    /** Limits a string, or the items of a list. Muster compares them without case. */
    public Option<T> oneOf(String... values) {
        return with("one_of", String.join(",", values));
    }

    /** Sets the line that {@code muster plugin options} shows. */
    public Option<T> doc(String line) {
        return with("doc", line);
    }

    /** Gives the option one value for all groups, which the configuration file or {@code --set} supplies. */
    public Option<T> hostWide() {
        return new Option<>(name, parser, declaration().put("scope", 0));
    }

    /** Keeps the value out of Muster's outputs and logs. */
    public Option<T> secret() {
        return new Option<>(name, parser, declaration().put("flags", SECRET_FLAG));
    }

    public String name() {
        return name;
    }

    /** Internal to Muster. */
    public List<Fields> declarations() {
        if (declaration.number("scope") == 0) return List.of(declaration());
        String hostName = "group." + name;
        return List.of(declaration().put("name", hostName).put("scope", 0), declaration().put("default_of", hostName));
    }

    private Fields declaration() {
        return new Fields(declaration);
    }

    T parse(List<String> texts) {
        return parser.apply(texts);
    }

    private Option<T> with(String key, Object value) {
        return value == null ? this : new Option<>(name, parser, declaration().put(key, value.toString()));
    }
}
