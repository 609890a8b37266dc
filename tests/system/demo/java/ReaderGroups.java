package demo;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.CooperativeStickyAssignor;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.TopicPartition;

/** The workloads whose members are plain consumers. */
final class ReaderGroups {
    private static final Duration PAST = Duration.ofMinutes(10);
    private static final Traffic.Topic ORDERS = new Traffic.Topic("orders", 12, 20, PAST, true);
    private static final Traffic.Topic PAYMENTS = new Traffic.Topic("payments", 6, 8, PAST, true);
    private static final Traffic.Topic SHIPMENTS = new Traffic.Topic("shipments", 4, 3, PAST, false);
    private static final Traffic.Topic PRODUCTS = new Traffic.Topic("product-updates", 6, 4, PAST, false);
    private static final Map<String, Object> CONSUMER_PROTOCOL = Map.of("group.protocol", "consumer");
    private static final Reader.Pace PROMPT = new Reader.Pace(partition -> Duration.ofSeconds(1), Duration.ZERO);

    private ReaderGroups() { }

    /** A few partitions are minutes behind, and the others seconds. */
    static Workload consumer() {
        var pace = new Reader.Pace(ReaderGroups::skewedDelay, Duration.ZERO);
        return new Steady(new Members("order-processing", "order-service", List.of(ORDERS, PAYMENTS, SHIPMENTS),
            CONSUMER_PROTOCOL), pace, 4, Duration.ofSeconds(20), Duration.ofSeconds(45));
    }

    static Workload classic() {
        Map<String, Object> settings = Map.of("group.protocol", "classic", "heartbeat.interval.ms", 2000,
            "partition.assignment.strategy", CooperativeStickyAssignor.class.getName());
        return new Steady(new Members("billing", "billing-worker", List.of(PAYMENTS), settings), PROMPT, 2,
            Duration.ofSeconds(35), Duration.ofSeconds(55));
    }

    static Workload stuck(Duration revocation) {
        // A member that has not revoked within max.poll.interval.ms is removed from the group.
        Map<String, Object> settings = Map.of("group.protocol", "consumer",
            "max.poll.interval.ms", (int) revocation.multipliedBy(3).toMillis());
        return new Stuck(new Members("search-indexer", "indexer", List.of(PRODUCTS), settings), revocation,
            Duration.ofSeconds(15), revocation.plusSeconds(15));
    }

    static Workload empty() {
        return new Empty(new Members("nightly-report", "report-job", List.of(ORDERS), CONSUMER_PROTOCOL),
            Duration.ofHours(1), Duration.ofSeconds(15));
    }

    private static Duration skewedDelay(TopicPartition partition) {
        double seconds = switch (partition.toString()) {
            case "orders-2" -> 300;
            case "orders-9" -> 150;
            case "orders-4", "payments-2" -> 45;
            case "orders-11", "payments-3" -> 15;
            default -> 2;
        };
        double swing = Math.sin(System.currentTimeMillis() / 90_000.0 + partition.partition());
        return Duration.ofMillis((long) (seconds * (1000 + 250 * swing)));
    }

    private record Members(String group, String client, List<Traffic.Topic> topics, Map<String, Object> settings) {
        void feed(Clients clients, Admin admin) throws Exception {
            for (Traffic.Topic topic : topics) clients.traffic.feed(admin, topic);
        }

        Reader start(Clients clients, int number, Reader.Pace pace) {
            Map<String, Object> own = new HashMap<>(settings);
            own.put("group.id", group);
            return new Reader(clients.settings(client + "-" + number, own),
                topics.stream().map(Traffic.Topic::name).toList(), pace);
        }

        void await(Admin admin, GroupState state, int size) throws Exception {
            Clients.await(group + " to be " + state, () -> {
                var described = admin.describeConsumerGroups(List.of(group)).all().get().get(group);
                return described.groupState() == state && described.members().size() == size;
            });
        }
    }

    private record Steady(Members members, Reader.Pace pace, int size, Duration absence, Duration stay)
            implements Workload {
        @Override
        public String group() {
            return members.group();
        }

        @Override
        public void start(Clients clients, Admin admin) throws Exception {
            members.feed(clients, admin);
            List<Reader> readers = new ArrayList<>();
            for (int number = 1; number <= size; number++) readers.add(members.start(clients, number, pace));
            readers.forEach(clients::keep);
            Clients.await("the commits of " + group(), () -> readers.stream().allMatch(Reader::hasCommitted));
            members.await(admin, GroupState.STABLE, size);
        }

        @Override
        public AutoCloseable visit(Clients clients) {
            return members.start(clients, size + 1, pace);
        }
    }

    /** The first member is slow to give up partitions, so each member that joins has to wait for them. */
    private record Stuck(Members members, Duration revocation, Duration absence, Duration stay) implements Workload {
        @Override
        public String group() {
            return members.group();
        }

        @Override
        public void start(Clients clients, Admin admin) throws Exception {
            members.feed(clients, admin);
            Reader slow = members.start(clients, 1, new Reader.Pace(PROMPT.delay(), revocation));
            clients.keep(slow);
            Clients.await("the first commit of " + group(), slow::hasCommitted);
            clients.keep(members.start(clients, 2, PROMPT));
            Clients.await("the revocation in " + group(), slow::isRevoking);
            members.await(admin, GroupState.RECONCILING, 2);
        }

        @Override
        public AutoCloseable visit(Clients clients) {
            return members.start(clients, 3, PROMPT);
        }
    }

    /** A batch job that has run and left. */
    private record Empty(Members members, Duration absence, Duration stay) implements Workload {
        @Override
        public String group() {
            return members.group();
        }

        @Override
        public void start(Clients clients, Admin admin) throws Exception {
            members.feed(clients, admin);
            try (Reader job = members.start(clients, 1, new Reader.Pace(p -> Duration.ofMinutes(2), Duration.ZERO))) {
                Clients.await("the first commit of " + group(), job::hasCommitted);
            }
            members.await(admin, GroupState.EMPTY, 0);
        }

        @Override
        public AutoCloseable visit(Clients clients) {
            return members.start(clients, 1, PROMPT);
        }
    }
}
