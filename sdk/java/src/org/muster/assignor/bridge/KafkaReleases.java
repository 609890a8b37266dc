package org.muster.assignor.bridge;

import java.lang.invoke.MethodType;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.Map;
import java.util.Set;
import org.muster.assignor.Log;

/** Notices at load that a class was written for another release of Kafka than the one on its class path. */
final class KafkaReleases {
    private static final String CONSUMER = "org.apache.kafka.clients.consumer.";
    /** The client-side interface up to Kafka 2.3. Kafka's base classes stopped calling its methods in 2.4. */
    static final String OLD_INTERFACE = CONSUMER + "internals.PartitionAssignor";
    static final String OLD_INTERFACE_CAUSE = "the assignor is written for " + OLD_INTERFACE + ", the interface of kafka-clients 2.3 "
        + "and older; port it to ConsumerPartitionAssignor, and compile and run it with kafka-clients 2.4 or later";
    /** The classes whose assignPartitions, where they have it, does not call assign(Map, Map). */
    private static final Set<String> RACK_AWARE =
        Set.of(CONSUMER + "RangeAssignor", CONSUMER + "internals.AbstractStickyAssignor", CONSUMER + "CooperativeStickyAssignor");

    private KafkaReleases() {}

    /** On newer jars, a subclass of AbstractPartitionAssignor has the new interface, but its methods override nothing. */
    static void refuseOldInterface(Class<?> type) {
        boolean hasOld = Kafka.isSubtype(type, OLD_INTERFACE);
        boolean hasNew = Kafka.isSubtype(type, KafkaClientAssignor.INTERFACE);
        if (hasOld && !hasNew) throw new Refusal(OLD_INTERFACE_CAUSE);
        if (hasOld || !hasNew) return;
        for (Method method : type.getMethods()) {
            if (method.toString().contains(OLD_INTERFACE + "$")) throw new Refusal(OLD_INTERFACE_CAUSE);
        }
    }

    static void checkAssignIsCalled(Class<?> type) {
        Class<?> overrider = null;
        Class<?> bypasser = null;
        boolean hasOwnEntry = false;
        for (Method method : type.getMethods()) {
            if (method.getParameterCount() != 2) continue;
            Class<?> declarer = method.getDeclaringClass();
            Class<?> first = method.getParameterTypes()[0];
            boolean isStock = RACK_AWARE.contains(declarer.getName()) || declarer.getName().equals(CONSUMER + "internals.AbstractPartitionAssignor");
            if (method.getName().equals("assignPartitions") && RACK_AWARE.contains(declarer.getName())) bypasser = declarer;
            if (isStock || !method.getName().equals("assign")) continue;
            if (first == Map.class) overrider = declarer;
            hasOwnEntry |= first.getName().equals(Kafka.COMMON + "Cluster");
        }
        if (overrider == null || bypasser == null) return;
        String finding = overrider.getName() + " overrides assign(Map, Map), which " + bypasser.getSimpleName() + " never calls in this "
            + "kafka-clients; put the kafka-clients that the class was written for on the classpath, or override assignPartitions";
        if (!hasOwnEntry) throw new Refusal(finding);
        // Its own assign(Cluster, GroupSubscription) may call the method.
        Log.warn(finding);
    }

    /** A JVM notices a missing member only when the code runs, and an executor's thread then swallows the error. */
    static void checkUse(Class<?> user, Class<?> owner, String name, String descriptor) {
        if (user.getName().startsWith("org.apache.kafka.") || !owner.getName().startsWith("org.apache.kafka.")) return;
        if (owner.getName().startsWith(OLD_INTERFACE + "$") && Kafka.isSubtype(user, KafkaClientAssignor.INTERFACE)
            && !Kafka.isSubtype(user, OLD_INTERFACE)) {
            throw new Refusal(OLD_INTERFACE_CAUSE);
        }
        try {
            if (has(owner, name, descriptor) || has(Object.class, name, descriptor) && owner.isInterface()) return;
            Log.warn(user.getName() + " uses " + owner.getName() + "." + name + ", which the Kafka jars on the classpath lack in that form, "
                + "so that code will fail; use the jars that the class was compiled with");
        } catch (LinkageError e) {
            Log.debug("cannot look for " + name + " in " + owner.getName() + ": " + e);
        }
    }

    private static boolean has(Class<?> type, String name, String descriptor) {
        if (type == null) return false;
        if (name.equals("<init>")) {
            for (Constructor<?> constructor : type.getDeclaredConstructors()) {
                if (MethodType.methodType(void.class, constructor.getParameterTypes()).descriptorString().equals(descriptor)) return true;
            }
            return false;
        }
        if (descriptor.startsWith("(")) {
            for (Method method : type.getDeclaredMethods()) {
                if (method.getName().equals(name)
                    && MethodType.methodType(method.getReturnType(), method.getParameterTypes()).descriptorString().equals(descriptor)) return true;
            }
        } else {
            for (Field field : type.getDeclaredFields()) {
                if (field.getName().equals(name) && field.getType().descriptorString().equals(descriptor)) return true;
            }
        }
        for (Class<?> parent : type.getInterfaces()) {
            if (has(parent, name, descriptor)) return true;
        }
        return has(type.getSuperclass(), name, descriptor);
    }
}
