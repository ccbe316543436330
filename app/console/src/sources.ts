// The built-in signal source of held parts (messages/plan_terms.hpp), and how the console names it.
export const holding_source = 'tally:hold';

export const source_label = (source: string): string => (source === holding_source ? 'Buy and hold' : source);
