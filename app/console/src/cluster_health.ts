// The health lines of the Cluster screen. Only members count, because a joining node has no vote yet. Pure.
export type NodeStanding = {
  name: string;
  duty: string; // voter, learner, witness
  reachable: boolean;
  joining?: boolean;
};
export type HealthLine = { text: string; is_bad: boolean };

const names = (nodes: NodeStanding[]): string => nodes.map(({ name }) => name).join(', ');

function redundancy_text(failures_tolerated: number): string {
  if (failures_tolerated < 0) return 'Trading has stopped, because too few nodes are reachable. Restart or reconnect the unreachable nodes';
  if (failures_tolerated === 0) return 'No redundancy: one node failure would stop trading';
  return `Trading continues if ${failures_tolerated === 1 ? '1 node fails' : `${failures_tolerated} nodes fail`}`;
}

export function health_lines(nodes: NodeStanding[]): HealthLine[] {
  const joiners = nodes.filter(({ joining }) => joining);
  const members = nodes.filter(({ joining }) => !joining);
  const lost = members.filter(({ reachable }) => !reachable);
  const votes = (among: NodeStanding[]): number => among.filter(({ duty }) => duty !== 'learner').length;
  const failures_tolerated = Math.ceil(votes(members) / 2) - 1 - votes(lost);
  const joining = { text: `Joining: ${names(joiners)}. A node becomes a member once it runs and has caught up`, is_bad: false };
  return [
    { text: lost.length > 0 ? `Unreachable: ${names(lost)}` : 'All members are reachable', is_bad: lost.length > 0 },
    { text: redundancy_text(failures_tolerated), is_bad: failures_tolerated < 1 },
    ...(joiners.length > 0 ? [joining] : []),
  ];
}
