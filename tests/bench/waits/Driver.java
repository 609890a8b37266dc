// Keeps the time of a run, and makes all its groups produce once a second.
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;

final class Driver {
    private static final int FORMING_SECONDS = 240;
    // The groups must have been even for this long, so that each member has committed.
    private static final int SETTLED_SECONDS = 15;

    private final List<Traffic> groups;
    private long lateNs;

    Driver(List<Traffic> groups) {
        this.groups = groups;
    }

    static void haltOnFailure() {
        Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> {
            failure.printStackTrace();
            Runtime.getRuntime().halt(2);
        });
    }

    void awaitEven(int members) throws InterruptedException {
        for (int seconds = 0, even = 0; even < SETTLED_SECONDS; seconds++) {
            if (seconds == FORMING_SECONDS) {
                throw new IllegalStateException("the groups are uneven: " + groups.stream().map(one -> Arrays.toString(one.owners())).toList());
            }
            run(1);
            even = groups.stream().allMatch(group -> group.isEven(members)) ? even + 1 : 0;
        }
        lateNs = 0;
    }

    void run(int seconds) throws InterruptedException {
        long dueNs = System.nanoTime();
        for (int second = 0; second < seconds; second++) {
            groups.forEach(Traffic::produce);
            dueNs += TimeUnit.SECONDS.toNanos(1);
            TimeUnit.NANOSECONDS.sleep(dueNs - System.nanoTime());
            lateNs = Math.max(lateNs, System.nanoTime() - dueNs);
        }
    }

    /** Ends the process without closing its clients. */
    void exit(boolean isMet) {
        System.out.printf("The driver was at most %.1f s late. The clients used %d s of CPU.%n", lateNs / 1e9,
                ProcessHandle.current().info().totalCpuDuration().orElseThrow().toSeconds());
        Runtime.getRuntime().halt(isMet ? 0 : 1);
    }
}
