// Tests of the gateway's certificate, of OAuth, and of sessions that end.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { test } from "node:test";
import { createAdapter } from "../src/adapter.js";
import { dayMs, minuteMs } from "../src/durations.js";
import { signedBytes } from "../src/oauth.js";
import { createRig, fails } from "./rig.js";

function newCertificate(name = "localhost") {
  const request = `req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout - -subj /CN=${name} -days 2`;
  const pem = execFileSync("openssl", request.split(" "), { encoding: "utf8", stdio: "pipe" });
  const split = pem.indexOf("-----BEGIN CERTIFICATE");
  return { key: pem.slice(0, split), cert: pem.slice(split) };
}

test("Only the gateway's own certificate is trusted", async (context) => {
  const { controls, setup, broker, newOrder, clock } = await createRig(context);
  const [own, misnamed] = [newCertificate(), newCertificate("elsewhere")];
  const through = (gateway: string, certificate: string) =>
    createAdapter({ ...setup, settings: { gateway }, credentials: { certificate } }, () => {});
  const { url } = await controls.gateway(own);
  await fails(through(url, newCertificate().cert).place(newOrder()), "unavailable", /must use the certificate in the key file/);
  await fails(
    through((await controls.gateway(misnamed)).url, misnamed.cert).connect({}),
    "unavailable",
    /must use the certificate/,
  );
  await fails(through("https://localhost:1", own.cert).connect({}), "unavailable", /gateway at https:\/\/localhost:1.*Start it/);
  assert.equal(broker.requests.length, 0);
  await createAdapter(
    { ...setup, purpose: "history", settings: { gateway: url }, credentials: { certificate: own.cert } },
    () => {},
  ).connect({});
  assert.notEqual(broker.requests.length, 0);
  assert.throws(() => through("http://localhost:5000", own.cert), /must be an address/);
  assert.throws(() => through(url, "none"), /not in PEM format/);
  clock.now = Date.parse("2200-01-01");
  assert.throws(() => through(url, own.cert), /has expired/);
});

test("An idle session and the nightly pause need no new login", async (context) => {
  const { adapter, clock, controls, sent, trade } = await createRig(context);
  await adapter.connect({});
  for (let minutes = 0; minutes < 10; minutes++) {
    clock.now += minuteMs;
    await adapter.account();
  }
  assert.equal(sent(/ssodh/).length, 1);
  clock.now += 7 * minuteMs;
  await trade("0");
  controls.pause({ paused: true });
  await fails(adapter.account(), "unknown", /503/);
  await fails(adapter.connect({}), "unavailable", /pauses briefly each night/);
  controls.pause({ paused: false });
  assert.equal((await adapter.openOrders()).length, 1);
  assert.equal(sent(/ssodh/).length, 3);
});

test("A session that ends between two checks is renewed for a query", async (context) => {
  const { adapter, broker, trade } = await createRig(context);
  const query = await trade("10");
  for (const request of [() => adapter.order(query), () => adapter.openOrders(), () => adapter.fills(query)]) {
    broker.sessions.trading = undefined;
    await request();
  }
});

test("An expired login says where to log in", async (context) => {
  const { adapter, controls, newOrder } = await createRig(context);
  await adapter.connect({});
  controls.log_out();
  for (const request of [() => adapter.account(), () => adapter.connect({}), () => adapter.place(newOrder())])
    await fails(request(), "unavailable", /has ended. Log in at https:\/\/localhost:5000 in a browser/);
  assert.deepEqual((await adapter.check())[0]?.result, "missing");
  controls.log_in({});
  await adapter.connect({});
});

test("A login to another account is refused", async (context) => {
  const { adapter, controls, clock, restart, newOrder } = await createRig(context);
  await adapter.connect({});
  for (const [accounts, message] of [
    [["U1234567"], /is of a live account/],
    [["DU7"], /has no account DU1234567/],
  ] as const) {
    controls.log_in({ accounts: [...accounts] });
    clock.now += minuteMs;
    await fails(adapter.account(), "unsupported", message);
    await fails(adapter.place(newOrder()), "unavailable", message);
  }
  controls.log_in({ accounts: ["DU1", "DU2"] });
  await fails(restart().connect({}), "unsupported", /--setting account=DU1/);
  const chosen = restart({ account: "DU1" });
  await chosen.place(newOrder());
  assert.equal((await chosen.openOrders()).length, 1);
});

test("Only a trading process ends another program's session", async (context) => {
  const { adapter, broker, restart } = await createRig(context);
  broker.sessions.hasCompetitor = true;
  await fails(restart({}, { purpose: "check" }).connect({}), "unavailable", /another program uses this username/);
  await adapter.connect({});
});

test("OAuth signs every request, and renews its token before and after it ends", async (context) => {
  const { controls, restart, clock, broker, newOrder } = await createRig(context);
  const credentials = controls.oauth();
  const adapter = restart({}, { credentials });
  await adapter.place(newOrder());
  assert.equal((await adapter.search?.({ query: "BRK.B", currency: "USD" }))?.[0]?.symbol, "BRK.B@106");
  clock.now += dayMs - minuteMs;
  await adapter.quote({ symbol: "SPY@105" });
  assert.equal(broker.oauth?.tokensIssued, 2);
  broker.oauth?.revoke();
  await adapter.account();
  const changed = (keys: Record<string, string>) => restart({}, { credentials: { ...credentials, ...keys } });
  await fails(changed({ accessToken: "other" }).connect({}), "unavailable", /Check the OAuth keys/);
  await fails(changed({ dhPrime: "ff".repeat(255) }).connect({}), "unavailable", /Check `dhPrime`/);
  assert.throws(() => changed({ accessTokenSecret: "AAAA" }), /`accessTokenSecret` must be/);
  assert.throws(() => changed({ signatureKey: "" }), /lacks `signatureKey`/);
  assert.throws(() => changed({ certificate: "x" }), /both OAuth keys and a gateway/);
  assert.deepEqual(
    [0x7fn, 0x80n, 0x100n].map((value) => signedBytes(value).toString("hex")),
    ["7f", "0080", "0100"],
  );
});
