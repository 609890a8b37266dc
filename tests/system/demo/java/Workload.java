package demo;

import java.time.Duration;
import org.apache.kafka.clients.admin.Admin;

/** One group, with its topics and its traffic. Its visitor is a member that comes and goes. */
interface Workload {
    String group();

    /** Creates the topics and starts the permanent members. Returns when the group is in its typical state. */
    void start(Clients clients, Admin admin) throws Exception;

    /** Starts the visitor, which leaves the group when it is closed. */
    AutoCloseable visit(Clients clients) throws Exception;

    /** How long the visitor stays away before each visit. */
    Duration absence();

    Duration stay();
}
