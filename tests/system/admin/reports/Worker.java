import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;

/** Of ten records, rejects one, releases two and renews three. It accepts each that comes back, and the rest. */
public final class Worker {
    private static final int RECORDS = 10;

    private Worker() { }

    public static void main(String[] args) {
        Map<String, Object> config = Map.of("bootstrap.servers", args[0], "group.id", "workers",
            "share.acknowledgement.mode", "explicit");
        try (var consumer = new KafkaShareConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of("jobs"));
            Set<Long> seen = new HashSet<>();
            int settled = 0;
            while (settled < RECORDS) {
                for (var record : consumer.poll(Duration.ofMillis(200))) {
                    AcknowledgeType type = seen.add(record.offset()) ? firstType(record.offset()) : AcknowledgeType.ACCEPT;
                    consumer.acknowledge(record, type);
                    if (type == AcknowledgeType.ACCEPT || type == AcknowledgeType.REJECT) {
                        settled++;
                    }
                }
                consumer.commitSync().values().forEach(error -> error.ifPresent(cause -> {
                    throw cause;
                }));
            }
        }
    }

    private static AcknowledgeType firstType(long offset) {
        return switch ((int) offset) {
            case 0 -> AcknowledgeType.REJECT;
            case 1, 2 -> AcknowledgeType.RELEASE;
            case 3, 4, 5 -> AcknowledgeType.RENEW;
            default -> AcknowledgeType.ACCEPT;
        };
    }
}
