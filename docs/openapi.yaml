# Generated from scripts/openapi: RECORD=1 npm test -- openapi
openapi: 3.1.0
info:
  title: PaxosKV
  version: 0.3.0
  description: >-
    The /v1 API, which every replica serves on its HTTP port. See docs/develop/http.md and
    docs/develop/watch.md. /v1/kv?key={key} is the same as /v1/kv/{key}, for keys such as .. that cannot
    appear in a path.
  license:
    name: Apache-2.0
    identifier: Apache-2.0
servers:
  - url: http://127.0.0.1:8379
security:
  - {}
  - password: []
  - user: []
paths:
  /v1/kv:
    get:
      operationId: listKeys
      summary: List keys in byte order
      parameters:
        - name: prefix
          in: query
          description: Return only keys with this prefix
          schema:
            type: string
        - name: after
          in: query
          description: Return only keys that sort after this key
          schema:
            type: string
        - name: limit
          in: query
          description: The maximum number of keys or elements per page
          schema:
            type: integer
            minimum: 1
            maximum: 1000
        - name: values
          in: query
          description: With values
          schema:
            type: boolean
        - name: deadlines
          in: query
          description: Include expiry times; requires values=true
          schema:
            type: boolean
        - name: consistency
          in: query
          description: The read consistency; a stale read does not need a quorum
          schema:
            type: string
            enum:
              - linearizable
              - stale
        - name: db
          in: query
          description: The database; 0 by default
          schema:
            type: integer
            minimum: 0
            maximum: 1023
      responses:
        '200':
          description: A page of keys
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/KeyPage'
        default:
          description: >-
            An error. Status 503 means that the request was not executed, and 504 that the write may or may
            not take effect
          content:
            application/problem+json:
              schema:
                $ref: '#/components/schemas/Problem'
  /v1/kv/{key}:
    get:
      operationId: getKey
      summary: Read a string, or the elements of a collection
      parameters:
        - name: key
          in: path
          required: true
          description: The key, as percent-encoded bytes
          schema:
            type: string
        - name: If-Match
          in: header
          description: Execute only if the key has this ETag; * matches any existing key
          schema:
            type: string
        - name: If-None-Match
          in: header
          description: Execute only if the key does not have this ETag; * requires that the key does not exist
          schema:
            type: string
        - name: consistency
          in: query
          description: The read consistency; a stale read does not need a quorum
          schema:
            type: string
            enum:
              - linearizable
              - stale
        - name: elements
          in: query
          description: Return a page of the elements of a collection
          schema:
            type: boolean
        - name: limit
          in: query
          description: The maximum number of keys or elements per page
          schema:
            type: integer
            minimum: 1
            maximum: 1000
        - name: cursor
          in: query
          description: The position or cursor at which the page of elements starts
          schema:
            type: string
        - name: db
          in: query
          description: The database; 0 by default
          schema:
            type: integer
            minimum: 0
            maximum: 1023
      responses:
        '200':
          description: The value, or a page of elements with elements=true
          headers:
            ETag:
              schema:
                type: string
            PaxosKV-Revision:
              schema:
                type: integer
                format: int64
            PaxosKV-Expires-At:
              schema:
                type: integer
                format: int64
                description: Milliseconds since 1970
          content:
            application/octet-stream:
              schema:
                type: string
                format: binary
            application/json:
              schema:
                $ref: '#/components/schemas/CollectionPage'
        '304':
          description: 'Not modified: the ETag matches If-None-Match'
          headers:
            ETag:
              schema:
                type: string
            PaxosKV-Revision:
              schema:
                type: integer
                format: int64
        '404':
          description: There is no such key
          content:
            application/problem+json:
              schema:
                $ref: '#/components/schemas/Problem'
        '409':
          description: The key holds another type
          content:
            application/problem+json:
              schema:
                $ref: '#/components/schemas/Problem'
        '412':
          description: A precondition failed
          content:
            application/problem+json:
              schema:
                $ref: '#/components/schemas/Problem'
        default:
          description: >-
            An error. Status 503 means that the request was not executed, and 504 that the write may or may
            not take effect
          content:
            application/problem+json:
              schema:
                $ref: '#/components/schemas/Problem'
    put:
      operationId: putKey
      summary: Set a key
      parameters:
        - name: key
          in: path
          required: true
          description: The key, as percent-encoded bytes
          schema:
            type: string
        - name: If-Match
          in: header
          description: Execute only if the key has this ETag; * matches any existing key
          schema:
            type: string
        - name: If-None-Match
          in: header
          description: Execute only if the key does not have this ETag; * requires that the key does not exist
          schema:
            type: string
        - name: Idempotency-Key
          in: header
          description: SESSION/SEQUENCE; a request that is retried with the same value is executed only once
          schema:
            type: string
        - name: ttl
          in: query
          description: The TTL of the key
          schema:
            type: string
            pattern: ^[0-9]+(s|ms)?$
            description: A TTL, such as 30s or 1500ms
        - name: expiresAtMs
          in: query
          description: The expiry time of the key; an alternative to ttl
          schema:
            type: integer
            format: int64
            description: Milliseconds since 1970
        - name: db
          in: query
          description: The database; 0 by default
          schema:
            type: integer
            minimum: 0
            maximum: 1023
      requestBody:
        required: true
        content:
          application/octet-stream:
            schema:
              type: string
              format: binary
      responses:
        '201':
          description: Created
          headers:
            ETag:
              schema:
                type: string
            PaxosKV-Revision:
              schema:
                type: integer
                format: int64
        '204':
          description: Replaced
          headers:
            ETag:
              schema:
                type: string
            PaxosKV-Revision:
              schema:
                type: integer
                format: int64
        '412':
          description: A precondition failed
          content:
            application/problem+json:
              schema:
                $ref: '#/components/schemas/Problem'
        default:
          description: >-
            An error. Status 503 means that the request was not executed, and 504 that the write may or may
            not take effect
          content:
            application/problem+json:
              schema:
                $ref: '#/components/schemas/Problem'
    delete:
      operationId: deleteKey
      summary: Delete a key
      parameters:
        - name: key
          in: path
          required: true
          description: The key, as percent-encoded bytes
          schema:
            type: string
        - name: If-Match
          in: header
          description: Execute only if the key has this ETag; * matches any existing key
          schema:
            type: string
        - name: If-None-Match
          in: header
          description: Execute only if the key does not have this ETag; * requires that the key does not exist
          schema:
            type: string
        - name: Idempotency-Key
          in: header
          description: SESSION/SEQUENCE; a request that is retried with the same value is executed only once
          schema:
            type: string
        - name: db
          in: query
          description: The database; 0 by default
          schema:
            type: integer
            minimum: 0
            maximum: 1023
      responses:
        '204':
          description: Deleted
          headers:
            ETag:
              schema:
                type: string
            PaxosKV-Revision:
              schema:
                type: integer
                format: int64
        '404':
          description: There is no such key
          content:
            application/problem+json:
              schema:
                $ref: '#/components/schemas/Problem'
        '412':
          description: A precondition failed
          content:
            application/problem+json:
              schema:
                $ref: '#/components/schemas/Problem'
        default:
          description: >-
            An error. Status 503 means that the request was not executed, and 504 that the write may or may
            not take effect
          content:
            application/problem+json:
              schema:
                $ref: '#/components/schemas/Problem'
  /v1/txn:
    post:
      operationId: transact
      summary: Execute the success operations if all conditions hold, and otherwise the failure operations
      parameters:
        - name: Idempotency-Key
          in: header
          description: SESSION/SEQUENCE; a request that is retried with the same value is executed only once
          schema:
            type: string
        - name: db
          in: query
          description: The database; 0 by default
          schema:
            type: integer
            minimum: 0
            maximum: 1023
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/Transaction'
      responses:
        '200':
          description: The results of the branch that was executed
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/TransactionResult'
        default:
          description: >-
            An error. Status 503 means that the request was not executed, and 504 that the write may or may
            not take effect
          content:
            application/problem+json:
              schema:
                $ref: '#/components/schemas/Problem'
  /v1/watch:
    get:
      operationId: watch
      summary: Watch a key or a prefix
      parameters:
        - name: key
          in: query
          description: The key, as percent-encoded bytes
          schema:
            type: string
        - name: prefix
          in: query
          description: Return only keys with this prefix
          schema:
            type: string
        - name: from
          in: query
          description: The first revision to report
          schema:
            type: integer
            format: int64
        - name: prev
          in: query
          description: Include the previous value in each change
          schema:
            type: boolean
        - name: db
          in: query
          description: The database; 0 by default
          schema:
            type: integer
            minimum: 0
            maximum: 1023
        - name: Last-Event-ID
          in: header
          description: Resume after this revision
          schema:
            type: integer
            format: int64
      responses:
        '200':
          description: 'Server-sent events: created, change, bookmark, ended. The data of a change has the schema Change'
          content:
            text/event-stream:
              schema:
                type: string
        '410':
          description: The history of this replica does not contain the requested revision
          content:
            application/problem+json:
              schema:
                $ref: '#/components/schemas/Problem'
        default:
          description: >-
            An error. Status 503 means that the request was not executed, and 504 that the write may or may
            not take effect
          content:
            application/problem+json:
              schema:
                $ref: '#/components/schemas/Problem'
  /v1/sessions:
    post:
      operationId: openSession
      summary: Open a session for Idempotency-Key
      parameters: []
      responses:
        '201':
          description: Opened
          content:
            application/json:
              schema:
                type: object
                required:
                  - id
                properties:
                  id:
                    type: string
        default:
          description: >-
            An error. Status 503 means that the request was not executed, and 504 that the write may or may
            not take effect
          content:
            application/problem+json:
              schema:
                $ref: '#/components/schemas/Problem'
  /v1/sessions/{session}:
    delete:
      operationId: endSession
      summary: Close a session
      parameters:
        - name: session
          in: path
          required: true
          description: The id of the session
          schema:
            type: string
      responses:
        '204':
          description: Ended
        '410':
          description: There is no such session
          content:
            application/problem+json:
              schema:
                $ref: '#/components/schemas/Problem'
        default:
          description: >-
            An error. Status 503 means that the request was not executed, and 504 that the write may or may
            not take effect
          content:
            application/problem+json:
              schema:
                $ref: '#/components/schemas/Problem'
  /v1/replica:
    get:
      operationId: getReplica
      summary: Get the status of this replica
      parameters: []
      responses:
        '200':
          description: Its status
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/ReplicaStatus'
        default:
          description: >-
            An error. Status 503 means that the request was not executed, and 504 that the write may or may
            not take effect
          content:
            application/problem+json:
              schema:
                $ref: '#/components/schemas/Problem'
