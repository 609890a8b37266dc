package org.muster.assignor;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.muster.assignor.bridge.Fields;

/** A member of a group in one run. Members are ordered by id. */
public final class Member extends Indexed<Member> {
    private final Fields view;

    Member(Group group, int index) {
        super(group, index);
        view = group.view;
    }

    public String id() {
        return view.strings("member_ids").get(index);
    }

    /** The {@code group.instance.id} of a static member. */
    public Optional<String> instanceId() {
        return text("instance_ids");
    }

    public String clientId() {
        return text("client_ids").orElse("");
    }

    /** The client's address, in the form {@code /127.0.0.1}. */
    public String clientHost() {
        return text("client_hosts").orElse("");
    }

    /** The {@code client.rack}. */
    public Optional<String> rack() {
        return lookUp("member_racks", "racks");
    }

    /** The process of a member of a streams group. It is empty in other groups. */
    public String processId() {
        return lookUp("member_processes", "process_ids").orElse("");
    }

    /** When the member joined, in milliseconds since 1970, or 0 if that is unknown. */
    public long joinedMs() {
        ByteBuffer all = view.bytes("joined_ms");
        return all.hasRemaining() ? all.getLong(index * Long.BYTES) : 0;
    }

    /** The tags that the operator gave to the member, and in a streams group also its client tags. */
    public Map<String, String> tags() {
        Map<String, String> tags = new TreeMap<>();
        for (int i = view.start("tag_first", index); i < view.start("tag_first", index + 1); i++) {
            tags.put(view.strings("tag_keys").get(i), view.strings("tag_values").get(i));
        }
        for (int i = view.start("member_tag_first", index); i < view.start("member_tag_first", index + 1); i++) {
            tags.put(view.strings("tag_keys").get(view.ints("member_tag_keys")[i]),
                view.strings("tag_values").get(view.ints("member_tag_values")[i]));
        }
        return tags;
    }

    /** A copy of the user data in a classic member's subscription. It is empty for other members. */
    public byte[] userData() {
        int start = view.start("user_data_first", index);
        byte[] data = new byte[view.start("user_data_first", index + 1) - start];
        view.bytes("user_data").get(start, data);
        return data;
    }

    @Override
    public String toString() {
        return id();
    }

    private Optional<String> text(String array) {
        return view.strings(array).isEmpty() ? Optional.empty() : Optional.ofNullable(view.strings(array).get(index));
    }
}
