// The fields of host/admin/api/openapi.yaml that the console reads.

type Text = string | null;
type Count = number | null;
export type Partitions = Record<string, number[]>;

export interface Status {
  version: string;
  mode: string;
  started_ms: number;
  now_ms: number;
  problem: Text;
  accepts_changes: boolean;
}

export interface Host {
  id: string;
  address: Text;
  version: string;
  commit?: string;
  state: string;
  problem: Text;
  responded: boolean;
  shards: number;
  assignors: string;
  plugins: { name: string; id: string; version: string }[];
}

export interface Shard { shard: number; owner: Text; epoch: Count; state: string }

export interface Hosts {
  name: Text;
  hosts: Host[];
  differences: string[];
  spaces: { name: string; shards: Shard[] }[];
}

export interface Plugin {
  name: string;
  id: string;
  version: string;
  license: string;
  state: string;
  why?: string;
  optional: boolean;
  file: string;
  exports: string[];
  isolation: string;
  faults: number;
  last_fault?: { at_ms: number; why: string };
  problem: Text;
  assignors?: AssignorUse[];
  assignors_incomplete?: Text;
}

export interface AssignorUse {
  name: string;
  type: string;
  groups: number;
  failing: number;
  fallbacks: number;
  shadow: Record<"groups" | "failing" | "results" | "moves" | "unassigned" | "standbys_missing", number>;
}

export type Peak = { before: Count; after: Count; partial: boolean };
export type Busiest = Record<"lag" | "rate", Peak>;

export interface TopicBalance extends Record<"before" | "after", { least: number; most: number }> {
  name: string;
  partitions: number;
  subscribers: number;
  busiest_rate_percent: Peak;
  piled: boolean;
}

export interface Shadow {
  name: string;
  epoch: Count;
  fault: Text;
  result: {
    moves: number;
    spread: number;
    unassigned: number;
    standbys: Count;
    standbys_missing: Count;
    held_back: number;
    busiest: Busiest;
    busiest_assumes: Text;
    warning: Text;
  } | null;
}

export interface Assignor {
  name: string;
  type: string;
  plugin: string;
  version: string;
  built_in: boolean;
  selectable: boolean;
  default: boolean;
}

export interface Page { total: number; matched: number }

export interface Side {
  side?: string;
  side_reason?: Text;
  opted_in?: boolean | null;
  move?: { to: string; phase: string; waits_for: Text; at_ms: number } | null;
}

export interface SideChange { changed: boolean; member_count: number }

export interface GroupList extends Page {
  counts: { type: string; state: string; count: number }[];
  assignors: { failing: number; shadow: number; incomplete: Text };
  groups: (Side & {
    id: string;
    key: string;
    type: string;
    protocol_type: string;
    state: string;
    members: Count;
    lag: Count;
    lag_seconds: Count;
    stuck_count: number;
    given_up_count: number;
    steered: string[];
    assignor: { name: Text; wanted: string; fault: Text } | null;
    client_assignor: Text;
    shadow: Shadow | null;
  })[];
  steered_count: number;
  listed_ms: number;
  lag_surveyed_ms: Count;
  incomplete: Text;
}

export interface Blocker {
  member: string;
  client_id: string;
  reason: string;
  holds?: Partitions;
  hold_count?: number;
  waiting?: string[];
  waiting_count?: number;
  deadline_ms?: number;
  session_deadline_ms?: number;
}

export type ShareCounter =
  "in_flight" | "accepted" | "released" | "rejected" | "renewals" | "lock_timeouts" | "redeliveries" | "dead_letters";

export interface SharePartition extends Record<ShareCounter, number> {
  given_up?: number;
  last_given_up_offset?: number;
  topic: string;
  partition: number;
  start_offset: number;
  end_offset: number;
  queue?: {
    delayed: number; blocked: number; deliverable: number; longest_key_queue: number; longest_key_offset: number;
    cached_bytes: number; stopped_by: string; problem: string;
  };
}

export interface Report {
  member_count?: number;
  epoch?: number;
  assignment_epoch?: number;
  blocker_count?: number;
  blockers?: Blocker[];
  warmup_count?: number;
  warmups?: {
    subtopology: string; partition: number; member: string; client_id: string; state: string; waited_ms: number;
    lag?: number;
  }[];
  topology_fingerprint?: string;
  switching_to?: string;
  waiting_instance_count?: number;
  waiting_instances?: {
    fingerprint: string; process_id: string; client_id: string; waited_ms: number; silent_ms: number;
  }[];
  status?: { code: string; detail: string }[];
  share_partition_count?: number;
  share_partitions?: SharePartition[];
  ordering?: string;
  release_backoff?: string;
  upstream_problem?: string;
  dead_letter_topic?: string;
  waiting_dead_letters?: { count: number; problem: string };
  given_up?: Record<"delivery_limit" | "rejected" | "dead_letter_failed" | "deleted", number>;
}

