package kit;

import static kit.Checker.require;
import static kit.Instance.GROUP;
import static kit.Kit.get;
import static kit.Kit.say;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.ClassicGroupState;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;

/**
 * Rolls three instances from the classic protocol to the streams protocol and back, under traffic and kills of Muster:
 * StreamsMigration PORT FOLDER MUSTER-COMMAND... README.md lists the steps and the checks.
 */
public final class StreamsMigration {
    static final int SESSION_MS = 10_000, HEARTBEAT_MS = 500;
    /** Less than the five minutes after which a coordinator gives up on a member that does not rejoin. */
    private static final long DEADLINE_MS = 120_000;

    private final Path work;
    private final CrashHost muster;
    private final Traffic traffic = new Traffic(event -> { });
    private final EventProducer producer = new EventProducer(traffic, 150);
    private final Checker checker = new Checker(traffic);
    private final List<Instance> instances;
    /** The member id of each thread that has not been restarted since the group last settled, by client id. */
    private final Map<String, String> memberIds = new TreeMap<>();
    private Admin admin;

    private StreamsMigration(String[] args) {
        work = Path.of(args[1]);
        List<String> command = new ArrayList<>(List.of(args).subList(2, args.length));
        for (String option : List.of("group.initial.rebalance.delay.ms=0", "group.streams.num.standby.replicas=1",
                "group.streams.min.session.timeout.ms=" + SESSION_MS, "group.streams.session.timeout.ms=" + SESSION_MS,
                "group.streams.min.heartbeat.interval.ms=" + HEARTBEAT_MS,
                "group.streams.heartbeat.interval.ms=" + HEARTBEAT_MS)) {
            command.addAll(List.of("--set", option));
        }
        muster = new CrashHost(Integer.parseInt(args[0]), work, String.join("\n", command));
        Kit.boot = "127.0.0.1:" + muster.port;
        instances = List.of(new Instance("a", 1, work), new Instance("b", 2, work), new Instance("c", 1, work));
    }

    public static void main(String[] args) {
        int status = 0;
        try {
            new StreamsMigration(args).run();
            System.out.println("PASS streams migration");
        } catch (Throwable failure) {
            if (!(failure instanceof Kit.Fail)) failure.printStackTrace();
            System.out.println("FAIL streams migration: " + failure.getMessage());
            status = 1;
        }
        System.out.flush();
        Runtime.getRuntime().halt(status);
    }

    private void run() throws Exception {
        muster.start();
        admin = Admin.create(Traffic.config());
        Kit.topic(admin, Topics.EVENTS, Topics.PARTITIONS);
        Kit.topic(admin, Instance.BACKFILL, Topics.PARTITIONS);
        Kit.topic(admin, Topics.COUNTS, 1);
        producer.start();
        traffic.spawn("count-reader", checker::readOutput);
        Instance a = instances.get(0), b = instances.get(1), c = instances.get(2);

        step("three classic instances start", () -> instances.forEach(one -> start(one, "classic")));
        step("an instance with another topology is refused", this::offerAnotherTopology);
        step("a restarts with the streams protocol", () -> restart(a, "streams"));
        step("Muster is killed", this::killMuster);
        step("b restarts with the streams protocol, and Muster is killed", () -> restartAndKill(b, "streams"));
        step("c restarts with the streams protocol", () -> restart(c, "streams"));
        step("a restarts with the classic protocol", () -> restart(a, "classic"));
        step("b restarts with the classic protocol, and Muster is killed", () -> restartAndKill(b, "classic"));
        step("c restarts with the classic protocol", () -> restart(c, "classic"));
        step("Muster is killed", this::killMuster);

        long events = producer.finish().values().stream().mapToLong(Long::longValue).sum();
        Map<String, Long> expected = Checker.countsAfter(events);
        eventually("all " + events + " events are counted",
            () -> require(expected.equals(checker.committed()), checker.committed() + " is not " + expected));
        // Stopping commits whatever is left, so an event that was counted twice shows now at the latest.
        for (Instance instance : instances) instance.stop(true);
        Thread.sleep(1000);
        Kit.check(expected.equals(checker.committed()), "no event is counted twice");
        traffic.check();
        muster.stop();
    }

    /** Does something to the group, and waits until the application has recovered from it. */
    private void step(String what, Kit.Part action) throws Exception {
        say("-- " + what);
        action.run();
        Map<String, String> members = new TreeMap<>();
        eventually("the group is stable, and queries find their hosts", () -> {
            members.clear();
            members.putAll(stableMembers());
            for (Instance one : instances) require(one.state() == KafkaStreams.State.RUNNING, one + " is " + one.state());
            checker.requireAllTasksRun(instances);
            checker.requireQueriesFindTheirHosts(instances);
        });
        require(members.entrySet().containsAll(memberIds.entrySet()),
            "a running member was expelled: " + memberIds + " became " + members);
        memberIds.putAll(members);
        awaitProgress();
        say("tasks: " + checker.owners());
    }

