// Keeps requests within IBKR's rate limits. An excess can block this machine's address for ten minutes.
import { readFileSync, writeFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import type { Options } from "./options.js";

/** A request that takes longer has certainly arrived, and must not hold back an order. */
const arrivalMsMax = 2000;

/**
 * The limit of ten requests a second. A trading process takes six, so that a check or a download can run beside it. A request
 * counts until a second after its response, because its arrival may have been delayed.
 */
export class Pacer {
  private readonly slots = new Set<Promise<unknown>>();
  private exclusiveTail: Promise<unknown> = Promise.resolve();
  private exclusiveCount = 0;
  private historyTail: Promise<unknown> = Promise.resolve();

  constructor(private readonly options: Options) {}

  async run<Result>(isExclusive: boolean, send: () => Promise<Result>): Promise<Result> {
    const { purpose, pauseFactor } = this.options;
    for (;;) {
      if (!isExclusive && this.exclusiveCount > 0) await this.exclusiveTail;
      else if (this.slots.size >= (purpose === "trade" ? 6 : 3)) await Promise.race(this.slots);
      else break;
    }
    const response = send();
    if (pauseFactor === 0) return response;
    const slot: Promise<unknown> = Promise.race([response.catch(() => {}), sleep(arrivalMsMax, undefined, { ref: false })])
      .then(() => sleep(1000 * pauseFactor))
      .then(() => this.slots.delete(slot));
    this.slots.add(slot);
    return response;
  }

  /** IBKR allows only five open requests for history, from all processes together. */
  forHistory<Result>(work: () => Promise<Result>): Promise<Result> {
    const result = this.historyTail.then(work);
    this.historyTail = result.catch(() => {});
    return result;
  }

  /** No other request starts while `work` runs, and waiting queries go after it. */
  exclusively<Result>(work: () => Promise<Result>): Promise<Result> {
    this.exclusiveCount++;
    const result = this.exclusiveTail.then(work).finally(() => this.exclusiveCount--);
    this.exclusiveTail = result.catch(() => {});
    return result;
  }
}

/**
 * An endpoint that allows one request in `limitMs`. Callers share a request, but never one that was sent before their call.
 * A file in the working directory tells the account's other adapter processes when the last request was made.
 */
export class SlowEndpoint<Result> {
  private readonly gapMs: number;
  private readonly file: string;
  private usedAt: number;
  private upcoming?: Promise<Result>;
  private previous: Promise<unknown> = Promise.resolve();

  constructor(
    name: string,
    { purpose, pauseFactor }: Options,
    private readonly send: () => Promise<Result>,
    limitMs = 5000,
  ) {
    // The gaps differ, so that two waiting processes do not wake together.
    this.gapMs = (limitMs + (purpose === "trade" ? 400 : 100)) * pauseFactor;
    this.file = `.ibkr-${name}-requested`;
    // After a failover, another machine may have made the last request.
    this.usedAt = purpose === "trade" ? Date.now() : 0;
  }

  request(): Promise<Result> {
    this.upcoming ??= this.previous.then(async () => {
      await this.waitForSlot();
      this.upcoming = undefined;
      this.markUsed();
      return this.send().finally(() => this.markUsed());
    });
    this.previous = this.upcoming.catch(() => {});
    return this.upcoming;
  }

  private async waitForSlot(): Promise<void> {
    for (let waitedFor = -1; this.gapMs > 0; ) {
      const usedAt = Math.max(this.usedAt, this.usedByOthersAt());
      const waitMs = Math.min(usedAt - Date.now(), 0) + this.gapMs; // the clock may have been set back
      if (waitMs <= 0 || usedAt === waitedFor) return;
      waitedFor = usedAt;
      await sleep(waitMs);
    }
  }

  private usedByOthersAt(): number {
    try {
      return Number(readFileSync(this.file, "utf8")) || 0;
    } catch {
      return 0;
    }
  }

  private markUsed(): void {
    this.usedAt = Date.now();
    try {
      if (this.gapMs > 0) writeFileSync(this.file, String(this.usedAt));
    } catch {
      // In a read-only directory, only this process's own requests are paced.
    }
  }
}
