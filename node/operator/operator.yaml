openapi: 3.1.0
info:
  title: Truceline operator API
  version: "1"
  summary: For the sensors and the operator of one nation's node. The public API has its own listener and description.
  description: >
    The listener refuses cross-origin requests. A route with the security
    `operator` needs a credential with the role that it lists: read, duty-officer or administrator. Each role includes the ones before it.
    The credential is an officer's token or client certificate, or the token in the file operator.token of the node's folder, which is an administrator's.
    A missing, wrong or revoked credential gets 401, and an insufficient role 403.
    The observers' API on the members' ledger, below /ledger/, needs the role read. The token in monitor.token reads /v1/status, /metrics, /healthz and this
    description, and the one in sensor.token posts to /v1/detections. Under an exercise, the node's own machine needs no credential for those routes,
    nor to read notes, notices and decisions.
    An error has the body {"error": "..."}.
paths:
  /v1/detections:
    post:
      summary: Detections, one JSON object a line, with the token in sensor.token.
      description: For sensors that no source claims. The response is sent after the lines are on disk.
      requestBody: {$ref: "#/components/requestBodies/Lines"}
      responses: {"200": {$ref: "#/components/responses/Lines"}, "503": {$ref: "#/components/responses/Later"}}
  /v1/sources/{id}/detections:
    post:
      summary: Detections for a source of node.yaml, with one of its tokens.
      parameters: [{$ref: "#/components/parameters/id"}]
      requestBody: {$ref: "#/components/requestBodies/Lines"}
      responses:
        "200": {$ref: "#/components/responses/Lines"}
        "401": {description: The token is wrong}
        "503": {$ref: "#/components/responses/Later"}
  /v1/status:
    get:
      summary: The status of this node, its sources, and the nations.
      security: [{operator: [read]}]
      responses: {"200": {description: "clock.now is the sensors' clock; sensors.sources has each source's state", content: {application/json: {}}}}
  /v1/why:
    get:
      summary: The detections, events and verdicts at a time and place.
      security: [{operator: [read]}]
      parameters:
        - {name: at, in: query, required: true, schema: {type: string, format: date-time}}
        - {name: near, in: query, required: true, description: "LATITUDE,LONGITUDE,KILOMETRES", schema: {type: string}}
      responses: {"200": {description: "The nations with detections, the events found, and the reasons for this node's finding. Beyond the horizon: expired, and the verdicts", content: {application/json: {}}}}
  /healthz: {get: {summary: Whether any condition needs action., responses: {"200": {description: ok}, "503": {description: "One line per condition; without a credential, no body"}}}}
  /metrics: {get: {summary: Prometheus metrics., security: [{operator: [read]}], responses: {"200": {description: Metrics}}}}
  /openapi.yaml: {get: {summary: This description., security: [{operator: [read]}], responses: {"200": {description: OpenAPI 3.1}}}}
  /v1/letters: {get: {summary: Messages that could not be read., security: [{operator: [read]}], responses: {"200": {$ref: "#/components/responses/Answer"}}}}
  /v1/redrive: {post: {summary: Decode the rejected messages again., security: [{operator: [duty-officer]}], responses: {"200": {$ref: "#/components/responses/Answer"}}}}
  /v1/review: {get: {summary: The pending reviews., security: [{operator: [read]}], responses: {"200": {$ref: "#/components/responses/Answer"}}}}
  /v1/review/events: {get: {summary: "The pending reviews by event, and the latest decisions.", security: [{operator: [read]}], responses: {"200": {$ref: "#/components/responses/Answer"}}}}
  /v1/review/stop:
    post: {summary: End the decisions that cover further findings of their events., security: [{operator: [duty-officer]}], responses: {"200": {$ref: "#/components/responses/Answer"}}}
  /v1/review/{incident}:
    post: {summary: "The duty officer's decision on an incident, or on an event by its id: {action, finding, why, only_waiting}.", security: [{operator: [duty-officer]}], responses: {"200": {$ref: "#/components/responses/Answer"}}}
  /v1/incidents/{incident}: {get: {summary: An incident's case file., security: [{operator: [read]}], responses: {"200": {$ref: "#/components/responses/Answer"}}}}
  /v1/coverage:
    get: {summary: "The current sensor coverage; with format=svg as a map.", security: [{operator: [read]}], responses: {"200": {$ref: "#/components/responses/Answer"}}}
  /v1/evidence/{verdict}:
    get: {summary: "A detection behind a verdict; with with_position=true also its sensor's position and recording.", security: [{operator: [read]}], responses: {"200": {$ref: "#/components/responses/Answer"}}}
  /v1/notes: {get: {summary: The reasons why reviews were declined or have expired., security: [{operator: [read]}], responses: {"200": {$ref: "#/components/responses/Answer"}}}}
  /v1/decisions: {get: {summary: The duty officers' latest decisions., security: [{operator: [read]}], responses: {"200": {$ref: "#/components/responses/Answer"}}}}
  /v1/remarks: {post: {summary: "A remark, {about, text}.", security: [{operator: [duty-officer]}], responses: {"200": {$ref: "#/components/responses/Record"}}}}
  /v1/withdrawals:
    post: {summary: Withdraw this nation's support for a verdict., security: [{operator: [duty-officer]}], responses: {"200": {$ref: "#/components/responses/Record"}}}
  /v1/withdrawals/event:
    post: {summary: "Withdraw every finding of a verdict's event, {about, text}. The answer has verdicts, records, and the number left. If the query repeats before from /v1/scope, newer findings stand, and later counts them.", security: [{operator: [duty-officer]}], responses: {"200": {$ref: "#/components/responses/Answer"}}}
  /v1/scope:
    get: {summary: "What a correction would cover: a verdict, its event and the event's findings. The query has verdict (an id, short id or address), and event=true for the main verdict.", security: [{operator: [read]}], responses: {"200": {$ref: "#/components/responses/Answer"}}}
  /v1/notices:
    get: {summary: The parties' notices., security: [{operator: [read]}], responses: {"200": {$ref: "#/components/responses/Answer"}}}
    post: {summary: "File a notice. One without an area covers the whole line, and needs the parameter whole_line=true. With end: true, the nation signs the end of a notice that counts, even if it has not filed it, or retracts its filing of one that does not.", security: [{operator: [duty-officer]}], responses: {"200": {$ref: "#/components/responses/Record"}}}
  /v1/answers:
    post: {summary: "A government's answer, the file of truceline consultation answer.", security: [{operator: [duty-officer]}], responses: {"200": {$ref: "#/components/responses/Record"}}}
  /v1/requests: {post: {summary: "A request, {party, text}.", security: [{operator: [duty-officer]}], responses: {"200": {$ref: "#/components/responses/Record"}}}}
  /v1/replies: {post: {summary: "A party's reply, {about, party, text}.", security: [{operator: [duty-officer]}], responses: {"200": {$ref: "#/components/responses/Record"}}}}
  /v1/supports:
    post: {summary: "Support a successor by its founding document; an empty body withdraws the support.", security: [{operator: [administrator]}], responses: {"200": {$ref: "#/components/responses/Record"}}}
  /v1/inquiries:
    get:
      summary: >-
        Requests and inquiries of all accords on this machine. node/inquiry/inquiryapi defines the JSON of these routes.
      security: [{operator: [read]}]
      responses: {"200": {$ref: "#/components/responses/Answer"}}
    post:
      summary: >-
        Request an inquiry, {verdict, question} or {area, from, until, question}.
      security: [{operator: [duty-officer]}]
      responses: {"200": {$ref: "#/components/responses/Answer"}}
  /v1/inquiries/{id}:
    get:
      summary: >-
        An inquiry with its exhibits, determinations and arithmetic.
      security: [{operator: [read]}]
      responses: {"200": {$ref: "#/components/responses/Answer"}}
      parameters: [{$ref: "#/components/parameters/id"}]
  /v1/inquiries/{id}/proofs:
    get:
      summary: >-
        Its ledger entries with their inclusion proofs.
      security: [{operator: [read]}]
      responses: {"200": {$ref: "#/components/responses/Answer"}}
      parameters: [{$ref: "#/components/parameters/id"}]
  /v1/inquiries/{id}/join:
    post:
      summary: >-
        Join the request.
      security: [{operator: [duty-officer]}]
      responses: {"200": {$ref: "#/components/responses/Answer"}}
      parameters: [{$ref: "#/components/parameters/id"}]
  /v1/inquiries/{id}/exhibits:
    post:
      summary: >-
        File an uploaded file, {sha256, name, kind, producer, from, until, position, derived_from, original, held_by}.
      security: [{operator: [duty-officer]}]
      responses: {"200": {$ref: "#/components/responses/Answer"}}
      parameters: [{$ref: "#/components/parameters/id"}]
  /v1/inquiries/{id}/retractions:
    post:
      summary: >-
        Retract one of this nation's exhibits, {exhibit, reason}.
      security: [{operator: [duty-officer]}]
      responses: {"200": {$ref: "#/components/responses/Answer"}}
      parameters: [{$ref: "#/components/parameters/id"}]
  /v1/inquiries/{id}/fetch:
    post:
      summary: >-
        Fetch files from the other members, {exhibits}. The response has each file's progress.
      security: [{operator: [duty-officer]}]
      responses: {"200": {$ref: "#/components/responses/Answer"}}
      parameters: [{$ref: "#/components/parameters/id"}]
  /v1/inquiries/{id}/determinations:
    post:
      summary: >-
        Determine, {finding, party, clause, class, time, position, confidence, exhibits, reasons} or {adopt}.
        Both take {subject, same_act, other_act}, and for an attack on the ground {occupied, polygon, ended_at}.
      security: [{operator: [duty-officer]}]
      responses: {"200": {$ref: "#/components/responses/Answer"}}
      parameters: [{$ref: "#/components/parameters/id"}]
  /v1/invites:
    get: {summary: Observers who report by phone., security: [{operator: [duty-officer]}], responses: {"200": {$ref: "#/components/responses/Answer"}}}
    post: {summary: Invite an observer., security: [{operator: [administrator]}], responses: {"200": {$ref: "#/components/responses/Answer"}}}
  /v1/invites/{name}: {delete: {summary: Revoke an invitation., security: [{operator: [duty-officer]}], responses: {"200": {$ref: "#/components/responses/Answer"}}}}
  /v1/alert: {post: {summary: Send a test alert., security: [{operator: [duty-officer]}], responses: {"200": {$ref: "#/components/responses/Answer"}}}}
  /v1/exhibit-files:
    post:
      summary: Upload and describe a file of up to 512 MB. It stays private, and is deleted after a day unless it is filed.
      security: [{operator: [duty-officer]}]
      requestBody: {content: {application/octet-stream: {}}}
      responses: {"200": {description: "sha256, size, description, and the description as lines of text"}, "413": {description: Too large}, "507": {description: The disk is too full}}
  /v1/exhibit-files/{sha256}:
    get:
      summary: The verified file of an exhibit.
      security: [{operator: [read]}]
      parameters: [{name: sha256, in: path, required: true, schema: {type: string}}]
      responses: {"200": {description: The file}, "404": {description: This node does not hold it}}
  /v1/backup: {post: {summary: A backup of the node., security: [{operator: [administrator]}], responses: {"200": {description: The backup}}}}
  /v1/officers:
    get: {summary: "The officers, including revoked ones.", security: [{operator: [administrator]}], responses: {"200": {$ref: "#/components/responses/Answer"}}}
    post:
      summary: "Add an officer, {name, role, certificate}. Without a certificate in PEM, the response has a new token."
      security: [{operator: [administrator]}]
      responses: {"200": {$ref: "#/components/responses/Answer"}}
  /v1/officers/{name}: {delete: {summary: Revoke an officer., security: [{operator: [administrator]}], responses: {"200": {$ref: "#/components/responses/Answer"}}}}
  /v1/audit:
    get:
      summary: Acts and refusals, oldest first. An act lists its records under signed.
      security: [{operator: [administrator]}]
      parameters:
        - {name: since, in: query, schema: {type: string, format: date-time}}
        - {name: until, in: query, schema: {type: string, format: date-time}}
        - {name: officer, in: query, schema: {type: string}}
        - {name: refused, in: query, schema: {type: boolean}}
        - {name: limit, in: query, description: Only the newest entries, schema: {type: integer}}
      responses: {"200": {$ref: "#/components/responses/Answer"}}
components:
  securitySchemes: {operator: {type: http, scheme: bearer}}
  parameters: {id: {name: id, in: path, required: true, schema: {type: string}}}
  requestBodies:
    Lines: {description: "At most 1,000 lines and 4 MiB; sensorio/ndjson/doc.go has the fields", content: {application/x-ndjson: {}}}
  responses:
    Answer: {description: The requested resource, content: {application/json: {}}}
    Record: {description: The signed record, content: {application/json: {schema: {type: object, properties: {record: {type: string}}}}}}
    Later: {description: "Nothing was kept: send it again after Retry-After"}
    Lines:
      description: The numbers of accepted and rejected lines
      content:
        application/json:
          schema:
            type: object
            required: [lines, accepted, dead_letters]
            properties:
              lines: {type: integer}
              accepted: {type: integer}
              late: {type: integer, description: "Accepted lines that hold something measured over 200 s ago: it counts for less; absent for 0"}
              dead_letters: {type: integer, description: Rejected lines}
              problems: {type: array, items: {type: object, properties: {line: {type: integer}, reason: {type: string}}}}
              let_in: {type: string, description: An entry for node.yaml that would let this sender in}
