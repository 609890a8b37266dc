/* muster.broker/1: the data plane: topic metadata and its changes, and the Kafka APIs it claims. */
#ifndef MUSTER_ABI_BROKER_H
#define MUSTER_ABI_BROKER_H

#include "group_protocol.h"
#include "host.h"
#include "storage.h"

#ifdef __cplusplus
extern "C" {
#endif

#define MUSTER_IFACE_BROKER "muster.broker/1"

/* A stretch of memory or, where data is NULL, of an open file that nobody cuts shorter meanwhile.
 * Frozen layout. */
typedef struct muster_piece {
  const uint8_t* data;
  uint64_t size;
  uint64_t offset; /* in the file */
  int32_t file;    /* its descriptor */
} muster_piece;

/* One request to answer: one of these calls, once, [any]. The object is gone afterwards, so that a
 * second call is a bug that nobody can catch. */
typedef struct muster_answer {
  uint32_t struct_size;
  void* self;
  void (*body)(void* self, muster_bytes body); /* copied */
  void (*parts)(void* self, const muster_bytes* parts, uint32_t count, muster_release release,
                void* owner);
  void (*none)(void* self);  /* acks=0 */
  void (*close)(void* self); /* closes the connection */
  /* As parts; what lies in files reaches the socket without a copy. */
  void (*pieces)(void* self, const muster_piece* pieces, uint32_t count, muster_release release,
                 void* owner);
  /* Since ABI 0.4. Reports that this SaslAuthenticate request completes a login. Call it before one
   * of the calls above; it does not end the object. `principal` ("User:alice") is copied. The
   * session ends after `lifetime_ms`, or never if that is 0. */
  void (*authenticated)(void* self, muster_str principal, int64_t lifetime_ms);
} muster_answer;

/* What changed, [any] but one call at a time, copied; good until destroy. topics[i] is the
 * topic of changes[i] in full as it is now (NULL where changes[i] is a deletion); its hash is the
 * host's to compute and 0 here. The first call, from within watch, carries every topic as created.
 */
typedef struct muster_metadata_events {
  uint32_t struct_size;
  void* self;
  void (*changed)(void* self, const muster_topic* const* topics, const muster_topic_change* changes,
                  uint32_t count);
} muster_metadata_events;

/* muster_broker_v1.flags. The broker relays to a Kafka cluster: see docs/abi-reference.md. */
#define MUSTER_BROKER_RELAYS 1u

/* Since ABI 0.8. Verdicts. From `allowed`, MUSTER_ASK sends the host to `ask`; from `ask`, it means
 * that the verdict is unknown. */
#define MUSTER_DENIED 0
#define MUSTER_ALLOWED 1
#define MUSTER_ASK 2

/* A right, numbered as for muster_authorize_v1. Frozen layout. */
typedef struct muster_question {
  int32_t operation, resource_type;
  muster_str resource;
} muster_question;

/* Where the verdicts of one `ask` go. */
typedef struct muster_verdict_sink {
  uint32_t struct_size;
  void* self;
  /* [any] Call it once, with a verdict for each question, in order; they are copied. They last for
   * `lifetime_ms` from when they were asked for. With another `count`, all are unknown. The object
   * is gone afterwards. */
  void (*verdicts)(void* self, const uint8_t* verdicts, uint32_t count, uint32_t lifetime_ms);
} muster_verdict_sink;

typedef struct muster_broker_v1 {
  uint32_t struct_size;
  const muster_api_claim* apis;
  uint32_t api_count;
  /* [control] */
  void* (*create)(const muster_host* host, const muster_options* options,
                  const muster_error_sink* error);
  void (*destroy)(void* self); /* [control] */
  /* [pure] These three work as in muster_group_protocol_v1. `route` and `refuse` are required
   * unless every claimed API has MUSTER_SCOPE_BROKER, which is not routed. `join` may be NULL if
   * `route` is NULL or always produces exactly one part. */
  muster_code (*route)(void* self, const muster_request* request, const muster_route_sink* out);
  muster_code (*join)(void* self, const muster_request* request, const muster_bytes* parts,
                      uint32_t count, const muster_bytes_sink* out);
  muster_code (*refuse)(void* self, const muster_request* request, int16_t kafka_error,
                        muster_str why, const muster_bytes_sink* out);
  /* [any] Answers at once or later, once. The answer object lives until then, the request only
   * until handle returns. Requests of one connection come in order. */
  void (*handle)(void* self, const muster_request* request, const muster_answer* answer);
  /* [any] (optional) its long polls may be given up; each still answers once */
  void (*gone)(void* self, uint64_t connection);
  /* [control] once, before the first handle */
  muster_code (*watch)(void* self, const muster_metadata_events* events);
  /* [pure] as ApiVersions v5 checks it; asked once, before watch */
  muster_code (*cluster_id)(void* self, const muster_bytes_sink* out);

  /* Since ABI 0.4. Every callback below may be NULL. */
  uint64_t flags;
  /* [any] Returns the upstream node that coordinates `group`, or MUSTER_NO_NODE if it is unknown.
   */
  int32_t (*coordinator)(void* self, muster_str group);
  /* [any] Decides for muster_authorize_v1.allowed: 1 allows, and anything else denies, but for
   * MUSTER_ASK about a handle. The host does not ask about MUSTER_HOST_PRINCIPAL. If NULL,
   * everything is allowed. */
  int32_t (*allowed)(void* self, muster_str principal, muster_str client_host, int32_t operation,
                     int32_t resource_type, muster_str resource);
  /* [any] Returns 0 while `allowed` has no current ACLs. Clients' requests for group protocols then
   * get a retriable error, because a denial is fatal to a client. Handles are exempt. */
  int32_t (*acls_ready)(void* self);
  /* [control] Reads certificates and secrets from their files again, while `handle` may run. After
   * a failure the previous ones must stay in use. */
  muster_code (*reload)(void* self, const muster_error_sink* error);
  /* [control] For `muster check`; no instance exists. Tries what the broker depends on and changes
   * nothing. A finding of kind MUSTER_FINDING_NOTE is a warning, and any other fails the check. */
  muster_code (*check)(const muster_host* host, const muster_options* options,
                       const muster_finding_sink* out, const muster_error_sink* error);

  /* Since ABI 0.8. Both may be NULL. */
  /* [control] Called once, after `create`. If it returns 1, clients' principals are handles, and
   * what muster_answer.authenticated reports is only muster_request.claimed_principal. */
  int32_t (*asks)(void* self);
  /* [any] Finds out whether the connection of `client`, a request without API or body, has these
   * rights. It is called on the thread of that connection's `handle`, never after its `gone`, and
   * not again for it before `out` was called. `is_refresh` is 1 if no request waits for the
   * verdicts. `out` lives until it is called, and the rest until this returns. */
  void (*ask)(void* self, const muster_request* client, const muster_question* questions,
              uint32_t count, int32_t is_refresh, const muster_verdict_sink* out);
} muster_broker_v1;

#ifdef __cplusplus
}
#endif
#endif
