package org.muster.assignor.bridge;

import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.reflect.InvocationTargetException;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.muster.assignor.Log;

/** Serves the requests of the loader plugin for one jar: first {@code load}, and then {@code validate} and {@code assign}. */
public final class Main {
    private final Map<String, Export> exports = new HashMap<>();

    private Main() {}

    public static void main(String[] arguments) {
        Connection connection = Connection.open();
        System.setIn(InputStream.nullInputStream());
        if (System.getProperty("java.util.logging.config.file") == null) {
            // It goes by name, because a trimmed JRE may lack the module.
            System.getProperties().putIfAbsent("java.util.logging.config.class", "org.muster.assignor.bridge.JdkLogging");
        }
        Main main = new Main();
        while (true) {
            Fields request = connection.receive();
            Fields done;
            try {
                done = main.serve(request);
            } catch (Throwable thrown) {
                done = new Fields().put("error", report(thrown).replaceAll("\\s*\\R\\s*", " "));
            }
            // An interrupt that the assignor left pending would fail the next group's run.
            Thread.interrupted();
            for (Export export : main.exports.values()) {
                if (export.needsNewJvm()) done.put("is_last", 1);
            }
            connection.send("done", done);
        }
    }

    private Fields serve(Fields request) throws Exception {
        return switch (request.text("type")) {
            case "load" -> load(request);
            case "validate" -> exports.get(request.text("kind")).validate(request);
            case "assign" -> exports.get(request.text("kind")).assign(request);
            default -> throw new Refusal("muster-assignor.jar does not know the request '" + request.text("type") + "'");
        };
    }

    private Fields load(Fields request) throws Exception {
        Jar jar = new Jar(request.text("path"), request.text("copy"));
        JarLoader loader = new JarLoader(jar, request);
        Thread.currentThread().setContextClassLoader(loader);
        List<Class<?>> classes = new ClassFinder(jar, loader).find(request.text("class"));
        Fields done = new Fields();
        for (Class<?> type : classes) {
            for (Export export : Export.allOf(type)) {
                if (exports.put(export.kind(), export) != null) {
                    throw new Refusal("the jar names more than one " + export.kind() + " assignor; set class to one of "
                        + String.join(", ", classes.stream().map(Class::getName).toList()));
                }
                done.add("assignor", export.describe());
            }
        }
        // The prefix gives every class a valid id, and none the id of a built-in plugin.
        return done.put("id", "java." + classes.get(0).getName().replaceAll("[^\\w.]", "_"))
            .put("version", jar.version()).put("dependencies", loader.dependencies());
    }

    /** Logs the stack trace of what an assignor threw, and returns the request's error. */
    private static String report(Throwable thrown) {
        while (thrown instanceof InvocationTargetException && thrown.getCause() != null) thrown = thrown.getCause();
        if (thrown instanceof Refusal) return thrown.getMessage();
        StringWriter trace = new StringWriter();
        thrown.printStackTrace(new PrintWriter(trace));
        Log.error(trace.toString().replace("\t", "    "));
        Set<Throwable> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        for (Throwable cause = thrown; cause != null && seen.add(cause); cause = cause.getCause()) {
            if (cause instanceof ClassNotFoundException) return ClassFinder.missingDependency(cause.getMessage());
            if (cause instanceof UnsupportedClassVersionError) return cause.getMessage();
        }
        if (thrown instanceof ExceptionInInitializerError && thrown.getCause() != null) thrown = thrown.getCause();
        for (StackTraceElement frame : thrown.getStackTrace()) {
            if (JarLoader.NAME.equals(frame.getClassLoaderName())) {
                return thrown + " (" + frame.getFileName() + ":" + frame.getLineNumber() + ")";
            }
        }
        return thrown.toString();
    }
}
