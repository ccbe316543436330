// The adapter's settings and keys, validated.
import { AdapterError, type Setup } from "../../kit/protocol.js";
import { Settings } from "../../kit/settings.js";

export interface Options {
  keyId: string;
  secret: string;
  paper: boolean;
  feed: "iex" | "sip";
  /** Bars that closed more recently are not requested. */
  dataDelayMs: number;
  adjustment: "split" | "raw" | "all";
  extendedHours: boolean;
  queueWhileClosed: boolean;
  fractional: boolean;
  /** False for a check or a download. */
  sendsOrders: boolean;
  graceMs: string;
  /** A mock that replaces all of Alpaca's hosts. */
  mockUrl?: string;
}

// Alpaca's free plan includes the consolidated feed, except for the last 15 minutes.
const freeSipDelayMs = 16 * 60_000;

export function readOptions(setup: Setup): Options {
  const names = ["paper", "feed", "adjustment", "extendedHours", "queueWhileClosed", "fractional", "graceMs", "mockUrl"];
  const settings: Settings = new Settings(setup.settings, names);
  const paper = settings.choice("paper", ["true", "false"]) === "true";
  if (setup.simulated && !paper)
    settings.refuse("paper", "is false, but the configuration has `simulated: true`. Correct one of them");
  const download = setup.purpose === "history";
  if (!download && setup.currency !== "USD")
    throw new AdapterError("unsupported", `Alpaca accounts are in USD, not ${setup.currency}. Set \`currency: USD\``);
  const { keyId, secret } = setup.credentials;
  if (!keyId || !secret)
    throw new AdapterError(
      "unsupported",
      "Alpaca needs a key file with the entries `keyId` and `secret`, also for historical bars. A free paper account has keys",
    );
  const adjustment = settings.choice("adjustment", ["split", "raw", "all"]);
  return {
    keyId,
    secret,
    paper,
    feed: settings.choice("feed", download ? ["sip", "iex"] : ["iex", "sip"]),
    dataDelayMs: download && settings.text("feed") === undefined ? freeSipDelayMs : 0,
    adjustment: download ? adjustment : "raw",
    extendedHours: settings.flag("extendedHours"),
    queueWhileClosed: settings.flag("queueWhileClosed"),
    fractional: settings.flag("fractional"),
    sendsOrders: setup.purpose === "trade",
    graceMs: settings.graceMs(),
    mockUrl: settings.loopbackUrl("mockUrl"),
  };
}
