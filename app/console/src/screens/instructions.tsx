// Shows and edits the standing instructions (protective stops and the margin close-out), and who bears an investor's negative
// balance.
import { useState } from 'react';
import type { ProtectionView } from '../api';
import { reload_notice } from '../configuration';
import { percent } from '../decimal';
import { is_operator, useMe } from '../me';
import { CheckField, CommandDialog, TextField } from '../parts/command_dialog';
import { InvestorName } from '../parts/investor_name';
import { NumberField, useNumber, usePercentage } from '../parts/number_field';
import { command, useRequest } from '../request';
import { useRoute } from '../route';
import { useWatch } from '../watch';
import { CoverQuestion, set_guarantor, set_shared_shortfall } from './shortfall_cover';

type Props = { of: ProtectionView; close: () => void };

const useInstruction = () => useRequest((key, change: object) => command({ message: 'SetInstructions', ...change }, key));

const stop_text = (source: string, multiple: string): string =>
  `Positions of ${source} are closed at ${multiple} × the stop distance of their entry signal. A gap can lose more.`;

const close_out_text = (level: string): string =>
  `An investor’s short, leveraged and margined positions are closed if their equity falls below ${percent(level)} of the margin requirement.`;

/** With `investor`, shows only the instructions that apply to that investor, and renders nothing if there are none. */
export function StandingInstructions({ investor }: { investor?: string }): JSX.Element | null {
  const me = useMe();
  const { at } = useRoute();
  const view = useWatch('protection', investor ? { investor } : {}).row;
  const [dialog, set_dialog] = useState<'stop' | 'close-out' | 'guarantor' | 'shared'>();
  if (!view) return null;
  const { stops, close_out } = view.instructions;
  const can_edit = is_operator(me) && !at && !investor;
  if (!can_edit && stops.length === 0 && !close_out.enabled) return null;
  const close = (): void => set_dialog(undefined);
  return (
    <section>
      <h2>Standing instructions</h2>
      {stops.map(({ source, multiple, by }) => (
        <p key={source}>
          Protective stop, by {by}: {stop_text(source, multiple)}
        </p>
      ))}
      {close_out.enabled && (
        <p>
          Close-out, by {close_out.by}: {close_out_text(close_out.level)}
        </p>
      )}
      {view.margins
        .filter(({ status }) => investor || status !== 'sufficient')
        .map((row) => (
          <p key={row.investor} className={row.status === 'sufficient' ? 'muted' : 'loss'}>
            {row.text}
          </p>
        ))}
      {view.guarantor && (
        <p>
          The guarantor <InvestorName of={view.guarantor} /> bears a shortfall first.
        </p>
      )}
      {can_edit && view.shares_shortfall && <p>All investors share a shortfall, even those who hold only cash.</p>}
      {can_edit && <CoverQuestion shorts leverage />}
      {can_edit && (
        <p>
          <button onClick={() => set_dialog('stop')}>Protective stop…</button>{' '}
          <button onClick={() => set_dialog('close-out')}>Close-out…</button>{' '}
          <button onClick={() => set_dialog('guarantor')}>Guarantor…</button>{' '}
          <button onClick={() => set_dialog('shared')}>Shared shortfall…</button>
        </p>
      )}
      {dialog === 'stop' && <EditStop of={view} close={close} />}
      {dialog === 'close-out' && <EditCloseOut of={view} close={close} />}
      {dialog === 'guarantor' && <EditGuarantor of={view} close={close} />}
      {dialog === 'shared' && <EditSharedShortfall of={view} close={close} />}
    </section>
  );
}

function EditStop({ of: view, close }: Props): JSX.Element {
  const followed = useWatch('sources', {}, 'now').rows;
  const sources = [...new Set([...followed, ...view.instructions.stops].map((row) => row.source))];
  const [source, set_source] = useState('');
  const [on, set_on] = useState(true);
  const multiple = useNumber('1', { sign: 'positive' });
  const set = useInstruction();
  const value = on ? multiple.value : '0';
  return (
    <CommandDialog
      title="Protective stop"
      summary={sources.includes(source) && value && (on ? stop_text(source, value) : `Cancel the stop orders of ${source}.`)}
      confirm="Confirm instruction"
      request={set}
      send={() => void set.run({ stops: [{ source, multiple: value }] })}
      close={close}
    >
      <TextField value={source} set={set_source} known={sources}>
        Strategy or signal source
      </TextField>
      <CheckField on={on} set={set_on}>
        Protect its positions with stop orders in my name
      </CheckField>
      {on && <NumberField of={multiple}>Multiple of the signal’s stop distance</NumberField>}
    </CommandDialog>
  );
}

function EditCloseOut({ of: view, close }: Props): JSX.Element {
  const [on, set_on] = useState(true);
  const level = usePercentage(view.instructions.close_out.level);
  const warning = usePercentage(view.instructions.close_out.warning_level);
  const set = useInstruction();
  return (
    <CommandDialog
      title="Close-out"
      summary={level.value && warning.value && (on ? close_out_text(level.value) : 'No position is closed for low equity.')}
      confirm="Confirm instruction"
      request={set}
      send={() => void set.run({ close_out: on, close_out_level: level.value, warning_level: warning.value })}
      close={close}
    >
      <CheckField on={on} set={set_on}>
        Close such positions in my name, and deactivate their subscriptions
      </CheckField>
      <NumberField of={level}>Close below (% of the requirement)</NumberField>
      <NumberField of={warning}>Alert below (% of the requirement)</NumberField>
      <p className="muted">The requirement is each position’s value divided by its leverage limit. A node must be running.</p>
    </CommandDialog>
  );
}

function EditGuarantor({ of: view, close }: Props): JSX.Element {
  const investors = useWatch('investors', {}, 'now').rows.map((row) => row.investor);
  const [name, set_name] = useState(view.guarantor ?? '');
  const set = useRequest(set_guarantor);
  const effect = name ? `A shortfall is held back from ${name} first.` : 'The account has no guarantor.';
  return (
    <CommandDialog
      title="Guarantor"
      summary={(!name || investors.includes(name)) && `${effect} ${reload_notice}`}
      confirm="Confirm guarantor"
      done={effect}
      request={set}
      send={() => void set.run(name)}
      close={close}
    >
      <TextField value={name} set={set_name} known={investors} hint="None">
        Investor, usually the manager
      </TextField>
    </CommandDialog>
  );
}

function EditSharedShortfall({ of: view, close }: Props): JSX.Element {
  const [on, set_on] = useState(view.shares_shortfall);
  const set = useRequest(set_shared_shortfall);
  const effect = on
    ? 'All investors share a shortfall, even those who hold only cash.'
    : 'Short and leveraged entries need the close-out or a guarantor.';
  return (
    <CommandDialog
      title="Shared shortfall"
      summary={`${effect} ${reload_notice}`}
      confirm="Confirm choice"
      done={effect}
      request={set}
      send={() => void set.run(on)}
      close={close}
    >
      <CheckField on={on} set={set_on}>
        Let all investors bear a loss beyond another investor’s equity
      </CheckField>
    </CommandDialog>
  );
}
