// The page's single WebSocket. A watch is a subscription to an API path, and is shared by all components that use that path.
// After a reconnect, each watch resumes from its last position.
import type { ConsoleStatus } from './api';
import { with_known_nodes, type ReceivedStatus } from './condition';
import { parse_exactly } from './exact_json';
import { without_draft, apply_frame, empty_cache, type CachedRows } from './fold';
import type { Frame, Problem, ClientFrame } from './wire';

export type Connection = {
  phase: 'connecting' | 'open' | 'cut'; // the connection to the console's server. 'cut' means disconnected.
  since: number;
  why?: string;
  retry_at?: number;
  node_gone?: string; // the reason, if the server responds but cannot reach its node
};
export type Watched = CachedRows & { problem?: Problem };

const silence_ms_max = 12_000; // the server sends a frame at least every five seconds
const linger_ms = 10_000; // an unused watch is kept this long, so that going back to a screen is instant

/**
 * The reconnect delay: exponential backoff up to eight seconds. Half of it is jitter, so that clients do not all return at once.
 */
export const pause_ms = (failures: number, random: number): number => Math.min(8000, 250 * 2 ** failures) * (0.5 + random / 2);

type Watch = { id: number; path: string; cache: Watched; listeners: Set<() => void>; linger_timer?: number };

export class Stream {
  private readonly watches = new Map<string, Watch>();
  private readonly by_id = new Map<number, Watch>();
  private readonly link_listeners = new Set<() => void>();
  private readonly status_listeners = new Set<() => void>();
  private socket: WebSocket | undefined;
  private next_id = 1;
  private failures = 0;
  private frame_at = 0;
  private timer = 0;
  link: Connection = { phase: 'connecting', since: Date.now() };
  status: ReceivedStatus | undefined; // the latest, which outlives the connection

  constructor(private readonly url: string) {
    addEventListener('online', () => this.retry());
    document.addEventListener('visibilitychange', () => document.hidden || this.retry());
    setInterval(
      () => this.socket && Date.now() - this.frame_at > silence_ms_max && this.on_disconnect('the connection timed out'),
      1000,
    );
  }

  start(): void {
    if (this.socket) return;
    const socket = new WebSocket(this.url);
    this.socket = socket;
    this.frame_at = Date.now();
    socket.onopen = () => {
      this.set_link({ phase: 'open', since: Date.now() });
      for (const watch of this.watches.values()) watch.cache = without_draft(watch.cache);
      this.request([...this.watches.values()].filter((watch) => !watch.cache.problem));
    };
    socket.onmessage = (message) => this.receive(parse_exactly(String(message.data)) as Frame);
    socket.onclose = () => this.socket === socket && this.on_disconnect();
  }

  /** Closes the socket and drops all data. Called when the user logs out or changes. */
  stop(): void {
    clearTimeout(this.timer);
    const socket = this.socket;
    this.socket = undefined;
    socket?.close();
    for (const watch of this.watches.values()) clearTimeout(watch.linger_timer);
    this.watches.clear();
    this.by_id.clear();
    this.failures = 0;
    this.status = undefined;
  }

  /** Reconnects immediately, skipping the backoff. */
  retry(): void {
    if (this.link.phase !== 'cut' || this.socket) return;
    clearTimeout(this.timer);
    this.start();
  }

  watch(path: string, listener: () => void): () => void {
    let watch = this.watches.get(path);
    if (!watch) {
      watch = { id: this.next_id++, path, cache: empty_cache, listeners: new Set() };
      this.watches.set(path, watch);
      this.by_id.set(watch.id, watch);
      this.request([watch]);
    } else if (watch.cache.problem && watch.listeners.size === 0) {
      // Retry a watch that was refused earlier. The cause may have ended, for example if the first strategy has been deployed
      // since.
      watch.cache = empty_cache;
      this.request([watch]);
    }
    const subscribed = watch;
    clearTimeout(subscribed.linger_timer);
    subscribed.listeners.add(listener);
    return () => {
      subscribed.listeners.delete(listener);
      if (subscribed.listeners.size === 0)
        subscribed.linger_timer = window.setTimeout(() => this.forget(subscribed), path.includes('at=') ? 0 : linger_ms);
    };
  }

  cache(path: string): Watched {
    return this.watches.get(path)?.cache ?? empty_cache;
  }

  /** Whether every watch that has a listener has received its data or an error. */
  settled(): boolean {
    return [...this.watches.values()].every(({ listeners, cache }) => !listeners.size || cache.reached || cache.problem);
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
    this.send({ watch: watches.map(({ id, path, cache }) => (cache.place ? { id, path, since: cache.place } : { id, path })) });
  }

  private forget(watch: Watch): void {
    this.watches.delete(watch.path);
    this.by_id.delete(watch.id);
    this.send({ unwatch: [watch.id] });
  }

  private send(client_frame: ClientFrame): void {
    if (this.socket?.readyState === WebSocket.OPEN) this.socket.send(JSON.stringify(client_frame));
  }

  private receive(frame: Frame): void {
    this.frame_at = Date.now();
    this.failures = 0;
    if ('ping' in frame) this.send({ pong: frame.ping });
    else if ('bye' in frame) this.on_disconnect(frame.bye);
    else if ('status' in frame) this.update_status(frame.status);
    else if ('node' in frame)
      this.set_link({
        ...this.link,
        node_gone: frame.node.connected ? undefined : (frame.node.why ?? 'the node is unreachable'),
      });
    else this.update_watch(frame);
  }

  private update_watch(frame: Extract<Frame, { id: unknown }>): void {
    const watch = this.by_id.get(frame.id);
    if (!watch) return;
    const before = watch.cache;
    watch.cache = 'problem' in frame ? { ...without_draft(before), problem: frame.problem } : apply_frame(before, frame);
    if (watch.cache.rows !== before.rows || watch.cache.at !== before.at || watch.cache.problem) {
      for (const listener of [...watch.listeners]) listener();
    }
  }

  private on_disconnect(why?: string): void {
    const socket = this.socket;
    this.socket = undefined;
    socket?.close();
    const wait = pause_ms(this.failures++, Math.random());
    const since = this.link.phase === 'cut' ? this.link.since : Date.now();
    this.set_link({ phase: 'cut', since, why: why ?? this.link.why, retry_at: Date.now() + wait });
    clearTimeout(this.timer);
    this.timer = window.setTimeout(() => this.start(), wait);
  }

  private set_link(link: Connection): void {
    this.link = link;
    for (const listener of [...this.link_listeners]) listener();
  }
}

export const stream = new Stream(`${location.protocol === 'https:' ? 'wss' : 'ws'}://${location.host}/v1/stream`);
