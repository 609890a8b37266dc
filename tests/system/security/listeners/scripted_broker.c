/* A broker that does what each request says, so that tests can drive the host's listeners.
 *
 * SaslAuthenticate v0 carries "grant PRINCIPAL LIFETIME_MS", "more" or anything else to be denied.
 * The body of a Metadata or Fetch request is "who", "from", "node ID" or "file PATH", and the
 * response is text. The export `relay` relays, `direct` does not, and `open` serves no SASL. */
#define _POSIX_C_SOURCE 200809L

#include <muster/abi/broker.h>
#include <muster/abi/plugin.h>

#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { fetch = 1, metadata = 3, sasl_handshake = 17, sasl_authenticate = 36, text_size = 512 };

static muster_str str_of(const char* text) { return (muster_str){text, strlen(text)}; }

static void copy_text(void* into, muster_bytes bytes) {
  snprintf(into, text_size, "%.*s", (int)bytes.size, (const char*)bytes.data);
}

static void respond(const muster_answer* answer, const void* data, size_t size) {
  answer->body(answer->self, (muster_bytes){data, size});
}

static void* create(const muster_host* host, const muster_options* options,
                    const muster_error_sink* error) {
  (void)options, (void)error;
  return (void*)host->get_service(host->self, str_of(MUSTER_SERVICE_NODE));
}

static void destroy(void* self) { (void)self; }

static muster_code watch(void* self, const muster_metadata_events* events) {
  (void)self;
  events->changed(events->self, nullptr, nullptr, 0);
  return MUSTER_OK;
}

static muster_code cluster_id(void* self, const muster_bytes_sink* out) {
  (void)self;
  out->bytes(out->self, (muster_bytes){(const uint8_t*)"scripted", 8});
  return MUSTER_OK;
}

static void authenticate(const char* command, const muster_answer* answer) {
  uint8_t response[] = {0, 0, 0xff, 0xff, 0, 0, 0, 0};
  if (strncmp(command, "grant ", 6) == 0) {
    const char* const space = strrchr(command, ' ');
    const muster_str principal = {command + 6, (size_t)(space - command - 6)};
    answer->authenticated(answer->self, principal, strtol(space, nullptr, 10));
  } else if (strcmp(command, "more") != 0) {
    response[1] = 58;
  }
  respond(answer, response, sizeof response);
}

static void close_file(void* file) {
  close(*(int*)file);
  free(file);
}

/* Responds with "<", the file, "|", the file from its second byte on, and ">". */
static void send_file(const char* path, const muster_answer* answer) {
  int* const file = malloc(sizeof *file);
  if (file == nullptr) abort();
  *file = open(path, O_RDONLY);
  if (*file < 0) abort();
  const size_t size = (size_t)lseek(*file, 0, SEEK_END);
  const uint8_t* const marks = (const uint8_t*)"<|>";
  const muster_piece pieces[] = {{.data = marks, .size = 1},
                                 {.file = *file, .size = size},
                                 {.data = marks + 1, .size = 1},
                                 {.file = *file, .size = size - 1, .offset = 1},
                                 {.data = marks + 2, .size = 1}};
  answer->pieces(answer->self, pieces, 5, close_file, file);
}

static void describe_node(const muster_node_v1* node, muster_str listener, int32_t id, char* out) {
  const muster_bytes_sink host = {sizeof host, out, copy_text};
  int32_t port = 0;
  if (node->node_address(node->self, listener, id, &host, &port) == MUSTER_OK) {
    snprintf(out + strlen(out), text_size - strlen(out), ":%d", port);
  } else {
    snprintf(out, text_size, "none");
  }
}

static void handle(void* self, const muster_request* request, const muster_answer* answer) {
  char body[text_size];
  char text[text_size];
  if (request->api_key == sasl_handshake) {
    const int known = request->body.size == 7 && memcmp(request->body.data + 2, "PLAIN", 5) == 0;
    const uint8_t response[] = {0, known ? 0 : 33, 0, 0, 0, 0};
    respond(answer, response, sizeof response);
    return;
  }
  const size_t skip = request->api_key == sasl_authenticate && request->body.size >= 4 ? 4 : 0;
  copy_text(body, (muster_bytes){request->body.data + skip, request->body.size - skip});
  if (request->api_key == sasl_authenticate) {
    authenticate(body, answer);
  } else if (strncmp(body, "file ", 5) == 0) {
    send_file(body + 5, answer);
  } else if (strcmp(body, "from") == 0) {
    respond(answer, request->client_host.data, request->client_host.size);
  } else if (strncmp(body, "node ", 5) == 0) {
    describe_node(self, request->listener, (int32_t)strtol(body + 5, nullptr, 10), text);
    respond(answer, text, strlen(text));
  } else {
    snprintf(text, sizeof text, "%.*s at %d", (int)request->principal.size, request->principal.data,
             request->node);
    respond(answer, text, strlen(text));
  }
}

/* Fails while the working directory has a file of this name. */
static muster_code reload(void* self, const muster_error_sink* error) {
  (void)self;
  if (access("bad-secret", F_OK) != 0) return MUSTER_OK;
  error->error(error->self, str_of("cannot read the secret"));
  return MUSTER_INTERNAL;
}

/* Reports the address of node 1 as a warning. */
static muster_code check(const muster_host* host, const muster_options* options,
                         const muster_finding_sink* out, const muster_error_sink* error) {
  char text[text_size];
  describe_node(create(host, options, error), str_of(""), 1, text);
  out->finding(out->self, MUSTER_FINDING_NOTE, str_of(text));
  return MUSTER_OK;
}

static const muster_api_claim apis[] = {{fetch, 0, 0, 32767, MUSTER_SCOPE_BROKER, 0},
                                        {metadata, 0, 0, 32767, MUSTER_SCOPE_BROKER, 0},
                                        {sasl_handshake, 0, 1, 32767, MUSTER_SCOPE_BROKER, 0},
                                        {sasl_authenticate, 0, 2, 2, MUSTER_SCOPE_BROKER, 0}};

#define SCRIPTED_BROKER(count, its_flags)                            \
  &(const muster_broker_v1){.struct_size = sizeof(muster_broker_v1), \
                            .apis = apis,                            \
                            .api_count = (count),                    \
                            .create = create,                        \
                            .destroy = destroy,                      \
                            .handle = handle,                        \
                            .watch = watch,                          \
                            .flags = (its_flags),                    \
                            .reload = reload,                        \
                            .check = check,                          \
                            .cluster_id = cluster_id}

static const muster_export exports[] = {
    {MUSTER_IFACE_BROKER, "relay", SCRIPTED_BROKER(4, MUSTER_BROKER_RELAYS), nullptr, 0, nullptr,
     0},
    {MUSTER_IFACE_BROKER, "direct", SCRIPTED_BROKER(4, 0), nullptr, 0, nullptr, 0},
    {MUSTER_IFACE_BROKER, "open", SCRIPTED_BROKER(2, 0), nullptr, 0, nullptr, 0}};

MUSTER_EXPORT const muster_plugin* muster_plugin_entry(uint32_t host_abi_major) {
  static const muster_plugin plugin = {
      sizeof plugin,          MUSTER_ABI_MAJOR, MUSTER_ABI_MINOR, 3,
      "org.example.scripted", "0.1.0",          "Apache-2.0",     exports};
  return host_abi_major == MUSTER_ABI_MAJOR ? &plugin : nullptr;
}
