// The overview's guide for a new account: the next step, and all steps in order.
import type { Overview } from '../api';
import { useDeployments, useProducts } from '../configuration';
import { first_steps } from '../first_steps';
import { to } from '../route';
import { holding_source } from '../sources';
import { useWatch } from '../watch';
import './strategy_editor.css';

export function FirstSteps({ of: row }: { of: Overview }): JSX.Element | null {
  const subscriptions = useWatch('subscriptions');
  const signals = useWatch('signals', { limit: '1' });
  const subscription = subscriptions.rows.length > 0;
  const only_holds = subscription && subscriptions.rows.every(({ source }) => source === holding_source);
  const signal = signals.rows.length > 0 || only_holds;
  const loaded = subscriptions.offset !== undefined && signals.offset !== undefined;
  if (!loaded || (row.investors && subscription && signal)) return null;
  return <Steps key={row.account} of={row} subscription={subscription} signal={signal} />;
}

function Steps({ of: row, subscription, signal }: { of: Overview; subscription: boolean; signal: boolean }): JSX.Element | null {
  const setup = useProducts().answer;
  const deployments = useDeployments().answer;
  if (!setup || !deployments) return null;
  const steps = first_steps({
    prices: row.prices_at !== undefined || setup.products.some(({ prices }) => prices),
    strategy: deployments.strategies.length > 0,
    investor: row.investors > 0,
    subscription,
    signal,
    plays_files: setup.plays_files,
  });
  const next = steps.find(({ done }) => !done);
  return (
    <section className="steps">
      <h2>Getting started</h2>
      {next && (
        <p className="next-step">
          Next step: <a href={to(next.screen)}>{next.title}</a>. {next.detail}
        </p>
      )}
      <ol>
        {steps.map(({ done, title, screen }) => (
          <li key={title} className={done ? 'done' : ''}>
            <span className="unseen">{done ? 'done: ' : 'to do: '}</span>
            <a href={to(screen)}>{title}</a>
          </li>
        ))}
      </ol>
    </section>
  );
}
