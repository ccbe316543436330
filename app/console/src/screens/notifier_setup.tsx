// The card that sets up the phone and the dead man's switch. The server never returns their secrets.
import { useState } from 'react';
import type { ConfigResult, NotifierSummary } from '../api';
import { outcome_of } from '../notices';
import { sentence } from '../rules';
import { account_path, base_version } from '../configuration';
import { ChoiceField, CommandDialog, TextField } from '../parts/command_dialog';
import { Polled } from '../parts/shown';
import { post_to_account, useFetched, useRequest } from '../request';

/** `secret` and `recipient` are the labels of the fields. */
type Service = { id: string; name: string; steps: string; secret: string; recipient?: string };
type Purpose = { name: string; use: string; tested: string; is_set: keyof NotifierSummary; services: [Service, ...Service[]] };

const purposes: Purpose[] = [
  {
    name: 'phone',
    use: 'It gets a message when something needs you.',
    tested: 'A test message was sent. Check that it has arrived',
    is_set: 'has_destination',
    services: [
      {
        id: 'ntfy',
        name: 'ntfy',
        steps: 'Install the ntfy app, and subscribe to a topic of at least 20 random letters and digits. Keep its name secret.',
        secret: 'Topic',
      },
      {
        id: 'telegram',
        name: 'Telegram',
        steps: 'Create a bot with @BotFather, and send your bot a message. The chat ID is your numeric Telegram user ID.',
        secret: 'Bot token',
        recipient: 'Chat ID',
      },
      {
        id: 'pushover',
        name: 'Pushover',
        steps: 'Create an application at pushover.net. Your user key is on the dashboard there.',
        secret: 'API token',
        recipient: 'User key',
      },
    ],
  },
  {
    name: 'dead man’s switch',
    use: 'It alerts you if this machine is off, or cannot send exits.',
    tested: 'Healthchecks accepted a test request',
    is_set: 'has_dead_mans_switch',
    services: [
      {
        id: 'healthchecks',
        name: 'Healthchecks',
        steps: 'Create a check at healthchecks.io, with a period of one minute and a grace time of five minutes.',
        secret: 'Ping URL',
      },
    ],
  },
];

function SetupDialog({ purpose, close }: { purpose: Purpose; close: () => void }): JSX.Element {
  const [service, set_service] = useState(purpose.services[0]);
  const [secret, set_secret] = useState('');
  const [recipient, set_recipient] = useState('');
  const save = useRequest(async (key, fields: { service: string; secret: string; recipient: string }) => {
    const { outcome, notes } = await post_to_account<ConfigResult>('/notifier', { ...fields, base: await base_version(key) }, key);
    const result = outcome === 'requested' ? 'A second operator must approve the change' : 'Saved';
    return outcome_of(`${sentence(purpose.tested)} ${result}.`, notes);
  });
  const choose = (id: string): void => {
    set_service(purpose.services.find((one) => one.id === id) ?? service);
    set_secret('');
    set_recipient('');
  };
  const is_complete = secret.trim() !== '' && (!service.recipient || recipient.trim() !== '');
  return (
    <CommandDialog
      title={`Set up the ${purpose.name}`}
      summary={is_complete && `Test ${service.name}, and use it from now on? It replaces any earlier ${purpose.name}.`}
      confirm={save.busy ? 'Testing…' : 'Test and save'}
      request={save}
      send={() => void save.run({ service: service.id, secret: secret.trim(), recipient: recipient.trim() })}
      close={close}
    >
      {purpose.services.length > 1 && (
        <ChoiceField value={service.id} set={choose} choices={purpose.services.map(({ id, name }) => [id, name])}>
          Service
        </ChoiceField>
      )}
      <p className="muted">{service.steps} These details are not shown again.</p>
      <TextField value={secret} set={set_secret}>
        {service.secret}
      </TextField>
      {service.recipient && (
        <TextField value={recipient} set={set_recipient}>
          {service.recipient}
        </TextField>
      )}
    </CommandDialog>
  );
}

export function NotifierSetup(): JSX.Element {
  const summary = useFetched<NotifierSummary>(account_path('/notifier'));
  const [editing, set_editing] = useState<Purpose>();
  const close = (): void => {
    set_editing(undefined);
    summary.reload();
  };
  return (
    <section>
      <h2>Notifications</h2>
      <Polled of={summary}>
        {(saved) => (
          <ul className="plain transfers">
            {purposes.map((purpose) => (
              <li key={purpose.name}>
                <div>
                  {saved[purpose.is_set] ? 'A' : 'No'} {purpose.name} is set up.
                  <p className="muted">{purpose.use}</p>
                </div>
                <div className="row">
                  <button onClick={() => set_editing(purpose)}>
                    {saved[purpose.is_set] ? 'Change' : 'Set up'} {purpose.name}…
                  </button>
                </div>
              </li>
            ))}
          </ul>
        )}
      </Polled>
      {editing && <SetupDialog purpose={editing} close={close} />}
    </section>
  );
}
