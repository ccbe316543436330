// Warning that a change to users or tokens has not reached every node yet.
import type { UserChange } from '../api';

export function PendingNodes({ of }: { of: UserChange | undefined }): JSX.Element | null {
  const nodes = of?.pending_nodes ?? [];
  if (nodes.length === 0) return null;
  return (
    <p className="refused" role="status">
      <strong>Saved on this node, but not yet on {nodes.join(', ')}.</strong> An unreachable node keeps the old logins and tokens
      until it reconnects.
    </p>
  );
}
