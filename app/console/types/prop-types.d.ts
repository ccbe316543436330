// A stub of prop-types, which React's types import for legacy components. The console has no such components.
export type Validator<T> = (value: T) => Error | null;
export type Requireable<T> = Validator<T | null | undefined>;
export type ValidationMap<T> = { [K in keyof T]?: Validator<T[K]> };
export type WeakValidationMap<T> = ValidationMap<T>;
export type ReactNodeLike = unknown;
export type ReactElementLike = unknown;
export type ReactComponentLike = unknown;
export declare const any: unknown, array: unknown, bool: unknown, func: unknown, number: unknown, object: unknown,
  string: unknown, node: unknown, element: unknown, instanceOf: unknown, oneOf: unknown, oneOfType: unknown,
  arrayOf: unknown, objectOf: unknown, shape: unknown, exact: unknown;
