package org.muster.assignor;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.function.IntFunction;
import org.muster.assignor.bridge.Connection;
import org.muster.assignor.bridge.Fields;

/** The input of one run. Its objects are valid only in that run, and only on the thread that called the assignor. */
public abstract class Group {
    final Fields view;
    private final List<Member> members;
    private final Fields output = new Fields();

    Group(Fields view) {
        this.view = view;
        members = list(0, view.strings("member_ids").size(), index -> new Member(this, index));
    }

    public String id() {
        return view.text("group_id");
    }

    /** The time of the run, in milliseconds since 1970. */
    public long nowMs() {
        return view.number("now_ms");
    }

    /** The members, in the order of their ids. */
    public List<Member> members() {
        return members;
    }

    public Options options() {
        return new Options(view.nested("options"));
    }

    /** A copy of what the group's last accepted run gave to {@link #remember}. It may be empty at any time. */
    public byte[] memo() {
        ByteBuffer bytes = view.bytes("memo");
        byte[] memo = new byte[bytes.remaining()];
        bytes.get(memo);
        return memo;
    }

    /** Sets the {@link #memo} of the group's next run, which is otherwise empty. More than 4 MiB fail this run. */
    public void remember(byte[] memo) {
        output.put("memo", Objects.requireNonNull(memo, "the memo is null").clone());
    }

    final void addReason(Indexed<?> unit, String reason) {
        output.add("reason", new Fields().put("unit", indexOf(unit)).put("text", Objects.requireNonNull(reason, "the reason is null")));
    }

    /** Internal to Muster. Returns the memo and the reasons of this run. */
    public Fields output() {
        return output;
    }

    /** Internal to Muster. Returns the index of an object that an assignor handed back. */
    public int indexOf(Indexed<?> part) {
        if (part == null) throw new IllegalArgumentException("null is given as a member, partition or task");
        if (part.group != this) throw new IllegalArgumentException("'" + part + "' belongs to an earlier run");
        return part.index;
    }

    Fields runBase(String assignor, Collection<Member> selected, Collection<? extends Indexed<?>> units, int unitCount) {
        return Connection.runBase(new Fields().put("name", assignor)
            .put("members", mask(selected, members.size())).put("units", mask(units, unitCount)));
    }

    private byte[] mask(Collection<? extends Indexed<?>> selected, int count) {
        byte[] mask = new byte[count];
        for (Indexed<?> part : selected) mask[indexOf(part)] = 1;
        return mask;
    }

    /** Returns the elements of {@code all} that row {@code row} of the arrays {@code first} and {@code items} names. */
    <T> List<T> row(String first, String items, int row, List<T> all) {
        int[] indexes = view.ints(items);
        return list(view.start(first, row), view.start(first, row + 1), i -> all.get(indexes[i]));
    }

    static <T> List<T> list(int from, int to, IntFunction<T> element) {
        List<T> list = new ArrayList<>(to - from);
        for (int i = from; i < to; i++) list.add(element.apply(i));
        return Collections.unmodifiableList(list);
    }
}
