// Time-weighted returns as a calendar with one row per year, newest first.
import type { PeriodPerformance } from '../api';
import { sign } from '../decimal';
import { period_title } from '../periods';
import { month_names } from '../time';
import { Percentage } from './figures';
import './monthly_returns.css';

type Props = { months: PeriodPerformance[]; href?: (period: string) => string };

export function MonthlyReturns({ months, href }: Props): JSX.Element {
  const years = [...new Set(months.map(({ period }) => period.slice(0, 4)))].reverse();
  if (years.length === 0) return <p className="muted">There are no returns yet.</p>;
  return (
    <div className="monthly">
      {years.map((year) => (
        <div key={year}>
          <h3>{year}</h3>
          <ul>
            {month_names.map((name, index) => {
              const period = `${year}-${String(index + 1).padStart(2, '0')}`;
              const month = months.find((each) => each.period === period);
              const tone = month ? ['down', 'level', 'up'][sign(month.time_weighted ?? '0') + 1] : 'absent';
              return (
                <li key={name} className={tone} title={period_title(period)}>
                  {month && href ? <a href={href(period)}>{name}</a> : <span>{name}</span>}
                  <Percentage of={month?.time_weighted} />
                </li>
              );
            })}
          </ul>
        </div>
      ))}
    </div>
  );
}
