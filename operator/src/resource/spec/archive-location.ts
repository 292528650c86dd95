/** Where an archive is: the destination of backups, and the source of a restore. */
import {
  boolean,
  choice,
  matching,
  optional,
  record,
  required,
  text,
  type ValueOf,
} from '../schema/description.ts';
import { objectName } from '../schema/names.ts';

/** An S3 key has at most 1,024 bytes, including the file name. */
const PATH_CHARACTERS_MAX = 512;

function relativePath(meaning: string) {
  return text(meaning, {
    charactersMax: PATH_CHARACTERS_MAX,
    rules: [
      matching(
        /^\w[-\w.]*([/]\w[-\w.]*)*$/,
        'must be a relative path such as shop/demo, whose segments consist of letters, digits, "_", "-" and "." and do not start with "." or "-"',
      ),
    ],
  });
}

const SERVER_URL = /^https?:[/][/][-\w.:\x5b\x5d]+[/]?$/;

const ENCRYPTION = record(
  "Server-side encryption of new files. Defaults to the bucket's setting. A restore ignores this field, " +
    'because S3 decrypts automatically.',
  {
    type: required(choice('AES256 uses S3-managed keys, and aws:kms uses a KMS key.', ['AES256', 'aws:kms'])),
    kmsKeyId: optional(
      text('The ID, ARN or alias of the key, by default aws/s3.', {
        charactersMax: 2_048,
        rules: [
          matching(/^[-\w:/.]+$/, 'must be the ID, the ARN or the alias of a key, such as alias/backups'),
        ],
      }),
    ),
    bucketKey: optional(boolean('Whether to use an S3 Bucket Key, which saves most requests to KMS.')),
  },
  {
    rules: [
      {
        cel: "self.type == 'aws:kms' || (!has(self.kmsKeyId) && !has(self.bucketKey))",
        holds: ({ type, kmsKeyId, bucketKey }) =>
          type === 'aws:kms' || (kmsKeyId === undefined && bucketKey === undefined),
        must: 'must have the type field set to aws:kms if kmsKeyId or bucketKey is set',
      },
    ],
  },
);

const PROXY = record(
  'An HTTP proxy for requests to S3 and AWS STS.',
  {
    url: optional(
      text('The URL of the proxy.', {
        charactersMax: 270,
        rules: [
          matching(
            SERVER_URL,
            'must be a URL without a path and a password, such as http://proxy.example.com:3128: use secretName for a password',
          ),
        ],
      }),
    ),
    secretName: optional(
      objectName(
        'An alternative to url: a Secret whose key "url" contains the URL with a user name and password.',
      ),
    ),
    noProxy: optional(
      text('Comma-separated domains and addresses that bypass the proxy, as in NO_PROXY.', {
        charactersMax: 4_096,
      }),
    ),
  },
  {
    rules: [
      {
        cel: 'has(self.url) != has(self.secretName)',
        holds: ({ url, secretName }) => (url === undefined) !== (secretName === undefined),
        must: 'must have either url or secretName',
      },
    ],
  },
);

const S3 = record(
  'A bucket in Amazon S3 or on an S3-compatible server.',
  {
    bucket: required(
      text('The name of the bucket, which must exist.', {
        charactersMax: 63,
        rules: [
          matching(
            /^[a-z0-9][-a-z0-9._]+[a-z0-9]$/,
            'must be the name of a bucket, without s3:// and without a path, such as my-backups',
          ),
        ],
      }),
    ),
    prefix: optional(relativePath('The key prefix in the bucket.')),
    endpoint: optional(
      text('The URL of the server. Defaults to Amazon S3 in the given region.', {
        charactersMax: 270,
        rules: [matching(SERVER_URL, 'must be a URL without a path, such as https://s3.example.com:9000')],
      }),
    ),
    region: optional(
      text('The region of the bucket, by default us-east-1.', {
        charactersMax: 63,
        rules: [matching(/^[-\w]+$/, 'must be the name of a region, such as eu-west-1')],
      }),
    ),
    addressing: optional(
      choice(
        'Whether requests name the bucket in the path or in the host name. Defaults to Path if endpoint is set, and to Virtual otherwise.',
        ['Path', 'Virtual'],
      ),
    ),
    secretName: optional(
      objectName(
        'A Secret in the same namespace with AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and, for temporary keys, AWS_SESSION_TOKEN.',
      ),
    ),
    serviceAccountName: optional(
      objectName(
        'A ServiceAccount to use instead of access keys. Give it an IAM role through either EKS Pod ' +
          'Identity or IAM Roles for Service Accounts (IRSA). If the ServiceAccount has no role, the pod ' +
          "that accesses the bucket uses its node's instance profile.",
      ),
    ),
    authoritySecretName: optional(
      objectName("A Secret with ca.crt, if the server's certificate is signed by a private CA."),
    ),
    encryption: optional(ENCRYPTION),
    proxy: optional(PROXY),
  },
  {
    rules: [
      {
        cel: 'has(self.secretName) != has(self.serviceAccountName)',
        holds: ({ secretName, serviceAccountName }) =>
          (secretName === undefined) !== (serviceAccountName === undefined),
        must: 'must have either secretName or serviceAccountName',
      },
    ],
  },
);

const VOLUME = record('An existing volume. The operator never changes or deletes its claim.', {
  claimName: required(objectName('A PersistentVolumeClaim in the same namespace.')),
  path: optional(relativePath('The directory on the volume.')),
});

export function archiveLocation(meaning: string) {
  return record(
    meaning,
    { s3: optional(S3), volume: optional(VOLUME) },
    {
      rules: [
        {
          cel: 'has(self.s3) != has(self.volume)',
          holds: ({ s3, volume }) => (s3 === undefined) !== (volume === undefined),
          must: 'must have either s3 or volume',
        },
      ],
    },
  );
}

export type ArchiveLocation = ValueOf<ReturnType<typeof archiveLocation>>;
