package org.muster.assignor.bridge;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.muster.assignor.Assignor;
import org.muster.assignor.Group;
import org.muster.assignor.Member;
import org.muster.assignor.Option;
import org.muster.assignor.Options;

/** What the adapters of classes written for Kafka have in common: the name, the instances and their configs. */
abstract class KafkaAssignor implements Assignor {
    final Class<?> type;
    private final String name;
    /** Null unless the class is Configurable. */
    private final Option<List<String>> configsOption;
    private Object shared;
    private Map<String, String> sharedConfigs;

    KafkaAssignor(Class<?> type) throws Exception {
        this.type = type;
        boolean configurable = Kafka.isSubtype(type, Kafka.COMMON + "Configurable");
        // The name of the option depends on the assignor's, so this instance cannot be configured.
        Object instance = type.getConstructor().newInstance();
        name = (String) Kafka.method(type, "name").invoke(instance);
        configsOption = !configurable ? null : Option.of(name + ".configs", List.<String>of())
            .doc("The KEY=VALUE pairs that " + type.getSimpleName() + ".configure receives.");
        if (!configurable) {
            shared = instance;
            sharedConfigs = Map.of();
        }
    }

    @Override
    public String name() {
        return name;
    }

    /** Kafka does not require an assignor to give every partition away. */
    @Override
    public Set<Flag> flags() {
        return Set.of(Flag.LEAVES_UNASSIGNED);
    }

    @Override
    public List<Option<?>> options() {
        return configsOption == null ? List.of() : List.of(configsOption);
    }

    @Override
    public void validate(Options options) {
        Map<String, String> configs = configs(options);
        // A class may require configs that only its groups set.
        if (configs.isEmpty()) return;
        try {
            close(newInstance(configs));
        } catch (Exception e) {
            throw new IllegalArgumentException(type.getSimpleName() + ".configure refuses " + configsOption.name() + ": "
                + (e.getCause() == null ? e : e.getCause()), e);
        }
    }

    /** Muster splits a list at commas, so an item without {@code =} continues the previous value. */
    final Map<String, String> configs(Options options) {
        Map<String, String> configs = new TreeMap<>();
        String key = null;
        for (String item : configsOption == null ? List.<String>of() : options.get(configsOption)) {
            int equals = item.indexOf('=');
            if (equals > 0) {
                key = item.substring(0, equals).strip();
                configs.put(key, item.substring(equals + 1).strip());
            } else if (key != null) {
                configs.put(key, configs.get(key) + "," + item);
            } else {
                throw new Refusal(configsOption.name() + " must start with KEY=VALUE, but starts with '" + item + "'");
            }
        }
        return configs;
    }

    final Object newInstance(Map<String, String> configs) throws Exception {
        Object instance = type.getConstructor().newInstance();
        if (configsOption != null) Kafka.method(type, "configure", Map.class).invoke(instance, new HashMap<>(configs));
        return instance;
    }

    /** A broker has one instance for all groups. Here it lasts until a group has other configs. */
    final Object sharedInstance(Options options) throws Exception {
        Map<String, String> configs = configs(options);
        if (!configs.equals(sharedConfigs)) {
            Object previous = shared;
            shared = newInstance(configs);
            sharedConfigs = configs;
            close(previous);
        }
        return shared;
    }

    final Class<?> load(String className) throws ClassNotFoundException {
        return Class.forName(className, false, type.getClassLoader());
    }

    static void close(Object instance) throws Exception {
        if (instance instanceof AutoCloseable closeable) closeable.close();
    }

    static Map<String, Member> membersById(Group group) {
        Map<String, Member> members = new HashMap<>();
        for (Member member : group.members()) members.put(member.id(), member);
        return members;
    }

    /** Looks up something that the class's result names. */
    static <T> T named(Map<?, T> all, Object key, String what) {
        T found = all.get(key);
        if (found == null) throw new Refusal("the result names " + what + " '" + key + "', which the group does not have");
        return found;
    }

    static <T> T numbered(List<T> all, int number, Object parent) {
        if (number < 0 || number >= all.size()) {
            throw new Refusal("the result names partition " + number + " of '" + parent + "', which has " + all.size());
        }
        return all.get(number);
    }

    static Object returned(Object result) {
        if (result == null) throw new Refusal("assign returned null, or null for a member");
        return result;
    }

    static <T> void giveOnce(Map<T, Member> owners, T unit, Member member) {
        Member other = owners.put(unit, member);
        if (other != null && other != member) {
            throw new Refusal(unit + " was assigned to both '" + other + "' and '" + member + "', but can have only one owner");
        }
    }
}
