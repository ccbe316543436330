// Who said what stands in the journal.
import type { EventRow } from '../api';

/** An actor decided it, or somebody handed it in. */
export const said_by = ({ stream, producer }: EventRow): string => stream ?? producer;
