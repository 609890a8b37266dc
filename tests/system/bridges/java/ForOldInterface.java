import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import org.apache.kafka.clients.consumer.RoundRobinAssignor;

/** Sends user data in the way of kafka-clients 2.3. With later jars, the method overrides nothing. */
public final class ForOldInterface extends RoundRobinAssignor {
    @Override
    public Subscription subscription(Set<String> topics) {
        return new Subscription(List.copyOf(topics), ByteBuffer.allocate(1));
    }
}
