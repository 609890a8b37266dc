package org.muster.assignor.bridge;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Internal to Muster. A message between the loader plugin and the JVM, in the encoding of docs/bridge.md.
 * A value is decoded when it is first read, and an absent one reads as empty.
 */
public final class Fields {
    private final Map<String, List<ByteBuffer>> values = new LinkedHashMap<>();
    private final Map<String, int[]> intsByName = new HashMap<>();
    private final Map<String, List<String>> stringsByName = new HashMap<>();

    public Fields() {}

    public Fields(Fields other) {
        other.values.forEach((name, list) -> values.put(name, new ArrayList<>(list)));
    }

    /** @throws IllegalArgumentException if the bytes are not a sequence of fields */
    static Fields decode(ByteBuffer bytes) {
        Fields fields = new Fields();
        bytes.order(ByteOrder.LITTLE_ENDIAN);
        while (bytes.hasRemaining()) {
            String name = text(take(bytes, size(bytes)));
            fields.add(name, take(bytes, size(bytes)));
        }
        return fields;
    }

    byte[] encode() {
        List<ByteBuffer> parts = new ArrayList<>();
        values.forEach((name, list) -> {
            for (ByteBuffer value : list) Collections.addAll(parts, ByteBuffer.wrap(name.getBytes(UTF_8)), value.duplicate());
        });
        int size = 0;
        for (ByteBuffer part : parts) size += Integer.BYTES + part.remaining();
        ByteBuffer out = allocate(size);
        for (ByteBuffer part : parts) out.putInt(part.remaining()).put(part);
        return out.array();
    }

    public boolean has(String name) {
        return values.containsKey(name);
    }

    public ByteBuffer bytes(String name) {
        List<ByteBuffer> list = values.get(name);
        return list == null ? allocate(0) : list.get(0).duplicate().order(ByteOrder.LITTLE_ENDIAN);
    }

    public String text(String name) {
        return text(bytes(name));
    }

    /** Reads one number of either width. */
    public long number(String name) {
        ByteBuffer bytes = bytes(name);
        if (bytes.remaining() >= Long.BYTES) return bytes.getLong();
        return bytes.remaining() >= Integer.BYTES ? bytes.getInt() : 0;
    }

    public int[] ints(String name) {
        int[] ints = intsByName.get(name);
        if (ints == null) {
            ints = new int[bytes(name).remaining() / Integer.BYTES];
            bytes(name).asIntBuffer().get(ints);
            intsByName.put(name, ints);
        }
        return ints;
    }

    /** Returns where a row starts, from an array such as {@code topic_first}. Without that array, all rows are empty. */
    public int start(String first, int row) {
        int[] starts = ints(first);
        return starts.length == 0 ? 0 : starts[row];
    }

    /** The list may contain null. */
    public List<String> strings(String name) {
        List<String> known = stringsByName.get(name);
        if (known != null) return known;
        ByteBuffer bytes = bytes(name);
        List<String> strings = new ArrayList<>();
        if (bytes.hasRemaining()) {
            ByteBuffer sizes = take(bytes, (long) size(bytes) * Integer.BYTES);
            while (sizes.hasRemaining()) {
                int size = sizes.getInt();
                strings.add(size == -1 ? null : text(take(bytes, size)));
            }
        }
        stringsByName.put(name, Collections.unmodifiableList(strings));
        return stringsByName.get(name);
    }

    public Fields nested(String name) {
        return decode(bytes(name));
    }

    public Fields put(String name, byte[] value) {
        values.remove(name);
        return add(name, ByteBuffer.wrap(value));
    }

    public Fields put(String name, String text) {
        return put(name, text.getBytes(UTF_8));
    }

    public Fields put(String name, int... numbers) {
        ByteBuffer out = allocate(numbers.length * Integer.BYTES);
        out.asIntBuffer().put(numbers);
        return put(name, out.array());
    }

    Fields put(String name, List<String> strings) {
        List<byte[]> texts = strings.stream().map(text -> text.getBytes(UTF_8)).toList();
        ByteBuffer out = allocate(Integer.BYTES * (1 + texts.size()) + texts.stream().mapToInt(text -> text.length).sum());
        out.putInt(texts.size());
        for (byte[] text : texts) out.putInt(text.length);
        for (byte[] text : texts) out.put(text);
        return put(name, out.array());
    }

    /** Unlike {@code put}, this keeps earlier fields of that name. */
    public Fields add(String name, Fields nested) {
        return add(name, ByteBuffer.wrap(nested.encode()));
    }

    static ByteBuffer allocate(int size) {
        return ByteBuffer.allocate(size).order(ByteOrder.LITTLE_ENDIAN);
    }

    private Fields add(String name, ByteBuffer value) {
        if (!has(name)) values.put(name, new ArrayList<>());
        values.get(name).add(value);
        return this;
    }

    private static String text(ByteBuffer bytes) {
        return new String(bytes.array(), bytes.arrayOffset() + bytes.position(), bytes.remaining(), UTF_8);
    }

    private static int size(ByteBuffer from) {
        return take(from, Integer.BYTES).getInt();
    }

    private static ByteBuffer take(ByteBuffer from, long size) {
        if (size < 0 || size > from.remaining()) throw new IllegalArgumentException("a message from the loader is malformed");
        ByteBuffer part = from.slice(from.position(), (int) size).order(ByteOrder.LITTLE_ENDIAN);
        from.position(from.position() + (int) size);
        return part;
    }
}
