// Makes an adapter follow a test's shifted clock: `node --import shifted_clock.js`. Only tests load this file.
// actors/host/live/shifted_clock.hpp describes the format of TALLY_CLOCK_FILE. Request timeouts stay in real time.
import { openSync, readSync } from "node:fs";
import { clockCheck } from "./bar_poller.js";

const file = openSync(process.env.TALLY_CLOCK_FILE ?? "", "r");
const fields = new BigInt64Array(2);
const realNow = Date.now;
const nsPerMs = 1_000_000n;

Date.now = () => {
  readSync(file, fields, 0, fields.byteLength, 0);
  const [offset = 0n, slowdown = 1n] = fields;
  return Number((offset + (BigInt(realNow()) * nsPerMs) / slowdown) / nsPerMs);
};
clockCheck.intervalMs = 8;
