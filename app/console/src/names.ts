// Investors' display names. Pure.
export type NameOf = (investor: string) => string;

/**
 * Falls back to the id if an investor has no name. Duplicate names get the id appended, so that nobody pays the wrong investor.
 */
export function names_of(investors: [id: string, name: string][]): NameOf {
  const names = new Map(investors);
  const uses = new Map<string, number>();
  for (const [id, name] of investors) uses.set(name || id, (uses.get(name || id) ?? 0) + 1);
  return (id) => {
    const name = names.get(id);
    return !name ? id : uses.get(name) === 1 ? name : `${name} (${id})`;
  };
}

type Subscribed = [id: string, investor: string, product: string, source: string];

/** "Ann Smith’s SPY". The source is added if she holds the product twice, and the id if that is still ambiguous. */
export function subscription_titles(subscriptions: Subscribed[], name_of: NameOf): NameOf {
  const by_id = new Map(subscriptions.map((row) => [row[0], row]));
  const uses = new Map<string, number>();
  for (const [, investor, product, source] of subscriptions)
    for (const key of [`${investor} ${product}`, `${investor} ${product} ${source}`]) uses.set(key, (uses.get(key) ?? 0) + 1);
  return (id) => {
    const [, investor, product, source] = by_id.get(id) ?? [];
    if (!investor) return id;
    const title = `${name_of(investor)}’s ${product}`;
    if (uses.get(`${investor} ${product}`) === 1) return title;
    return `${title} (${uses.get(`${investor} ${product} ${source}`) === 1 ? source : id})`;
  };
}

/** The id for a typed name. An id, or any other text, stays as it is. */
export const id_of = (typed: string, ids: string[], name_of: NameOf): string =>
  ids.includes(typed) ? typed : (ids.find((id) => name_of(id).toLowerCase() === typed.toLowerCase()) ?? typed);
