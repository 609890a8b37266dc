import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Writes a record to each partition of the topic NAME, and then consumes in the group NAME until it is killed:
 * OnePortMember BOOTSTRAP CA NAME.
 */
public final class OnePortMember {
    private OnePortMember() { }

    public static void main(String[] args) throws Exception {
        String name = args[2];
        Map<String, Object> config = Map.of("bootstrap.servers", args[0], "security.protocol", "SSL",
            "ssl.truststore.type", "PEM", "ssl.truststore.location", args[1], "client.id", "java",
            "group.id", name, "group.protocol", "consumer", "auto.offset.reset", "earliest",
            "auto.commit.interval.ms", 200);
        try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
            for (var partition : producer.partitionsFor(name)) {
                producer.send(new ProducerRecord<>(name, partition.partition(), null, "java")).get();
            }
        }
        try (var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(name));
            while (true) {
                consumer.poll(Duration.ofMillis(200));
            }
        }
    }
}
