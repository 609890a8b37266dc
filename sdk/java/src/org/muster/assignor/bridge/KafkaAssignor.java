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
    final Instances instances;
    /** Null unless the class is Configurable. */
    private final Option<List<String>> configsOption;
    // Those of the request in progress. The group id is empty for a check of the host's options.
    Instances.Purpose purpose;
    String groupId;

    KafkaAssignor(Class<?> type) throws Exception {
        this.type = type;
        instances = new Instances(type);
        configsOption = !instances.isConfigurable ? null : Option.of(instances.name + ".configs", List.<String>of())
            .doc("The KEY=VALUE pairs that " + type.getSimpleName() + ".configure receives.");
    }

    @Override
    public String name() {
        return instances.name;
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
    public final void validate(Options options) {
        Instances.Kept kept = kept(options);
        try {
            // A class may require configs that only its groups set.
            if (!configs(options).isEmpty()) checkConfigs(kept);
            tryOut(kept, options);
        } finally {
            // What cannot be closed is kept for the next check.
            if (AutoCloseable.class.isAssignableFrom(type)) kept.clear();
        }
    }

    /** Throws a Refusal if the class cannot work with these options. */
    void tryOut(Instances.Kept kept, Options options) {}

    private void checkConfigs(Instances.Kept kept) {
        try {
            kept.assigner();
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

    /** The instances for the request in progress. As on a broker, groups share one, if they have the same configs. */
    Instances.Kept kept(Options options) {
        return instances.kept(purpose, null, configs(options));
    }

    final Class<?> load(String className) throws ClassNotFoundException {
        return Class.forName(className, false, type.getClassLoader());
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
