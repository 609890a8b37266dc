// A consumer of the classic or the KIP-848 protocol.
import com.fasterxml.jackson.databind.JsonNode;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.CooperativeStickyAssignor;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

final class ConsumerMember extends Member implements ConsumerRebalanceListener {
    private KafkaConsumer<String, String> consumer;

    ConsumerMember(JsonNode spec) {
        super(spec);
        settings.putAll(Map.of("group.id", group, "auto.offset.reset", "earliest",
                "enable.auto.commit", !text("commits").equals("never")));
        if (!text("instance").isEmpty()) {
            settings.put("group.instance.id", text("instance"));
        }
        if (text("protocol").equals("consumer")) {
            settings.put("group.protocol", "consumer");
        } else {
            settings.putAll(Map.of("group.protocol", "classic", "session.timeout.ms", text("session_ms"),
                    "heartbeat.interval.ms", text("heartbeat_ms")));
        }
        if (text("protocol").equals("cooperative")) {
            settings.put("partition.assignment.strategy", CooperativeStickyAssignor.class.getName());
        }
    }

    @Override
    void consume() {
        try (var opened = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer = opened;
            consumer.subscribe(List.of(group), this);
            while (mayPoll()) {
                var records = consumer.poll(POLL);
                records.forEach(record -> read(record.partition(), record.offset(), record.value()));
                if (!records.isEmpty() && text("commits").equals("each-poll")) {
                    commit();
                }
            }
        }
    }

    private void commit() {
        try {
            consumer.commitSync();
        } catch (KafkaException refused) {
            System.err.println(name + ": " + refused);
        }
    }

    private void changed(String type, Collection<TopicPartition> partitions) {
        say(type, Map.of("partitions", partitions.stream().map(TopicPartition::partition).toList()));
    }

    @Override
    public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
        changed("assign", partitions);
    }

    @Override
    public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
        // A cooperative member reads on after the automatic commit that precedes its join.
        if (text("protocol").equals("cooperative") && !text("commits").equals("never")) {
            commit();
        }
        changed("revoke", partitions);
    }

    @Override
    public void onPartitionsLost(Collection<TopicPartition> partitions) {
        changed("lost", partitions);
    }
}
