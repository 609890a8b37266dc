package kit;

import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;

/** Clients that process the events through Muster, and the check of their guarantee. */
interface Workload {
    void start(Admin admin) throws Exception;

    /** Returns how many events have been confirmed as processed. */
    long confirmed();

    /** Checks the guarantee after the recovery from a fault. */
    default void audit(Admin admin) throws Exception { }

    /** Waits until all events below these end offsets are processed, and checks the result. */
    void awaitEnd(Admin admin, Map<TopicPartition, Long> ends) throws Exception;

    /** Checks what the upstream holds at the end, through a direct connection. */
    default void checkUpstream(Admin direct, Map<TopicPartition, Long> ends) throws Exception { }
}
