package org.muster.assignor;

import java.nio.ByteBuffer;

/**
 * The load of a partition, or the sum over a task's source partitions. An unknown value is -1, and all are unknown
 * without {@link Assignor.Flag#WANTS_LOADS}.
 *
 * @param committedOffset in a share group, the start offset
 * @param produceRate in offsets per second
 */
public record Load(long committedOffset, long endOffset, double produceRate) {
    /** The number of offsets that the group has yet to consume, or -1. */
    public long lag() {
        return committedOffset < 0 || endOffset < 0 ? -1 : Math.max(0, endOffset - committedOffset);
    }

    static Load at(ByteBuffer loads, int index) {
        if (!loads.hasRemaining()) return new Load(-1, -1, -1);
        int offset = index * 3 * Long.BYTES;
        return new Load(loads.getLong(offset), loads.getLong(offset + 8), loads.getDouble(offset + 16));
    }
}
