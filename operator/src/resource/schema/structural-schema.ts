/** Generates the structural schema of a CustomResourceDefinition from a description. */
import { QUANTITY_CHARACTERS_MAX } from '../quantity.ts';
import type { Field, Node, QuantityNode, RecordNode, Rule } from './description.ts';

export type Schema = Readonly<Record<string, unknown>>;
type ServerRule = Omit<Rule<never>, 'holds'>;

const QUANTITY_SCHEMAS: Readonly<Record<QuantityNode['numbers'], Schema>> = {
  none: { type: 'string' },
  whole: { anyOf: [{ type: 'integer' }, { type: 'string' }], 'x-kubernetes-int-or-string': true },
  // The pattern applies to strings, and the minimum to numbers.
  any: {
    'x-kubernetes-preserve-unknown-fields': true,
    pattern: String.raw`^\+?([0-9]+\.?[0-9]*|\.[0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][+-]?[0-9])?$`,
    minimum: 0,
  },
};

/** The schema is brief inside a `standardRecord`, and only lacks descriptions inside a `repeated` one. */
type Detail = 'full' | 'undescribed' | 'brief';

export function structuralSchema(node: Node, detail: Detail = 'full'): Schema {
  const rules = serverRulesOf(node);
  const patternRule = detail === 'brief' ? rules.find(({ pattern }) => pattern !== undefined) : undefined;
  const validations = rules.filter((rule) => rule !== patternRule).map(validation);
  return {
    ...(detail === 'full' && { description: descriptionOf(node) }),
    ...schemaOfKind(node, detail),
    ...(patternRule === undefined ? {} : { pattern: patternRule.pattern }),
    ...(validations.length === 0 ? {} : { 'x-kubernetes-validations': validations }),
  };
}

function schemaOfKind(node: Node, detail: Detail): Schema {
  switch (node.kind) {
    case 'boolean':
      return { type: 'boolean' };
    case 'integer': {
      const format = node.max < 2 ** 31 ? 'int32' : 'int64';
      return { type: 'integer', format, minimum: node.min, maximum: node.max };
    }
    case 'text': {
      const minLength = node.charactersMin === 0 ? {} : { minLength: node.charactersMin };
      const format = node.format === undefined ? {} : { format: node.format };
      return { type: 'string', ...format, ...minLength, maxLength: node.charactersMax };
    }
    case 'choice':
      return { type: 'string', enum: node.choices };
    case 'quantity':
      return { ...QUANTITY_SCHEMAS[node.numbers], maxLength: QUANTITY_CHARACTERS_MAX };
    case 'list': {
      const minItems = node.itemsMin === 0 ? {} : { minItems: node.itemsMin };
      // A list without a type is atomic. Saying so for each list would take 1 % of the CRD's size limit.
      const merged =
        node.keys.length === 0
          ? {}
          : { 'x-kubernetes-list-type': 'map', 'x-kubernetes-list-map-keys': node.keys };
      return {
        type: 'array',
        ...minItems,
        maxItems: node.itemsMax,
        ...merged,
        items: structuralSchema(node.items, detail),
      };
    }
    case 'map':
      return {
        type: 'object',
        maxProperties: node.entriesMax,
        additionalProperties: structuralSchema(node.values, detail),
      };
    case 'record':
      return schemaOfRecord(node, detailInside(node, detail));
  }
}

function descriptionOf(node: Node): string {
  const isRepeated = node.kind === 'record' && node.sameAs !== undefined;
  return isRepeated ? `${node.meaning} It has the same fields as ${node.sameAs}.` : node.meaning;
}

function detailInside({ standard, sameAs }: RecordNode, detail: Detail): Detail {
  if (standard === true) return 'brief';
  return sameAs !== undefined && detail === 'full' ? 'undescribed' : detail;
}

function schemaOfRecord(node: RecordNode, detail: Detail): Schema {
  const fields = Object.entries(node.fields);
  const properties = Object.fromEntries(fields.map(([name, field]) => [name, schemaOfField(field, detail)]));
  const required = fields.filter(([, field]) => field.presence === 'required').map(([name]) => name);
  return {
    type: 'object',
    ...(node.open === true ? { 'x-kubernetes-preserve-unknown-fields': true } : {}),
    ...(required.length === 0 ? {} : { required }),
    // The API server drops empty properties, which Argo CD would show as a difference.
    ...(fields.length === 0 ? {} : { properties }),
  };
}

function schemaOfField({ node, presence, fallback }: Field, detail: Detail): Schema {
  const schema = structuralSchema(node, detail);
  return presence === 'defaulted' ? { ...schema, default: fallback } : schema;
}

function serverRulesOf(node: Node): ServerRule[] {
  if (node.kind === 'quantity' && node.numbers === 'any') return [];
  const rules: readonly ServerRule[] = 'rules' in node ? node.rules : [];
  const transitions = node.kind === 'record' ? node.transitions : [];
  return [...rules, ...transitions].filter(({ cel }) => cel !== undefined);
}

export function validation({ cel, must, field, optionalOldSelf }: ServerRule): Schema {
  return {
    rule: cel,
    message: must,
    ...(field === undefined ? {} : { fieldPath: `.${field}` }),
    ...(optionalOldSelf === undefined ? {} : { optionalOldSelf }),
  };
}
