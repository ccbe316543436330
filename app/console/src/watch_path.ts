// Builds a request URL from a path template of api.ts. Values without a placeholder become query parameters. Pure.
export type RequestParams = { [name: string]: string | undefined };

export function full_path(account: string, path: string, params: RequestParams, at: string | undefined): string {
  const search = new URLSearchParams();
  const unused: RequestParams = { ...params, at };
  const subpath = path.replace(/\{(\w+)\}/g, (_, name: string) => {
    const value = unused[name] ?? '';
    delete unused[name];
    return encodeURIComponent(value);
  });
  for (const [name, value] of Object.entries(unused)) if (value !== undefined) search.set(name, value);
  const query = search.toString();
  return `/v1/accounts/${encodeURIComponent(account)}${subpath && `/${subpath}`}${query && `?${query}`}`;
}
