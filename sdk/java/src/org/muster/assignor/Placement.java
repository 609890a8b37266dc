package org.muster.assignor;

import java.util.List;
import java.util.Objects;

/**
 * Where a task runs. No process may have a task twice, in whatever roles.
 *
 * @param warmups members that shall restore the task's state first. Usually empty, since Muster plans warm-ups itself.
 */
public record Placement(Member active, List<Member> standbys, List<Member> warmups) {
    public Placement {
        Objects.requireNonNull(active, "a task's active member");
        standbys = List.copyOf(standbys);
        warmups = List.copyOf(warmups);
    }

    public Placement(Member active, List<Member> standbys) {
        this(active, standbys, List.of());
    }

    /** Moves the active task. If the new member's process has a standby, the previous active member takes that over. */
    public Placement withActive(Member member) {
        String process = member.processId();
        return new Placement(member,
            standbys.stream().map(standby -> standby.processId().equals(process) ? active : standby).toList(),
            warmups.stream().filter(warmup -> !warmup.processId().equals(process)).toList());
    }
}
