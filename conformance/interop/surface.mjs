// Prints the public members of the classes of themis-js that the arguments name, as the compiler sees them in src/.
// The output is {class: {member: {parameters, options}}}.

import { createRequire } from "node:module";
import { fileURLToPath } from "node:url";

const entry = fileURLToPath(new URL("../../clients/javascript/src/index.ts", import.meta.url));
const ts = createRequire(entry)("typescript");
const program = ts.createProgram([entry], { strict: true, module: ts.ModuleKind.NodeNext, types: [] });
const checker = program.getTypeChecker();
const exported = checker.getExportsOfModule(checker.getSymbolAtLocation(program.getSourceFile(entry)));
const OPTION_BAG = /^(options|settings|changes|update)$|(Options|Settings)$/;

function isPublic(member) {
  const declaration = member.declarations[0];
  return (
    /^[a-z]/.test(member.name) &&
    !(ts.getCombinedModifierFlags(declaration) & ts.ModifierFlags.NonPublicAccessibilityModifier) &&
    !ts.getJSDocTags(declaration).some((tag) => tag.tagName.text === "internal")
  );
}

function namesIn(type) {
  const present = checker.getNonNullableType(type);
  const objects = (present.isUnion() ? present.types : [present]).map((each) => each.getConstraint() ?? each);
  const options = objects.flatMap((each) => each.getProperties()).filter(isOption);
  return options.map(({ name }) => name);
}

/** Leaves out the members of built-in types, and those that are declared `never` to forbid them. */
function isOption(property) {
  return (
    !property.declarations?.some((each) => program.isSourceFileDefaultLibrary(each.getSourceFile())) &&
    !(checker.getNonNullableType(checker.getTypeOfSymbol(property)).flags & ts.TypeFlags.Never)
  );
}

function describe(member) {
  const parameters = checker
    .getTypeOfSymbol(member)
    .getCallSignatures()
    .flatMap((signature) => signature.parameters);
  const bags = parameters.filter(({ name }) => OPTION_BAG.test(name) || name.startsWith("__"));
  return {
    parameters: parameters.map(({ name }) => name),
    options: bags.flatMap((bag) => namesIn(checker.getTypeOfSymbol(bag))),
  };
}

function surface(name) {
  const symbol = checker.getAliasedSymbol(exported.find((each) => each.name === name));
  const members = checker.getDeclaredTypeOfSymbol(symbol).getProperties().filter(isPublic);
  return Object.fromEntries(members.map((member) => [member.name, describe(member)]));
}

console.log(JSON.stringify(Object.fromEntries(process.argv.slice(2).map((name) => [name, surface(name)]))));
