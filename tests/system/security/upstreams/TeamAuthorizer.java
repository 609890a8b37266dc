import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.server.authorizer.AclCreateResult;
import org.apache.kafka.server.authorizer.AclDeleteResult;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.apache.kafka.server.authorizer.AuthorizationResult;
import org.apache.kafka.server.authorizer.Authorizer;
import org.apache.kafka.server.authorizer.AuthorizerServerInfo;

/** An authorizer whose rules are code, so that there are no ACLs to copy. A user is its name or CN=name. */
public class TeamAuthorizer implements Authorizer {
    private static boolean allows(AuthorizableRequestContext client, ResourceType type) {
        if (List.of("PLAINTEXT", "CONTROLLER").contains(client.listenerName())) return true;
        return switch (client.principal().getName().replaceFirst("^CN=", "")) {
            case "muster" -> true;
            case "alice" -> type != ResourceType.CLUSTER;
            case "bob" -> type == ResourceType.TOPIC;
            default -> false;
        };
    }

    @Override
    public List<AuthorizationResult> authorize(AuthorizableRequestContext client, List<Action> actions) {
        return actions.stream()
            .map(action -> authorizeByResourceType(client, action.operation(), action.resourcePattern().resourceType()))
            .toList();
    }

    @Override
    public AuthorizationResult authorizeByResourceType(AuthorizableRequestContext client, AclOperation operation, ResourceType type) {
        return allows(client, type) ? AuthorizationResult.ALLOWED : AuthorizationResult.DENIED;
    }

    @Override
    public Map<Endpoint, ? extends CompletionStage<Void>> start(AuthorizerServerInfo server) {
        return server.endpoints().stream().collect(Collectors.toMap(e -> e, e -> CompletableFuture.<Void>completedFuture(null)));
    }

    @Override
    public List<? extends CompletionStage<AclCreateResult>> createAcls(AuthorizableRequestContext client, List<AclBinding> acls) {
        throw new UnsupportedOperationException();
    }

    @Override
    public List<? extends CompletionStage<AclDeleteResult>> deleteAcls(AuthorizableRequestContext client, List<AclBindingFilter> filters) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Iterable<AclBinding> acls(AclBindingFilter filter) {
        return List.of();
    }

    @Override
    public void configure(Map<String, ?> configs) { }

    @Override
    public void close() { }
}
