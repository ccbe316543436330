// The Cluster screen: the nodes, their connectivity, each account's leader, and leadership transfer.
import { useState, type FormEvent } from 'react';
import { health_lines, type NodeStanding } from '../cluster_health';
import { request, useRequest, useFetched } from '../request';
import { is_operator, useMe } from '../me';
import { ClusterDrawing } from '../parts/cluster_drawing';
import { Dialog } from '../parts/dialog';
import { Polled, ErrorNotice } from '../parts/shown';
import { Table } from '../parts/table';
import { to as link_to, useRoute } from '../route';
import { format_duration } from '../time';

/** A node in the format of `tally cluster status --json`, as seen by the node that serves this page. */
type Node = NodeStanding & {
  id: string;
  address: string;
  gone: boolean;
  self: boolean;
  heard_ago_ms?: number;
  round_trip_us?: number;
  heartbeats_missed?: number;
  trouble?: string;
};
type Group = {
  shard: string;
  leader: string; // empty if there is no leader
  commit: number;
  end: number;
  parked: string; // the reason, if no node hosts the account
  members: { id: string; name: string; duty: string; match: number; suspect: boolean }[];
};
type StandaloneStatus = { alone: true; accounts: string[]; pid: number; embedded_venue: boolean };
type ClusterStatus = {
  alone?: undefined;
  cluster: string;
  name: string;
  unfit: string;
  clock_ahead_ms?: number;
  nodes: Node[];
  groups: Group[];
};

export function Cluster(): JSX.Element {
  const { at } = useRoute();
  const cluster = useFetched<StandaloneStatus | ClusterStatus>('/cluster', 2000);
  return (
    <>
      <Polled of={cluster}>
        {(answer) => (answer.alone ? <SingleNode of={answer} /> : <Nodes of={answer} reload={cluster.reload} />)}
      </Polled>
      {at && <p className="muted">The Cluster screen always shows the present state, even if an earlier time is selected.</p>}
    </>
  );
}

const SingleNode = ({ of: { accounts, embedded_venue } }: { of: StandaloneStatus }): JSX.Element => (
  <>
    <h1>Cluster</h1>
    <p className="lead">
      Account {accounts.join(', ')} runs on a single node (server). If it fails, trading stops. A cluster of three nodes keeps
      trading if any one fails. To watch a failover, <a href={link_to('drills')}>start a drill</a>.
    </p>
    <ClusterDrawing />
    <AddNode embedded_venue={embedded_venue} />
  </>
);

const AddNode = ({ embedded_venue = false }: { embedded_venue?: boolean }): JSX.Element => (
  <section className="steps">
    <h2>Add a node</h2>
    <ol>
      {embedded_venue && (
        <li>
          Create and start another account with <code>tally init</code>. This one cannot have more nodes, because its simulated
          exchange runs inside its node.
        </li>
      )}
      <li>
        On a machine that runs the account, run <code>tally cluster invite</code>. It prints a token.
      </li>
      <li>
        On the new machine, run <code>tally cluster join TOKEN</code>, and then <code>tallyd</code>.
      </li>
    </ol>
  </section>
);

function Nodes({ of: cluster, reload }: { of: ClusterStatus; reload: () => void }): JSX.Element {
  const me = useMe();
  const [open, set_open] = useState<string | null>(); // the account whose leadership is being transferred, or null for all
  const nodes = by_name(cluster.nodes.filter(({ gone }) => !gone));
  const joiners = nodes.filter(({ joining }) => joining).map(({ name }) => name);
  const members = nodes.filter(({ joining }) => !joining);
  const ahead = cluster.clock_ahead_ms;
  return (
    <>
      <header className="head">
        <h1>Cluster {cluster.cluster}</h1>
        {is_operator(me) && members.length > 1 && (
          <button
            onClick={() => set_open(null)}
            title="Move all accounts to another server before you shut down or suspend a machine"
          >
            Transfer all leadership…
          </button>
        )}
      </header>
      <ul className="health" aria-label="Cluster health">
        {health_lines(nodes).map(({ text, is_bad }) => (
          <li key={text} className={is_bad ? 'bad' : ''}>
            {text}
          </li>
        ))}
        {ahead !== undefined && (
          <li className={Math.abs(ahead) >= 250 ? 'bad' : ''}>
            {ahead === 0
              ? 'Clocks are in sync'
              : `The clock of node ${cluster.name} is ${Math.abs(ahead)} ms ${ahead > 0 ? 'ahead' : 'behind'}`}
          </li>
        )}
        {cluster.unfit && <li className="bad">{cluster.unfit}</li>}
      </ul>
      <ClusterDrawing joiners={joiners} />
      <section>
        <h2>Leaders</h2>
        <Table
          label="Leaders"
          rows={cluster.groups}
          id={({ shard }) => shard}
          columns={[
            { head: 'Account', cell: ({ shard }) => system_logs[shard] ?? shard },
            { head: 'Leader', cell: ({ leader }) => leader || <span className="loss">none</span> },
            { head: 'Committed entries', cell: ({ commit }) => commit, figure: true, wide: true },
            { head: 'Replicas', cell: (group) => <ReplicaList of={group} joiners={joiners} />, wide: true, grow: true },
            {
              head: '',
              cell: ({ shard }) =>
                is_operator(me) && !(shard in system_logs) && members.length > 1 ? (
                  <button className="small" onClick={() => set_open(shard)} aria-label={`Transfer leadership of ${shard}`}>
                    Transfer…
                  </button>
                ) : null,
              figure: true,
            },
          ]}
        />
      </section>
      <section>
        <h2>
          Nodes <span className="muted">as seen from {cluster.name}</span>
        </h2>
        <Table
          label="Nodes"
          rows={nodes}
          id={({ id }) => id}
          columns={[
            {
              head: 'Node',
              cell: ({ name, self }) => (
                <>
                  {name}
                  {self && <span className="faint"> serves this page</span>}
                </>
              ),
            },
            { head: 'Reachable', cell: (node) => <Reachability of={node} /> },
            {
              head: 'Round trip',
              cell: ({ self, reachable, round_trip_us }) =>
                self || !reachable || round_trip_us === undefined ? '' : `${(round_trip_us / 1000).toFixed(1)} ms`,
              figure: true,
            },
            {
              head: 'Missed heartbeats',
              cell: ({ heartbeats_missed }) => heartbeats_missed ?? '',
              figure: true,
              wide: true,
              title: 'Heartbeats that did not arrive in time',
            },
            { head: 'Role', cell: ({ duty, joining }) => (joining ? 'joining' : (role_labels[duty] ?? duty)), wide: true },
            { head: 'Address', cell: ({ address }) => <span className="muted">{address}</span>, wide: true },
            { head: '', cell: ({ trouble }) => <span className="muted">{trouble}</span>, wide: true, grow: true },
          ]}
        />
      </section>
      <AddNode />
      {open !== undefined && (
        <TransferLeadership
          account={open}
          nodes={members}
          groups={cluster.groups}
          close={() => set_open(undefined)}
          reload={reload}
        />
      )}
    </>
  );
}

