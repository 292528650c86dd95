/**
 * Access to keys through the console. It has the same responses and requires the same credentials as `/v1/kv`
 * on the HTTP port, so the admin port cannot be used to bypass the client password.
 */
import type { NextFunction, Request, Response } from 'express';
import type { SecretFile } from '../../../auth/secret-file.ts';
import { clientGuard } from '../../http/client-guard.ts';
import { BodyReader } from '../../http/transport/body.ts';
import { RequestQueue } from '../../http/request-queue.ts';
import { KvRoutes } from '../../http/keys/kv-routes.ts';
import { methodNotAllowed, sendProblem } from '../../http/transport/problem.ts';
import { ANONYMOUS, usersOf } from '../../../kv/acl/users.ts';
import type { Observer } from '../../../events/replica-events.ts';
import type { ReplicaApi } from '../../../replica/replica-api.ts';
import { ResponseMemory } from '../../http/transport/response-memory.ts';

export interface KeyAccessOptions {
  readonly replica: ReplicaApi;
  /** The client passwords, or undefined if none is required. */
  readonly passwords: SecretFile | undefined;
  /** The cluster secrets, which are required instead if there is no client password. */
  readonly secrets: SecretFile | undefined;
  /** True if clients must present a certificate, which this port cannot request. */
  readonly clientsShowCertificates: boolean;
  /** True if the console may change keys. */
  readonly writes: boolean;
  readonly observer: Observer | undefined;
}

/** Tells the page which operations are allowed. */
export interface KeyTerms {
  /** False if keys cannot be read through the console at all. */
  readonly open: boolean;
  readonly wants: 'password' | 'cluster secret' | null;
  readonly writes: boolean;
}

const READS: readonly string[] = ['GET', 'HEAD'];

export class KeyAccess {
  readonly #options: KeyAccessOptions;
  readonly #guard: ReturnType<typeof clientGuard>;
  readonly #routes: KvRoutes;

  constructor(options: KeyAccessOptions) {
    const { replica, passwords, secrets, observer } = options;
    this.#options = options;
    this.#guard = clientGuard(replica, { secrets: passwords ?? secrets, server: 'admin', observer });
    const responses = new ResponseMemory(observer);
    this.#routes = new KvRoutes(new RequestQueue(replica, observer), responses, new BodyReader(observer));
  }

  get terms(): KeyTerms {
    const { replica, passwords, secrets, clientsShowCertificates, writes } = this.#options;
    const wantsPassword = passwords !== undefined || usersOf(replica).of(ANONYMOUS) === undefined;
    return {
      open: !clientsShowCertificates,
      wants: wantsPassword ? 'password' : secrets !== undefined ? 'cluster secret' : null,
      writes,
    };
  }

  readonly handle = (request: Request, response: Response, next: NextFunction): void => {
    const { clientsShowCertificates, writes } = this.#options;
    if (clientsShowCertificates) {
      sendProblem(response, {
        status: 403,
        name: 'certificate-needed',
        title: 'Certificate needed',
        detail:
          'this cluster requires client certificates, which the admin port does not check: use the HTTP port',
      });
      return;
    }
    this.#guard(request, response, (error?: unknown) => {
      if (error !== undefined) next(error);
      else if (writes || READS.includes(request.method)) this.#routes.handle(request, response);
      else sendProblem(response, methodNotAllowed(request.method, READS));
    });
  };
}
