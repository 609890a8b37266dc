package kit;

import static kit.Kit.admin;
import static kit.Kit.await;
import static kit.Kit.eq;

import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.Admin;

/**
 * A consumer, a share and a streams group spread their records over all members. After the program that KIT_EDIT names has
 * changed the host's assignors, each group's records reach only the member whose client id starts with "client0".
 */
final class EditedAssignor {
    private EditedAssignor() { }

    static void run() throws Exception {
        try (Admin admin = admin()) {
            LiveSwapLoad load = new LiveSwapLoad(admin);
            awaitReaders(load, "all members read", readers -> readers.size() == LiveSwapLoad.MEMBERS);
            eq(0, new ProcessBuilder(System.getenv("KIT_EDIT")).inheritIO().start().waitFor(), "the status of the edit");
            awaitReaders(load, "only client0 reads", readers -> readers.stream().allMatch(id -> id.startsWith("client0")));
            load.finish();
        }
    }

    private static void awaitReaders(LiveSwapLoad load, String what, Predicate<Set<String>> wanted) throws Exception {
        for (LiveSwapLoad.Ledger ledger : List.of(load.consumers, load.share, load.streams)) {
            ledger.readers.clear();
            await(ledger.group + ": " + what, 60_000, () -> ledger.readers, () -> {
                ledger.checkNoViolation();
                return ledger.readers.size() == LiveSwapLoad.PARTITIONS && wanted.test(Set.copyOf(ledger.readers.values()));
            });
        }
    }
}