const by_name = <Named extends { name: string }>(all: Named[]): Named[] => [...all].sort((a, b) => (a.name < b.name ? -1 : 1));

const system_logs: { [shard: string]: string } = {
  accounts: 'account registry',
  system: 'cluster system log',
  users: 'users and tokens',
};
const role_labels: { [duty: string]: string } = {
  voter: 'voter',
  witness: 'witness (votes, but never leads)',
  learner: 'learner (catching up)',
};

const Reachability = ({ of: { self, reachable, joining, heard_ago_ms } }: { of: Node }): JSX.Element =>
  self ? (
    <span className="faint">this node</span>
  ) : reachable ? (
    <>yes</>
  ) : joining ? (
    <span className="muted">not yet</span>
  ) : (
    <span className="loss">no{!!heard_ago_ms && `, for ${format_duration(heard_ago_ms)}`}</span>
  );

/** The replicas of an account. Only the leader knows the replication progress of the others. */
const ReplicaList = ({ of: { members, commit, parked }, joiners }: { of: Group; joiners: string[] }): JSX.Element =>
  parked ? (
    <span className="loss">{parked}</span>
  ) : (
    <span className="muted">
      {by_name(members)
        .map(({ name, match, duty, suspect }) => {
          if (joiners.includes(name)) return `${name}: joining`;
          const behind = match > 0 && match < commit ? `${commit - match} behind` : '';
          return [name, [duty === 'voter' ? '' : duty, behind, suspect ? 'suspect' : ''].filter(Boolean).join(', ')]
            .filter(Boolean)
            .join(': ');
        })
        .join(' · ')}
    </span>
  );

function TransferLeadership({
  account,
  nodes,
  groups,
  close,
  reload,
}: {
  account: string | null;
  nodes: Node[];
  groups: Group[];
  close: () => void;
  reload: () => void;
}): JSX.Element {
  const leader = groups.find(({ shard }) => shard === account)?.leader;
  const candidates = nodes.filter(({ name, duty, reachable }) => duty === 'voter' && reachable && name !== leader);
  const [to, set_to] = useState(candidates[0]?.name ?? '');
  const transfer = useRequest((_key, payload: object) => request<object>('POST', '/cluster/leader', payload));
  const submit = async (event: FormEvent): Promise<void> => {
    event.preventDefault();
    if (await transfer.run({ to, ...(account !== null && { account }) })) reload();
  };
  const subject = account ?? 'all accounts';
  if (transfer.answer)
    return (
      <Dialog title={`Transferring leadership of ${subject} to ${to}`} close={close}>
        <p role="status">
          The new leader (the node that trades for the account) takes over once the status of every order is known, usually within
          a second. Changing the leader never loses an order or executes one twice.
        </p>
        <button className="main" onClick={close}>
          Close
        </button>
      </Dialog>
    );
  return (
    <Dialog title={`Transfer leadership of ${subject}`} close={close}>
      <form className="fields" onSubmit={submit}>
        <label>
          {' '}
          New leader
          <select value={to} onChange={(event) => set_to(event.target.value)}>
            {candidates.map(({ name, address }) => (
              <option key={name} value={name}>
                {name}, {address}
              </option>
            ))}
          </select>
        </label>
        {candidates.length === 0 && (
          <p className="muted">No other node that can become the leader is reachable. Start or reconnect another node first.</p>
        )}
        {transfer.problem && <ErrorNotice problem={transfer.problem} />}
        <button className="main" disabled={!to || transfer.busy}>
          Transfer leadership
        </button>
      </form>
    </Dialog>
  );
}
