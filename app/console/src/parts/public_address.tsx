// The address for links and webhooks, which others open on their own devices.
import type { Me } from '../api';
import { is_operator, useMe } from '../me';
import { useFetched } from '../request';

/** Queries the server again, because the address may have been set since the login. */
export function usePublicOrigin(): string {
  const at_login = useMe();
  return (useFetched<Me>('/me', 'once').answer ?? at_login).public_origin ?? location.origin;
}

const is_local = (origin: string): boolean => /^(127\.[\d.]+|\[::1\]|(.+\.)?localhost)$/.test(new URL(origin).hostname);

export function LocalOnly({ origin, noun }: { origin: string; noun: string }): JSX.Element | null {
  const me = useMe();
  if (!is_local(origin)) return null;
  return (
    <p>
      <strong>This {noun} works only on this machine.</strong>{' '}
      {is_operator(me) ? 'The Users screen explains how to get a public address.' : 'Ask an operator for a public address.'}
    </p>
  );
}

export function PublicAddressAdvice(): JSX.Element | null {
  if (!is_local(usePublicOrigin())) return null;
  return (
    <section className="user-section">
      <h2>Public address</h2>
      <p className="muted">
        Invitation links and webhooks work only on this machine. To get a public address, run <code>tally proxy NAME</code> on the
        node.
      </p>
    </section>
  );
}
