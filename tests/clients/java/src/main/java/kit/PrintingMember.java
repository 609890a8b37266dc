package kit;

import java.time.Duration;
import java.util.List;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;

/** A classic consumer for server_assignment_test.py: PrintingMember BOOTSTRAP NAME STRATEGY. */
public final class PrintingMember {
    private PrintingMember() { }

    public static void main(String[] args) {
        Kit.boot = args[0];
        var config = Consumers.config(true, args[1], "enable.auto.commit", true, "auto.commit.interval.ms", 500,
            "isolation.level", "read_committed",
            "partition.assignment.strategy", "org.apache.kafka.clients.consumer." + args[2]);
        try (var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(args[1]));
            while (true) {
                consumer.poll(Duration.ofSeconds(1)).forEach(r -> System.out.println(r.partition() + " " + r.offset()));
            }
        }
    }
}
