package org.muster.assignor;

import java.util.Map;

/** Assigns the tasks of streams groups. */
public interface StreamsAssignor extends Assignor {
    /** Returns the final placement of each task that some member can run. Muster warms up a task before it moves. */
    Map<Task, Placement> assign(StreamsGroup group) throws Exception;
}
