// The Java consumers of autoscaling_test.py, with default settings. Each line of the input is `start NAME BOOTSTRAP GROUP PROTOCOL`
// or `stop NAME`. A record takes 50 ms, and waits while the file that the first argument names exists.
import java.io.File;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;

public final class Pods {
    private static final Set<String> RUNNING = ConcurrentHashMap.newKeySet();

    private static void consume(String[] words, File outage) {
        Map<String, Object> settings = Map.of(
                "bootstrap.servers", words[2], "group.id", words[3], "group.protocol", words[4], "auto.offset.reset", "earliest");
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of("orders"));
            while (RUNNING.contains(words[1])) {
                for (int left = consumer.poll(Duration.ofSeconds(1)).count(); left > 0; left--) {
                    do {
                        Thread.sleep(50);
                    } while (outage.exists());
                }
            }
        } catch (InterruptedException failure) {
            throw new IllegalStateException(failure);
        }
    }

    static void main(String[] arguments) {
        Thread.setDefaultUncaughtExceptionHandler((_, failure) -> {
            failure.printStackTrace();
            Runtime.getRuntime().halt(2);
        });
        for (String line = IO.readln(); line != null; line = IO.readln()) {
            var words = line.split(" ");
            if (words[0].equals("stop")) {
                RUNNING.remove(words[1]);
            } else {
                RUNNING.add(words[1]);
                Thread.ofPlatform().daemon().start(() -> consume(words, new File(arguments[0])));
            }
        }
    }
}
