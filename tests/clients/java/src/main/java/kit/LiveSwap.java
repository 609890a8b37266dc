package kit;

import static kit.Kit.Fail;
import static kit.Kit.admin;
import static kit.Kit.await;
import static kit.Kit.awaitEq;
import static kit.Kit.boot;
import static kit.Kit.eq;
import static kit.Kit.get;
import static kit.Kit.say;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.MemberDescription;
import org.apache.kafka.clients.admin.ShareMemberDescription;
import org.apache.kafka.clients.admin.StreamsGroupMemberDescription;

/**
 * Swaps the assignors of a consumer, a share and a streams group by reloading the host, under traffic. The swaps cycle
 * through adding a library, overwriting it, changing its option and retiring it. Most follow each other at once, so that
 * they hit members that are still reconciling.
 */
final class LiveSwap {
    /** Coprime to the length of the cycle, so that the result of every kind of swap is checked. */
    private static final int SETTLE_EVERY = 5;
    private static final long PATIENCE_MS = 60_000;

    /** A group's assignment epoch, and the client id of each member by member id. */
    private record Described(int epoch, SortedMap<String, String> clients) { }

    private record Group(LiveSwapLoad.Ledger ledger, Callable<Described> describe) { }

    private final Path work = Path.of(System.getenv("CRASH_WORK"));
    private final Path libraries = Path.of(System.getenv("SWAP_LIBRARIES"));
    /** The program, "serve" and the shipped configuration. */
    private final List<String> command = System.getenv("CRASH_COMMAND").lines().toList();
    private final int swaps = Integer.parseInt(System.getenv("CRASH_KILLS"));

    void run() throws Exception {
        Files.copy(libraries.resolve("rotate.toml"), work.resolve("plugin.toml"));
        configure(0);
        CrashHost host = new CrashHost(Integer.parseInt(boot.split(":")[1]), work,
            command.get(0) + "\nserve\n" + work.resolve("muster.toml"));
        host.start();
        try (Admin admin = admin()) {
            LiveSwapLoad load = new LiveSwapLoad(admin);
            swapAll(groups(admin, load));
            load.finish();
        }
        eq(Map.of(), host.complaints(), "the host's warnings");
        host.stop();
    }

    private void swapAll(List<Group> groups) throws Exception {
        Map<Group, Described> last = new HashMap<>();
        for (Group group : groups) {
            awaitEq(group.ledger.group + " members", PATIENCE_MS, LiveSwapLoad.MEMBERS, () -> group.describe.call().clients.size());
            settle(group, 0);
            last.put(group, group.describe.call());
        }
        List<Long> times = new ArrayList<>();
        for (int swap = 1; swap <= swaps; swap++) {
            configure(swap);
            long start = System.nanoTime();
            reload();
            for (Group group : groups) last.put(group, awaitTarget(group, swap, last.get(group)));
            times.add((System.nanoTime() - start) / 1_000_000);
            if (swap % SETTLE_EVERY == 0) for (Group group : groups) settle(group, swap);
        }
        Collections.sort(times);
        say(swaps + " swaps; from the start of `muster reload` to all three new targets: median "
            + times.get(swaps / 2) + " ms, maximum " + times.get(swaps - 1) + " ms");
    }

    /** How far "rotate" is turned after this swap, or -1 if the built-in assignors are in use. */
    private static int rotation(int swap) { return swap % 4 - 1; }

    private void configure(int swap) throws Exception {
        int rotation = rotation(swap);
        var text = new StringBuilder(Files.readString(Path.of(command.get(2))).replaceAll("(?m)^group\\..*\n", ""));
        for (String type : List.of("consumer", "share", "streams")) {
            text.append("group." + type + ".min.heartbeat.interval.ms = 100\n");
            text.append("group." + type + ".heartbeat.interval.ms = 100\n");
            if (rotation >= 0) text.append("group." + type + ".assignors = [\"rotate\"]\n");
        }
        if (rotation == 2) text.append("rotate.by = 1\n");
        if (rotation >= 0) {
            text.append("[[plugin]]\nname = \"mine\"\npath = \"./rotate_0.so\"\n");
            // Overwrites the loaded library in place, as cp does.
            Files.write(work.resolve("rotate_0.so"), Files.readAllBytes(libraries.resolve("rotate_" + Math.min(rotation, 1) + ".so")));
        }
        Files.writeString(work.resolve("muster.toml"), text);
    }

    private void reload() throws Exception {
        Process reload = new ProcessBuilder(command.get(0), "reload", "--data-dir", work.resolve("data").toString())
            .redirectErrorStream(true).start();
        String output = new String(reload.getInputStream().readAllBytes());
        if (reload.waitFor() != 0) throw new Fail("muster reload: " + output);
    }

    private static Described awaitTarget(Group group, int swap, Described before) throws Exception {
        long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(PATIENCE_MS);
        Described now = group.describe.call();
        for (; now.epoch == before.epoch && System.nanoTime() < end; now = group.describe.call()) Thread.sleep(10);
        // A fenced member keeps its id when it rejoins, so the ledgers check for fencing too.
        Described want = new Described(before.epoch + 1, before.clients);
        if (!now.equals(want)) throw new Fail("swap " + swap + " of " + group.ledger.group + ": want " + want + ", got " + now);
        return now;
    }

    /** Waits until every partition's records reach the member that the assignor chose. */
    private static void settle(Group group, int swap) throws Exception {
        List<String> clients = List.copyOf(group.describe.call().clients.values());
        Map<Integer, String> readers = group.ledger.readers;
        readers.clear();
        await("swap " + swap + ": " + group.ledger.group + " follows", PATIENCE_MS, () -> readers + " of " + clients, () -> {
            group.ledger.checkNoViolation();
            if (readers.size() < LiveSwapLoad.PARTITIONS) return false;
            if (rotation(swap) < 0) return Set.copyOf(readers.values()).size() == clients.size();
            return readers.entrySet().stream()
                .allMatch(e -> clients.get((e.getKey() + rotation(swap)) % clients.size()).startsWith(e.getValue()));
        });
    }

    private static List<Group> groups(Admin admin, LiveSwapLoad load) {
        return List.of(
            new Group(load.consumers, () -> {
                var group = Consumers.describe(admin, load.consumers.group);
                return new Described(group.targetAssignmentEpoch().orElseThrow(),
                    clients(group.members(), MemberDescription::consumerId, MemberDescription::clientId));
            }),
            new Group(load.share, () -> {
                var group = get(admin.describeShareGroups(List.of(load.share.group)).all()).get(load.share.group);
                return new Described(group.targetAssignmentEpoch(),
                    clients(group.members(), ShareMemberDescription::consumerId, ShareMemberDescription::clientId));
            }),
            new Group(load.streams, () -> {
                var group = Streams.describe(admin, load.streams.group);
                return new Described(group.targetAssignmentEpoch(),
                    clients(group.members(), StreamsGroupMemberDescription::memberId, StreamsGroupMemberDescription::clientId));
            }));
    }

    private static <M> SortedMap<String, String> clients(Collection<M> members, Function<M, String> id, Function<M, String> client) {
        return new TreeMap<>(members.stream().collect(Collectors.toMap(id, client)));
    }
}
