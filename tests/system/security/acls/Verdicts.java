// Prints random ACL sets with the verdicts of Kafka's StandardAuthorizer: Verdicts SEED COUNT.
// acl_verdicts.cpp describes the format.
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AccessControlEntryFilter;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.metrics.internals.PluginMetricsImpl;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.metadata.authorizer.StandardAcl;
import org.apache.kafka.metadata.authorizer.StandardAuthorizer;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizationResult;
import org.apache.kafka.server.authorizer.internals.CidrUtils;

public final class Verdicts {
  private static final List<String> USERS =
      List.of("User:alice", "User:alice", "User:bob", "User:Alice", "User:CN=a,O=b:c");
  private static final List<String> PRINCIPALS =
      Stream.concat(USERS.stream(), Stream.of("User:*", "User:*", "Group:alice", "Group:*"))
          .toList();
  private static final List<String> SUPER_USERS =
      List.of("", "", "", "User:bob", " User:root ;;User:CN=a,O=b:c ;", "User:*",
          "User:a,User:bob");
  private static final List<String> CLIENTS =
      List.of("127.0.0.1", "10.0.0.0", "10.1.2.3", "10.255.255.255", "11.0.0.0", "::1",
          "2001:db8::a", "2001:db8:8000::", "::ffff:10.1.2.3", "fe80::1%7");
  private static final List<String> HOSTS =
      List.of("127.0.0.1", "10.1.2.3", "010.1.2.3", "localhost", "::1", "0:0:0:0:0:0:0:1",
          "2001:db8:0:0:0:0:0:a", "2001:DB8:0:0:0:0:0:A", "fe80:0:0:0:0:0:0:1",
          "fe80:0:0:0:0:0:0:1%7", "10.0.0.0/8", "10.9.9.9/7", "010.1.2.3/32", "10.1.2.2/31",
          "0.0.0.0/0", "127.0.0.0/08", "::/0", "::1/128", "2001:DB8::/32", "2001:db8::1/33",
          "fe80::/10", "[2001:db8::]/64", "fe80::%3/+064", "::/-0", "::10.1.2.3/120");
  private static final List<String> BAD_RANGES =
      List.of("10.0.0.0/33", "10.0.0/8", "10.0.0.256/8", "10.0.0.0/", "/8", "10.0.0.0/8/8",
          "10.0.0.0/+8", "10.0.0.0/008", "10.0.0.0.0/8", "0010.0.0.0/8", "10.0.0.0/8 ", "*/8",
          "::/129", "::/-1", "::/", "::1::/64", "1:2:3/64", "::ffff:10.0.0.0/104", "::/8/8");

  private final Random random;
  private final StringBuilder out = new StringBuilder();

  private Verdicts(long seed) {
    random = new Random(seed);
  }

  private <T> T pick(List<T> values) {
    return values.get(random.nextInt(values.size()));
  }

  private byte between(int first, int last) {
    return (byte) (first + random.nextInt(last - first + 1));
  }

  // Few letters, so that names are often equal or prefixes of each other.
  private String name() {
    if (random.nextInt(8) == 0) {
      return pick(List.of("*", "*", "*a", "hard", "hardcode"));
    }
    StringBuilder name = new StringBuilder();
    for (int left = between(1, 3); left > 0; --left) {
      name.append(pick(List.of("a", "a", "b", "\u00e9")));
    }
    return name.toString();
  }

  private ResourceType type() {
    return ResourceType.fromCode(random.nextInt(4) == 0 ? between(2, 7) : 2);
  }

  private void print(Object... fields) {
    out.append(Stream.of(fields).map(String::valueOf).collect(Collectors.joining("\t")));
    out.append('\n');
  }

  private AclBinding binding() {
    AclOperation operation = AclOperation.fromCode(between(2, random.nextBoolean() ? 4 : 15));
    return new AclBinding(
        new ResourcePattern(type(), name(), PatternType.fromCode(between(3, 4))),
        new AccessControlEntry(pick(PRINCIPALS), random.nextBoolean() ? "*" : pick(HOSTS),
            operation, random.nextInt(3) == 0 ? AclPermissionType.DENY : AclPermissionType.ALLOW));
  }

  private static int operations(Predicate<AclOperation> allowed) {
    int bits = 0;
    for (byte code = 3; code <= 15; ++code) {
      bits |= allowed.test(AclOperation.fromCode(code)) ? 1 << code : 0;
    }
    return bits;
  }

