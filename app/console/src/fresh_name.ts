// Returns the first unused name for a new subscription: fay-btc, fay-btc-2, and so on.
export function fresh_name(investor: string, product: string, taken: string[]): string {
  const name = `${investor}-${product.split(/[-/]/)[0]?.toLowerCase()}`;
  if (!taken.includes(name)) return name;
  for (let number = 2; ; ++number) if (!taken.includes(`${name}-${number}`)) return `${name}-${number}`;
}
