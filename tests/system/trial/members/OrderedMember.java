// A share consumer that works on all records of a poll at once, and releases some on their first delivery.
import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;

final class OrderedMember extends Member {
    private static final long WORK_NS = 50_000_000;

    OrderedMember(JsonNode spec) {
        super(spec);
        settings.putAll(Map.of("group.id", group, "share.acknowledgement.mode", "explicit"));
    }

    private static boolean releases(ConsumerRecord<String, String> record) {
        return record.offset() % 13 == 3 && record.deliveryCount().orElseThrow() == 1;
    }

    private void report(String type, ConsumerRecord<String, String> record) {
        say(type, Map.of("partition", record.partition(), "offset", record.offset(), "sent", Double.valueOf(record.value()),
                "key", record.key(), "count", record.deliveryCount().orElseThrow(), "releases", releases(record)));
    }

    @Override
    void consume() {
        try (var consumer = new KafkaShareConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(group));
            while (mayPoll()) {
                var records = consumer.poll(POLL);
                records.forEach(record -> report("read", record));
                LockSupport.parkNanos(WORK_NS);
                for (var record : records) {
                    report("worked", record);
                    consumer.acknowledge(record, releases(record) ? AcknowledgeType.RELEASE : AcknowledgeType.ACCEPT);
                }
                commit(consumer);
            }
        }
    }
}
