/* The layout of what ABI 0.4 adds, on 64-bit targets. Compiling is the test. */
#include <muster/abi/broker.h>

#define AT(type, member, bytes) \
  _Static_assert(offsetof(type, member) == (bytes), "place of " #type "." #member)

_Static_assert(MUSTER_BROKER_RELAYS == 1, "value of a flag");
_Static_assert(MUSTER_LISTENER_TLS == 1, "value of a flag");
_Static_assert(MUSTER_LISTENER_SASL == 2, "value of a flag");
_Static_assert(MUSTER_NO_NODE + 1 == 0, "value of a constant");

AT(muster_request, node, 144);
AT(muster_decision, call_broker, 128);
AT(muster_answer, authenticated, 56);
AT(muster_broker_v1, flags, 96);
AT(muster_broker_v1, coordinator, 104);
AT(muster_broker_v1, allowed, 112);
AT(muster_broker_v1, acls_ready, 120);
AT(muster_broker_v1, reload, 128);
AT(muster_broker_v1, check, 136);
AT(muster_node_v1, node_address, 48);
AT(muster_node_v1, coordinator, 56);
AT(muster_node_v1, listener, 64);
