import java.util.Map;
import org.muster.assignor.ConsumerAssignor;
import org.muster.assignor.ConsumerGroup;
import org.muster.assignor.Member;
import org.muster.assignor.Partition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs at each level, through SLF4J and through the JDK. It is also a Java agent. */
public final class Logs implements ConsumerAssignor {
    public static void premain(String argument) {
        System.out.println("the agent has started");
    }

    @Override
    public Map<Partition, Member> assign(ConsumerGroup group) {
        Logger log = LoggerFactory.getLogger(Logs.class);
        log.debug("said-debug");
        log.info("said-info, and no ERROR in {}", group.id());
        log.warn("said-warn");
        log.error("said-error", new IllegalStateException("said-error"));
        System.getLogger("jdk").log(System.Logger.Level.INFO, "said-info");
        System.getLogger("jdk").log(System.Logger.Level.ERROR, "said-error");
        return group.assignWith("uniform");
    }
}
