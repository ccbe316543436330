// A result, a refusal or a task: its summary, its warnings, and folded details.
import { createContext, type ComponentType } from 'react';
import type { Notice, SuggestedAction } from '../api';
import { DatedText } from './calendar';
import { Disclosure } from './disclosure';
import { ServerLines } from './server_text';

/** `open` shows an action's dialog, which calls `close` when it ends. */
export type ActionsProps = { of: SuggestedAction[]; open: (dialog: JSX.Element) => void; close: () => void };

/** The buttons for a result's actions. They open dialogs that have results themselves, so an import would be circular. */
export const ResultActions = createContext<ComponentType<ActionsProps>>(() => null);

export const NoticeBody = ({ of }: { of: Notice }): JSX.Element => (
  <>
    {of.summary && (
      <p>
        <DatedText of={of.summary} />
      </p>
    )}
    <ServerLines of={of.warnings} className="caution" />
    <NoticeDetails of={of} />
  </>
);

export const NoticeDetails = ({ of: { details, terminal } }: { of: Notice }): JSX.Element => (
  <>
    {details.length > 0 && (
      <Disclosure title="Details">
        <ServerLines of={details} />
      </Disclosure>
    )}
    {terminal && (
      <Disclosure title="For the server’s administrator">
        <p>{terminal.split('`').map((part, index) => (index % 2 ? <code key={index}>{part}</code> : part))}</p>
      </Disclosure>
    )}
  </>
);
