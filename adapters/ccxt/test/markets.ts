// The requests for Binance's markets.
import assert from "node:assert/strict";
import { test } from "node:test";
import { stopClock } from "../../kit/test_clock.js";
import { connect, fails, has, hourMs, perpetual, spot, start } from "./rig.js";

const symbols = [spot, "ETH/USDT"];

for (const fromStart of [false, true])
  test(`only a delisted spot symbol causes a download of all markets (from the start: ${fromStart})`, async (context) => {
    const clock = stopClock(context, Date.now());
    const { mock, adapter, place } = await start("binance", spot, { symbols });
    const after = async (ms: number) => {
      clock.now += ms;
      return [(await adapter.instruments()).map((row) => row.symbol), mock.requests().whole_lists];
    };
    if (fromStart) mock.configure({ delisted: ["ETHUSDT"] });
    await adapter.connect({});
    if (!fromStart) assert.deepEqual(await after(61_000), [symbols, 0]);
    mock.configure({ delisted: ["ETHUSDT"] });
    for (let minute = 0; minute < 3; minute++) assert.deepEqual(await after(61_000), [[spot], 1]);
    await place();
    mock.configure({ delisted: [] });
    assert.deepEqual(await after(hourMs), [symbols, 1]);
  });

test("a symbol outside the setup has a quote", async () => {
  const { mock, adapter } = await connect("binance", spot, {}, { symbols });
  has(await adapter.quote({ symbol: "ETH/USDT" }), { price: "40000" });
  assert.equal(mock.requests().whole_lists, 0);
});

test("perpetuals are reloaded after a failed order, during a halt, and every 15 minutes", async (context) => {
  const clock = stopClock(context, Date.now());
  const { mock, adapter, place } = await connect("binance", perpetual);
  const after = async (ms: number) => {
    clock.now += ms;
    return [(await adapter.instruments())[0]?.tradable, mock.requests().whole_lists];
  };
  assert.deepEqual(await after(61_000), [true, 1]);
  mock.configure({ halted: true });
  await fails(place(), "unavailable");
  assert.deepEqual(await after(61_000), [false, 2]);
  mock.configure({ halted: false });
  assert.deepEqual(await after(61_000), [true, 3]);
  assert.deepEqual(await after(61_000), [true, 3]);
  assert.deepEqual(await after(900_000), [true, 4]);
});
