import type { ComponentChildren, VNode } from "preact";
import { useGet } from "./api";
import { Await, count, Empty } from "./parts";
import type { Backups, ClusterNode, Job, Placement, Replica, Shard, Status } from "./types";

const refresh = 3000;

function size(bytes: string): string {
  const unit = Math.min(4, Math.floor(Math.log2(Math.max(1, Number(bytes))) / 10));
  return `${(Number(bytes) / 1024 ** unit).toFixed(unit > 1 ? 1 : 0)} ${["B", "KiB", "MiB", "GiB", "TiB"][unit]}`;
}

const time = (millis: string): string => (millis === "0" ? "" : new Date(Number(millis)).toLocaleString());

function Card(props: { title: string; children: ComponentChildren }): VNode {
  return (
    <section class="card" aria-label={props.title} tabIndex={0}>
      <h2>{props.title}</h2>
      {props.children}
    </section>
  );
}

function Rows(props: { headings: string[]; rows: string[][]; empty: ComponentChildren }): VNode {
  if (props.rows.length === 0) return <p class="muted">{props.empty}</p>;
  return (
    <table>
      <thead>
        <tr>
          {props.headings.map((heading) => (
            <th>{heading}</th>
          ))}
        </tr>
      </thead>
      <tbody>
        {props.rows.map((row) => (
          <tr>
            {row.map((text) => (
              <td>{text}</td>
            ))}
          </tr>
        ))}
      </tbody>
    </table>
  );
}

function ReplicaCell({ shard, replica }: { shard: Shard; replica?: Replica }): VNode {
  if (!replica) return <td />;
  if (replica.error) {
    return (
      <td class="replica bad" title={replica.error}>
        down
      </td>
    );
  }
  const lag = Math.max(...shard.replicas.map((r) => Number(r.applied_index))) - Number(replica.applied_index);
  const role = replica.leader ? "leader" : replica.learner ? "learner" : "follower";
  return (
    <td class={`replica ${role}`} title={`${role}, ${count(lag)} entries behind`}>
      {role}
      <small>{lag > 100 ? `lag ${count(lag)}` : size(replica.disk_bytes)}</small>
    </td>
  );
}

function Matrix({ nodes, shards }: { nodes: ClusterNode[]; shards: Shard[] }): VNode {
  return (
    <table class="matrix">
      <thead>
        <tr>
          <th>Node \ shard</th>
          {shards.map((shard) => (
            <th>{shard.id}</th>
          ))}
        </tr>
      </thead>
      <tbody>
        {nodes.map((node) => (
          <tr>
            <th scope="row" title={`${node.id}, version ${node.version}`}>
              {node.client_address}
              <small>{!node.alive ? "not responding" : node.meta_leader ? "meta leader" : node.id.slice(0, 8)}</small>
            </th>
            {shards.map((shard) => (
              <ReplicaCell shard={shard} replica={shard.replicas.find((r) => r.node_id === node.id)} />
            ))}
          </tr>
        ))}
      </tbody>
    </table>
  );
}

function AdminCards(): VNode {
  const nodes = useGet<{ nodes: ClusterNode[] }>("cluster/nodes", refresh);
  const shards = useGet<{ shards: Shard[] }>("cluster/shards", refresh);
  const placement = useGet<Placement>("cluster/placement", refresh);
  const backups = useGet<Backups>("cluster/backups", refresh);
  const address = (id: string): string => nodes.data?.nodes.find((n) => n.id === id)?.client_address ?? id;
  return (
    <>
      <Card title="Replicas">
        <Await state={nodes}>
          {(n) => <Await state={shards}>{(s) => <Matrix nodes={n.nodes} shards={s.shards} />}</Await>}
        </Await>
      </Card>
      <Card title="Rebalancing">
        <Await state={placement}>
          {(p) => (
            <>
              <p>
                Mode {p.mode}, replication factor {p.replication_factor}.
              </p>
              {p.problems.map((problem) => (
                <p class="failure">
                  {problem.text}. {problem.remedy}
                </p>
              ))}
              <Rows
                headings={["Shard", "From", "To", "Reason", "Step"]}
                empty="No moves are planned."
                rows={p.steps.map((s) => [
                  s.shard_id,
                  address(s.from_node_id),
                  address(s.to_node_id),
                  s.reason,
                  s.operator?.step ?? "planned",
                ])}
              />
            </>
          )}
        </Await>
      </Card>
      <Card title="Backups">
        <Await state={backups}>
          {({ schedule, tasks }) => (
            <>
              <p>{schedule ? `Every ${count(schedule.every_seconds)} s to ${schedule.location}.` : "No schedule."}</p>
              <Rows
                headings={["Started", "Kind", "Backup", "Location", "Size", "State"]}
                empty="No recent backups. Start one with cgctl backup create."
                rows={tasks.map((t) => [
                  time(t.started_millis),
                  t.kind,
                  t.backup_id,
                  t.location,
                  size(t.bytes),
                  `${t.state} ${t.error}`,
                ])}
              />
            </>
          )}
        </Await>
      </Card>
    </>
  );
}

export function ClusterPage({ admin }: { admin: boolean }): VNode {
  const status = useGet<Status>("cluster/status", refresh);
  const jobs = useGet<{ jobs: Job[] }>("cluster/jobs", refresh);
  return (
    <div class="cards">
      <Card title="Status">
        <Await state={status}>
          {(s) => (
            <>
              <p>
                <span class={`badge ${s.ready ? "good" : "warn"}`}>{s.ready ? "ready" : "not ready"}</span> Cluster{" "}
                <strong>{s.cluster_name}</strong>, version {s.version}: {s.nodes_alive} of {s.nodes} nodes alive,{" "}
                {s.shards_with_leader} of {s.shards} shards with a leader.
              </p>
              {[...s.problems, ...s.warnings].map((text) => (
                <p class="failure">{text}</p>
              ))}
            </>
          )}
        </Await>
      </Card>
      {admin ? <AdminCards /> : <Empty title="Replicas, rebalancing and backups need the admin or monitor role" />}
      <Card title="Jobs">
        <Await state={jobs}>
          {(data) => (
            <Rows
              headings={["Job", "Queued", "Repository", "State", "Details"]}
              empty="No recent jobs. cgctl repo add has the cluster ingest a repository."
              rows={data.jobs
                .toReversed()
                .slice(0, 100)
                .map((job) => [
                  job.id,
                  time(job.queued_millis),
                  job.source?.repo ?? "",
                  job.state.replace("JOB_STATE_", "").toLowerCase(),
                  job.note || (job.progress?.phase ?? ""),
                ])}
            />
          )}
        </Await>
      </Card>
    </div>
  );
}
