// A drawing of the selected account's replicas: the leader, and below it every other node with its lag.
// It uses the supervision tree, because in the cluster's status only the leader knows the progress of the others.
import { counted } from '../actor_summary';
import type { SupervisionRow } from '../api';
import { grouped } from '../decimal';
import { capitalized } from '../rules';
import { useConnection, useWatch } from '../watch';
import './cluster_drawing.css';
import { WhenLoaded } from './shown';

type Box = { name: string; role: string; detail: string; look: 'leading' | 'following' | 'down' | 'absent' };

function box_of({ name, state }: SupervisionRow, replica: SupervisionRow | undefined, has_leader: boolean): Box {
  if (state === 'unreachable') return { name, role: 'Unreachable', detail: 'Lag unknown', look: 'down' };
  if (!replica || replica.state === 'unknown') return { name, role: 'No report', detail: 'Lag unknown', look: 'absent' };
  const [role, place] = [capitalized(replica.state), `At entry ${grouped(replica.version)}`];
  if (replica.state === 'leader') return { name, role, detail: place, look: 'leading' };
  return { name, role, detail: has_leader ? `Lag: ${counted(replica.lag, 'entry', 'entries')}` : place, look: 'following' };
}

const joining_box = ({ name, state }: SupervisionRow): Box => ({
  name,
  role: 'Joining',
  detail: state === 'up' ? 'Catching up' : 'Not connected yet',
  look: 'absent',
});

const no_leader: Box = { name: 'No leader', role: 'Nothing is traded', detail: 'An election needs a majority', look: 'down' };
const vacancies: Box[] = ['Second node', 'Third node'].map((name) => ({ name, role: 'Not added', detail: '', look: 'absent' }));

/** `joiners` names the nodes that have no vote yet. The tree marks such a node only while it is unreachable. */
export function ClusterDrawing({ joiners = [] }: { joiners?: string[] }): JSX.Element {
  const tree = useWatch('tree', {}, 'now');
  const is_current = useConnection().phase === 'open' && tree.state !== 'disconnected';
  const replicas = is_current ? tree.rows.filter(({ level }) => level === 'account') : [];
  const has_leader = replicas.some(({ state }) => state === 'leader');
  const replica_on = ({ id }: SupervisionRow): SupervisionRow | undefined => replicas.find(({ parent }) => parent === id);
  const is_joining = ({ name, state }: SupervisionRow): boolean => state === 'joining' || joiners.includes(name);
  const boxes = tree.rows
    .filter(({ level }) => level === 'node')
    .map((node) => (is_joining(node) ? joining_box(node) : box_of(node, replica_on(node), has_leader)));
  const leader = boxes.find(({ look }) => look === 'leading') ?? (is_current ? no_leader : undefined);
  const others = [...boxes.filter((box) => box !== leader), ...vacancies.slice(boxes.length - 1)];
  return (
    <WhenLoaded watch={tree} empty="No node has reported yet.">
      {() => (
        <figure className={`cluster-drawing ${others.length > 2 ? 'many' : ''}`} aria-label="Leader and lag of each node">
          {leader && <NodeBox of={leader} />}
          {leader && <Links looks={others.map(({ look }) => (has_leader ? look : 'absent'))} />}
          <ul>
            {others.map((box) => (
              <li key={box.name}>
                <NodeBox of={box} />
              </li>
            ))}
          </ul>
          <figcaption>The leader runs the account’s actors, and copies each journal entry to the other nodes.</figcaption>
        </figure>
      )}
    </WhenLoaded>
  );
}

const Links = ({ looks }: { looks: Box['look'][] }): JSX.Element => (
  <svg className="node-links" viewBox={`0 0 ${2 * looks.length} 2`} preserveAspectRatio="none" aria-hidden="true">
    {looks.map((look, index) => (
      <path key={index} className={look} d={`M${looks.length} 0C${looks.length} 1.6 ${2 * index + 1} .4 ${2 * index + 1} 2`} />
    ))}
  </svg>
);

const NodeBox = ({ of: { name, role, detail, look } }: { of: Box }): JSX.Element => (
  <div className={`node-box ${look}`}>
    <svg viewBox="0 0 32 24" aria-hidden="true">
      <rect x="5" y="2" width="22" height="15" rx="2" />
      <path d="M1 21h30" />
    </svg>
    <strong>{name}</strong>
    <span className="node-role">{role}</span>
    <span className="muted">{detail}</span>
  </div>
);
