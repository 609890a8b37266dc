openapi: 3.1.0
info:
  title: Muster admin API
  version: "1"
  description: >-
    Served on admin.bind. Every host of a deployment responds for all groups. An error is one line of plain text.
    A request with a body, or with an unknown, repeated, empty or invalid query parameter, gets a 400. Times are milliseconds since 1970.
    Later releases may add fields.
security: [{}, {token: []}]
paths:
  /healthz:
    get:
      summary: Whether no plugin callback hangs.
      security: []
      responses: {"200": {$ref: "#/components/responses/Text"}, "503": {$ref: "#/components/responses/Text"}}
  /readyz:
    get:
      summary: Whether the host serves requests. If the host has a token, only a request with it gets the reason for a 503.
      security: []
      responses: {"200": {$ref: "#/components/responses/Text"}, "503": {$ref: "#/components/responses/Text"}}
  /metrics:
    get:
      summary: Metrics in the Prometheus text format.
      responses: {"200": {$ref: "#/components/responses/Text"}, default: {$ref: "#/components/responses/Error"}}
  /api/v1/openapi.yaml:
    get:
      summary: This file.
      responses:
        "200": {description: The file., content: {application/yaml: {}}}
        default: {$ref: "#/components/responses/Error"}
  /api/v1/status:
    get:
      summary: The responding host.
      responses:
        "200": {description: Its status., content: {application/json: {schema: {$ref: "#/components/schemas/Status"}}}}
        default: {$ref: "#/components/responses/Error"}
  /api/v1/hosts:
    get:
      summary: The hosts of the deployment and the owners of shards, as `muster cluster status --json` prints them.
      responses:
        "200": {description: The deployment., content: {application/json: {schema: {$ref: "#/components/schemas/Hosts"}}}}
        default: {$ref: "#/components/responses/Error"}
  /api/v1/plugins:
    get:
      summary: The responding host's plugins and their health.
      responses:
        "200":
          description: The plugins in the order of the configuration.
          content: {application/json: {schema: {type: array, items: {$ref: "#/components/schemas/Plugin"}}}}
        default: {$ref: "#/components/responses/Error"}
  /api/v1/assignors:
    get:
      summary: The responding host's assignors.
      parameters:
        - {name: type, in: query, description: Only those for this group type., schema: {enum: [any, classic, consumer, share, streams], default: any}}
      responses:
        "200":
          description: The assignors by type and name.
          content: {application/json: {schema: {type: array, items: {$ref: "#/components/schemas/Assignor"}}}}
        default: {$ref: "#/components/responses/Error"}
  /api/v1/groups:
    get:
      summary: One page of the groups.
      parameters:
        - {name: search, in: query, description: Part of the id; ASCII case is ignored., schema: {type: string}}
        - {name: type, in: query, schema: {type: string}}
        - {name: state, in: query, schema: {type: string}}
        - name: assignor
          in: query
          description: "`failing` keeps the groups whose assignor or shadow fails, and `shadow` those that have a shadow."
          schema: {enum: [any, failing, shadow], default: any}
        - {name: steered, in: query, description: "Keeps the groups that are paused, draining or being reset.", schema: {enum: ["false", "true"], default: "false"}}
        - {name: sort, in: query, description: "`lag` puts the largest first, and `age` the oldest unread record.", schema: {enum: [id, lag, age], default: id}}
        - $ref: "#/components/parameters/offset"
        - $ref: "#/components/parameters/limit"
      responses:
        "200": {description: The page., content: {application/json: {schema: {$ref: "#/components/schemas/GroupList"}}}}
        default: {$ref: "#/components/responses/Error"}
  /api/v1/groups/{key}:
    parameters: [{$ref: "#/components/parameters/key"}]
    get:
      summary: A group's state, its assignor and its protocol's report.
      responses:
        "200": {description: The group., content: {application/json: {schema: {$ref: "#/components/schemas/Group"}}}}
        default: {$ref: "#/components/responses/Error"}
  /api/v1/groups/{key}/members:
    parameters: [{$ref: "#/components/parameters/key"}]
    get:
      summary: One page of the members, with their current and target assignments.
      parameters:
        - {name: search, in: query, description: "Part of the member, client or instance id, or of the host.", schema: {type: string}}
        - {name: sort, in: query, description: "`lag` puts the largest first.", schema: {enum: [id, lag], default: id}}
        - $ref: "#/components/parameters/offset"
        - $ref: "#/components/parameters/limit"
      responses:
        "200": {description: The page., content: {application/json: {schema: {$ref: "#/components/schemas/MemberList"}}}}
        default: {$ref: "#/components/responses/Error"}
  /api/v1/groups/{key}/offsets:
    parameters: [{$ref: "#/components/parameters/key"}]
    get:
      summary: One page of the partitions that have an offset or a member, with their lag.
      parameters:
        - {name: search, in: query, description: Part of the topic's name., schema: {type: string}}
        - {name: sort, in: query, description: "`lag` puts the largest first.", schema: {enum: [partition, lag], default: partition}}
        - $ref: "#/components/parameters/offset"
        - $ref: "#/components/parameters/limit"
      responses:
        "200": {description: The page., content: {application/json: {schema: {$ref: "#/components/schemas/OffsetList"}}}}
        default: {$ref: "#/components/responses/Error"}
  /api/v1/groups/{key}/history:
    parameters: [{$ref: "#/components/parameters/key"}]
    get:
      summary: The group's latest rebalances, and what operators did.
      responses:
        "200": {description: The history., content: {application/json: {schema: {$ref: "#/components/schemas/History"}}}}
        default: {$ref: "#/components/responses/Error"}
  /api/v1/groups/{key}/topology:
    parameters: [{$ref: "#/components/parameters/key"}]
    get:
      summary: The topology of a streams group. Other groups get 409.
      responses:
        "200": {description: The topology., content: {application/json: {schema: {$ref: "#/components/schemas/Topology"}}}}
        default: {$ref: "#/components/responses/Error"}
  /api/v1/groups/{key}/dry-run:
    parameters: [{$ref: "#/components/parameters/key"}]
    get:
      summary: What an assignor would do with the group now. Nothing changes. A classic consumer group must be stable.
      parameters:
        - $ref: "#/components/parameters/assignor"
        - name: lag_read_ms
          in: query
          description: >-
            That of an earlier dry run of the group on this host, to measure both with the same reading of lag. The
            host keeps its last 8 readings for 2 minutes, and otherwise takes a new one.
          schema: {type: integer, minimum: 0, maximum: 9223372036854775807, default: 0}
      responses:
        "200": {description: The result., content: {application/json: {schema: {$ref: "#/components/schemas/Rebalance"}}}}
        default: {$ref: "#/components/responses/Error"}
  /api/v1/groups/{key}/rebalance:
    parameters: [{$ref: "#/components/parameters/key"}]
    post:
      summary: Reassigns the group, as `muster group rebalance` does. A named assignor is stored in the group's config.
      security: [{token: []}]
      parameters: [{$ref: "#/components/parameters/assignor"}]
      responses:
        "200": {description: The result., content: {application/json: {schema: {$ref: "#/components/schemas/Rebalance"}}}}
        default: {$ref: "#/components/responses/Error"}
  /api/v1/groups/{key}/steering:
    parameters: [{$ref: "#/components/parameters/key"}]
    get:
      summary: The group's pause, drains and resets, and the members that have yet to follow them.
      responses:
        "200": {description: The result., content: {application/json: {schema: {$ref: "#/components/schemas/Steering"}}}}
        default: {$ref: "#/components/responses/Error"}
  /api/v1/groups/{key}/pause:
    parameters: [{$ref: "#/components/parameters/key"}]
    post:
      summary: Takes partitions from their owners. It does not wait for that.
      security: [{token: []}]
      parameters:
        - $ref: "#/components/parameters/topic"
        - $ref: "#/components/parameters/dry_run"
      responses:
        "200": {description: The result., content: {application/json: {schema: {$ref: "#/components/schemas/Steering"}}}}
        default: {$ref: "#/components/responses/Error"}
  /api/v1/groups/{key}/resume:
    parameters: [{$ref: "#/components/parameters/key"}]
    post:
      summary: Gives paused partitions back.
      security: [{token: []}]
      parameters:
        - $ref: "#/components/parameters/topic"
        - $ref: "#/components/parameters/assume_latest"
        - $ref: "#/components/parameters/assume_earliest"
        - $ref: "#/components/parameters/dry_run"
      responses:
        "200": {description: The result., content: {application/json: {schema: {$ref: "#/components/schemas/Steering"}}}}
        default: {$ref: "#/components/responses/Error"}
  /api/v1/groups/{key}/drain:
    parameters: [{$ref: "#/components/parameters/key"}]
    post:
      summary: Starts or cancels a drain. It does not wait for the members.
      security: [{token: []}]
      parameters:
        - $ref: "#/components/parameters/pattern"
        - $ref: "#/components/parameters/for"
        - $ref: "#/components/parameters/force"
        - $ref: "#/components/parameters/cancel"
        - $ref: "#/components/parameters/assume_latest"
        - $ref: "#/components/parameters/assume_earliest"
        - $ref: "#/components/parameters/dry_run"
      responses:
        "200": {description: The result., content: {application/json: {schema: {$ref: "#/components/schemas/Steering"}}}}
        default: {$ref: "#/components/responses/Error"}
  /api/v1/drain:
    post:
      summary: Starts or cancels a drain in every group that it concerns.
      security: [{token: []}]
      parameters:
        - $ref: "#/components/parameters/pattern"
        - $ref: "#/components/parameters/for"
        - $ref: "#/components/parameters/force"
        - $ref: "#/components/parameters/cancel"
        - $ref: "#/components/parameters/assume_latest"
        - $ref: "#/components/parameters/assume_earliest"
        - $ref: "#/components/parameters/dry_run"
      responses:
        "200": {description: The result., content: {application/json: {schema: {$ref: "#/components/schemas/FleetSteering"}}}}
        default: {$ref: "#/components/responses/Error"}
  /api/v1/groups/{key}/remove-member:
    parameters: [{$ref: "#/components/parameters/key"}]
    post:
      summary: Removes a member at once.
      security: [{token: []}]
      parameters:
        - {name: member, in: query, description: "Its member id, instance id or client id.", schema: {type: string}}
        - $ref: "#/components/parameters/dry_run"
      responses:
        "200": {description: The result., content: {application/json: {schema: {$ref: "#/components/schemas/Steering"}}}}
        default: {$ref: "#/components/responses/Error"}
  /api/v1/groups/{key}/cancel-reset:
    parameters: [{$ref: "#/components/parameters/key"}]
    post:
      summary: Calls off the live reset that is in progress, and fails if there is none.
      security: [{token: []}]
      parameters:
        - $ref: "#/components/parameters/dry_run"
      responses:
        "200": {description: The result., content: {application/json: {schema: {$ref: "#/components/schemas/Steering"}}}}
        default: {$ref: "#/components/responses/Error"}
  /api/v1/groups/{key}/reset-offsets:
    parameters: [{$ref: "#/components/parameters/key"}]
    post:
      summary: Moves offsets, as `muster group reset-offsets --execute` does. It takes exactly one position.
      security: [{token: []}]
      parameters:
        - {name: to_earliest, in: query, schema: {enum: ["false", "true"], default: "false"}}
        - {name: to_latest, in: query, schema: {enum: ["false", "true"], default: "false"}}
        - {name: to_offset, in: query, schema: {type: string}}
        - {name: to_datetime, in: query, schema: {type: string}}
        - {name: by_duration, in: query, schema: {type: string}}
        - {name: shift_by, in: query, schema: {type: string}}
        - {name: undo, in: query, schema: {enum: ["false", "true"], default: "false"}}
        - $ref: "#/components/parameters/topic"
        - {name: live, in: query, description: "Allows a group with members.", schema: {enum: ["false", "true"], default: "false"}}
        - {name: revoke_timeout_s, in: query, description: "How long members may take to give up the partitions.", schema: {type: integer, minimum: 0, maximum: 40, default: 30}}
        - $ref: "#/components/parameters/dry_run"
      responses:
        "200": {description: The result., content: {application/json: {schema: {$ref: "#/components/schemas/Reset"}}}}
        default: {$ref: "#/components/responses/Error"}
  /api/v1/groups/{key}/skip:
    parameters: [{$ref: "#/components/parameters/key"}]
    post:
      summary: Skips a record, as `muster group skip` does. To confirm a dry run, send its `offset` and `old_offset`.
      security: [{token: []}]
      parameters:
        - {name: topic, in: query, required: true, description: "One partition, such as `orders:3`.", schema: {type: string}}
        - {name: offset, in: query, description: "The record's offset. The default is the group's next record.", schema: {type: string}}
        - {name: old_offset, in: query, description: "The skip is refused if the group's offset is lower.", schema: {type: integer, minimum: -1, maximum: 9223372036854775807, default: -1}}
        - {name: revoke_timeout_s, in: query, description: "How long members may take to give up the partition.", schema: {type: integer, minimum: 0, maximum: 40, default: 30}}
        - $ref: "#/components/parameters/dry_run"
      responses:
        "200": {description: The record., content: {application/json: {schema: {$ref: "#/components/schemas/Skip"}}}}
        default: {$ref: "#/components/responses/Error"}
  /api/v1/groups/{key}/move:
    parameters: [{$ref: "#/components/parameters/key"}]
    post:
      summary: Moves a running group to Muster or to the upstream. It responds when the phase `watching` is over, and needs upstream.groups.
      security: [{token: []}]
      parameters:
        - {name: to, in: query, required: true, schema: {enum: [muster, upstream]}}
        - {name: force, in: query, description: "Does not wait for the revocation, so that records may be read twice.", schema: {enum: ["false", "true"], default: "false"}}
        - $ref: "#/components/parameters/assume_latest"
        - $ref: "#/components/parameters/assume_earliest"
        - {name: watch_timeout_s, in: query, description: How long members may take to send a heartbeat through Muster., schema: {type: integer, minimum: 1, maximum: 40, default: 30}}
        - $ref: "#/components/parameters/dry_run"
      responses:
        "200": {description: The result., content: {application/json: {schema: {$ref: "#/components/schemas/SideChange"}}}}
        default: {$ref: "#/components/responses/Error"}
  /api/v1/groups/{key}/configs:
    parameters: [{$ref: "#/components/parameters/key"}]
    get:
      summary: The group's configs, with the defaults.
      responses:
        "200": {description: The result., content: {application/json: {schema: {$ref: "#/components/schemas/Configs"}}}}
        default: {$ref: "#/components/responses/Error"}
  /api/v1/groups/{key}/set-config:
    parameters: [{$ref: "#/components/parameters/key"}]
    post:
      summary: Sets or deletes one group config.
      security: [{token: []}]
      parameters:
        - {name: name, in: query, schema: {type: string}}
        - {name: value, in: query, schema: {type: string}}
        - {name: delete, in: query, schema: {enum: ["false", "true"], default: "false"}}
        - $ref: "#/components/parameters/dry_run"
      responses:
        "200": {description: The result., content: {application/json: {schema: {$ref: "#/components/schemas/Configs"}}}}
        default: {$ref: "#/components/responses/Error"}
components:
  securitySchemes:
    token: {type: http, scheme: bearer, description: "The contents of admin.token_file. Without that file nothing can be changed,
      and a host with logins or ACLs requires the contents of admin-read.token in its data directory."}
  parameters:
    key:
      name: key
      in: path
      required: true
      description: The percent-encoded group id. Every group's `key` field has it in a form that is safe in any URL.
      schema: {type: string}
    offset: {name: offset, in: query, description: How many rows to skip., schema: {type: integer, minimum: 0, maximum: 2147483647, default: 0}}
    limit: {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 1000, default: 100}}
    assignor: {name: assignor, in: query, description: The default is the group's own., schema: {type: string}}
    assume_earliest: {name: assume_earliest, in: query, description: "Says that the members use auto.offset.reset=earliest, so that partitions without a committed offset skip nothing. It excludes `assume_latest`. A drain takes it only with `cancel`.", schema: {enum: ["false", "true"], default: "false"}}
    assume_latest: {name: assume_latest, in: query, description: "Starts partitions without a committed offset where they ended when reading stopped. If such a partition had records then, the response is 409 without this or `assume_earliest`. A drain takes it only with `cancel`.", schema: {enum: ["false", "true"], default: "false"}}
    dry_run: {name: dry_run, in: query, description: Changes nothing., schema: {enum: ["false", "true"], default: "false"}}
    topic: {name: topic, in: query, description: "Such as `orders:0,4-7 payments`. The default is all.", schema: {type: string}}
    pattern: {name: member, in: query, description: "A pattern of instance ids, client ids or hosts, or a member id.", schema: {type: string}}
    for: {name: for, in: query, description: A duration such as 30m. Without it the drain ends with its members., schema: {type: string}}
    force: {name: force, in: query, description: Drains even the last subscriber of a topic., schema: {enum: ["false", "true"], default: "false"}}
    cancel: {name: cancel, in: query, description: "Ends the drain of `member`, or all.", schema: {enum: ["false", "true"], default: "false"}}
  responses:
    Text: {description: Plain text., content: {text/plain: {}}}
    Error:
      description: >-
        400 for a bad parameter, 401 without the token, 403 for a page of another origin, 404 for an unknown group,
        405 for a change without admin.token_file, 409 if the group's type or state rules it out, and 503 if a shard,
        host or broker is not available.
      content: {text/plain: {}}
  schemas:
    Text: {type: [string, "null"]}
    Number: {type: [integer, "null"], description: Null if it is not known.}
    LagSeconds: {type: [number, "null"], description: "The age of the oldest unread record, or 0 without one. Null if it is not known."}
    Steered: {type: array, items: {enum: [paused, draining, resetting]}}
    Side:
      enum: [muster, upstream, none, unknown]
      description: Who coordinates the group; `none` until a member has come through Muster. Only a host with upstream.groups has the fields about sides.
    SideReason: {type: [string, "null"], description: "Why the side is not `muster`, unless a move did that."}
    OptedIn: {type: [boolean, "null"], description: Whether upstream.groups names the group. Null if its side is unknown.}
    RunningMove:
      type: [object, "null"]
      required: [to, phase, waits_for, at_ms]
      properties:
        to: {enum: [muster, upstream]}
        phase: {enum: [watching, revoking, closed]}
        waits_for: {$ref: "#/components/schemas/Text"}
        at_ms: {type: integer}
    SideChange:
      type: object
      required: [id, to, dry_run, changed, member_count, notes, without_offset, side, side_reason, opted_in, move]
      properties:
        id: {type: string}
        to: {enum: [muster, upstream]}
        dry_run: {type: boolean}
        changed: {type: boolean, description: False if the group already was on that side.}
        member_count: {type: integer, description: The members that move.}
        notes: {type: array, items: {type: string}, description: "Which group configs stay behind or begin to apply, and which partitions may skip records."}
        without_offset: {$ref: "#/components/schemas/WithoutOffset"}
        side: {$ref: "#/components/schemas/Side"}
        side_reason: {$ref: "#/components/schemas/SideReason"}
        opted_in: {$ref: "#/components/schemas/OptedIn"}
        move: {$ref: "#/components/schemas/RunningMove"}
    WithoutOffset:
      type: [array, "null"]
      description: The partitions that the request stops or resumes and leaves without a committed offset, each with its end when reading stopped. For other requests, those that have no offset and were left without an owner. Null if they are unknown.
      items:
        type: object
        required: [topic, partition, offset]
        properties: {topic: {type: string}, partition: {type: integer}, offset: {type: integer}}
    Partitions:
      type: object
      description: Partition numbers by topic, or by sub-topology.
      additionalProperties: {type: array, items: {type: integer}}
    Tasks:
      type: object
      required: [active, standby, warmup]
      properties:
        active: {$ref: "#/components/schemas/Partitions"}
        standby: {$ref: "#/components/schemas/Partitions"}
        warmup: {$ref: "#/components/schemas/Partitions"}
    Status:
      type: object
      required: [version, mode, started_ms, now_ms, problem, accepts_changes]
      properties:
        version: {type: string}
        mode: {enum: [embedded, gateway, cluster]}
        started_ms: {type: integer}
        now_ms: {type: integer}
        problem: {$ref: "#/components/schemas/Text", description: Why /readyz fails.}
        accepts_changes: {type: boolean, description: Whether admin.token_file is set.}
    Hosts:
      type: object
      required: [name, hosts, differences, spaces, assignors, assignors_incomplete]
      properties:
        assignors: {type: array, items: {$ref: "#/components/schemas/AssignorUse"}, description: Those that groups use.}
        assignors_incomplete: {$ref: "#/components/schemas/Text", description: Why `assignors` misses groups.}
        name: {$ref: "#/components/schemas/Text", description: The deployment's name. Null if the host has a store of its own.}
        hosts:
          type: array
          items:
            type: object
            required: [id, address, version, state, problem, responded, shards, assignors, plugins]
            properties:
              id: {type: string}
              address: {$ref: "#/components/schemas/Text", description: Of its peer listener.}
              version: {type: string}
              commit: {type: string, description: "The commit that the host was built from, if it is known."}
              state: {enum: [up, leaving, unlinked, unreachable]}
              problem: {$ref: "#/components/schemas/Text", description: Why the responding host cannot reach it.}
              responded: {type: boolean, description: Whether it is the responding host.}
              shards: {type: integer, description: How many it owns.}
              groups: {type: array, items: {type: string}, description: "Its upstream.groups, if that is set."}
              assignors: {type: string, description: A hash of its assignors and their options.}
              plugins:
                type: array
                items:
                  type: object
                  required: [name, id, version]
                  properties: {name: {type: string}, id: {type: string}, version: {type: string}}
        broken_links: {type: array, items: {type: string}, description: "A sentence for each broker or host that a host does not hear, if there is any."}
        hindrance: {type: string, description: Why groups cannot change their side now.}
        differences:
          type: array
          description: "What the hosts disagree on: `version` (which includes the commit), `assignors`, `upstream.groups` or a plugin's id."
          items: {type: string}
        spaces:
          type: array
          items:
            type: object
            required: [name, generation, shards]
            properties:
              name: {type: string}
              generation: {type: integer, description: Of the assignment of shards to hosts.}
              shards:
                type: array
                items:
                  type: object
                  required: [shard, owner, epoch, state]
                  properties:
                    shard: {type: integer}
                    owner: {$ref: "#/components/schemas/Text", description: A host's id.}
                    epoch: {$ref: "#/components/schemas/Number"}
                    state: {type: string}
    Plugin:
      type: object
      required: [name, id, version, license, state, optional, file, exports, isolation, faults, problem]
      properties:
        name: {type: string}
        id: {type: string}
        version: {type: string}
        license: {type: string}
        state: {type: string}
        why: {type: string, description: Why it was not loaded.}
        optional: {type: boolean}
        file: {type: string}
        exports: {type: array, items: {type: string}}
        isolation: {enum: [none, process]}
        faults: {type: integer, description: Failed callbacks and assignor runs since the start.}
        last_fault: {type: object, required: [at_ms, why], properties: {at_ms: {type: integer}, why: {type: string}}}
        problem: {$ref: "#/components/schemas/Text", description: "What is wrong now, such as a store that cannot write or an assignor that fails."}
        assignors:
          type: array
          description: Only a loaded plugin with assignors has it. It lists those of them that groups use.
          items: {$ref: "#/components/schemas/AssignorUse"}
        assignors_incomplete: {$ref: "#/components/schemas/Text", description: Why `assignors` and `problem` miss groups.}
    AssignorUse:
      type: object
      description: How the groups with members, on all hosts, use an assignor.
      required: [name, type, groups, failing, fallbacks, shadow, problem]
      properties:
        name: {type: string}
        type: {type: string}
        groups: {type: integer, description: Groups that are to use it.}
        failing: {type: integer, description: Those for which it fails.}
        fallbacks: {type: integer, description: Those that a fallback serves.}
        shadow:
          type: object
          description: The groups that have it as their shadow, and the sums over those with a result.
          required: [groups, failing, results, moves, unassigned, standbys_missing]
          properties:
            groups: {type: integer}
            failing: {type: integer}
            results: {type: integer}
            moves: {type: integer}
            unassigned: {type: integer}
            standbys_missing: {type: integer}
        problem: {$ref: "#/components/schemas/Text", description: "Its failures, with the cause in one group."}
    Peak:
      type: object
      required: [before, after, partial]
      properties:
        before: {type: [number, "null"], description: Null if it is unknown.}
        after: {type: [number, "null"]}
        partial: {type: boolean, description: "Some partitions are unknown, so the figures are lower bounds."}
    Busiest:
      type: object
      description: The highest lag of a member, and the highest produce rate per second. Only dry runs and shadows measure them.
      required: [lag, rate]
      properties: {lag: {$ref: "#/components/schemas/Peak"}, rate: {$ref: "#/components/schemas/Peak"}}
    PerMember:
      type: object
      description: The fewest and the most partitions of a topic that one of its subscribers has.
      required: [least, most]
      properties: {least: {type: integer}, most: {type: integer}}
    TopicBalances:
      type: [object, "null"]
      description: The balance of each topic or sub-topology. Null unless this is a dry run.
      required: [count, piled, worst]
      properties:
        count: {type: integer}
        piled: {type: integer, description: How many of them the result piles onto few members.}
        worst:
          type: array
          description: At most 100, worst first.
          items:
            type: object
            required: [name, partitions, subscribers, before, after, busiest_rate_percent, piled]
            properties:
              name: {type: string}
              partitions: {type: integer}
              subscribers: {type: integer}
              before: {$ref: "#/components/schemas/PerMember"}
              after: {$ref: "#/components/schemas/PerMember"}
              busiest_rate_percent: {$ref: "#/components/schemas/Peak", description: The busiest member's share of the topic's produce rate.}
              piled: {type: boolean}
    Shadow:
      type: [object, "null"]
      description: The last run of the group's shadow assignor. Null if it has none.
      required: [name, epoch, fault, result]
      properties:
        name: {type: string}
        epoch: {$ref: "#/components/schemas/Number", description: Null if it has not run since the shard was loaded.}
        fault: {$ref: "#/components/schemas/Text"}
        result:
          type: [object, "null"]
          required: [moves, spread, unassigned, standbys, standbys_missing, held_back, busiest, busiest_assumes, warning, ms]
          properties:
            moves: {type: integer, description: The differences from the result of the group's own assignor.}
            busiest: {$ref: "#/components/schemas/Busiest"}
            busiest_assumes: {$ref: "#/components/schemas/Text", description: What `busiest` assumes if it adds up several topics.}
            warning: {$ref: "#/components/schemas/Text", description: Names a topic that the result piles onto few members.}
            spread: {type: integer}
            unassigned: {type: integer}
            standbys: {$ref: "#/components/schemas/Number", description: Null unless the group has tasks.}
            standbys_missing: {$ref: "#/components/schemas/Number"}
            held_back: {type: integer, description: Moves that would wait for warm-ups.}
            ms: {type: integer}
    Assignor:
      type: object
      required: [name, type, plugin, version, built_in, selectable, default]
      properties:
        name: {type: string, description: "The shortest name that selects it: NAME or PLUGIN/NAME."}
        type: {type: string}
        plugin: {type: string}
        version: {type: string}
        built_in: {type: boolean}
        selectable: {type: boolean, description: "Whether a group may choose or preview it, which `group.streams.assignors` can forbid."}
        default: {type: boolean, description: Whether it is the first of the host's assignors for its type.}
    GroupList:
      type: object
      required: [total, matched, counts, assignors, groups, listed_ms, lag_surveyed_ms, incomplete]
      properties:
        total: {type: integer}
        matched: {type: integer, description: Groups that pass the filters.}
        counts:
          type: array
          description: All groups by type and state.
          items:
            type: object
            required: [type, state, count]
            properties: {type: {type: string}, state: {type: string}, count: {type: integer}}
        assignors:
          type: object
          description: How many of all groups pass each value of the parameter `assignor`.
          required: [failing, shadow, incomplete]
          properties:
            failing: {type: integer}
            shadow: {type: integer}
            incomplete: {$ref: "#/components/schemas/Text", description: Why the assignors of some groups are not known.}
        groups:
          type: array
          items:
            type: object
            required: [id, key, type, protocol_type, state, members, lag, assignor, shadow]
            properties:
              id: {type: string}
              key: {type: string}
              type: {type: string}
              protocol_type: {type: string}
              state: {type: string}
              members: {$ref: "#/components/schemas/Number"}
              stuck_count: {type: integer, description: Partitions.}
              given_up_count: {type: integer, description: The records that a share group on Muster has given up without a dead letter since its shard was loaded.}
              steered: {$ref: "#/components/schemas/Steered"}
              lag: {$ref: "#/components/schemas/Number"}
              lag_seconds: {$ref: "#/components/schemas/LagSeconds"}
              assignor:
                type: [object, "null"]
                description: Null if the group has no members or is not assigned on the server. With a `fault`, another `name` than `wanted` is a fallback.
                required: [name, wanted, fault]
                properties: {name: {$ref: "#/components/schemas/Text"}, wanted: {type: string}, fault: {$ref: "#/components/schemas/Text"}}
              side: {$ref: "#/components/schemas/Side"}
              side_reason: {$ref: "#/components/schemas/SideReason"}
              opted_in: {$ref: "#/components/schemas/OptedIn"}
              move: {$ref: "#/components/schemas/RunningMove"}
              client_assignor: {$ref: "#/components/schemas/Text", description: The protocol that the members of a classic group have chosen.}
              shadow: {$ref: "#/components/schemas/Shadow"}
        steered_count: {type: integer, description: "Of all groups, those that are paused, draining or being reset."}
        listed_ms: {type: integer, description: When the groups were listed.}
        lag_surveyed_ms:
          $ref: "#/components/schemas/Number"
          description: The start of the survey that `sort=lag` uses. Null until the first one has ended.
        incomplete: {$ref: "#/components/schemas/Text", description: "Why groups or figures are missing, such as a shard that is loading."}
    Group:
      type: object
      required: [group, key, plugin, type, protocol_type, state, shard, assignor, shadow]
      properties:
        group: {type: string}
        key: {type: string}
        plugin: {type: string}
        type: {type: string}
        protocol_type: {type: string}
        state: {type: string}
        shard: {type: integer}
        assignor:
          type: [object, "null"]
          description: Null if the group is not assigned on the server.
          required: [name, version, options, wanted, fault, warning, build, wanted_build]
          properties:
            name: {$ref: "#/components/schemas/Text"}
            version: {$ref: "#/components/schemas/Text"}
            options: {$ref: "#/components/schemas/Text"}
            wanted: {$ref: "#/components/schemas/Text"}
            build: {$ref: "#/components/schemas/Text", description: "PLUGIN/NAME@HASH, unless the assignor is built in."}
            wanted_build: {$ref: "#/components/schemas/Text"}
            warning: {$ref: "#/components/schemas/Text"}
            fault: {$ref: "#/components/schemas/Text"}
        shadow: {$ref: "#/components/schemas/Shadow"}
        steered: {$ref: "#/components/schemas/Steered"}
        side: {$ref: "#/components/schemas/Side"}
        side_reason: {$ref: "#/components/schemas/SideReason"}
        opted_in: {$ref: "#/components/schemas/OptedIn"}
        move: {$ref: "#/components/schemas/RunningMove"}
        waiting: {type: string, description: Why the members of a group that comes from the upstream cannot join. Absent if they can.}
        report: {anyOf: [{$ref: "#/components/schemas/Report"}, {type: [string, "null"]}]}
        assessment: {$ref: "#/components/schemas/Assessment"}
    Assessment:
      type: [object, "null"]
      description: >-
        Why the group is behind. The host measures a group for ten minutes after each request for it, and has no verdict at first.
        Null for a share group, and unless they have autoscaling.enable, for an empty group and a group of the upstream. A figure that is not known is null. Rates are in offsets a second.
      required: [verdict, evidence, wait_s, is_wait_estimated, catch_up_s, members_needed, autoscaling, members]
      properties:
        verdict: {enum: [keeps up, catching up, slow member, hot partition, too few members, stuck, not known yet]}
        evidence: {type: string}
        wait_s: {type: [number, "null"]}
        is_wait_estimated: {type: boolean}
        catch_up_s: {type: [number, "null"]}
        members_needed: {$ref: "#/components/schemas/Number"}
        autoscaling: {type: [string, "null"], description: "With autoscaling.enable, members_needed is the gauge for the autoscaler, and this is its reason."}
        members:
          type: array
          description: By name. Of more than 100, those that wait longest.
          items:
            type: object
            required: [id, name, partitions, rate_in, rate_done, wait_s, is_wait_estimated, speed]
            properties:
              id: {type: string}
              name: {type: string}
              partitions: {type: integer}
              rate_in: {type: [number, "null"]}
              rate_done: {type: [number, "null"]}
              wait_s: {type: [number, "null"]}
              is_wait_estimated: {type: boolean}
              speed: {type: [number, "null"]}
    Report:
      type: object
      description: Written by the group's protocol, which may leave out any field and add its own.
      properties:
        member_count: {type: integer}
        epoch: {type: integer, description: The group epoch or generation.}
        assignment_epoch: {type: integer}
        blocker_count: {type: integer}
        blockers:
          type: array
          description: The first 100 members that keep the rebalance from ending. Those for which others wait come first.
          items:
            type: object
            required: [member, client_id, reason]
            properties:
              member: {type: string}
              client_id: {type: string}
              reason:
                enum: [revoking, not-heard, not-joined, not-synced, warming-up]
                description: >-
                  It has yet to give up what it holds, to fetch its new assignment, to rejoin, to sync (the leader
                  to send the assignment), or to catch up on a warm-up task.
              hold_count: {type: integer}
              holds: {$ref: "#/components/schemas/Partitions", description: The first 100 partitions or tasks.}
              waiting_count: {type: integer}
              waiting: {type: array, items: {type: string}, description: The first 20 members that wait for what it holds.}
              deadline_ms: {type: integer, description: When it is removed from the group unless it acts.}
              session_deadline_ms: {type: integer, description: "When it is removed unless it sends a heartbeat, which may be sooner."}
        status:
          type: array
          description: What a streams group tells its members, such as MISSING_SOURCE_TOPICS.
          items: {type: object, required: [code, detail], properties: {code: {type: string}, detail: {type: string}}}
        warmup_count: {type: integer}
        warmups:
          type: array
          description: The first 100 tasks of a streams group that move once `member` has restored their state.
          items:
            type: object
            required: [subtopology, partition, member, client_id, state, waited_ms]
            properties:
              subtopology: {type: string}
              partition: {type: integer}
              member: {type: string}
              client_id: {type: string}
              state: {enum: [restoring, queued]}
              waited_ms: {type: integer, description: It starts again when the shard is loaded.}
              lag: {type: integer, description: "The records left to restore, if that is known."}
        topology_fingerprint: {type: string}
        topics: {type: array, description: Those of the topology., items: {type: object, properties: {topic: {type: string}}}}
        switching_to: {type: string, description: The fingerprint of the topology that is about to replace it.}
        waiting_instance_count: {type: integer}
        waiting_instances:
          type: array
          description: The first 100 processes that wait outside a streams group with another topology.
          items:
            type: object
            required: [fingerprint, process_id, client_id, waited_ms, silent_ms]
            properties:
              fingerprint: {type: string}
              process_id: {type: string}
              client_id: {type: string}
              waited_ms: {type: integer}
              silent_ms: {type: integer, description: The time since its last heartbeat.}
        share_partition_count: {type: integer}
        share_partitions:
          type: array
          description: Up to 1,000 partitions of a share group, unreadable ones first. Counts start when the shard is loaded or the offset is reset.
          items:
            type: object
            required: [topic, partition, start_offset, end_offset, in_flight, accepted, released, rejected, renewals,
                       lock_timeouts, redeliveries, dead_letters]
            properties:
              topic: {type: string}
              partition: {type: integer}
              start_offset: {type: integer, description: It is -1 until the group has one.}
              end_offset: {type: integer, description: The exclusive end of the delivered or waiting records from `start_offset` on.}
              in_flight: {type: integer, description: Records that members have acquired.}
              accepted: {type: integer}
              released: {type: integer}
              rejected: {type: integer}
              renewals: {type: integer}
              lock_timeouts: {type: integer}
              redeliveries: {type: integer}
              dead_letters: {type: integer}
              given_up: {type: integer, description: Records that were archived without being accepted or dead-lettered. It is absent if there are none.}
              last_given_up_offset: {type: integer}
              queue:
                type: object
                description: What the records in the window wait for. It needs `ordering` or `release_backoff`, and a consumer that reads the partition.
                required: [delayed, blocked, deliverable, longest_key_queue, longest_key_offset, cached_bytes, stopped_by, problem]
                properties:
                  delayed: {type: integer, description: Released records that wait for their retry delay.}
                  blocked: {type: integer, description: Records that wait for an earlier record of their key.}
                  deliverable: {type: integer, description: Records that wait only for a consumer.}
                  longest_key_queue: {type: integer, description: The most unsettled records that have one key.}
                  longest_key_offset: {type: integer, description: "The first of those records, or -1."}
                  cached_bytes: {type: integer}
                  stopped_by:
                    type: string
                    enum: ["", window, span, cache, members, error]
                    description: A full window, span or cache stops only reading ahead. With `members`, delivery waits for members after a load.
                  problem: {type: string, description: The cause of an `error`. It is empty otherwise.}
        ordering: {type: string, enum: [key], description: It is absent from an unordered group.}
        release_backoff: {type: string, enum: [fixed, exponential], description: It is absent without a retry delay.}
        dead_letter_topic: {type: string}
        upstream_problem: {type: string, description: Why the upstream lacks the current start offsets. It is absent if nothing hinders that.}
        waiting_dead_letters:
          type: object
          description: The dead letters that the latest attempt could not write. It is absent if there are none.
          required: [count, problem]
          properties:
            count: {type: integer}
            problem: {type: string, description: Why those of the first partition wait.}
        given_up:
          type: object
          description: The records that the group has given up since its shard was loaded, by cause. It is absent if there are none.
          required: [delivery_limit, rejected, dead_letter_failed, deleted]
          properties:
            delivery_limit: {type: integer}
            rejected: {type: integer}
            dead_letter_failed: {type: integer}
            deleted: {type: integer}
        assignors:
          type: object
          description: The last runs of a group that has a shadow assignor.
          properties:
            used: {$ref: "#/components/schemas/AssignorRun"}
            shadow: {$ref: "#/components/schemas/AssignorRun"}
        generation: {type: integer, description: "Of a register group, the same as `epoch`."}
        assigned_generation: {type: integer, description: "Of a register group, the same as `assignment_epoch`."}
        consumers: {type: integer, description: "Of a register group, the same as `member_count`."}
        waiting: {type: integer, description: The consumers of a register group that wait for their partitions.}
    AssignorRun:
      type: object
      required: [name, epoch, failed]
      properties:
        name: {type: string}
        epoch: {type: integer}
        failed: {type: boolean}
        moved_partitions: {type: integer}
        moved_tasks: {type: integer}
        spread: {type: integer, description: The most minus the fewest partitions or active tasks per member.}
        ms: {type: integer}
        unassigned: {type: integer}
        standbys: {type: integer}
        standbys_missing: {type: integer}
        held_back: {type: integer, description: Moves that wait for warm-ups.}
    MemberList:
      type: object
      required: [total, matched, read_ms, lag, max_lag, lag_unknown, members, unowned_count, unowned]
      properties:
        total: {type: integer}
        matched: {type: integer}
        read_ms: {type: integer, description: When the group was read.}
        lag: {$ref: "#/components/schemas/Number", description: Of the whole group.}
        stuck_count: {type: integer, description: Partitions.}
        lag_seconds: {$ref: "#/components/schemas/LagSeconds"}
        max_lag: {$ref: "#/components/schemas/Number", description: Of any one partition or task.}
        lag_unknown: {$ref: "#/components/schemas/Text", description: Why lag is missing.}
        members: {type: array, items: {$ref: "#/components/schemas/Member"}}
        unowned_count: {type: integer}
        unowned:
          type: array
          description: The first 1,000 partitions or tasks with an offset that no member has or is gaining.
          items: {$ref: "#/components/schemas/Placement"}
    Member:
      type: object
      required: [id, instance_id, rack, client_id, client_host, epoch, topics, regex, assigned, target, lag, placements]
      properties:
        id: {type: string}
        instance_id: {$ref: "#/components/schemas/Text"}
        rack: {$ref: "#/components/schemas/Text"}
        client_id: {type: string}
        client_host: {type: string}
        epoch: {$ref: "#/components/schemas/Number"}
        classic: {type: boolean, description: Whether it uses the classic protocol in a group of another type.}
        process_id: {type: string}
        topics: {type: array, items: {type: string}}
        regex: {$ref: "#/components/schemas/Text"}
        assigned: {$ref: "#/components/schemas/Partitions"}
        target: {anyOf: [{$ref: "#/components/schemas/Partitions"}, {type: "null"}]}
        tasks: {$ref: "#/components/schemas/Tasks"}
        target_tasks: {$ref: "#/components/schemas/Tasks"}
        lag: {$ref: "#/components/schemas/Number", description: Of its partitions or active tasks.}
        lag_seconds: {$ref: "#/components/schemas/LagSeconds"}
        placements: {type: array, items: {$ref: "#/components/schemas/Placement"}}
    Placement:
      type: object
      description: A partition or task in a member's current or target assignment.
      required: [name, partition, role, state, lag]
      properties:
        name: {type: string, description: The topic or sub-topology.}
        partition: {type: integer}
        role: {enum: [active, standby, warmup]}
        state: {enum: [owned, gaining, losing, unowned], description: "In both assignments, only the target, only the current one, or neither."}
        lag: {$ref: "#/components/schemas/Number", description: Of the partition or of the task's input.}
        lag_seconds: {$ref: "#/components/schemas/LagSeconds"}
        stuck: {type: boolean}
        restored: {type: integer, description: The sum of changelog offsets that a task has reached.}
        restore_end: {type: integer, description: The sum of its changelogs' end offsets.}
    OffsetList:
      type: object
      required: [total, matched, read_ms, lag, offsets]
      properties:
        total: {type: integer}
        matched: {type: integer}
        read_ms: {type: integer}
        lag: {$ref: "#/components/schemas/Number", description: Of the whole group.}
        stuck_count: {type: integer, description: Partitions.}
        lag_seconds: {$ref: "#/components/schemas/LagSeconds"}
        offsets:
          type: array
          items:
            type: object
            required: [topic, partition, committed, metadata, end, lag, member]
            properties:
              topic: {type: string}
              partition: {type: integer}
              committed: {$ref: "#/components/schemas/Number", description: The start offset in a share group.}
              metadata: {type: string}
              end: {$ref: "#/components/schemas/Number"}
              lag: {$ref: "#/components/schemas/Number"}
              lag_seconds: {$ref: "#/components/schemas/LagSeconds"}
              member: {$ref: "#/components/schemas/Text", description: Several are separated by commas.}
              stuck_seconds: {type: [number, "null"], description: How long its offset has stood. Null unless it is stuck.}
              deleted: {type: integer, description: Records that were deleted before the group read them. `lag` leaves them out.}
              reasons:
                type: array
                description: What is known to explain the lag.
                items: {enum: [unassigned, restarts, open_transaction, no_commit, records_deleted, nothing_to_read, unwatched]}
              error: {type: string, description: Why `end` is null.}
    History:
      type: object
      required: [since_ms, dropped, rebalances]
      properties:
        since_ms: {type: integer, description: Since when the group's history is recorded.}
        note: {type: string, description: "What the history lacks, such as the rebalances of a group that is upstream."}
        dropped: {type: integer, description: Rebalances of this group that no longer fit.}
        actions:
          type: array
          description: The latest 50 and the latest moves, the newest first.
          items:
            type: object
            required: [at_ms, action, by, subject, from, to]
            properties:
              at_ms: {type: integer}
              action: {type: string, description: "pause, pause-ended, resume, drain, drain-cancel, drain-ended, remove-member, reset, reset-failed, skip, skip-undo, skip-failed, move, move-failed, topology, topology-orphans, topology-configs or config."}
              by: {$ref: "#/components/schemas/Text"}
              subject: {$ref: "#/components/schemas/Text"}
              from: {$ref: "#/components/schemas/Text"}
              to: {$ref: "#/components/schemas/Text"}
        rebalances:
          type: array
          description: The newest comes first.
          items:
            type: object
            required: [at_ms, settled_ms, type, epoch, cause, member, also_joined, also_left, detail, assignor, build, elapsed_us, member_count, move_count, moves]
            properties:
              at_ms: {type: integer}
              settled_ms: {$ref: "#/components/schemas/Number", description: When every member had its assignment. Null if that has not happened or a later rebalance came first.}
              type: {type: string}
              epoch: {type: integer}
              cause: {type: string, description: "As in the log: join, leave, timeout, assignor-change and so on."}
              member: {$ref: "#/components/schemas/Text", description: The member that caused it.}
              also_joined: {type: array, items: {type: string}, description: The members that joined in the same rebalance. Empty unless the kept moves show them all.}
              also_left: {type: array, items: {type: string}, description: The same for those that left.}
              detail: {$ref: "#/components/schemas/Text", description: "More about the cause, such as the client's own reason."}
              assignor: {$ref: "#/components/schemas/Text"}
              build: {$ref: "#/components/schemas/Text", description: "PLUGIN/NAME@HASH, unless the assignor is built in."}
              elapsed_us: {$ref: "#/components/schemas/Number", description: The assignor's run time.}
              member_count: {type: integer}
              move_count: {$ref: "#/components/schemas/Number", description: It can exceed the length of `moves`.}
              moves: {type: array, items: {$ref: "#/components/schemas/Move"}}
    Move:
      type: object
      required: [partition, from, to]
      properties:
        topic: {type: string}
        subtopology: {type: string, description: Replaces `topic` in a streams group.}
        partition: {type: integer}
        from: {$ref: "#/components/schemas/Text"}
        to: {$ref: "#/components/schemas/Text"}
        reason: {type: string, description: "Why the assignor has moved it. It requires the rights of the group's report."}
    Rebalance:
      type: object
      description: The final result. If it takes warm-ups to get there, `first_step` describes the first target.
      required: [id, type, assignor, dry_run, predicted, config_set, warning, epoch, elapsed_us, unassigned, move_count, members, moves,
                 options, obstacle, standbys, first_step, busiest, busiest_assumes, topics, lag_read_ms, build, outlook]
      properties:
        id: {type: string}
        type: {type: string}
        assignor: {type: string}
        build: {$ref: "#/components/schemas/Text", description: "PLUGIN/NAME@HASH, unless the assignor is built in."}
        outlook:
          type: array
          description: What the assignor would do next, with one member more, with one fewer and from nothing.
          items:
            type: object
            required: [change, fault, result]
            properties:
              change: {type: string}
              fault: {$ref: "#/components/schemas/Text"}
              result:
                type: [object, "null"]
                description: Null after a fault, or if no time was left.
                required: [move_count, least, most, unassigned]
                properties: {move_count: {type: integer}, least: {type: integer}, most: {type: integer}, unassigned: {type: integer}}
        dry_run: {type: boolean}
        predicted: {type: boolean, description: Whether the figures are those of a dry run.}
        options: {type: array, items: {type: string}, description: "Empty here; `muster group rebalance --set` fills it."}
        obstacle: {$ref: "#/components/schemas/Text", description: Why a classic group would keep its client-side assignor.}
        busiest: {$ref: "#/components/schemas/Busiest"}
        busiest_assumes: {$ref: "#/components/schemas/Text", description: What `busiest` assumes if it adds up several topics.}
        topics: {$ref: "#/components/schemas/TopicBalances"}
        lag_read_ms: {type: integer, description: When the lag in `members` was read.}
        standbys:
          type: [object, "null"]
          description: Null unless the group has tasks and its host counts standbys.
          required: [before, after, missing]
          properties:
            before: {type: integer}
            after: {type: integer}
            missing: {type: integer, description: "Configured ones for which there is a process, but that the result lacks."}
        first_step:
          type: [object, "null"]
          required: [move_count, warmups, held_back]
          properties:
            move_count: {type: integer}
            warmups: {type: integer}
            held_back: {type: integer, description: Moves that wait for warm-ups.}
        config_set: {$ref: "#/components/schemas/Text"}
        warning: {$ref: "#/components/schemas/Text"}
        epoch: {type: integer}
        elapsed_us: {type: integer}
        unassigned: {type: integer}
        move_count: {type: integer}
        members:
          type: array
          items:
            type: object
            required: [id, client_id, before, after]
            properties:
              id: {type: string}
              client_id: {type: string}
              before: {type: integer, description: Partitions or active tasks.}
              after: {type: integer}
              first_step: {type: integer, description: Its active tasks in the first step.}
              standbys_before: {type: integer}
              standbys_after: {type: integer}
              lag_before: {$ref: "#/components/schemas/Number"}
              lag_after: {$ref: "#/components/schemas/Number", description: Null also if `moves` is incomplete.}
        moves: {type: array, items: {$ref: "#/components/schemas/Move"}, description: "The first 10,000."}
    Topology:
      type: object
      required: [epoch, subtopologies]
      properties:
        epoch: {$ref: "#/components/schemas/Number"}
        subtopologies:
          type: array
          items:
            type: object
            required: [id, tasks, lag, source_topics, repartition_source_topics, repartition_sink_topics, changelog_topics, processors]
            properties:
              id: {type: string}
              tasks: {$ref: "#/components/schemas/Number"}
              lag: {$ref: "#/components/schemas/Number"}
              lag_seconds: {$ref: "#/components/schemas/LagSeconds"}
              source_topics: {type: array, items: {type: string}}
              repartition_source_topics: {type: array, items: {type: string}}
              repartition_sink_topics: {type: array, items: {type: string}}
              changelog_topics: {type: array, items: {type: string}}
              processors:
                type: array
                description: Its sources, processors and sinks. Empty until a member has described them.
                items:
                  type: object
                  required: [name, source_topics, sink_topic, stores, successors]
                  properties:
                    name: {type: string}
                    source_topics: {type: array, items: {type: string}}
                    sink_topic: {$ref: "#/components/schemas/Text"}
                    stores: {type: array, items: {type: string}}
                    successors: {type: array, items: {type: string}}
    Steering:
      type: object
      description: The state after the request, also in a dry run.
      required: [id, dry_run, changed, takes_over, carried_out, paused, drains, reset, last_reset, members, without_offset, notes, warning]
      properties:
        id: {type: string}
        dry_run: {type: boolean}
        changed: {type: boolean, description: False if it was so already.}
        takes_over: {type: boolean, description: Whether the request converts a classic group.}
        carried_out: {type: boolean, description: Whether no member has anything left to give up.}
        without_offset: {$ref: "#/components/schemas/WithoutOffset"}
        notes: {type: array, items: {type: string}, description: "What is to be done about those partitions."}
        warning: {$ref: "#/components/schemas/Text", description: "Such as the members that have left during a pause."}
        paused:
          type: [object, "null"]
          required: [text, all, topics]
          properties:
            text: {type: string}
            all: {type: boolean, description: Whether the topics that are not listed are paused.}
            topics:
              type: array
              items:
                type: object
                required: [topic, paused, except]
                properties:
                  topic: {type: string}
                  paused: {type: boolean}
                  except: {type: array, items: {type: integer}, description: The partitions for which the opposite holds.}
        drains:
          type: array
          items:
            type: object
            required: [member, until_ms, force]
            properties: {member: {type: string}, until_ms: {$ref: "#/components/schemas/Number"}, force: {type: boolean}}
        reset: {$ref: "#/components/schemas/StoredReset", description: The live reset in progress.}
        last_reset: {$ref: "#/components/schemas/StoredReset", description: What `undo` would undo.}
        members:
          type: array
          description: The first 1,000 that are drained or have partitions to give up.
          items:
            type: object
            required: [id, client_id, client_host, holds, drained, spared_for]
            properties:
              id: {type: string}
              client_id: {type: string}
              client_host: {type: string}
              holds: {type: integer, description: The partitions that it has yet to give up.}
              drained: {type: boolean}
              spared_for: {$ref: "#/components/schemas/Text", description: "A topic that nobody else reads, so that it keeps its work."}
    StoredReset:
      type: [object, "null"]
      required: [at_ms, offsets]
      properties:
        at_ms: {type: integer}
        by: {type: string}
        phase: {enum: [revoking, writing]}
        offsets:
          type: array
          items:
            type: object
            required: [topic, partition]
            properties:
              topic: {type: string}
              partition: {type: integer}
              old_offset: {$ref: "#/components/schemas/Number"}
              new_offset: {$ref: "#/components/schemas/Number"}
    FleetSteering:
      type: object
      required: [groups, failed]
      properties:
        groups: {type: array, items: {$ref: "#/components/schemas/Steering"}}
        failed: {type: array, items: {type: object, required: [id, why], properties: {id: {type: string}, why: {type: string}}}}
    Reset:
      type: object
      required: [id, type, dry_run, new_group, time, offsets, live, takes_over, warning]
      properties:
        id: {type: string}
        type: {type: string}
        dry_run: {type: boolean}
        new_group: {type: boolean}
        time: {$ref: "#/components/schemas/Text"}
        live: {type: boolean, description: Whether the group has members.}
        takes_over: {type: boolean}
        warning: {$ref: "#/components/schemas/Text"}
        offsets:
          type: array
          items:
            type: object
            required: [topic, partition, start, end, old_offset, new_offset, old_lag, new_lag, clamped, error]
            properties:
              topic: {type: string}
              partition: {type: integer}
              start: {type: integer}
              end: {type: integer}
              old_offset: {$ref: "#/components/schemas/Number"}
              new_offset: {type: integer, description: It is -1 if an undo removes the offset.}
              old_lag: {$ref: "#/components/schemas/Number"}
              new_lag: {$ref: "#/components/schemas/Number"}
              clamped: {$ref: "#/components/schemas/Text", description: "`start` or `end`."}
              error: {$ref: "#/components/schemas/Text", description: Why this offset was not stored.}
    Skip:
      type: object
      required: [id, type, dry_run, topic, partition, offset, timestamp_ms, bytes, old_offset, new_offset, also_skipped_from, notes, warning]
      properties:
        id: {type: string}
        type: {type: string}
        dry_run: {type: boolean}
        topic: {type: string}
        partition: {type: integer}
        offset: {type: integer, description: The record's offset.}
        timestamp_ms: {$ref: "#/components/schemas/Number"}
        bytes: {type: integer, description: "The uncompressed size of its key, value and headers."}
        old_offset: {$ref: "#/components/schemas/Number", description: "The group's committed offset, or a share group's start offset."}
        new_offset: {type: integer}
        also_skipped_from: {$ref: "#/components/schemas/Number", description: The records from this offset up to `offset` go too.}
        notes: {type: array, items: {type: string}}
        warning: {$ref: "#/components/schemas/Text"}
    Configs:
      type: object
      required: [id, configs]
      properties:
        warning: {type: string, description: Why the configs have no effect now.}
        id: {type: string}
        configs:
          type: array
          items:
            type: object
            required: [name, value, set_on_group, source, table]
            properties:
              name: {type: string}
              value: {$ref: "#/components/schemas/Text"}
              set_on_group: {type: boolean, description: Whether the source is group or upstream.}
              source: {type: string, enum: [group, file, upstream, host, default], description: Where the value comes from.}
              table: {$ref: "#/components/schemas/Text", description: "FILE:LINE of the value in a [[group]] table, even if that is overridden."}
