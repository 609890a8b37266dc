package org.muster.assignor.bridge;

import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Arrays;

/**
 * Reaches Kafka's classes by reflection. They come from the plugin's class path, so Muster builds without them, and an
 * assignor runs with the Kafka release that it was written for.
 */
final class Kafka {
    /** Answers the calls of a Kafka interface. It returns {@link #UNKNOWN} for a method that it lacks. */
    interface Methods {
        Object call(String method, Object[] arguments);
    }

    static final Object UNKNOWN = new Object();
    static final String COMMON = "org.apache.kafka.common.";

    private Kafka() {}

    static boolean isSubtype(Class<?> type, String name) {
        return type != null && (type.getName().equals(name) || isSubtype(type.getSuperclass(), name)
            || Arrays.stream(type.getInterfaces()).anyMatch(parent -> isSubtype(parent, name)));
    }

    /** The class or interface whose version of a public method {@code type} has. */
    static Class<?> declarerOf(Class<?> type, String method, Class<?>... parameters) {
        return method(type, method, parameters).getDeclaringClass();
    }

    static Method method(Class<?> type, String name, Class<?>... parameters) {
        try {
            return type.getMethod(name, parameters);
        } catch (NoSuchMethodException e) {
            throw unsupported(e);
        }
    }

    static Constructor<?> constructor(Class<?> type, Class<?>... parameters) {
        try {
            return type.getConstructor(parameters);
        } catch (NoSuchMethodException e) {
            throw unsupported(e);
        }
    }

    /** Returns the constructor with the most of these parameters, but at least {@code fewest}. Kafka adds new ones at the end. */
    static Constructor<?> longestConstructor(Class<?> type, int fewest, Class<?>... parameters) {
        try {
            return type.getConstructor(parameters);
        } catch (NoSuchMethodException e) {
            if (parameters.length == fewest) throw unsupported(e);
            return longestConstructor(type, fewest, Arrays.copyOf(parameters, parameters.length - 1));
        }
    }

    /** Leaves out the arguments that an older release's constructor does not take. */
    static Object construct(Constructor<?> constructor, Object... arguments) throws ReflectiveOperationException {
        return constructor.newInstance(Arrays.copyOf(arguments, constructor.getParameterCount()));
    }

    static Object implement(Class<?> type, Methods methods) {
        return Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
            Object result = methods.call(method.getName(), arguments);
            if (result != UNKNOWN) return result;
            if (method.isDefault()) return InvocationHandler.invokeDefault(proxy, method, arguments);
            return switch (method.getName()) {
                case "equals" -> proxy == arguments[0];
                case "hashCode" -> System.identityHashCode(proxy);
                case "toString" -> type.getSimpleName();
                default -> throw new UnsupportedOperationException("Muster does not provide " + method);
            };
        });
    }

    private static Refusal unsupported(NoSuchMethodException e) {
        return new Refusal("the Kafka jars on the classpath lack " + e.getMessage()
            + "; use kafka-clients 2.4 or later, and for a server-side class the jars of Kafka 4");
    }
}
