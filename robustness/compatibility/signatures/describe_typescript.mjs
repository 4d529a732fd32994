// Prints the signatures that declaration files export: node describe_typescript.mjs FILE.d.ts...

import { createRequire } from "node:module";
import { basename } from "node:path";

const ts = createRequire(new URL("../../../clients/javascript/", import.meta.url))("typescript");
const { SymbolFlags, TypeFlags } = ts;
/** Types may be recursive. The deeper ones are exported, and so described in their own right. */
const DEPTH = 3;

const files = process.argv.slice(2);
const program = ts.createProgram(files, {
  module: ts.ModuleKind.NodeNext,
  lib: ["lib.es2022.d.ts", "lib.esnext.disposable.d.ts", "lib.dom.d.ts"],
  strict: true,
  types: [],
});
const checker = program.getTypeChecker();

/** The alternatives of a union. A type parameter counts as its constraint. */
function alternatives(type) {
  if (type.flags & TypeFlags.Instantiable) {
    type = checker.getBaseConstraintOfType(type) ?? checker.getUnknownType();
  }
  return type.isUnion()
    ? type.types.flatMap((part) => (part.flags & TypeFlags.Instantiable ? alternatives(part) : part))
    : [type];
}

function kindOf(type, isInput) {
  if (type.isStringLiteral() && isInput) return JSON.stringify(type.value);
  // As in the HTTP API, an enumeration in a result may gain values.
  if (type.flags & TypeFlags.StringLike) return "string";
  if (!(type.flags & (TypeFlags.Object | TypeFlags.Intersection | TypeFlags.NonPrimitive))) {
    return checker.typeToString(checker.getBaseTypeOfLiteralType(type));
  }
  if (type.symbol?.name === "Promise") return "promise";
  return type.getCallSignatures().length > 0 ? "function" : "object";
}

function isPublic(property) {
  const isHidden = (declaration) =>
    program.isSourceFileDefaultLibrary(declaration.getSourceFile()) ||
    ts.getCombinedModifierFlags(declaration) & ts.ModifierFlags.NonPublicAccessibilityModifier;
  return !/^(#|prototype$)/.test(property.name) && !property.declarations?.some(isHidden);
}

/** Describes a value that has one of these types. `isInput`: the program supplies it; undefined: either side may. */
function describe(types, isInput, depth) {
  const parts = [...new Set(types.flatMap(alternatives))].filter((type) => !(type.flags & TypeFlags.Never));
  const symbol = { members: {} };
  if (isInput !== undefined && !parts.some((type) => type.flags & (TypeFlags.Any | TypeFlags.Unknown))) {
    symbol[isInput ? "accepts" : "returns"] = [...new Set(parts.map((type) => kindOf(type, isInput)))].sort();
  }
  const objects = parts.filter((type) => type.flags & (TypeFlags.Object | TypeFlags.Intersection));
  if (depth === 0 || objects.length === 0) return symbol;
  const properties = new Map();
  for (const property of objects.flatMap((type) => type.getProperties()).filter(isPublic)) {
    const name = property.name.replace(/@\d+$/, "");
    properties.set(name, [...(properties.get(name) ?? []), property]);
  }
  for (const [name, all] of properties) {
    const isNeeded = all.length === objects.length && !all.some(({ flags }) => flags & SymbolFlags.Optional);
    const inner = describe(
      all.map((each) => checker.getTypeOfSymbol(each)),
      isInput,
      depth - 1,
    );
    symbol.members[name] = { ...inner, required: isInput === true && isNeeded };
  }
  const containers = objects.filter((type) =>
    /^(Promise|(Readonly)?Array|ArrayLike|(Async)?Iterable)$/.test(type.symbol?.name),
  );
  if (containers.length > 0) {
    const elements = containers.map((type) => checker.getTypeArguments(type)[0]);
    const isPromise = containers.every((type) => type.symbol.name === "Promise");
    symbol.members["<>"] = describe(elements, isInput, isPromise ? depth : depth - 1);
  }
  const calls = objects.flatMap((type) => [...type.getCallSignatures(), ...type.getConstructSignatures()]);
  if (calls.length > 0) symbol.members["()"] = describeCalls(calls, isInput, depth - 1);
  return symbol;
}

/** Describes overloads together: their parameters by position, and their result. */
function describeCalls(calls, isInput, depth) {
  const members = {
    result: describe(
      calls.map((call) => call.getReturnType()),
      isInput,
      depth,
    ),
  };
  for (let at = 0; calls.some((call) => at < call.parameters.length); at++) {
    const types = calls.flatMap((call) => call.parameters[at] ?? []).map((each) => checker.getTypeOfSymbol(each));
    const required = isInput === false && calls.every((call) => at < call.minArgumentCount);
    members[`#${at}`] = { ...describe(types, isInput === undefined ? undefined : !isInput, depth), required };
  }
  return { members };
}

function describeExport(exported) {
  const symbol = exported.flags & SymbolFlags.Alias ? checker.getAliasedSymbol(exported) : exported;
  const members = {};
  if (symbol.flags & SymbolFlags.Value) members.value = describe([checker.getTypeOfSymbol(symbol)], false, DEPTH - 1);
  if (symbol.flags & SymbolFlags.Type) {
    const isInput = symbol.flags & SymbolFlags.Class ? false : undefined;
    members.type = describe([checker.getDeclaredTypeOfSymbol(symbol)], isInput, DEPTH);
  }
  return [exported.name, { members }];
}

const modules = files.map((file) => {
  const exports = checker.getExportsOfModule(checker.getSymbolAtLocation(program.getSourceFile(file)));
  return [basename(file, ".d.ts"), { members: Object.fromEntries(exports.map(describeExport)) }];
});
console.log(JSON.stringify({ members: Object.fromEntries(modules) }));
