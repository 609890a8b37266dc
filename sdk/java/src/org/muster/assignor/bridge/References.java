package org.muster.assignor.bridge;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Finds a missing dependency at load. A JVM would only notice it in the first run that needs it. */
final class References {
    // The tags of a class file's constant pool.
    private static final int UTF8 = 1;
    private static final int LONG = 5;
    private static final int DOUBLE = 6;
    private static final int CLASS = 7;
    private static final int STRING = 8;
    private static final int FIELD = 9;
    private static final int METHOD = 10;
    private static final int INTERFACE_METHOD = 11;
    private static final int NAME_AND_TYPE = 12;
    private static final int METHOD_HANDLE = 15;
    private static final int METHOD_TYPE = 16;

    /** A field or method that a class uses. */
    private record Use(String owner, String name, String descriptor) {}

    private References() {}

    /**
     * Loads, without initializing, each class whose members the assignor uses, and goes on from those in its own
     * package. Other packages are libraries, which often have optional dependencies.
     */
    static void load(Class<?> assignor) throws ClassNotFoundException, IOException {
        Set<String> seen = new HashSet<>(Set.of(assignor.getName()));
        Deque<Class<?>> pending = new ArrayDeque<>(List.of(assignor));
        while (!pending.isEmpty()) {
            Class<?> user = pending.remove();
            for (Use use : usedBy(user)) {
                if (use.owner.startsWith("java.") || use.owner.startsWith("[")) continue;
                Class<?> used = Class.forName(use.owner, false, assignor.getClassLoader());
                KafkaReleases.checkUse(user, used, use.name, use.descriptor);
                if (seen.add(use.owner) && used.getPackageName().equals(assignor.getPackageName())) pending.add(used);
            }
        }
    }

    /** Whether the code of the class, or of a superclass, calls this constructor of {@code owner}. */
    static boolean constructs(Class<?> type, String owner, String descriptor) throws IOException {
        if (type.getModule().isNamed()) return false;
        for (Use use : usedBy(type)) {
            if (use.owner.equals(owner) && use.name.equals("<init>") && use.descriptor.equals(descriptor)) return true;
        }
        return constructs(type.getSuperclass(), owner, descriptor);
    }

    /** The JVM has accepted the class file, so its constant pool is well formed. */
    private static List<Use> usedBy(Class<?> type) throws IOException {
        DataInputStream in;
        try (InputStream file = type.getClassLoader().getResourceAsStream(type.getName().replace('.', '/') + ".class")) {
            in = new DataInputStream(new ByteArrayInputStream(file.readAllBytes()));
        }
        in.readLong(); // the magic number and the version
        String[] texts = new String[in.readUnsignedShort()];
        int[] classNames = new int[texts.length];
        // A member is a pair of indexes: its class, and a pair of its name and descriptor.
        List<Integer> members = new ArrayList<>();
        int[] namesAndTypes = new int[texts.length];
        for (int i = 1; i < texts.length; i++) {
            switch (in.readUnsignedByte()) {
                case UTF8 -> texts[i] = in.readUTF();
                case CLASS -> classNames[i] = in.readUnsignedShort();
                case FIELD, METHOD, INTERFACE_METHOD -> members.add(in.readInt());
                case NAME_AND_TYPE -> namesAndTypes[i] = in.readInt();
                case STRING, METHOD_TYPE -> in.skipBytes(2);
                case METHOD_HANDLE -> in.skipBytes(3);
                case LONG, DOUBLE -> {
                    in.skipBytes(8);
                    i++;
                }
                default -> in.skipBytes(4);
            }
        }
        List<Use> uses = new ArrayList<>();
        for (int member : members) {
            int pair = namesAndTypes[(char) member];
            uses.add(new Use(texts[classNames[member >>> Short.SIZE]].replace('/', '.'), texts[pair >>> Short.SIZE], texts[(char) pair]));
        }
        return uses;
    }
}