export interface Group extends Side {
  group: string;
  key: string;
  plugin: string;
  type: string;
  protocol_type: string;
  state: string;
  shard: number;
  assignor: {
    name: Text; version: Text; options: Text; wanted: Text; fault: Text; warning: Text; build: Text; wanted_build: Text;
  } | null;
  shadow: Shadow | null;
  steered: string[];
  waiting?: string;
  report?: Report | Text;
  assessment?: Assessment | null;
}

export interface Assessment {
  verdict: string;
  evidence: string;
  members_needed: Count;
  autoscaling: string | null;
  members: {
    id: string; name: string; partitions: number; rate_in: Count; rate_done: Count; wait_s: Count;
    is_wait_estimated: boolean; speed: Count;
  }[];
}

export interface Placement {
  name: string;
  partition: number;
  role: "active" | "standby" | "warmup";
  state: "owned" | "gaining" | "losing" | "unowned";
  lag: Count;
  lag_seconds: Count;
  stuck: boolean;
  restored?: number;
  restore_end?: number;
}

export interface Member {
  id: string;
  instance_id: Text;
  rack: Text;
  client_id: string;
  client_host: string;
  epoch: Count;
  classic?: boolean;
  process_id?: string;
  topics: string[];
  regex: Text;
  lag: Count;
  lag_seconds: Count;
  placements: Placement[];
}

export interface MemberList extends Page {
  read_ms: number;
  lag: Count;
  lag_seconds: Count;
  stuck_count: number;
  max_lag: Count;
  lag_unknown: Text;
  members: Member[];
  unowned_count: number;
  unowned: Placement[];
}

export interface OffsetList extends Page {
  offsets: {
    topic: string;
    partition: number;
    committed: Count;
    metadata: string;
    end: Count;
    lag: Count;
    lag_seconds: Count;
    member: Text;
    stuck_seconds: Count;
    deleted: number;
    reasons: string[];
    error?: string;
  }[];
}

export interface Move { topic?: string; subtopology?: string; partition: number; from: Text; to: Text; reason?: string }

export interface HistoryEntry {
  at_ms: number;
  settled_ms: Count;
  type: string;
  epoch: number;
  cause: string;
  member: Text;
  also_joined: string[];
  also_left: string[];
  detail: Text;
  assignor: Text;
  build: Text;
  elapsed_us: Count;
  member_count: number;
  move_count: Count;
  moves: Move[];
}

export interface History {
  since_ms: number;
  dropped: number;
  note?: string;
  rebalances: HistoryEntry[];
  actions: { at_ms: number; action: string; by: Text; subject: Text; from: Text; to: Text }[];
}

export interface Steering {
  takes_over: boolean;
  notes: string[];
  paused: { text: string; all: boolean } | null;
  drains: { member: string; until_ms: Count }[];
  reset: { at_ms: number; offsets: unknown[] } | null;
  members: { client_id: string; holds: number; drained: boolean; spared_for: Text }[];
}

export interface Reset {
  offsets: { topic: string; partition: number; start: number; old_offset: Count; new_offset: number }[];
  time: Text;
  warning: Text;
}

export interface Skip { offset: number; timestamp_ms: Count; bytes: number; old_offset: Count; notes: string[] }

export interface Config { name: string; value: Text; set_on_group: boolean; source: string; table: Text }

export interface Rebalance {
  assignor: string;
  outlook: { change: string; fault: Text }[];
  predicted: boolean;
  config_set: Text;
  warning: Text;
  epoch: number;
  elapsed_us: number;
  unassigned: number;
  move_count: number;
  obstacle: Text;
  lag_read_ms: number;
  busiest: Busiest;
  busiest_assumes: Text;
  topics: { count: number; piled: number; worst: TopicBalance[] } | null;
  standbys: { before: number; after: number; missing: number } | null;
  first_step: { move_count: number; warmups: number; held_back: number } | null;
  members: { id: string; client_id: string; before: number; after: number; lag_before?: Count; lag_after?: Count }[];
  moves: Move[];
}

export interface Subtopology {
  id: string;
  tasks: Count;
  lag: Count;
  lag_seconds: Count;
  source_topics: string[];
  repartition_source_topics: string[];
  repartition_sink_topics: string[];
  changelog_topics: string[];
  processors?: { name: string; source_topics: string[]; sink_topic: Text; stores: string[]; successors: string[] }[];
}

export interface Topology { epoch: Count; subtopologies: Subtopology[] }
