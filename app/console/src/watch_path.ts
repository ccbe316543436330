// Builds a request URL from a path template of api.ts. Values without a placeholder become query parameters. Pure.
export type Named = { [name: string]: string | undefined };

export function full_path(account: string, path: string, named: Named, at: string | undefined): string {
  const search = new URLSearchParams();
  const left: Named = { ...named, at };
  const below = path.replace(/\{(\w+)\}/g, (_, name: string) => {
    const value = left[name] ?? '';
    delete left[name];
    return encodeURIComponent(value);
  });
  for (const [name, value] of Object.entries(left)) if (value !== undefined) search.set(name, value);
  const query = search.toString();
  return `/v1/accounts/${encodeURIComponent(account)}${below && `/${below}`}${query && `?${query}`}`;
}
