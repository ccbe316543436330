// The status that the server sent last.
import { useSyncExternalStore } from 'react';
import type { ReceivedStatus } from './condition';
import { stream } from './stream';

const subscribe = (listener: () => void): (() => void) => stream.on_status(listener);

export const useLatestStatus = (): ReceivedStatus | undefined => useSyncExternalStore(subscribe, () => stream.status);
