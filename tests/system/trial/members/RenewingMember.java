// A share consumer that works on some records for longer than their lock lasts, and renews the lock meanwhile.
import com.fasterxml.jackson.databind.JsonNode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;

final class RenewingMember extends Member {
    private record Delivery(int partition, long offset, short count) { }

    private final Map<Delivery, Long> doneAt = new HashMap<>();

    RenewingMember(JsonNode spec) {
        super(spec);
        settings.putAll(Map.of("group.id", group, "share.acknowledgement.mode", "explicit"));
    }

    /** Each poll returns a renewed record again, which is no new delivery. */
    private AcknowledgeType workOn(ConsumerRecord<String, String> record) {
        var delivery = new Delivery(record.partition(), record.offset(), record.deliveryCount().orElseThrow());
        Map<String, ?> place = Map.of("partition", record.partition(), "offset", record.offset());
        boolean isSlow = record.partition() == 0 && record.offset() % 40 == 20;
        if (!doneAt.containsKey(delivery)) {
            read(record.partition(), record.offset(), record.value());
            if (!isSlow) {
                return AcknowledgeType.ACCEPT;
            }
            say("renewing", place);
            doneAt.put(delivery, System.nanoTime() + spec.get("lock_ms").asLong() * 1_300_000);
        }
        if (System.nanoTime() < doneAt.get(delivery)) {
            return AcknowledgeType.RENEW;
        }
        doneAt.remove(delivery);
        say("renewed", place);
        return AcknowledgeType.ACCEPT;
    }

    @Override
    void consume() {
        try (var consumer = new KafkaShareConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.setAcknowledgementCommitCallback((offsets, why) -> {
                if (why != null) {
                    offsets.keySet().forEach(at -> say("unacknowledged", Map.of("partition", at.partition(), "why", why.toString())));
                }
            });
            consumer.subscribe(List.of(group));
            while (mayPoll()) {
                boolean renews = false;
                for (var record : consumer.poll(POLL)) {
                    AcknowledgeType type = workOn(record);
                    consumer.acknowledge(record, type);
                    renews |= type == AcknowledgeType.RENEW;
                }
                if (renews) {
                    // commitSync forgets the renewals if the last broker to respond had none, and poll then waits for them.
                    consumer.commitAsync();
                    LockSupport.parkNanos(POLL.toNanos());
                } else {
                    commit(consumer);
                }
            }
        }
    }
}