components:
  securitySchemes:
    password:
      type: http
      scheme: bearer
    user:
      type: http
      scheme: basic
  schemas:
    Encoding:
      type: string
      enum:
        - base64
      description: The encoding of the corresponding field; absent for UTF-8
    KeyPage:
      type: object
      required:
        - revision
        - items
      properties:
        revision:
          type: integer
          format: int64
        items:
          type: array
          items:
            type: object
            required:
              - key
              - revision
            properties:
              key:
                type: string
              keyEncoding:
                $ref: '#/components/schemas/Encoding'
              revision:
                type: integer
                format: int64
              value:
                type:
                  - string
                  - 'null'
              valueEncoding:
                $ref: '#/components/schemas/Encoding'
              type:
                type: string
                enum:
                  - string
                  - list
                  - set
                  - zset
                  - hash
                  - stream
              expiresAtMs:
                type: integer
                format: int64
                description: Milliseconds since 1970
        next:
          type: string
          description: Path and query of the next page; absent on the last one
    CollectionPage:
      type: object
      required:
        - type
        - revision
        - length
        - elements
      properties:
        type:
          type: string
          enum:
            - string
            - list
            - set
            - zset
            - hash
            - stream
        revision:
          type: integer
          format: int64
        length:
          type: integer
          format: int64
        elements:
          type: array
          items:
            $ref: '#/components/schemas/Element'
        expiresAtMs:
          type: integer
          format: int64
          description: Milliseconds since 1970
        stream:
          $ref: '#/components/schemas/Stream'
        next:
          type: string
          description: Path and query of the next page; absent on the last one
    Element:
      type: object
      description: >-
        list: value. set: member. zset: member, score. hash: field, value, expiresAtMs. stream: id, fields,
        pending
      properties:
        value:
          type: string
        valueEncoding:
          $ref: '#/components/schemas/Encoding'
        member:
          type: string
        memberEncoding:
          $ref: '#/components/schemas/Encoding'
        field:
          type: string
        fieldEncoding:
          $ref: '#/components/schemas/Encoding'
        score:
          type:
            - number
            - string
          description: A number, "inf" or "-inf"
        expiresAtMs:
          type: integer
          format: int64
          description: Milliseconds since 1970
        id:
          type: string
        fields:
          type: array
          items:
            type: object
            required:
              - field
              - value
            properties:
              field:
                type: string
              fieldEncoding:
                $ref: '#/components/schemas/Encoding'
              value:
                type: string
              valueEncoding:
                $ref: '#/components/schemas/Encoding'
        pending:
          type: array
          items:
            type: object
            required:
              - group
              - consumer
              - deliveredAtMs
              - deliveries
            properties:
              group:
                type: string
              groupEncoding:
                $ref: '#/components/schemas/Encoding'
              consumer:
                type: string
              consumerEncoding:
                $ref: '#/components/schemas/Encoding'
              deliveredAtMs:
                type: integer
                format: int64
                description: Milliseconds since 1970
              deliveries:
                type: integer
                format: int64
    Stream:
      type: object
      required:
        - lastId
        - entriesAdded
        - maxDeletedId
        - groups
      properties:
        lastId:
          type: string
        entriesAdded:
          type: integer
          format: int64
        maxDeletedId:
          type: string
        groups:
          type: array
          items:
            type: object
            required:
              - name
              - lastId
            properties:
              name:
                type: string
              nameEncoding:
                $ref: '#/components/schemas/Encoding'
              lastId:
                type: string
              entriesRead:
                type: integer
                format: int64
    Transaction:
      type: object
      properties:
        compare:
          type: array
          items:
            $ref: '#/components/schemas/Condition'
          maxItems: 1024
        success:
          type: array
          items:
            $ref: '#/components/schemas/Operation'
          maxItems: 1024
        failure:
          type: array
          items:
            $ref: '#/components/schemas/Operation'
          maxItems: 1024
    Condition:
      type: object
      description: Requires either revision or exists
      required:
        - key
      properties:
        key:
          type: string
        keyEncoding:
          $ref: '#/components/schemas/Encoding'
        revision:
          type: integer
          format: int64
        exists:
          type: boolean
    Operation:
      type: object
      description: Exactly one of put, delete and get
      properties:
        put:
          type: object
          required:
            - key
            - value
          properties:
            key:
              type: string
            keyEncoding:
              $ref: '#/components/schemas/Encoding'
            value:
              type: string
            valueEncoding:
              $ref: '#/components/schemas/Encoding'
            ttl:
              type: string
              pattern: ^[0-9]+(s|ms)?$
              description: A TTL, such as 30s or 1500ms
            expiresAtMs:
              type: integer
              format: int64
              description: Milliseconds since 1970
        delete:
          type: object
          required:
            - key
          properties:
            key:
              type: string
            keyEncoding:
              $ref: '#/components/schemas/Encoding'
        get:
          type: object
          required:
            - key
          properties:
            key:
              type: string
            keyEncoding:
              $ref: '#/components/schemas/Encoding'
    TransactionResult:
      type: object
      required:
        - succeeded
        - revision
        - results
      properties:
        succeeded:
          type: boolean
        revision:
          type: integer
          format: int64
        results:
          type: array
          items:
            $ref: '#/components/schemas/OperationResult'
    OperationResult:
      type: object
      properties:
        put:
          type: object
          required:
            - key
            - revision
            - created
          properties:
            key:
              type: string
            keyEncoding:
              $ref: '#/components/schemas/Encoding'
            revision:
              type: integer
              format: int64
            created:
              type: boolean
        delete:
          type: object
          required:
            - key
            - deleted
          properties:
            key:
              type: string
            keyEncoding:
              $ref: '#/components/schemas/Encoding'
            deleted:
              type: boolean
        get:
          type: object
          required:
            - key
            - revision
          properties:
            key:
              type: string
            keyEncoding:
              $ref: '#/components/schemas/Encoding'
            revision:
              type:
                - integer
                - 'null'
              format: int64
            value:
              type:
                - string
                - 'null'
            valueEncoding:
              $ref: '#/components/schemas/Encoding'
            type:
              type: string
              enum:
                - string
                - list
                - set
                - zset
                - hash
                - stream
            expiresAtMs:
              type: integer
              format: int64
              description: Milliseconds since 1970
    Change:
      type: object
      required:
        - revision
        - events
      properties:
        revision:
          type: integer
          format: int64
        events:
          type: array
          items:
            $ref: '#/components/schemas/KeyEvent'
    KeyEvent:
      type: object
      required:
        - type
      properties:
        type:
          type: string
          enum:
            - put
            - delete
            - expire
            - evict
            - clear
        key:
          type: string
        keyEncoding:
          $ref: '#/components/schemas/Encoding'
        value:
          type:
            - string
            - 'null'
        valueEncoding:
          $ref: '#/components/schemas/Encoding'
        previous:
          type:
            - string
            - 'null'
        previousEncoding:
          $ref: '#/components/schemas/Encoding'
        valueLength:
          type: integer
          format: int64
          description: The length of a string of over 8 MiB, for which `value` is null
        previousLength:
          type: integer
          format: int64
          description: The same for `previous`
        valueType:
          type: string
          enum:
            - string
            - list
            - set
            - zset
            - hash
            - stream
        createRevision:
          type: integer
          format: int64
        version:
          type: integer
          format: int64
        expiresAt:
          type: integer
          format: int64
          description: Milliseconds since 1970
    ReplicaStatus:
      type: object
      required:
        - id
        - release
        - role
        - leader
        - ready
        - revision
      properties:
        id:
          type: string
        release:
          type: string
        role:
          type: string
        leader:
          type:
            - string
            - 'null'
        ready:
          type: boolean
        revision:
          type: integer
          format: int64
    Problem:
      type: object
      required:
        - type
        - title
        - status
        - detail
      properties:
        type:
          type: string
        title:
          type: string
        status:
          type: integer
        detail:
          type: string
        outcome:
          type: string
          enum:
            - not-done
            - unknown
            - done
          description: Whether the request was executed
        currentRevision:
          type:
            - integer
            - 'null'
          format: int64
        valueType:
          type: string
          enum:
            - string
            - list
            - set
            - zset
            - hash
            - stream
        bytesMax:
          type: integer
          format: int64
        code:
          type: string
        resumeFrom:
          type: integer
          format: int64
