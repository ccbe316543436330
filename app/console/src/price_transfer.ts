// Chunked transfers of a product's price history: the download from the broker, and the upload into the configuration.
import type { BrokerPricePage, PriceUpload, StoredPrices } from './api';
import { account_path } from './configuration';
import { progress_check } from './history_progress';
import { base64_of, request } from './request';
import type { Problem } from './wire';

const piece_bytes = 600_000; // a request has at most 1 MiB
const file_bytes_max = 8 << 20;
const attempts_max = 6;

const refusal = (detail: string): Problem => ({ title: 'No prices were stored', status: 400, detail });
const product_path = (product: string): string => account_path(`/products/${encodeURIComponent(product)}`);

async function piece_in_base64(piece: Blob): Promise<string> {
  const bytes = await piece.arrayBuffer().catch(() => Promise.reject(refusal('The file has changed. Choose it again.')));
  return base64_of(bytes);
}

export async function upload_prices(
  key: string,
  product: string,
  file: Blob,
  options: Omit<PriceUpload, 'base64'>,
): Promise<StoredPrices> {
  const path = `${product_path(product)}/prices`;
  for (let position = 0; ; position += piece_bytes) {
    const more = position + piece_bytes < file.size;
    const base64 = await piece_in_base64(file.slice(position, position + piece_bytes));
    const stored = await request<StoredPrices>('POST', path, { ...options, position, more, base64 }, key);
    if (!more) return stored;
  }
}

/** Waits and retries if the broker limits the request rate. */
async function history_page(path: string): Promise<BrokerPricePage> {
  for (let attempt = 1; ; ++attempt) {
    try {
      return await request<BrokerPricePage>('GET', path);
    } catch (problem) {
      if ((problem as Problem).kind === undefined || attempt === attempts_max) throw problem;
      await new Promise((resume) => setTimeout(resume, 1000 * 2 ** attempt));
    }
  }
}

/** `progress` gets the time that has been reached, and returns false to cancel. */
export async function broker_prices(
  product: string,
  timeframe: string,
  start: string,
  progress: (at: string) => boolean,
): Promise<Blob> {
  const path = `${product_path(product)}/history`;
  const count_page = progress_check(timeframe);
  let rows = '';
  for (let from = start; ;) {
    const page = await history_page(`${path}?${new URLSearchParams({ timeframe, from })}`);
    if (!progress(page.next_from ?? from)) throw refusal('The download was cancelled.');
    rows += page.csv;
    if (rows.length > file_bytes_max) throw refusal('The prices exceed 8 MiB. Choose a later start or a longer timeframe.');
    const stall = page.next_from && count_page(from, page.next_from, page.csv !== '');
    if (stall) throw refusal(stall);
    if (page.next_from && page.next_from !== from) from = page.next_from;
    else if (rows) return new Blob([`${page.header}\n`, rows]);
    else throw refusal('The broker has no bars in this period. Choose another start or timeframe.');
  }
}
