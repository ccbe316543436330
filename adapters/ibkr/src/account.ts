// The account's cash and positions.
import { plain, round } from "../../kit/decimal.js";
import type { Account, AccountDescription, Position, Setup } from "../../kit/protocol.js";
import { required, requiredList } from "./client.js";
import { symbolAmong } from "./contracts.js";
import type { Session } from "./session.js";

interface Holding {
  conid: string | number;
  position: number;
  description?: string;
  avgPrice?: number;
  marketPrice?: number;
}

type Ledger = Record<string, { cashbalance?: number; netliquidationvalue?: number }>;

/** Unlike /portfolio, this list is not cached. */
export const holdings = async (session: Session): Promise<Holding[]> =>
  requiredList(await session.query<Holding[]>(`/portfolio2/${session.account}/positions`), "positions");

const ledger = (session: Session): Promise<Ledger> => session.query(`/portfolio/${session.account}/ledger`);

/** The ledger's numbers have about seven digits, so a large balance lacks its cents. */
export const reliableUnit = (cash: number): string =>
  Math.abs(cash) < 2 ** 17 ? "0.01" : Math.abs(cash) < 2 ** 20 ? "0.1" : "1";

/** A check also lists the other holdings and the prices, from which `tally init` takes the account over. */
function toPosition(row: Holding, { symbols, purpose }: Setup): Position[] {
  const symbol = symbolAmong(symbols, row.conid);
  const quantity = plain(row.position);
  if (quantity === "0" || (!symbol && purpose !== "check")) return [];
  if (!symbol || purpose !== "check") return [{ symbol: symbol ?? row.description ?? String(row.conid), quantity }];
  const price = (value?: number) => (value && value > 0 ? round(plain(value), "0.0001") : undefined);
  return [{ symbol, quantity, entry_price: price(row.avgPrice), mark_price: price(row.marketPrice) }];
}

export async function account(session: Session, setup: Setup): Promise<Account> {
  await session.ensure();
  const [cash, positions] = await Promise.all([ledger(session), holdings(session)]);
  required(cash.BASE, "BASE"); // an empty ledger is not an empty account
  const unit = session.client.options.balanceRounding;
  // The row BASE is the sum of all currencies.
  const balances = Object.entries(cash)
    .filter(([currency]) => currency !== "BASE")
    .map(([currency, row]) => ({ currency, amount: round(plain(required(row.cashbalance, "cashbalance")), unit) }));
  return { balances, positions: positions.flatMap((row) => toPosition(row, setup)) };
}

export async function describeAccount(session: Session, setup: Setup): Promise<AccountDescription> {
  await session.ensure();
  const equity = (await ledger(session)).BASE?.netliquidationvalue ?? 0;
  const balanceRounding = String(setup.settings.balanceRounding ?? reliableUnit(equity));
  return {
    currency: required(session.currency || undefined, "currency"),
    settings: { account: session.account, balanceRounding },
  };
}
