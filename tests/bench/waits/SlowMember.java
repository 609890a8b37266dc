// Run by ../slow-member.sh with the arguments MUSTER KAFKA SECONDS CAPACITY.
import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.IntegerDeserializer;

public final class SlowMember {
    private static final int MEMBERS = 4;
    private static final int PARTITIONS = 24;
    private static final double UTILIZATION = 0.6;
    private static final int HEALTHY_SECONDS = 30;
    private static final int SAMPLE_SECONDS = 5;
    private static final int SLOW_MEMBER = 0;
    private static final int SLOWDOWN = 3;
    private static final double TARGET = 0.25;
    private static final List<String> PROTOCOLS = List.of("classic", "consumer");

    private final String name;
    private final double capacity;
    private final Traffic traffic;
    private volatile boolean hasSlowed;
    private int[] firstOwners;

    private SlowMember(String name, Server server, String protocol, double capacity) throws ExecutionException, InterruptedException {
        this.name = name;
        this.capacity = capacity;
        traffic = new Traffic(server, List.of(name), PARTITIONS);
        Map<String, Object> settings = Map.of("bootstrap.servers", server.address(), "group.id", name,
                "group.protocol", protocol, "auto.offset.reset", "earliest");
        for (int number = 0; number < MEMBERS; number++) {
            int member = number;
            new Thread(() -> consume(member, settings)).start();
        }
    }

    private void consume(int member, Map<String, Object> settings) {
        var worker = new Worker();
        try (var consumer = new KafkaConsumer<>(settings, new IntegerDeserializer(), new IntegerDeserializer())) {
            consumer.subscribe(List.of(name));
            while (true) {
                for (var record : consumer.poll(Duration.ofSeconds(1))) {
                    worker.work((hasSlowed && member == SLOW_MEMBER ? SLOWDOWN : 1) / capacity);
                    traffic.processed(member, record.key(), record.value());
                }
            }
        }
    }

    private void begin() {
        traffic.begin(partition -> MEMBERS * capacity * UTILIZATION / PARTITIONS);
    }

    private void slowDown() {
        begin();
        firstOwners = traffic.owners();
        hasSlowed = true;
    }

    /** Prints the group's row, and returns the waits of the slow member's records. */
    private Traffic.Waits report() {
        var slow = traffic.waits(partition -> firstOwners[partition] == SLOW_MEMBER);
        var others = traffic.waits(partition -> firstOwners[partition] != SLOW_MEMBER);
        System.out.printf("%-16s%12.1f%8.1f%14.1f%8.1f%8d%n", name, slow.worst(), slow.mean(), others.worst(), others.mean(), traffic.moves());
        return slow;
    }

    public static void main(String[] args) throws ExecutionException, InterruptedException, IOException {
        Driver.haltOnFailure();
        Server muster = Server.at(args[0]);
        Server kafka = Server.at(args[1]);
        double capacity = Double.parseDouble(args[3]);
        var groups = new ArrayList<SlowMember>();
        for (String protocol : PROTOCOLS) {
            muster.configure("muster-" + protocol, "consumer.assignor.name", "uniform");
            groups.add(new SlowMember("kafka-" + protocol, kafka, protocol, capacity));
            groups.add(new SlowMember("muster-" + protocol, muster, protocol, capacity));
        }
        var driver = new Driver(groups.stream().map(group -> group.traffic).toList());
        driver.awaitEven(MEMBERS);
        for (String protocol : PROTOCOLS) {
            muster.configure("muster-" + protocol, "consumer.assignor.name", "lag-aware");
        }
        groups.forEach(SlowMember::begin);
        var series = new ArrayList<>(List.of("seconds\t" + groups.stream().map(group -> group.name).collect(joining("\t"))));
        for (int second = -HEALTHY_SECONDS; second < Integer.parseInt(args[2]); second += SAMPLE_SECONDS) {
            if (second == 0) {
                groups.forEach(SlowMember::slowDown);
            }
            driver.run(SAMPLE_SECONDS);
            series.add(second + SAMPLE_SECONDS
                    + groups.stream().map(group -> String.format(Locale.ROOT, "\t%.1f", group.traffic.oldest())).collect(joining()));
        }
        if (System.getenv("BENCH_SERIES") != null) {
            Files.write(Path.of(System.getenv("BENCH_SERIES")), series);
        }

        System.out.printf("%-16s%12s%8s%14s%8s%8s%n", "Waits in seconds", "slow: worst", "mean", "others: worst", "mean", "moves");
        var waits = groups.stream().map(SlowMember::report).toList();
        boolean areAllMet = true;
        for (int protocol = 0; protocol < PROTOCOLS.size(); protocol++) {
            double worst = waits.get(2 * protocol + 1).worst() / waits.get(2 * protocol).worst();
            double mean = waits.get(2 * protocol + 1).mean() / waits.get(2 * protocol).mean();
            boolean isMet = Math.max(worst, mean) <= TARGET;
            System.out.printf("%s %s: Muster / Kafka is %.2f for the worst wait and %.2f for the mean; the target is %.2f%n",
                    isMet ? "ok" : "FAIL", PROTOCOLS.get(protocol), worst, mean, TARGET);
            areAllMet &= isMet;
        }
        driver.exit(areAllMet);
    }
}
