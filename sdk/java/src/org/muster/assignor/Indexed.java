package org.muster.assignor;

import java.util.Optional;

/** A numbered part of one run's group. Its hash is its number, so that hash maps iterate alike in every run. */
public abstract class Indexed<T extends Indexed<T>> implements Comparable<T> {
    final Group group;
    final int index;

    Indexed(Group group, int index) {
        this.group = group;
        this.index = index;
    }

    /** A number from 0 that is unique among the group's objects of this class, and valid only in this run. */
    public final int index() {
        return index;
    }

    final Optional<String> lookUp(String indexes, String names) {
        int at = group.view.ints(indexes).length == 0 ? -1 : group.view.ints(indexes)[index];
        return at < 0 ? Optional.empty() : Optional.of(group.view.strings(names).get(at));
    }

    @Override
    public final int compareTo(T other) {
        return Integer.compare(index, other.index);
    }

    @Override
    public final boolean equals(Object other) {
        return this == other;
    }

    @Override
    public final int hashCode() {
        return index;
    }
}
