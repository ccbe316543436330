// The adapter's settings and keys, validated.
import { X509Certificate } from "node:crypto";
import { compare, divide, round } from "../../kit/decimal.js";
import { AdapterError, type Setup } from "../../kit/protocol.js";
import { Settings } from "../../kit/settings.js";
import { type OAuthKeys, oauthKeyNames, readOAuthKeys } from "./oauth.js";
import { isSelftestCode } from "./selftest_code.js";

export interface Options {
  purpose: Setup["purpose"];
  paper: boolean;
  /** The account's id. It may be omitted if the login has only one. */
  account?: string;
  apiUrl: string;
  /** The gateway's address and certificate. Without them, the adapter logs in with OAuth. */
  gateway?: { url: string; certificate?: string };
  oauth?: OAuthKeys;
  flex?: { url: string; token: string; query: string };
  feeRate: string;
  /** The minimum commission, and the smallest purchase that is worth it. Absent if the currency has no default. */
  commission?: { min_commission: string; min_purchase: string };
  balanceRounding: string;
  graceMs: string;
  /** Scales the pauses between requests. It is 1, except with a mock or in a replay. */
  pauseFactor: number;
}

export const manual = "docs/interactive-brokers.md";
export const balanceUnits = ["0.01", "0.1", "1"] as const;

/** The minimum commissions of the fixed price list, with smart routing. */
const minCommissions: Record<string, string> = { USD: "1", EUR: "3", GBP: "3", CHF: "5", CAD: "1" };
const settingNames = [
  ...["paper", "account", "gateway", "selftest", "feeRate", "minCommission", "commissionShareMax", "balanceRounding"],
  ...["graceMs", "mockUrl", "mockPauseFactor"],
];

function refuseKeys(reason: string): never {
  throw new AdapterError("unsupported", `${reason}. See ${manual}`);
}

function readCertificate(certificate: string): string {
  let validTo: number;
  try {
    validTo = Date.parse(new X509Certificate(certificate).validTo);
  } catch {
    refuseKeys("the key file's `certificate` is not in PEM format. Write `certificate: |`, and indent its lines below that");
  }
  if (validTo < Date.now()) refuseKeys("the gateway's certificate has expired. Give the gateway a certificate of your own");
  return certificate;
}

function readLogin(setup: Setup, settings: Settings, mockUrl?: string): Pick<Options, "apiUrl" | "gateway" | "oauth"> {
  const { credentials } = setup;
  // A recording has the names of the keys, but not their values.
  const isReplay = setup.http_tap === "replay";
  if (oauthKeyNames.some((name) => name in credentials)) {
    if (credentials.certificate || settings.text("gateway"))
      refuseKeys("both OAuth keys and a gateway are configured. Remove one of them");
    return { apiUrl: `${mockUrl ?? "https://api.ibkr.com"}/v1/api`, oauth: isReplay ? undefined : readOAuthKeys(credentials) };
  }
  const url = settings.text("gateway") ?? "https://localhost:5000";
  if (!/^https:\/\/[\w.-]+(:\d{1,5})?$/.test(url))
    settings.refuse("gateway", "must be an address such as https://localhost:5000");
  if (!credentials.certificate && !mockUrl)
    refuseKeys("Interactive Brokers needs a key file with the gateway's `certificate`, or with OAuth keys");
  const certificate = mockUrl || isReplay ? undefined : readCertificate(credentials.certificate ?? "");
  return { apiUrl: `${mockUrl ?? url}/v1/api`, gateway: { url, certificate } };
}

function readFlex({ credentials, http_tap }: Setup, mockUrl?: string): Options["flex"] {
  const { flexToken: token, flexQuery: query } = credentials;
  if (!token !== !query) refuseKeys("the key file must have both `flexToken` and `flexQuery`, or neither");
  // A statement has personal data that a recording could not mask.
  if (!token || !query || http_tap) return undefined;
  return { url: `${mockUrl ?? "https://ndcdyn.interactivebrokers.com"}/AccountManagement/FlexWebService`, token, query };
}

function readCommission(settings: Settings, currency: string): Options["commission"] {
  const minimum = settings.decimal("minCommission") ?? minCommissions[currency];
  const share = settings.decimal("commissionShareMax") ?? "0.01";
  if (compare(share, "0.001") < 0 || compare(share, "1") > 0)
    settings.refuse("commissionShareMax", "must be from 0.001 to 1. Write 1 % as 0.01");
  return minimum === undefined ? undefined : { min_commission: minimum, min_purchase: round(divide(minimum, share), "0.01") };
}

function requireSelftest(settings: Settings): void {
  const code = settings.text("selftest");
  if (code && isSelftestCode(code, !!settings.text("mockUrl"))) return;
  settings.refuse(
    "selftest",
    `${code ? "is not a valid code" : "is missing"}, and real money needs it. Run \`tally broker selftest\` at your paper ` +
      "account on two different days. The second run prints the code",
  );
}

export function readOptions(setup: Setup): Options {
  const settings: Settings = new Settings(setup.settings, settingNames);
  const keyNames: string[] = ["certificate", "flexToken", "flexQuery", ...oauthKeyNames];
  if (Object.keys(setup.credentials).some((name) => !keyNames.includes(name)))
    refuseKeys(`the key file has an unknown entry. The entries are ${keyNames.join(", ")}`);
  const paper = settings.choice("paper", ["true", "false"]) === "true";
  if (setup.simulated && !paper)
    settings.refuse("paper", "is false, but the configuration has `simulated: true`. Correct one of them");
  if (!paper && setup.purpose !== "history") requireSelftest(settings);
  const mockUrl = settings.loopbackUrl("mockUrl");
  const mockPauseFactor = settings.decimal("mockPauseFactor");
  if (mockPauseFactor && !mockUrl) settings.refuse("mockPauseFactor", "needs mockUrl, because IBKR's rate limits are fixed");
  const feeRate = settings.decimal("feeRate") ?? "0.001";
  if (compare(feeRate, "0.05") > 0) settings.refuse("feeRate", "must be at most 0.05. Write 0.1 % as 0.001");
  return {
    purpose: setup.purpose,
    paper,
    account: settings.text("account"),
    ...readLogin(setup, settings, mockUrl),
    flex: readFlex(setup, mockUrl),
    feeRate,
    commission: readCommission(settings, setup.currency),
    balanceRounding: settings.choice("balanceRounding", balanceUnits),
    graceMs: settings.graceMs(),
    pauseFactor: setup.http_tap === "replay" ? 0 : Number(mockPauseFactor ?? 1),
  };
}
