// One group's records: it produces them at random times, and notes who processes each and how long it has waited.
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.function.IntPredicate;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;

/** Partitions are numbered through all topics. A record's key is that number, and its value counts the partition's records. */
final class Traffic {
    /** In seconds. */
    record Waits(double worst, double mean) { }

    static final int NOBODY = -1;

    private final Server server;
    private final List<String> topics;
    private final int partitionsOfTopic;
    // The object's lock guards the rest.
    private final List<Partition> partitions;
    private final Random random = new Random(1);
    private IntToDoubleFunction rates = partition -> 1;
    private int moves;

    private static final class Partition {
        private final List<Long> sentNs = new ArrayList<>();
        // Without repeats, so that both lists have the same index.
        private final List<Long> processedNs = new ArrayList<>();
        private int firstMeasured;
        private int owner = NOBODY;
    }

    Traffic(Server server, List<String> topics, int partitionsOfTopic) throws ExecutionException, InterruptedException {
        this.server = server;
        this.topics = topics;
        this.partitionsOfTopic = partitionsOfTopic;
        partitions = IntStream.range(0, topics.size() * partitionsOfTopic).mapToObj(number -> new Partition()).toList();
        server.admin().createTopics(topics.stream().map(name -> new NewTopic(name, partitionsOfTopic, (short) 1)).toList()).all().get();
    }

    /** Sends one second's records. */
    synchronized void produce() {
        for (int number = 0; number < partitions.size(); number++) {
            List<Long> sentNs = partitions.get(number).sentNs;
            for (double left = rates.applyAsDouble(number) - random.nextExponential(); left > 0; left -= random.nextExponential()) {
                server.producer().send(new ProducerRecord<>(topics.get(number / partitionsOfTopic), number % partitionsOfTopic, number, sentNs.size()));
                sentNs.add(System.nanoTime());
            }
        }
    }

    synchronized void processed(int member, int number, int serial) {
        Partition partition = partitions.get(number);
        if (serial > partition.processedNs.size()) {
            throw new IllegalStateException("partition " + number + " of " + topics + " skipped record " + partition.processedNs.size());
        }
        if (serial == partition.processedNs.size()) {
            partition.processedNs.add(System.nanoTime());
            moves += member == partition.owner ? 0 : 1;
            partition.owner = member;
        }
    }

    /** Sets the records per second of each partition, and measures from now on. Groups with equal rates get equal arrivals. */
    synchronized void begin(IntToDoubleFunction newRates) {
        rates = newRates;
        random.setSeed(1);
        moves = 0;
        partitions.forEach(partition -> partition.firstMeasured = partition.sentNs.size());
    }

    /** By partition, the member that has processed its latest record. */
    synchronized int[] owners() {
        return partitions.stream().mapToInt(partition -> partition.owner).toArray();
    }

    /** Whether the members have equal shares of each topic. */
    boolean isEven(int members) {
        int[] owners = owners();
        return IntStream.range(0, topics.size()).allMatch(topic -> IntStream.range(0, members).allMatch(member ->
                Arrays.stream(owners, topic * partitionsOfTopic, (topic + 1) * partitionsOfTopic).filter(owner -> owner == member).count()
                        == partitionsOfTopic / members));
    }

    synchronized int moves() {
        return moves;
    }

    /** The age in seconds of the oldest record that is still waiting. */
    synchronized double oldest() {
        long now = System.nanoTime();
        return partitions.stream().filter(partition -> partition.processedNs.size() < partition.sentNs.size())
                .mapToLong(partition -> now - partition.sentNs.get(partition.processedNs.size())).max().orElse(0) / 1e9;
    }

    /** A record that is still waiting counts with its age. */
    synchronized Waits waits(IntPredicate isCounted) {
        long now = System.nanoTime();
        var all = IntStream.range(0, partitions.size()).filter(isCounted).mapToObj(partitions::get)
                .flatMapToLong(partition -> IntStream.range(partition.firstMeasured, partition.sentNs.size()).mapToLong(serial ->
                        (serial < partition.processedNs.size() ? partition.processedNs.get(serial) : now) - partition.sentNs.get(serial)))
                .summaryStatistics();
        if (all.getCount() == 0) {
            throw new IllegalStateException("no record of " + topics + " was measured");
        }
        return new Waits(all.getMax() / 1e9, all.getAverage() / 1e9);
    }
}
