package org.muster.assignor;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.muster.assignor.bridge.Fields;

/** What consumer and share groups have in common. */
public abstract class PartitionGroup extends Group {
    final List<Partition> allPartitions = new ArrayList<>();
    private final List<Topic> topics;
    private final List<List<Topic>> subscriptions;
    private List<List<Member>> subscribers;

    PartitionGroup(Fields view) {
        super(view);
        topics = list(0, view.strings("topic_names").size(), index -> new Topic(this, index));
        for (Topic topic : topics) allPartitions.addAll(topic.partitions());
        subscriptions = list(0, Math.max(0, view.ints("subscription_first").length - 1),
            index -> row("subscription_first", "subscription_topics", index, topics));
    }

    public List<Topic> topics() {
        return topics;
    }

    public Optional<Topic> topic(String name) {
        int index = view.strings("topic_names").indexOf(name);
        return index < 0 ? Optional.empty() : Optional.of(topics.get(index));
    }

    /** The partitions to assign. */
    public List<Partition> partitions() {
        return Collections.unmodifiableList(allPartitions);
    }

    /** The topics that a member subscribes to, by name or by regular expression. */
    public List<Topic> subscription(Member member) {
        return subscriptions.get(view.ints("member_subscription")[indexOf(member)]);
    }

    /** Whether all members subscribe to the same topics. */
    public boolean isHomogeneous() {
        return subscriptions.size() <= 1;
    }

    /** Tells the operator why a partition moves. Its first reason counts. */
    public void explain(Partition partition, String reason) {
        addReason(partition, reason);
    }

    List<Member> subscribersOf(Topic topic) {
        if (isHomogeneous()) return members();
        if (subscribers == null) {
            subscribers = list(0, topics.size(), index -> new ArrayList<>());
            for (Member member : members()) {
                for (Topic subscribed : subscription(member)) subscribers.get(subscribed.index).add(member);
            }
        }
        return Collections.unmodifiableList(subscribers.get(topic.index));
    }
}
