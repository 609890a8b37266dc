import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/** Ends once the last of two consumers has had all four partitions, and the other has then taken them over. */
public final class FailoverPair {
    private FailoverPair() {}

    public static void main(String[] arguments) {
        try (var one = subscribed(arguments[0]); var other = subscribed(arguments[0])) {
            while (one.groupMetadata().generationId() < 2 || other.groupMetadata().generationId() < 2) poll(one, other);
            var active = one.groupMetadata().memberId().compareTo(other.groupMetadata().memberId()) > 0 ? one : other;
            var standby = active == one ? other : one;
            while (active.assignment().size() < 4) poll(one, other);
            active.unsubscribe();
            while (standby.assignment().size() < 4) poll(standby);
        }
    }

    private static KafkaConsumer<?, ?> subscribed(String bootstrap) {
        var consumer = new KafkaConsumer<>(Map.of("bootstrap.servers", bootstrap, "group.id", "g", "group.protocol", "consumer"),
            new ByteArrayDeserializer(), new ByteArrayDeserializer());
        consumer.subscribe(List.of("orders"));
        return consumer;
    }

    private static void poll(KafkaConsumer<?, ?>... consumers) {
        for (var consumer : consumers) consumer.poll(Duration.ofMillis(50));
    }
}
