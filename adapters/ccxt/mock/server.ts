// Creates the mock of the exchange in the adapter's settings. It adds control methods to those that the conformance test uses.
import { MockServer } from "../../kit/mock_server.js";
import { AdapterError, type Side } from "../../kit/protocol.js";
import { MockBinance } from "./binance.js";
import { MockBybit } from "./bybit.js";
import { MockCoinbase } from "./coinbase.js";
import type { Conditions, MockExchange } from "./exchange.js";
import { MockKraken } from "./kraken.js";
import { MockOkx } from "./okx.js";

const mocks = {
  binance: MockBinance,
  binanceusdm: MockBinance,
  binanceus: MockBinance,
  bybit: MockBybit,
  coinbase: MockCoinbase,
  kraken: MockKraken,
  okx: MockOkx,
};

/** An order that somebody placed on the exchange's website. */
type ManualTerms = { symbol: string; side: Side; quantity: string; type?: "stop"; stop_price?: string };

export function createMock() {
  const server = new MockServer<MockExchange>((start) => {
    const Mock = Object.entries(mocks).find(([id]) => id === start.settings.exchange)?.[1];
    if (!Mock)
      throw new AdapterError(
        "unsupported",
        `there is no mock of ${start.settings.exchange}. Use ${Object.keys(mocks).join(", ")}`,
      );
    return new Mock(start);
  });
  const placeManually = (terms: ManualTerms) =>
    server.broker.account.place({ type: "market", ...terms, client_id: "", time_in_force: "gtc", reduce_only: false });
  return {
    ...server.controls(),
    configure(conditions: Partial<Conditions>) {
      Object.assign(server.broker.conditions, conditions);
    },
    requests: () => ({ count: server.broker.requests, whole_lists: server.broker.wholeLists }),
    funding: (params: { symbol: string; rate: string }) => server.broker.payFunding(params.symbol, params.rate),
    liquidate: (params: { symbol: string; price: string }) => server.broker.liquidate(params.symbol, params.price),
    /** Gives a market an id that an adapter which has loaded the markets does not know. */
    rename_market: ({ symbol, id }: { symbol: string; id: string }) => void Object.assign(server.broker.listing(symbol), { id }),
    manual_order: (terms: ManualTerms) => void placeManually(terms),
    manual_trade({ time, price, ...terms }: ManualTerms & { price: string; time?: string }) {
      server.broker.account.fill(placeManually(terms), { quantity: terms.quantity, price, time });
    },
  };
}
