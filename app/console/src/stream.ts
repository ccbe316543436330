// One WebSocket for the whole page. Watches of one path are shared; after a cut each goes on from the last place it saw.
import type { ConsoleStatus } from './api';
import { with_known_nodes, type ReceivedStatus } from './condition';
import { parse_exactly } from './exact_json';
import { cut, fold, nothing, type Held } from './fold';
import type { Frame, Problem, Wish } from './wire';

export type Link = {
  phase: 'connecting' | 'open' | 'cut'; // to the server of this page
  since: number;
  why?: string;
  again_at?: number;
  node_gone?: string; // the server is there, its node is not: why
};
export type Watched = Held & { problem?: Problem };

const silence_ms_max = 12_000; // the server says something every five seconds
const linger_ms = 10_000; // so that going back to a screen shows it at once

/** How long to wait before the next try: doubling up to eight seconds, half of it chance, so that not all come at once. */
export const pause_ms = (failures: number, chance: number): number => Math.min(8000, 250 * 2 ** failures) * (0.5 + chance / 2);

type Watch = { id: number; path: string; held: Watched; listeners: Set<() => void>; leaving?: number };

export class Stream {
  private readonly watches = new Map<string, Watch>();
  private readonly by_id = new Map<number, Watch>();
  private readonly link_listeners = new Set<() => void>();
  private readonly status_listeners = new Set<() => void>();
  private socket: WebSocket | undefined;
  private next_id = 1;
  private failures = 0;
  private heard_at = 0;
  private timer = 0;
  link: Link = { phase: 'connecting', since: Date.now() };
  status: ReceivedStatus | undefined; // the latest, which outlives the connection

  constructor(private readonly url: string) {
    addEventListener('online', () => this.retry());
    document.addEventListener('visibilitychange', () => document.hidden || this.retry());
    setInterval(() => this.socket && Date.now() - this.heard_at > silence_ms_max && this.lost('the connection timed out'), 1000);
  }

  start(): void {
    if (this.socket) return;
    const socket = new WebSocket(this.url);
    this.socket = socket;
    this.heard_at = Date.now();
    socket.onopen = () => {
      this.say_link({ phase: 'open', since: Date.now() });
      for (const watch of this.watches.values()) watch.held = cut(watch.held);
      this.request([...this.watches.values()].filter((watch) => !watch.held.problem));
    };
    socket.onmessage = (message) => this.hear(parse_exactly(String(message.data)) as Frame);
    socket.onclose = () => this.socket === socket && this.lost();
  }

  /** Ends everything: another person, or nobody, is there now. */
  stop(): void {
    clearTimeout(this.timer);
    const socket = this.socket;
    this.socket = undefined;
    socket?.close();
    for (const watch of this.watches.values()) clearTimeout(watch.leaving);
    this.watches.clear();
    this.by_id.clear();
    this.failures = 0;
    this.status = undefined;
  }

  /** Does not wait for the pause to end. */
  retry(): void {
    if (this.link.phase !== 'cut' || this.socket) return;
    clearTimeout(this.timer);
    this.start();
  }

  watch(path: string, listener: () => void): () => void {
    let watch = this.watches.get(path);
    if (!watch) {
      watch = { id: this.next_id++, path, held: nothing, listeners: new Set() };
      this.watches.set(path, watch);
      this.by_id.set(watch.id, watch);
      this.request([watch]);
    } else if (watch.held.problem && watch.listeners.size === 0) {
      // The cause of an earlier screen's refusal may have ended, as when the first strategy is deployed.
      watch.held = nothing;
      this.request([watch]);
    }
    const kept = watch;
    clearTimeout(kept.leaving);
    kept.listeners.add(listener);
    return () => {
      kept.listeners.delete(listener);
      if (kept.listeners.size === 0)
        kept.leaving = window.setTimeout(() => this.forget(kept), path.includes('at=') ? 0 : linger_ms);
    };
  }

  held(path: string): Watched {
    return this.watches.get(path)?.held ?? nothing;
  }

  /** Whether everything that somebody looks at has been answered. */
  settled(): boolean {
    return [...this.watches.values()].every(({ listeners, held }) => !listeners.size || held.reached || held.problem);
  }

  on_link(listener: () => void): () => void {
    this.link_listeners.add(listener);
    return () => this.link_listeners.delete(listener);
  }

  on_status(listener: () => void): () => void {
    this.status_listeners.add(listener);
    return () => this.status_listeners.delete(listener);
  }

  private update_status(status: ConsoleStatus): void {
    this.status = { status: with_known_nodes(status, this.status?.status), received_at: Date.now() };
    for (const listener of [...this.status_listeners]) listener();
  }

  private request(watches: Watch[]): void {
    if (!watches.length) return;
    this.send({ watch: watches.map(({ id, path, held }) => (held.place ? { id, path, since: held.place } : { id, path })) });
  }

  private forget(watch: Watch): void {
    this.watches.delete(watch.path);
    this.by_id.delete(watch.id);
    this.send({ unwatch: [watch.id] });
  }

  private send(what: Wish): void {
    if (this.socket?.readyState === WebSocket.OPEN) this.socket.send(JSON.stringify(what));
  }

  private hear(frame: Frame): void {
    this.heard_at = Date.now();
    this.failures = 0;
    if ('ping' in frame) this.send({ pong: frame.ping });
    else if ('bye' in frame) this.lost(frame.bye);
    else if ('status' in frame) this.update_status(frame.status);
    else if ('node' in frame)
      this.say_link({
        ...this.link,
        node_gone: frame.node.connected ? undefined : (frame.node.why ?? 'the node is unreachable'),
      });
    else this.update_watch(frame);
  }

  private update_watch(frame: Extract<Frame, { id: unknown }>): void {
    const watch = this.by_id.get(frame.id);
    if (!watch) return;
    const before = watch.held;
    watch.held = 'problem' in frame ? { ...cut(before), problem: frame.problem } : fold(before, frame);
    if (watch.held.rows !== before.rows || watch.held.at !== before.at || watch.held.problem) {
      for (const listener of [...watch.listeners]) listener();
    }
  }

  private lost(why?: string): void {
    const socket = this.socket;
    this.socket = undefined;
    socket?.close();
    const wait = pause_ms(this.failures++, Math.random());
    const since = this.link.phase === 'cut' ? this.link.since : Date.now();
    this.say_link({ phase: 'cut', since, why: why ?? this.link.why, again_at: Date.now() + wait });
    clearTimeout(this.timer);
    this.timer = window.setTimeout(() => this.start(), wait);
  }

  private say_link(link: Link): void {
    this.link = link;
    for (const listener of [...this.link_listeners]) listener();
  }
}

export const stream = new Stream(`${location.protocol === 'https:' ? 'wss' : 'ws'}://${location.host}/v1/stream`);
