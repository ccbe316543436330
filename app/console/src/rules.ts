// Helpers for text that the server sends.

/** The text with exactly one full stop at its end. */
export const sentence = (text: string): string => text.replace(/[.:\s]*$/, '.');

/** A field name at the start, such as leverage_max, keeps its spelling. */
export const capitalized = (text: string): string => text.replace(/^[a-z](?![a-z]*_)/, (letter) => letter.toUpperCase());
