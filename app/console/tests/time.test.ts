import assert from 'node:assert/strict';
import { test } from 'node:test';
import { to_input, moment, ms_of, utc_day, from_input, zone_name, short_day, day_in, with_dates } from '../src/time';
import { tick_label, time_ticks } from '../src/time_axis';

process.env.TZ = 'America/St_Johns';

test('A time is shown with the offset that the zone had at that instant', () => {
  assert.equal(moment('2024-01-01T02:00:00.123456789Z'), '31 Dec 2023, 22:30:00');
  assert.equal(moment('2024-07-01T12:00:00Z'), '1 Jul 2024, 09:30:00');
  assert.equal(zone_name('2024-01-01T02:00:00Z'), 'UTC−3:30');
  assert.equal(utc_day('2024-01-01T00:00:00Z'), '1 Jan 2024');
});

test('A typed time is read in the displayed zone', () => {
  assert.equal(from_input(to_input('2024-07-01T12:00:05Z')), '2024-07-01T12:00:05Z');
  assert.equal(from_input('2024-01-01'), '2024-01-01T03:30:00Z');
  assert.equal(from_input(''), undefined);
});

test('Ticks fall on round times of the displayed zone, also across a change of the clocks', () => {
  const labels = (from: string, to: string): string[] =>
    time_ticks(ms_of(from), ms_of(to), 4).map((tick) => tick_label(tick, ms_of(to) - ms_of(from)));
  assert.deepEqual(labels('2024-01-02T01:00:00Z', '2024-01-02T05:00:00Z'), ['22:00', '23:00', '2 Jan 2024', '01:00']);
  assert.deepEqual(labels('2024-03-08T12:00:00Z', '2024-03-12T00:00:00Z'), ['9 Mar 2024', '10 Mar 2024', '11 Mar 2024']);
  assert.deepEqual(labels('2023-02-01T12:00:00Z', '2024-09-01T00:00:00Z'), ['Jul 2023', 'Jan 2024', 'Jul 2024']);
});

test('A date has its year unless it is in the present year of the displayed zone', () => {
  assert.equal(short_day('2024-03-05T12:00:00Z', '2024-12-01T00:00:00Z'), '5 Mar');
  assert.equal(short_day('2024-01-01T02:00:00Z', '2024-12-01T00:00:00Z'), '31 Dec 2023');
});

test('A pay date is a day in the account’s zone, and not in the reader’s', () => {
  assert.equal(day_in('UTC', '2024-02-15T00:00:00Z'), '15 Feb 2024');
  assert.equal(day_in('Asia/Tokyo', '2024-02-14T15:00:00Z'), '15 Feb 2024');
  assert.equal(day_in('No/Such_Zone', '2024-02-14T15:00:00Z'), '14 Feb 2024');
  assert.equal(
    with_dates('Asia/Tokyo', 'effective 2024-02-01T08:00:00Z, pay date 2024-02-14T15:00:00Z'),
    'effective 1 Feb 2024, 04:30:00 UTC−3:30, pay date 2024-02-15',
  );
  assert.equal(with_dates('UTC', 'reference 2024-99-99T00:00Z'), 'reference 2024-99-99T00:00Z');
});
