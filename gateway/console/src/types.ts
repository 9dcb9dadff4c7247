// The parts of the HTTP API's responses that the console uses. 64-bit integers are strings.

export interface Sym {
  id: string;
  kind: string;
  name: string;
  qualified_name: string;
  key: string;
  repo: string;
  path: string;
  line: number;
  signature: string;
  doc: string;
  test: boolean;
}

export interface Edge {
  type: string;
  source_id: string;
  target_id: string;
  resolution: string;
}

export interface Relation {
  symbol: Sym;
  edge: Edge;
  depth: number;
}

export interface Trailer {
  complete: boolean;
  gaps: { cause: string; count: string; detail: string; partial: boolean }[];
  warnings: { message: string; hint: string }[];
  cost?: { elapsed_micros: string };
  changes?: Record<string, string>;
  profile: { depth: number; step: string; rows: string; elapsed_nanos: string }[];
}

export interface SourceText {
  text: string;
  line: number;
  truncated: boolean;
}

export interface Symbols {
  symbols: Sym[];
  trailer: Trailer;
}

export interface Relations {
  symbol: Sym;
  relations: Relation[];
  trailer: Trailer;
}

export interface QueryResult {
  columns: string[];
  rows: unknown[][];
  trailer: Trailer;
}

export interface Repository {
  name: string;
  revision: string;
  files: string;
  lines: string;
  vertices: string;
}

export interface Identity {
  user: string;
  enforced: boolean;
  grants: { role: string }[];
}

export interface Problem {
  kind: string;
  message: string;
  remedy?: string;
  rendered?: string;
  candidates?: Sym[];
}

export interface Status {
  cluster_name: string;
  version: string;
  ready: boolean;
  nodes: number;
  nodes_alive: number;
  shards: number;
  shards_with_leader: number;
  repositories: number;
  problems: string[];
  warnings: string[];
}

export interface ClusterNode {
  id: string;
  client_address: string;
  alive: boolean;
  meta_leader: boolean;
  version: string;
}

export interface Replica {
  node_id: string;
  leader: boolean;
  learner: boolean;
  applied_index: string;
  disk_bytes: string;
  error: string;
}

export interface Shard {
  id: string;
  replicas: Replica[];
}

export interface Placement {
  mode: string;
  replication_factor: number;
  steps: { shard_id: string; from_node_id: string; to_node_id: string; reason: string; operator?: { step: string } }[];
  problems: { text: string; remedy: string }[];
}

export interface Backups {
  tasks: {
    kind: string;
    backup_id: string;
    location: string;
    state: string;
    bytes: string;
    error: string;
    started_millis: string;
  }[];
  schedule?: { location: string; every_seconds: number };
}

export interface Job {
  id: string;
  source?: { repo: string };
  state: string;
  progress?: { phase: string };
  note: string;
  queued_millis: string;
}
