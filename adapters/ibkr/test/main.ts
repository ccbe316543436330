// Runs all tests of the adapter. It runs in a temporary directory, because the adapter notes its last requests there.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import "./logins.js";
import "./lookups.js";
import "./market_data.js";
import "./placing.js";
import "./rates.js";
import "./setup.js";
import "./statements.js";

const directory = mkdtempSync(join(tmpdir(), "tally-ibkr-"));
process.chdir(directory);
process.on("exit", () => rmSync(directory, { recursive: true }));
