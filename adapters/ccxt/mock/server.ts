// The mock of the exchange that the adapter's settings name, with control methods beyond those of the conformance command.
import { MockServer } from "../../kit/mock_server.js";
import { AdapterError, type Side } from "../../kit/protocol.js";
import { MockBinance } from "./binance.js";
import { MockBybit } from "./bybit.js";
import type { Conditions, MockExchange } from "./exchange.js";
import { MockKraken } from "./kraken.js";

const mocks = { binance: MockBinance, binanceusdm: MockBinance, binanceus: MockBinance, bybit: MockBybit, kraken: MockKraken };

export function createMock() {
  const server = new MockServer<MockExchange>((start) => {
    const Mock = Object.entries(mocks).find(([id]) => id === start.settings.exchange)?.[1];
    if (!Mock)
      throw new AdapterError("unsupported", `there is no mock of ${start.settings.exchange}. Use binance, bybit or kraken`);
    return new Mock(start);
  });
  return {
    ...server.controls(),
    configure(conditions: Partial<Conditions>) {
      Object.assign(server.broker.conditions, conditions);
    },
    credit: (params: { currency: string; amount: string }) => server.broker.account.credit(params.currency, params.amount),
    funding: (params: { symbol: string; rate: string }) => server.broker.payFunding(params.symbol, params.rate),
    liquidate: (params: { symbol: string; price: string }) => server.broker.liquidate(params.symbol, params.price),
    /** A trade that somebody made on the exchange's website. */
    manual_trade({ time, price, ...terms }: { symbol: string; side: Side; quantity: string; price: string; time?: string }) {
      const { account } = server.broker;
      const order = account.place({ ...terms, client_id: "", type: "market", time_in_force: "gtc", reduce_only: false });
      account.fill(order, { quantity: terms.quantity, price, time });
    },
  };
}
