import java.util.Map;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.server.policy.CreateTopicPolicy;

/** A topic policy whose rules depend on words in the topic's name, so that one cluster can have them all. */
public class NamedPolicy implements CreateTopicPolicy {
    @Override public void validate(RequestMetadata request) {
        Map<String, String> configs = request.configs();
        long size = Long.parseLong(configs.getOrDefault("max.message.bytes", "0"));
        Map<String, Boolean> broken = Map.of(
            "eight", size > 8 << 20,
            "fixedsize", size != 0,
            "fewconfigs", configs.containsKey("segment.bytes") || configs.containsKey("message.timestamp.type")
                || configs.containsKey("compression.type") || configs.containsKey("unclean.leader.election.enable"),
            "explicit", !configs.containsKey("min.insync.replicas"),
            "onereplica", request.replicationFactor() != 1,
            "expiring", "-1".equals(configs.get("retention.ms")),
            "compacted", !"compact".equals(configs.get("cleanup.policy")),
            "narrow", request.numPartitions() > 2);
        broken.forEach((rule, isBroken) -> {
            if (isBroken && request.topic().contains(rule)) throw new PolicyViolationException("against the rule " + rule);
        });
    }

    @Override public void configure(Map<String, ?> configs) { }

    @Override public void close() { }
}
