// The login and the trading session of the mock's one username.

const idleMsMax = 360_000;

/** The state that IBKR forgets with a trading session. */
export class TradingSession {
  readonly suppressed = new Set<string>();
  private readonly requested = new Set<string>();

  has(subject: string): boolean {
    return this.requested.has(subject);
  }

  /** Whether this is the session's first request for the subject. */
  isFirst(subject: string): boolean {
    return !this.requested.has(subject) && !!this.requested.add(subject);
  }
}

export class Sessions {
  isLoggedIn = true;
  /** During the nightly pause, every request fails. */
  isPaused = false;
  /** Another program has the username's trading session. */
  hasCompetitor = false;
  trading?: TradingSession;
  logins = 1;
  private lastRequestAt = 0;

  noteRequest(): void {
    if (Date.now() - this.lastRequestAt > idleMsMax) this.trading = undefined;
    this.lastRequestAt = Date.now();
  }

  /** A login in the browser also starts a trading session. */
  logIn(): void {
    this.isLoggedIn = true;
    this.logins++;
    this.trading = new TradingSession();
  }

  start(competes: boolean) {
    if (competes) this.hasCompetitor = false;
    if (!this.hasCompetitor) this.trading = new TradingSession();
    return { ...this.status(), established: false };
  }

  status() {
    return { authenticated: !!this.trading, competing: this.hasCompetitor, connected: true, MAC: "00:11:22:33:44:55" };
  }
}
