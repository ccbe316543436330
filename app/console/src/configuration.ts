// The products and strategies of the chosen account's configuration.
import type { ConfigListing, Deployments, ProductSetup } from './api';
import { request, useFetched } from './request';
import { current_route } from './route';

export const account_path = (path: string): string => `/accounts/${encodeURIComponent(current_route().account)}${path}`;

export const useProducts = () => useFetched<ProductSetup>(account_path('/products'));
export const useDeployments = () => useFetched<Deployments>(account_path('/deployments'));

/** The start and the end of a date input's day in UTC, or undefined if the input is empty. */
export const day_start = (date: string): string | undefined => (date ? `${date}T00:00:00Z` : undefined);
export const day_end = (date: string): string | undefined =>
  date ? new Date(Date.parse(date) + 86_400_000).toISOString() : undefined;

export const reload_notice = 'The account reloads, so trading pauses for a few seconds.';

let last_base: { key: string; version: string } | undefined;

/**
 * Returns the current configuration version, as the base of a change that does not depend on what the user saw. A retry with the
 * same idempotency key gets the same version.
 */
export async function base_version(key: string): Promise<string> {
  if (last_base?.key !== key)
    last_base = { key, version: (await request<ConfigListing>('GET', account_path('/config'))).version };
  return last_base.version;
}
