// A consumer of the classic or the KIP-848 protocol.
import com.fasterxml.jackson.databind.JsonNode;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.CooperativeStickyAssignor;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

final class ConsumerMember extends Member implements ConsumerRebalanceListener {
    private final Map<TopicPartition, OffsetAndMetadata> uncommitted = new HashMap<>();
    private KafkaConsumer<String, String> consumer;
    private KafkaProducer<String, String> producer;

    ConsumerMember(JsonNode spec) {
        super(spec);
        settings.putAll(Map.of("group.id", group, "auto.offset.reset", "earliest",
                "enable.auto.commit", spec.get("commits_automatically").asBoolean()));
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
        try (var transactional = text("commits").equals("transaction") ? openProducer() : null;
                var opened = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            producer = transactional;
            consumer = opened;
            consumer.subscribe(List.of(group), this);
            while (mayPoll()) {
                var records = consumer.poll(POLL);
                records.forEach(record -> read(record.partition(), record.offset(), record.value()));
                uncommitted.putAll(records.nextOffsets());
                if (!records.isEmpty() && text("commits").equals("each-poll")) {
                    commit();
                }
            }
        }
    }

    private KafkaProducer<String, String> openProducer() {
        settings.put("transactional.id", name);
        var opened = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
        opened.initTransactions();
        return opened;
    }

    private void commitInTransaction() {
        producer.beginTransaction();
        producer.sendOffsetsToTransaction(uncommitted, consumer.groupMetadata());
        producer.commitTransaction();
        uncommitted.clear();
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
        boolean isBehind = text("protocol").equals("cooperative") && !text("commits").equals("never");
        if (producer != null) {
            commitInTransaction();
        } else if (isBehind || text("commits").equals("revocation")) {
            commit();
        }
        changed("revoke", partitions);
    }

    @Override
    public void onPartitionsLost(Collection<TopicPartition> partitions) {
        uncommitted.clear();
        changed("lost", partitions);
    }
}
