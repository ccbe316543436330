// The editor of a new or a running strategy, from which it is backtested and deployed.
import { useState } from 'react';
import type { ConfiguredProduct, DeployedStrategy, RoleProducts } from '../api';
import { useDeployments, useProducts } from '../configuration';
import { is_operator, useMe } from '../me';
import { Breadcrumb } from '../parts/breadcrumb';
import { CodeEditor } from '../parts/code_editor';
import { CheckField, ChoiceField } from '../parts/command_dialog';
import { Empty, Loading, ErrorNotice } from '../parts/shown';
import { navigate, to } from '../route';
import { starter_strategy, store_draft, useDraft, useDraftCheck, type Draft } from '../strategy_draft';
import { DeployDialog } from './deploy_dialog';
import { DraftBacktestForm, DraftResults } from './draft_backtest';
import './strategy_editor.css';

export function StrategyEditor({ name }: { name?: string }): JSX.Element {
  const me = useMe();
  const deployments = useDeployments();
  const setup = useProducts();
  const problem = deployments.problem ?? setup.problem;
  if (!is_operator(me)) return <Empty>Only an operator can edit a strategy.</Empty>;
  if (!deployments.answer || !setup.answer) return problem ? <ErrorNotice problem={problem} /> : <Loading />;
  const running = deployments.answer.strategies.find(({ strategy }) => strategy === name);
  return <Editor running={running} examples={deployments.answer.examples} products={setup.answer.products} />;
}

function first_draft(running: DeployedStrategy | undefined, products: ConfiguredProduct[]): Draft {
  if (running) return { text: running.text, bind: running.bind, original: running.text };
  const { product, prices } = products.find((row) => row.prices) ?? products[0]!;
  return { text: starter_strategy(prices?.timeframe ?? '1m'), bind: [{ role: 'main', products: [product] }] };
}

type EditorProps = { running?: DeployedStrategy; examples: Record<string, string>; products: ConfiguredProduct[] };

function Editor({ running, examples, products }: EditorProps): JSX.Element {
  const replaces = running?.strategy;
  const [edited, set_draft] = useDraft(replaces);
  const [warm_up, set_warm_up] = useState<boolean>();
  const [deploying, set_deploying] = useState(false);
  const draft = edited ?? first_draft(running, products);
  const { text } = draft;
  const check = useDraftCheck(text, replaces);
  const names = products.map(({ product }) => product);
  const roles = check.valid?.roles ?? draft.bind.map(({ role }) => role);
  const bind = roles.map((role) => {
    const chosen =
      draft.bind.find((bound) => bound.role === role)?.products ??
      names.filter((name) => name.toLowerCase() === role.toLowerCase());
    return { role, products: roles.length > 1 ? chosen.slice(0, 1) : chosen };
  });
  const unbound = bind.find((bound) => bound.products.length === 0);
  const obstacle =
    check.text !== text
      ? 'Checking…'
      : check.errors[0]
        ? `Fix line ${check.errors[0].line}.`
        : unbound && `Choose a product for ${unbound.role}.`;
  const used = products.filter(({ product }) => bind.some((bound) => bound.products.includes(product)));
  const overrides = Object.entries(running?.parameters ?? {}).map(([name, value]) => `${name} = ${value}`);
  const strategy = check.valid?.strategy ?? '';
  const deployed = (): void => {
    store_draft(replaces, undefined);
    navigate({ rest: [strategy], query: new URLSearchParams() });
  };
  return (
    <>
      <header className="head wrapping">
        <h1>
          <Breadcrumb href={replaces ? to('strategies', replaces) : to('strategies')} title={replaces ?? 'Strategies'} />
          {replaces ? 'Edit' : 'New strategy'}
        </h1>
        <span className={check.errors.length ? 'loss' : 'muted'}>{obstacle ?? 'No errors.'}</span>
        {edited && (
          <button className="quiet" onClick={() => set_draft(undefined)}>
            Discard draft
          </button>
        )}
        <button className="main" disabled={!!obstacle} onClick={() => set_deploying(true)}>
          Deploy…
        </button>
      </header>
      {check.problem && <ErrorNotice problem={check.problem} />}
      {running && !deploying && draft.original !== running.text && (
        <p className="refused">The running version has changed since you began this draft. Deploying the draft replaces it.</p>
      )}
      <div className="two strategy-editor">
        <CodeEditor
          label="Strategy (YAML)"
          text={text}
          change={(next) => set_draft({ ...draft, text: next })}
          errors={check.errors}
        />
        <div className="fields">
          {!running && (
            <ChoiceField
              value=""
              set={(name) => set_draft({ ...draft, text: examples[name] ?? text })}
              choices={[['', 'Choose…'], ...Object.keys(examples).map((name): [string, string] => [name, name])]}
            >
              Replace the text with an example
            </ChoiceField>
          )}
          {overrides.length > 0 && <p>The profile overrides these defaults: {overrides.join(', ')}.</p>}
          <Bindings bind={bind} names={names} set={(next) => set_draft({ ...draft, bind: next })} />
          {used.some(({ prices }) => prices) && (
            <CheckField on={warm_up ?? running?.warm_up ?? false} set={set_warm_up}>
              Warm up on the price files when deployed. They must end less than a week before the account’s own bars.
            </CheckField>
          )}
          <DraftBacktestForm draft={obstacle ? undefined : { text, replaces, bind }} products={used} />
        </div>
      </div>
      <DraftResults text={text} />
      {deploying && (
        <DeployDialog
          strategy={strategy}
          change={{ draft: { text, replaces, bind }, warm_up }}
          done={deployed}
          close={() => set_deploying(false)}
        />
      )}
    </>
  );
}

type BindingProps = { bind: RoleProducts[]; names: string[]; set: (bind: RoleProducts[]) => void };

/**
 * Binds roles (the names that the rules use for products) to products. A strategy with one role can trade several products, so it
 * gets an extra drop-down for adding one.
 */
function Bindings({ bind, names, set }: BindingProps): JSX.Element {
  const lists = bind.flatMap(({ role, products }) => {
    const has_room = products.length === 0 || (bind.length === 1 && products.length < names.length);
    const shown = has_room ? [...products, ''] : products;
    return shown.map((product, index) => {
      const choose = (name: string): void => {
        const chosen = shown.map((other) => (other === product ? name : other)).filter(Boolean);
        set(bind.map((bound) => (bound.role === role ? { role, products: chosen } : bound)));
      };
      const free = names.filter((name) => name === product || !products.includes(name));
      return (
        <ChoiceField
          key={`${role} ${index}`}
          value={product}
          set={choose}
          choices={[['', 'None'], ...free.map((name): [string, string] => [name, name])]}
        >
          {index === 0 ? `Product for ${role}` : 'Also trade'}
        </ChoiceField>
      );
    });
  });
  return <div className="field-grid">{lists}</div>;
}
