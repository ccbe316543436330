// A stub of csstype, which React's types import but Debian packages separately. A stub is enough, because we style by class.
export interface Properties<Length = string | number, Time = string> {
  [property: string]: Length | Time | undefined;
}