  private void ask(StandardAuthorizer authorizer) throws UnknownHostException {
    String user = pick(USERS);
    String client = pick(CLIENTS);
    RequestContext context =
        new RequestContext(new RequestHeader(ApiKeys.METADATA, (short) 0, "", 0), "",
            InetAddress.getByName(client), new KafkaPrincipal("User", user.substring(5)),
            new ListenerName("A"), SecurityProtocol.SASL_SSL, ClientInformation.EMPTY, false);
    ResourcePattern resource =
        new ResourcePattern(type(), random.nextInt(30) == 0 ? "" : name(), PatternType.LITERAL);
    int onResource = operations(operation -> AuthorizationResult.ALLOWED
        == authorizer.authorize(context, List.of(new Action(operation, resource, 1, false, false)))
            .get(0));
    int onAny = operations(operation -> AuthorizationResult.ALLOWED
        == authorizer.authorizeByResourceType(context, operation, resource.resourceType()));
    print("ask", user, "/" + client, resource.resourceType().code(), resource.name(), onResource,
        onAny);
  }

  private <T> T either(T usual, T rare) {
    return random.nextInt(3) == 0 ? rare : usual;
  }

  private void filter(List<AclBinding> bindings) {
    AccessControlEntry like = binding().entry();
    ResourcePatternFilter pattern =
        new ResourcePatternFilter(either(ResourceType.ANY, type()), either(name(), null),
            PatternType.fromCode(between(1, 4)));
    AccessControlEntryFilter entry =
        new AccessControlEntryFilter(either(null, like.principal()), either(null, like.host()),
            either(AclOperation.ANY, like.operation()),
            either(AclPermissionType.ANY, like.permissionType()));
    AclBindingFilter filter = new AclBindingFilter(pattern, entry);
    print("filter", pattern.resourceType().code(), pattern.name(), pattern.patternType().code(),
        entry.principal(), entry.host(), entry.operation().code(), entry.permissionType().code(),
        bindings.stream().map(one -> filter.matches(one) ? "1" : "0")
            .collect(Collectors.joining()));
  }

  private void set() throws Exception {
    String superUsers = pick(SUPER_USERS);
    boolean allowEveryone = random.nextInt(3) == 0;
    print("set", superUsers, allowEveryone);
    try (Metrics metrics = new Metrics();
        StandardAuthorizer authorizer = new StandardAuthorizer()) {
      authorizer.configure(
          Map.of("super.users", superUsers, "allow.everyone.if.no.acl.found", allowEveryone));
      authorizer.withPluginMetrics(new PluginMetricsImpl(metrics, Map.of()));
      List<AclBinding> bindings = new ArrayList<>();
      for (int left = random.nextInt(random.nextBoolean() ? 10 : 60); left > 0; --left) {
        AclBinding binding = binding();
        if (bindings.contains(binding)) {
          continue;
        }
        bindings.add(binding);
        authorizer.addAcl(new Uuid(1, left), StandardAcl.fromAclBinding(binding));
        AccessControlEntry entry = binding.entry();
        print("acl", binding.pattern().resourceType().code(), binding.pattern().name(),
            binding.pattern().patternType().code(), entry.principal(), entry.host(),
            entry.operation().code(), entry.permissionType().code());
      }
      authorizer.completeInitialLoad();
      for (int i = 0; i < 40; ++i) {
        ask(authorizer);
      }
      for (int i = 0; i < 8; ++i) {
        filter(bindings);
      }
    }
  }

  private void ranges() throws UnknownHostException {
    for (String range : Stream.concat(HOSTS.stream(), BAD_RANGES.stream()).toList()) {
      if (!range.contains("/")) {
        continue;
      }
      boolean valid = true;
      try {
        CidrUtils.validate(range);
      } catch (IllegalArgumentException e) {
        valid = false;
      }
      for (String client : valid ? CLIENTS : CLIENTS.subList(0, 1)) {
        print("range", range, "/" + client, valid,
            CidrUtils.isInRange(InetAddress.getByName(client).getHostAddress(), range));
      }
    }
  }

  public static void main(String[] args) throws Exception {
    Verdicts verdicts = new Verdicts(Long.parseLong(args[0]));
    verdicts.ranges();
    for (int left = Integer.parseInt(args[1]); left > 0; --left) {
      verdicts.set();
    }
    System.out.write(verdicts.out.toString().getBytes("UTF-8"));
    System.out.flush();
  }
}
