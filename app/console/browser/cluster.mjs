// Test fixture: three nodes with a console each, and a simulated venue in a process of its own.
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { eventually, Fixture, log_in } from './fixture.mjs';

const names = ['a', 'b', 'c'];

/** Picks ports below the ephemeral range and the ranges of other tests, so that a port stays free while its process is down. */
export async function free_addresses(count) {
  const found = new Set();
  while (found.size < count) {
    const port = 12_000 + Math.floor(Math.random() * 8_000);
    const server = createServer().listen(port, '127.0.0.1');
    await once(server, 'listening').then(
      () => found.add(`127.0.0.1:${port}`),
      () => undefined,
    );
    await new Promise((closed) => server.close(closed));
  }
  return [...found];
}

export class Cluster extends Fixture {
  nodes = new Map(); // by name: the addresses, and the processes `node` and `console`

  async begin() {
    await this.open();
    const [venue, ...addresses] = await free_addresses(7);
    this.venue_address = venue;
    const profile = readFileSync(process.env.TALLY_PROFILE, 'utf8').replace(/^ {2}venue: paper$/m, `$&\n  address: ${venue}`);
    writeFileSync(join(this.folder, 'profile.yaml'), profile);
    await this.start_venue();
    for (const name of names) {
      this.nodes.set(name, { listen: addresses.pop(), web: addresses.pop() });
      const how = name === 'a' ? ['init', '--profile', 'profile.yaml'] : ['join', '--via', this.nodes.get('a').listen];
      this.run('cluster', ...how, '--data', name, '--name', name, '--listen', this.nodes.get(name).listen);
    }
    await Promise.all(names.map((name) => this.start_node(name)));
    await this.healthy();
    this.run('cluster', 'rebalance', 'off', '--data', 'a');
  }

  async start_venue() {
    const args = ['venue', 'run', '--data', 'venue', '--listen', this.venue_address, '--profile', 'profile.yaml'];
    this.venue = (await this.start('tally', args, /127\.0\.0\.1/)).child;
  }

  /** Starts the node and its console, unless they are running. */
  async start_node(name) {
    const own = this.nodes.get(name);
    own.node ??= (await this.start('tallyd', ['--data', name], /node\.sock/)).child;
    own.console ??= (await this.start('tally', ['console', '--data', name, '--listen', own.web], /http:\/\//)).child;
  }

  /** Kills the given processes of a node. By default both, as if its machine had failed. */
  async crash(name, processes = ['node', 'console']) {
    const own = this.nodes.get(name);
    for (const which of processes) {
      await this.kill(own[which]);
      own[which] = undefined;
    }
  }

  /** Starts whatever is down, and waits until every log has a leader and three voters. */
  async healthy() {
    await Promise.all(names.map((name) => this.start_node(name)));
    await eventually(() => {
      const { groups, nodes } = this.status('a');
      const complete = ({ leader, members }) => leader && members.filter(({ duty }) => duty === 'voter').length === 3;
      const formed = groups.some(({ shard }) => shard === 'demo') && groups.every(complete);
      return formed && nodes.every(({ reachable }) => reachable) ? '' : JSON.stringify({ groups, nodes });
    }, 'the cluster did not form');
  }

  /** An investor with 10,000, half of it in a subscription to the source `tips`. */
  add_investor(name) {
    this.run('investor', 'deposit', name, '10000', '--data', 'a');
    const terms = ['--source', 'tips', '--product', 'BTC-USD', '--capital', '5000', '--risk', '0.01', '--leverage', '1'];
    this.run('subscription', 'add', `${name}-btc`, '--investor', name, ...terms, '--data', 'a');
  }

  status(name) {
    return JSON.parse(this.run('cluster', 'status', '--json', '--data', name));
  }

  /** The account's leader, as the node `name` sees it. */
  leader(name = 'a') {
    return this.status(name).groups.find(({ shard }) => shard === 'demo').leader;
  }

  others(name) {
    return names.filter((other) => other !== name);
  }

  url(name) {
    return `http://${this.nodes.get(name).web}/`;
  }

  /** A page of the node's console on which the user has logged in. */
  async page(node, user) {
    const page = await this.blank_page(this.url(node));
    await log_in(page, user);
    return page;
  }
}
