import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.streams.tests.SmokeTestDriver;

/**
 * Generates and verifies as `StreamsSmokeTest run` does: SmokeDriver BOOTSTRAP GUARANTEE FILE_OF_TOPICS
 *
 * <p>With exactly_once_v2 it waits in between until the application is idle. Kafka's verification reads a partition's end offset
 * and then its last stable offset, and fails if the second is larger, which any commit between the two requests causes.
 */
public final class SmokeDriver {
    private static final int KEYS = 20;
    private static final int RECORDS_PER_KEY = 1000;

    public static void main(String[] arguments) throws Exception {
        String address = arguments[0];
        boolean exactlyOnce = arguments[1].equals("exactly_once_v2");
        var inputs = SmokeTestDriver.generate(address, KEYS, RECORDS_PER_KEY, Duration.ofSeconds(90));
        if (exactlyOnce) awaitIdle(address, Files.readAllLines(Path.of(arguments[2])));
        SmokeTestDriver.verify(address, inputs, RECORDS_PER_KEY, exactlyOnce);
    }

    private static void awaitIdle(String address, List<String> topics) throws Exception {
        try (Admin admin = Admin.create(Map.<String, Object>of("bootstrap.servers", address))) {
            Map<TopicPartition, OffsetSpec> ends = new HashMap<>();
            admin.describeTopics(topics).allTopicNames().get().forEach((topic, description) -> description.partitions()
                .forEach(p -> ends.put(new TopicPartition(topic, p.partition()), OffsetSpec.latest())));
            long previous = -1;
            for (int round = 0; round < 30; round++) {
                long sum = admin.listOffsets(ends).all().get().values().stream().mapToLong(end -> end.offset()).sum();
                if (sum == previous) return;
                previous = sum;
                Thread.sleep(10_000);
            }
            throw new IllegalStateException("the application still writes five minutes after its last input");
        }
    }
}
