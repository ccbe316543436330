// The health lines of the Cluster screen.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { health_lines, type NodeStanding } from '../src/cluster_health';

const up = (name: string): NodeStanding => ({ name, duty: 'voter', reachable: true });
const down = (name: string): NodeStanding => ({ ...up(name), reachable: false });
const joining = (node: NodeStanding): NodeStanding => ({ ...node, joining: true });

const cases: [string, NodeStanding[], RegExp][] = [
  ['A joining node does not stop trading', [up('a'), joining(down('b'))], /^All members are reachable \| No redundancy.* \| Joining: b\./],
  ['A joining node adds no redundancy', [up('a'), up('b'), joining(up('c'))], /No redundancy.* Joining: c\./],
  ['A joining node does not replace a lost member', [up('a'), down('b'), joining(up('c'))], /^Unreachable: b \| Trading has stopped/],
  ['A witness votes', [up('a'), up('b'), { ...up('c'), duty: 'witness' }], /if 1 node fails$/],
  ['A lost learner costs no vote', [up('a'), up('b'), up('c'), { ...down('d'), duty: 'learner' }], /^Unreachable: d .* 1 node fails$/],
  ['Five members survive two failures', [...'abcde'].map(up), /if 2 nodes fail$/],
];

for (const [title, nodes, expected] of cases)
  test(title, () => assert.match(health_lines(nodes).map(({ text }) => text).join(' | '), expected));
