// The clients that all groups on one server share.
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.IntegerSerializer;

record Server(String address, Admin admin, Producer<Integer, Integer> producer) {
    static Server at(String address) {
        return new Server(address, Admin.create(Map.of("bootstrap.servers", address)),
                new KafkaProducer<>(Map.of("bootstrap.servers", address, "linger.ms", 50), new IntegerSerializer(), new IntegerSerializer()));
    }

    void configure(String group, String name, String value) throws ExecutionException, InterruptedException {
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.GROUP, group),
                List.of(new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET)))).all().get();
    }
}
