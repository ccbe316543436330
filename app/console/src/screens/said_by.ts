// The author of a journal entry.
import type { EventRow } from '../api';

/** Returns the actor that emitted the event, or else the external producer that submitted it. */
export const author_of = ({ stream, producer }: EventRow): string => stream ?? producer;
