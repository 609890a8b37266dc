package org.muster.assignor;

import java.nio.ByteBuffer;
import java.util.OptionalDouble;
import java.util.OptionalLong;

/**
 * How a group gets on with a partition or task. An unknown value is empty, and all are unknown without
 * {@link Assignor.Flag#WANTS_PROGRESS}.
 *
 * @param ageMs how long the first uncommitted record has waited, or 0 if there is none
 * @param ageIsLowerBound whether that record was there before the host's history begins, and so may be older
 * @param advancedMs when a run last found the committed offset higher than before, in milliseconds since 1970
 * @param commitRate in offsets per second
 * @param paused whether an operator has paused it
 */
public record Progress(OptionalLong ageMs, boolean ageIsLowerBound, OptionalLong advancedMs, OptionalDouble commitRate, boolean paused) {
    // As in muster_progress of muster/abi/assignor.h.
    private static final int BYTES = 32;
    private static final int PAUSED = 1;
    private static final int AGE_AT_LEAST = 2;

    static Progress at(ByteBuffer all, int index) {
        if (!all.hasRemaining()) return new Progress(OptionalLong.empty(), false, OptionalLong.empty(), OptionalDouble.empty(), false);
        all.position(index * BYTES);
        long ageMs = all.getLong();
        long advancedMs = all.getLong();
        double commitRate = all.getDouble();
        int flags = all.getInt();
        return new Progress(
            ageMs < 0 ? OptionalLong.empty() : OptionalLong.of(ageMs),
            (flags & AGE_AT_LEAST) != 0,
            advancedMs == 0 ? OptionalLong.empty() : OptionalLong.of(advancedMs),
            commitRate < 0 ? OptionalDouble.empty() : OptionalDouble.of(commitRate),
            (flags & PAUSED) != 0);
    }
}
