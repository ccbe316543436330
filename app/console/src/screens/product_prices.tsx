// The dialog that stores a product's price file, from an upload or from the broker's history.
import { useEffect, useRef, useState } from 'react';
import type { ConfiguredProduct, PriceFileSummary } from '../api';
import { outcome_of } from '../notices';
import { base_version, day_start } from '../configuration';
import { ChoiceField, CommandDialog, TextField } from '../parts/command_dialog';
import { DateField } from '../parts/date_field';
import { broker_prices, upload_prices } from '../price_transfer';
import { useRequest } from '../request';
import { utc_day } from '../time';

export const price_range = ({ bars, timeframe, first, last }: PriceFileSummary): string =>
  `${bars.toLocaleString('en-US')} bars of ${timeframe}, ${utc_day(first)} to ${utc_day(last)}`;

type Format = { time?: string; file_zone?: string; columns?: string; symbol?: string; bad_bars?: string };

/** The labels include the command-line options, because the file parser's errors refer to them. */
function FileFormat({ of: format, set }: { of: Format; set: (format: Format) => void }): JSX.Element {
  const field = (name: keyof Format) => ({
    value: format[name] ?? '',
    set: (value: string) => set({ ...format, [name]: value || undefined }),
  });
  return (
    <details>
      <summary>File format</summary>
      <div className="fields">
        <ChoiceField
          {...field('time')}
          choices={[
            ['', 'Detect'],
            ['day-first', 'Day first'],
            ['month-first', 'Month first'],
          ]}
        >
          Order of dates (--time)
        </ChoiceField>
        <TextField {...field('file_zone')} hint="UTC">
          Time zone (--file-zone)
        </TextField>
        <TextField {...field('columns')} hint="close=Last,time=Date+Time">
          Columns (--columns)
        </TextField>
        <TextField {...field('symbol')}>Symbol, if there are several (--symbol)</TextField>
        <ChoiceField
          {...field('bad_bars')}
          choices={[
            ['', 'Refuse the file'],
            ['skip', 'Skip'],
            ['repair', 'Repair'],
          ]}
        >
          Invalid bars (--bad-bars)
        </ChoiceField>
      </div>
    </details>
  );
}

type Props = { of: ConfiguredProduct; has_broker: boolean; changed: () => void; close: () => void };

export function ProductPrices({ of: { product, prices }, has_broker, changed, close }: Props): JSX.Element {
  const [source, set_source] = useState(has_broker ? 'broker' : 'file');
  const [file, set_file] = useState<File>();
  const [format, set_format] = useState<Format>({});
  const [timeframe, set_timeframe] = useState(prices?.timeframe ?? '1d');
  const [from, set_from] = useState(prices?.first.slice(0, 10) ?? `${new Date().getFullYear() - 2}-01-01`);
  const [reached, set_reached] = useState<string>();
  const is_open = useRef(true);
  useEffect(
    () => () => {
      is_open.current = false;
    },
    [],
  );
  const progress = (at: string): boolean => {
    set_reached(at);
    return is_open.current;
  };
  const uploads = source === 'file';
  const store = useRequest(async (key, _origin: unknown, options: Format) => {
    const content = uploads ? file! : await broker_prices(product, timeframe, day_start(from)!, progress);
    const stored = await upload_prices(key, product, content, { ...options, base: await base_version(key) });
    changed();
    return outcome_of(`${product} now has ${price_range(stored.prices!)}.`, stored.notes);
  });
  const origin = uploads ? file?.name : timeframe && from && `the broker’s bars of ${timeframe} since ${utc_day(from)}`;
  return (
    <CommandDialog
      title={`Prices of ${product}`}
      summary={
        origin && `Store ${origin} as the price file of ${product}.${prices ? ` This replaces ${price_range(prices)}.` : ''}`
      }
      confirm={store.busy && reached ? `Loading ${utc_day(reached)}…` : 'Confirm prices'}
      request={store}
      send={() => void store.run(origin, uploads ? format : {})}
      close={close}
    >
      {has_broker && (
        <ChoiceField
          value={source}
          set={set_source}
          choices={[
            ['broker', 'Load from the broker'],
            ['file', 'Upload a file'],
          ]}
        >
          Source
        </ChoiceField>
      )}
      {uploads ? (
        <>
          <label>
            Price file{file && `: ${file.name}`}
            <input type="file" onChange={(event) => set_file(event.target.files?.[0])} />
          </label>
          <p className="muted">
            A CSV file with a time, an open, a high, a low and a close in each row. It may be compressed, and have up to 8 MiB.
          </p>
          <FileFormat of={format} set={set_format} />
        </>
      ) : (
        <>
          <TextField value={timeframe} set={set_timeframe} known={['1m', '5m', '15m', '1h', '4h', '1d']}>
            Timeframe
          </TextField>
          <DateField value={from} set={set_from}>
            First day
          </DateField>
        </>
      )}
    </CommandDialog>
  );
}
