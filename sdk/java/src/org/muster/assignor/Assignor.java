package org.muster.assignor;

import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * What the three kinds of assignor have in common. Implement {@link ConsumerAssignor}, {@link ShareAssignor} or
 * {@link StreamsAssignor} in a public class with a public constructor without parameters.
 *
 * <p>One instance serves many groups, one call at a time, and Muster may replace it at any moment. The same group must
 * give the same result, so keep state between calls only with {@link Group#remember}, and take the time from
 * {@link Group#nowMs}.
 */
public interface Assignor {
    /** How Muster treats an assignor. */
    enum Flag {
        /** Partitions and tasks have a {@link Load}, and the assignor also runs periodically. */
        WANTS_LOADS,
        /** The result may leave subscribed partitions without a member. */
        LEAVES_UNASSIGNED,
        /** The assignor also runs periodically, as one whose result depends on time must. */
        PERIODIC,
        /** Partitions and tasks have a {@link Progress}. This includes {@link #WANTS_LOADS}. */
        WANTS_PROGRESS
    }

    /** The name that selects this assignor. By default, that of a class {@code RampUp} is {@code ramp-up}. */
    default String name() {
        return getClass().getSimpleName().replaceAll("(?<=[a-z0-9])(?=[A-Z])", "-").toLowerCase(Locale.ROOT);
    }

    /** Muster calls this once, when it loads the class. */
    default Set<Flag> flags() {
        return Set.of();
    }

    /** The options that this assignor reads. Muster calls this once, when it loads the class. */
    default List<Option<?>> options() {
        return List.of();
    }

    /**
     * Checks option values before they take effect. Muster has already checked their types and ranges.
     *
     * @throws IllegalArgumentException to refuse the values; the operator sees its message
     */
    default void validate(Options options) {}
}
