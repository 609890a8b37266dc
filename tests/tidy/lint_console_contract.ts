// Compiles only if openapi.yaml has each field of the console's types.d.ts, with a type that fits.
// An error names the fields that differ. lint_console.sh generates api.d.ts.
import type { components } from "./api.js";
import type * as Ours from "./console/types.js";

type Api = components["schemas"];

type Fields<Sent, Read, Path extends string> = {
  [Key in keyof Read & string]: Key extends keyof Sent ? Differences<Sent[Key], Read[Key], `${Path}.${Key}`> : `${Path}.${Key}`;
}[keyof Read & string];

// It checks each alternative of `Sent`. The file does not say of every field that it is required.
type Differences<Sent, Read, Path extends string> =
  unknown extends Read ? never
  : Sent extends undefined ? never
  : Sent extends (infer Item)[] ? ([NonNullable<Read>] extends [(infer Wanted)[]] ? Differences<Item, Wanted, Path> : Path)
  : Sent extends object ? ([Extract<Read, object>] extends [never] ? Path : Fields<Sent, Extract<Read, object>, Path>)
  : Sent extends Read ? never : Path;

interface Responses {
  Assignor: Ours.Assignor;
  Configs: { configs: Ours.Config[] };
  Group: Ours.Group;
  GroupList: Ours.GroupList;
  History: Ours.History;
  Hosts: Ours.Hosts;
  MemberList: Ours.MemberList;
  OffsetList: Ours.OffsetList;
  Plugin: Ours.Plugin;
  Rebalance: Ours.Rebalance;
  Reset: Ours.Reset;
  SideChange: Ours.SideChange;
  Skip: Ours.Skip;
  Status: Ours.Status;
  Steering: Ours.Steering;
  Topology: Ours.Topology;
}

export const differences: Record<Fields<Api, Responses, "">, never> = {};
