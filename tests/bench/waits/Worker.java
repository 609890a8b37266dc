// One member's work, which is a sleep. A sleep that lasts too long shortens the next ones, so a busy machine slows no member down.
import java.util.concurrent.locks.LockSupport;

final class Worker {
    private long oversleptNs;

    void work(double seconds) {
        long due = System.nanoTime() + (long) (seconds * 1e9) - oversleptNs;
        while (System.nanoTime() - due < 0) {
            LockSupport.parkNanos(due - System.nanoTime());
        }
        oversleptNs = System.nanoTime() - due;
    }
}
