// What React's types want of a package that Debian keeps apart from them. We set styles by class.
export interface Properties<Length = string | number, Time = string> {
  [property: string]: Length | Time | undefined;
}