    private void awaitProgress() throws Exception {
        Map<String, Long> before = checker.committed();
        eventually("the count of every key grows",
            () -> require(checker.keysBehind(before, 3).isEmpty(), checker.keysBehind(before, 3) + " are stuck"));
    }

    /** Returns the member ids by client id. Throws unless the group is stable and has the type that its members need. */
    private Map<String, String> stableMembers() throws Exception {
        GroupType type = instances.stream().allMatch(Instance::isClassic) ? GroupType.CLASSIC : GroupType.STREAMS;
        var listed = get(admin.listGroups().all()).stream().filter(group -> group.groupId().equals(GROUP)).toList();
        require(listed.size() == 1 && listed.get(0).type().orElseThrow() == type, "the group is listed as " + listed);
        Map<String, String> members = new TreeMap<>();
        int described;
        if (type == GroupType.CLASSIC) {
            var group = get(admin.describeClassicGroups(List.of(GROUP)).all()).get(GROUP);
            require(group.state() == ClassicGroupState.STABLE, "the group is " + group.state());
            group.members().forEach(member -> members.put(member.clientId(), member.consumerId()));
            described = group.members().size();
        } else {
            var group = get(admin.describeStreamsGroups(List.of(GROUP)).all()).get(GROUP);
            require(group.groupState() == GroupState.STABLE, "the group is " + group);
            for (var member : group.members()) {
                Instance instance = instances.stream().filter(one -> runs(one, member.clientId())).findAny().orElseThrow();
                require(member.isClassic() == instance.isClassic()
                    && member.userEndpoint().orElseThrow().host().equals(instance.endpoint.host())
                    && member.clientTags().equals(Map.of("zone", instance.name)), instance + " is described as " + member);
                members.put(member.clientId(), member.memberId());
            }
            described = group.members().size();
        }
        require(described == members.size() && described == instances.stream().mapToInt(one -> one.threads).sum(),
            "the group has " + described + " members: " + members);
        return members;
    }

    private static boolean runs(Instance instance, String clientId) {
        return clientId.startsWith(instance.name + "-StreamThread-");
    }

    private void start(Instance instance, String protocol) {
        instance.start(protocol, instance.counting(checker),
            error -> traffic.failed("a thread of " + instance + " ended with " + Utils.stackTrace(error)));
    }

    private void stop(Instance instance, boolean leave) {
        instance.stop(leave);
        memberIds.keySet().removeIf(clientId -> runs(instance, clientId));
    }

    private void restart(Instance instance, String protocol) {
        stop(instance, false);
        start(instance, protocol);
    }

    /** Kills Muster while tasks move: as soon as another instance has given one up for the restarted instance. */
    private void restartAndKill(Instance instance, String protocol) throws Exception {
        stop(instance, true);
        eventually("the others take over",
            () -> checker.requireAllTasksRun(instances.stream().filter(one -> one != instance).toList()));
        var before = checker.owners();
        start(instance, protocol);
        eventually("a task moves", () -> require(!checker.owners().equals(before), "the tasks are " + before));
        killMuster();
    }

    private void killMuster() throws Exception {
        muster.kill();
        muster.start();
        // Until the members have reconnected, they show the state from before the kill.
        awaitProgress();
    }

    /** The first streams member lacks the counting subtopology, so the classic members' tasks would be lost. */
    private void offerAnotherTopology() throws Exception {
        var before = checker.owners();
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream(List.of(Topics.EVENTS, Instance.BACKFILL))
            .foreach((key, value) -> traffic.violated("the refused instance has got a task"));
        AtomicReference<String> refusal = new AtomicReference<>();
        Instance other = new Instance("other", 1, work);
        other.start("streams", builder.build(), error -> refusal.set(Utils.stackTrace(error)));
        eventually("it fails", () -> require(refusal.get() != null, "it is " + other.state()));
        other.stop(true);
        String reason = refusal.get().lines().filter(line -> line.contains("topology")).findFirst()
            .orElseThrow(() -> new Kit.Fail("the refusal does not name the topology: " + refusal));
        say("the reason: " + reason);
        Kit.check(memberIds.equals(stableMembers()), "the classic group has the same members");
        Kit.eq(before, checker.owners(), "their tasks");
    }

    /** Waits until `check` stops throwing. A broken guarantee or Muster's end fails the test at once. */
    private void eventually(String what, Kit.Part check) throws Exception {
        long start = System.nanoTime();
        for (;; Thread.sleep(100)) {
            muster.alive();
            traffic.check();
            long ms = (System.nanoTime() - start) / 1_000_000;
            try {
                check.run();
                say("ok: " + what + " (" + ms + " ms)");
                return;
            } catch (Exception notYet) {
                if (ms > DEADLINE_MS) throw new Kit.Fail(what + ": not within " + ms + " ms; last seen " + notYet);
            }
        }
    }
}
