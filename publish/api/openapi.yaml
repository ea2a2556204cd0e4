openapi: 3.1.0
info:
  title: Truceline observer API
  version: "1"
  summary: FINAL verdicts, and how to check them without trusting this server.
  description: >
    Read-only. Everything shown is under a checkpoint that a quorum of nations has cosigned. Answers under an exercise
    accord say so in the field exercise and the header X-Truceline-Exercise. Parameters that a route does not know are refused,
    or else named in the answer's field ignored. One address may send 50 requests a second,
    200 at once; an address line is at most 2,048 bytes; bodies are refused. Every path may answer Problem with 405, 413,
    414, 429 or 500 beside what is listed, and OPTIONS with 204. Pages of other sites may ask, and read ETag.
    A busy node answers 429 with Retry-After. Answers are compressed on request, and a CDN may keep most for ten seconds.
    A node that is still fetching history answers 503 wherever the answer would need it. Its other answers have the header
    X-Truceline-History-Since, with the time from which it has all verdicts.
  license: {name: Apache-2.0, identifier: Apache-2.0}
paths:
  /v1/verdicts:
    get:
      summary: Verdicts, newest first, in pages.
      description: Filters can be joined. The next page keeps them.
      parameters:
        - {name: before, in: query, description: Only verdicts below this ledger index, schema: {type: integer, minimum: 0}}
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 500, default: 100}}
        - {$ref: "#/components/parameters/party"}
        - {$ref: "#/components/parameters/clause"}
        - {$ref: "#/components/parameters/outcome"}
        - {$ref: "#/components/parameters/from"}
        - {$ref: "#/components/parameters/until"}
        - {$ref: "#/components/parameters/since"}
        - {$ref: "#/components/parameters/current"}
        - {$ref: "#/components/parameters/bbox"}
        - {$ref: "#/components/parameters/near"}
        - {$ref: "#/components/parameters/basis"}
        - {$ref: "#/components/parameters/origin"}
      responses:
        "200": {description: A page; its ETag changes when the ledger has grown, content: {application/json: {schema: {$ref: "#/components/schemas/VerdictList"}}}}
        "304": {description: If-None-Match names what there is}
        "400": {$ref: "#/components/responses/Problem"}
  /v1/verdicts.csv:
    get:
      summary: The same list as a table for spreadsheets, whole.
      description: "With the separator and decimal sign that spreadsheets of the language expect. An apostrophe stands before a text that a spreadsheet would compute."
      parameters:
        - {name: before, in: query, description: Only verdicts below this ledger index, schema: {type: integer, minimum: 0}}
        - {name: limit, in: query, description: "All, unless told", schema: {type: integer, minimum: 1}}
        - {$ref: "#/components/parameters/party"}
        - {$ref: "#/components/parameters/clause"}
        - {$ref: "#/components/parameters/outcome"}
        - {$ref: "#/components/parameters/from"}
        - {$ref: "#/components/parameters/until"}
        - {$ref: "#/components/parameters/since"}
        - {$ref: "#/components/parameters/current"}
        - {$ref: "#/components/parameters/bbox"}
        - {$ref: "#/components/parameters/near"}
        - {$ref: "#/components/parameters/basis"}
        - {$ref: "#/components/parameters/origin"}
        - {$ref: "#/components/parameters/language"}
      responses:
        "200": {description: The file, content: {text/csv: {}}}
        "304": {description: If-None-Match names what there is}
        "400": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Problem"}
  /v1/verdicts.geojson:
    get:
      summary: The same list as points for map programs, whole.
      description: RFC 7946.
      parameters:
        - {name: before, in: query, description: Only verdicts below this ledger index, schema: {type: integer, minimum: 0}}
        - {name: limit, in: query, description: "All, unless told", schema: {type: integer, minimum: 1}}
        - {$ref: "#/components/parameters/party"}
        - {$ref: "#/components/parameters/clause"}
        - {$ref: "#/components/parameters/outcome"}
        - {$ref: "#/components/parameters/from"}
        - {$ref: "#/components/parameters/until"}
        - {$ref: "#/components/parameters/since"}
        - {$ref: "#/components/parameters/current"}
        - {$ref: "#/components/parameters/bbox"}
        - {$ref: "#/components/parameters/near"}
        - {$ref: "#/components/parameters/basis"}
        - {$ref: "#/components/parameters/origin"}
        - {$ref: "#/components/parameters/language"}
      responses:
        "200": {description: The file, content: {application/geo+json: {}}}
        "304": {description: If-None-Match names what there is}
        "400": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Problem"}
  /v1/verdicts.atom:
    get:
      summary: The same list for feed readers, in pages.
      description: RFC 4287. A verdict that is superseded comes up again, with the verdict that supersedes it.
      parameters:
        - {name: before, in: query, description: Only verdicts below this ledger index, schema: {type: integer, minimum: 0}}
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 500, default: 100}}
        - {$ref: "#/components/parameters/party"}
        - {$ref: "#/components/parameters/clause"}
        - {$ref: "#/components/parameters/outcome"}
        - {$ref: "#/components/parameters/from"}
        - {$ref: "#/components/parameters/until"}
        - {$ref: "#/components/parameters/bbox"}
        - {$ref: "#/components/parameters/near"}
        - {$ref: "#/components/parameters/basis"}
        - {$ref: "#/components/parameters/origin"}
        - {$ref: "#/components/parameters/language"}
      responses:
        "200": {description: The file, content: {application/atom+xml: {}}}
        "304": {description: If-None-Match names what there is}
        "400": {$ref: "#/components/responses/Problem"}
  /v1/verdicts/{id}:
    parameters: [{$ref: "#/components/parameters/id"}]
    get:
      summary: One verdict.
      responses:
        "200": {description: The verdict, content: {application/json: {schema: {$ref: "#/components/schemas/VerdictView"}}}}
        "304": {description: Unchanged}
        "400": {$ref: "#/components/responses/Problem"}
        "404": {$ref: "#/components/responses/Problem"}
  /v1/verdicts/{id}/entry:
    parameters: [{$ref: "#/components/parameters/id"}]
    get:
      summary: The verdict's ledger entry, whose SHA-256 is its id.
      responses:
        "200": {description: Deterministic CBOR, content: {application/octet-stream: {}}}
        "404": {$ref: "#/components/responses/Problem"}
  /v1/verdicts/{id}/proof:
    parameters: [{$ref: "#/components/parameters/id"}]
    get:
      summary: C2SP tlog-proof of the entry under the newest cosigned checkpoint.
      responses:
        "200": {description: A tlog-proof, content: {text/plain: {}}}
        "304": {description: Unchanged}
        "404": {$ref: "#/components/responses/Problem"}
  /v1/events:
    get:
      summary: Events, newest first, in pages.
      description: >
        An event joins the verdicts on one occurrence, also from earlier accords. It is not signed. A period selects by the
        event's start, a place or clause by any of its verdicts, and the other filters by its lead.
      parameters:
        - {name: before, in: query, description: "Only events that began before this time, in nanoseconds since 1970", schema: {type: integer, minimum: 1}}
        - {name: limit, in: query, description: Events of the same instant stay on one page, schema: {type: integer, minimum: 1, maximum: 500, default: 100}}
        - {$ref: "#/components/parameters/status"}
        - {$ref: "#/components/parameters/corrected"}
        - {$ref: "#/components/parameters/month"}
        - {$ref: "#/components/parameters/party"}
        - {$ref: "#/components/parameters/clause"}
        - {$ref: "#/components/parameters/outcome"}
        - {$ref: "#/components/parameters/from"}
        - {$ref: "#/components/parameters/until"}
        - {$ref: "#/components/parameters/bbox"}
        - {$ref: "#/components/parameters/near"}
        - {$ref: "#/components/parameters/basis"}
        - {$ref: "#/components/parameters/origin"}
        - {$ref: "#/components/parameters/language"}
      responses:
        "200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/EventList"}}}}
        "304": {description: Unchanged}
        "400": {$ref: "#/components/responses/Problem"}
  /v1/events/{id}:
    get:
      summary: One event.
      description: >
        The id of any of its verdicts or incidents finds it.
      parameters:
        - {$ref: "#/components/parameters/id"}
        - {$ref: "#/components/parameters/language"}
      responses:
        "200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/Event"}}}}
        "304": {description: Unchanged}
        "400": {$ref: "#/components/responses/Problem"}
        "404": {$ref: "#/components/responses/Problem"}
  /v1/events.csv:
    get:
      summary: All matching events, one in each row.
      description: >
        Column names and codes are the same in every language. A column ending in _link says signed or likely.
      parameters:
        - {$ref: "#/components/parameters/status"}
        - {$ref: "#/components/parameters/corrected"}
        - {$ref: "#/components/parameters/month"}
        - {$ref: "#/components/parameters/party"}
        - {$ref: "#/components/parameters/clause"}
        - {$ref: "#/components/parameters/outcome"}
        - {$ref: "#/components/parameters/from"}
        - {$ref: "#/components/parameters/until"}
        - {$ref: "#/components/parameters/bbox"}
        - {$ref: "#/components/parameters/near"}
        - {$ref: "#/components/parameters/basis"}
        - {$ref: "#/components/parameters/origin"}
        - {$ref: "#/components/parameters/language"}
      responses:
        "200": {description: OK, content: {text/csv: {}}}
        "304": {description: Unchanged}
        "400": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Problem"}
  /v1/events.geojson:
    get:
      summary: All matching events, one point for each.
      description: >
        RFC 7946. The properties are the columns of the CSV.
      parameters:
        - {$ref: "#/components/parameters/status"}
        - {$ref: "#/components/parameters/corrected"}
        - {$ref: "#/components/parameters/month"}
        - {$ref: "#/components/parameters/party"}
        - {$ref: "#/components/parameters/clause"}
        - {$ref: "#/components/parameters/outcome"}
        - {$ref: "#/components/parameters/from"}
        - {$ref: "#/components/parameters/until"}
        - {$ref: "#/components/parameters/bbox"}
        - {$ref: "#/components/parameters/near"}
        - {$ref: "#/components/parameters/basis"}
        - {$ref: "#/components/parameters/origin"}
        - {$ref: "#/components/parameters/language"}
      responses:
        "200": {description: OK, content: {application/geo+json: {}}}
        "304": {description: Unchanged}
        "400": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Problem"}
  /v1/events.atom:
    get:
      summary: Events for feed readers, in pages.
      description: >
        RFC 4287. An entry is updated when its event gains a verdict.
      parameters:
        - {name: before, in: query, description: "Only events that began before this time, in nanoseconds since 1970", schema: {type: integer, minimum: 1}}
        - {name: limit, in: query, description: Events of the same instant stay on one page, schema: {type: integer, minimum: 1, maximum: 500, default: 100}}
        - {$ref: "#/components/parameters/status"}
        - {$ref: "#/components/parameters/corrected"}
        - {$ref: "#/components/parameters/month"}
        - {$ref: "#/components/parameters/party"}
        - {$ref: "#/components/parameters/clause"}
        - {$ref: "#/components/parameters/outcome"}
        - {$ref: "#/components/parameters/from"}
        - {$ref: "#/components/parameters/until"}
        - {$ref: "#/components/parameters/bbox"}
        - {$ref: "#/components/parameters/near"}
        - {$ref: "#/components/parameters/basis"}
        - {$ref: "#/components/parameters/origin"}
        - {$ref: "#/components/parameters/language"}
      responses:
        "200": {description: OK, content: {application/atom+xml: {}}}
        "304": {description: Unchanged}
        "400": {$ref: "#/components/responses/Problem"}
  /v1/complete:
    get:
      summary: Which verdicts there are, and what proves that none is missing.
      description: >
        Under rules 1 the ledger says each hour how many entries it has derived, with a running SHA-256 over their ids (treaty.cddl, hourly-count).
        This shows the latest such count, the last one that is so many hours older, and all that was derived between the two.
      parameters:
        - {name: hours, in: query, description: "All since the ledger began, unless told", schema: {type: integer, minimum: 1}}
        - {name: verdicts, in: query, description: "0 leaves out the verdicts' ids, and so their limit", schema: {type: integer, enum: [0, 1], default: 1}}
      responses:
        "200": {description: The two counts and what lies between, content: {application/json: {schema: {$ref: "#/components/schemas/CompleteView"}}}}
        "304": {description: If-None-Match names what there is}
        "400": {$ref: "#/components/responses/Problem"}
        "404": {$ref: "#/components/responses/Problem"}
  /v1/entries/{kind}:
    get:
      summary: Up to 500 entries at once, for a client that verifies them itself.
      description: >
        `verdicts` and `others` are the two lists that the hourly counts cover (/v1/complete), oldest first.
        `latest` is the verdicts, newest first, each with its inclusion proof. A bundle of fewer than 500 entries is the last.
      parameters:
        - {name: kind, in: path, required: true, schema: {enum: [verdicts, others, latest]}}
        - {name: from, in: query, description: The lowest index of the log, schema: {type: integer, minimum: 0}}
        - {name: before, in: query, description: Only entries below this index, schema: {type: integer, minimum: 0}}
      responses:
        "200": {description: The entries, content: {application/json: {schema: {$ref: "#/components/schemas/Bundle"}}}}
        "400": {$ref: "#/components/responses/Problem"}
        "404": {$ref: "#/components/responses/Problem"}
  /v1/coverage/{day}:
    get:
      summary: Where along the line fire would have been found on a day, and in how many of its hours.
      description: >
        Each nation says two days after a day began where and for how long microphones covered each piece of the line; what a quorum reaches counts. It is
        never said which hours. 0 hours claim nothing. The absence of a verdict does not prove that nobody fired: found_percent says how many single shots
        are found.
      parameters:
        - {name: day, in: path, required: true, schema: {type: string, format: date}}
      responses:
        "200": {description: The day's coverage, content: {application/json: {schema: {$ref: "#/components/schemas/CoverageView"}}}}
        "304": {description: If-None-Match names what there is}
        "400": {$ref: "#/components/responses/Problem"}
        "404": {$ref: "#/components/responses/Problem"}
  /v1/coverage/{day}/records:
    get:
      summary: What each nation has said of that, proven under one checkpoint.
      description: What `truceline coverage export` saves and `truceline coverage verify` counts anew.
      parameters:
        - {name: day, in: path, required: true, schema: {type: string, format: date}}
      responses:
        "200": {description: The records, content: {application/json: {schema: {$ref: "#/components/schemas/CoverageRecords"}}}}
        "304": {description: If-None-Match names what there is}
        "400": {$ref: "#/components/responses/Problem"}
        "404": {$ref: "#/components/responses/Problem"}
  /v1/today:
    get:
      summary: The first screen - the whole day's breaches by party, kind and village, and the 13 days before it.
      parameters:
        - {name: lang, in: query, description: "Language of place names; by default the browser's", schema: {enum: [en, uk, ru, fr, de, pl]}}
      responses:
        "200": {description: The day of the ledger's time, content: {application/json: {schema: {$ref: "#/components/schemas/Front"}}}}
        "400": {$ref: "#/components/responses/Problem"}
        "404": {$ref: "#/components/responses/Problem"}
  /v1/match:
    get:
      summary: The answer to one allegation. truceline verdict match answers lists from a verified ledger.
      description: A verdict matches within 15 minutes and 5 km, plus its own uncertainty.
      parameters:
        - {name: time, in: query, required: true, description: "A day or an RFC 3339 time", schema: {type: string}}
        - {name: place, in: query, required: true, description: "The place that was hit: a settlement's code, its name with optional raion or oblast after a comma, or LATITUDE,LONGITUDE", schema: {type: string}}
        - {name: kind, in: query, schema: {enum: [drone, missile, artillery, mortar, small_arms, other]}}
        - {name: party, in: query, description: The code of the accused party, schema: {type: string}}
      responses:
        "200": {description: The answer, content: {application/json: {schema: {$ref: "#/components/schemas/MatchView"}}}}
        "400": {$ref: "#/components/responses/Problem"}
  /v1/barrages:
    get:
      summary: The newest 2,000 verdicts, grouped for people to read.
      description: >
        A reading aid, not a finding. It is computed from the verdicts alone: truceline verdict list --barrages gives the same
        from verdicts that you hold. A barrage names the party that breaches among its verdicts name, and says nothing about the others.
      responses:
        "200": {description: Barrages and shots, content: {application/json: {schema: {$ref: "#/components/schemas/BarrageList"}}}}
        "304": {description: Unchanged}
  /v1/incidents/{id}:
    parameters: [{$ref: "#/components/parameters/id"}]
    get:
      summary: An incident, all its verdicts, and a page of attestations and remarks.
      description: >
        Of one nation it lists the first 300/f remarks about the incident and about each verdict, where f nations may lie, so
        that a flood hides nothing of the others. The ledger has all.
      parameters:
        - {name: from, in: query, description: Attestations and remarks from this ledger index on, schema: {type: integer, minimum: 0}}
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 500, default: 100}}
      responses:
        "200": {description: The incident; its first record is the proposal, content: {application/json: {schema: {$ref: "#/components/schemas/IncidentView"}}}}
        "304": {description: Unchanged}
        "400": {$ref: "#/components/responses/Problem"}
        "404": {$ref: "#/components/responses/Problem"}
  /v1/misbehaviour:
    get:
      summary: What nations proved against themselves by their own signatures, newest first, in pages.
      description: >
        Each is the first record that proves one contradiction; at most 16 of one nation and kind. Who reported it adds
        nothing: the statements and the accord are the proof.
      parameters:
        - {name: before, in: query, description: Only those below this ledger index, schema: {type: integer, minimum: 0}}
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 500, default: 100}}
      responses:
        "200": {description: A page, content: {application/json: {schema: {$ref: "#/components/schemas/MisbehaviourList"}}}}
        "304": {description: Unchanged}
        "400": {$ref: "#/components/responses/Problem"}
  /v1/misbehaviour/{id}:
    parameters: [{$ref: "#/components/parameters/id"}]
    get:
      summary: One of them, with its statements.
      responses:
        "200": {description: The misbehaviour, content: {application/json: {schema: {$ref: "#/components/schemas/MisbehaviourView"}}}}
        "304": {description: Unchanged}
        "400": {$ref: "#/components/responses/Problem"}
        "404": {$ref: "#/components/responses/Problem"}
  /v1/misbehaviour/{id}/entry:
    parameters: [{$ref: "#/components/parameters/id"}]
    get:
      summary: Its ledger entry, whose SHA-256 is its id.
      responses:
        "200": {description: A signed record (COSE_Sign1), content: {application/octet-stream: {}}}
        "404": {$ref: "#/components/responses/Problem"}
  /v1/misbehaviour/{id}/proof:
    parameters: [{$ref: "#/components/parameters/id"}]
    get:
      summary: C2SP tlog-proof of the entry under the newest cosigned checkpoint.
      responses:
        "200": {description: A tlog-proof, content: {text/plain: {}}}
        "304": {description: Unchanged}
        "404": {$ref: "#/components/responses/Problem"}
  /v1/inquiries:
    get:
      summary: Inquiries that have opened, with the nations' determinations, newest first, in pages.
      description: Requests that have not opened and exhibits are never listed. Other parameters are refused.
      parameters:
        - {name: state, in: query, schema: {$ref: "#/components/schemas/InquiryState"}}
        - {name: before, in: query, description: Only those opened below this ledger index, schema: {type: integer, minimum: 0}}
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 20, default: 20}}
      responses:
        "200": {description: A page, content: {application/json: {schema: {$ref: "#/components/schemas/InquiryList"}}}}
        "304": {description: Unchanged}
        "400": {$ref: "#/components/responses/Problem"}
  /v1/inquiries/{id}:
    parameters: [{$ref: "#/components/parameters/id"}]
    get:
      summary: One inquiry.
      responses:
        "200": {description: The inquiry, content: {application/json: {schema: {$ref: "#/components/schemas/Inquiry"}}}}
        "400": {$ref: "#/components/responses/Problem"}
        "404": {$ref: "#/components/responses/Problem"}
  /v1/inquiries/{id}/entry:
    parameters: [{$ref: "#/components/parameters/id"}]
    get:
      summary: An entry that opens or ends an inquiry, or a determination, by the id in links or in the determination's record.
      responses:
        "200": {description: The entry, content: {application/octet-stream: {}}}
        "400": {$ref: "#/components/responses/Problem"}
        "404": {$ref: "#/components/responses/Problem"}
  /v1/inquiries/{id}/proof:
    parameters: [{$ref: "#/components/parameters/id"}]
    get:
      summary: C2SP tlog-proof of that entry under the newest cosigned checkpoint.
      responses:
        "200": {description: A tlog-proof, content: {text/plain: {}}}
        "400": {$ref: "#/components/responses/Problem"}
        "404": {$ref: "#/components/responses/Problem"}
  /v1/consultations:
    get:
      summary: Consultations of the governments about a party's breaches, newest first, in pages.
      description: Empty under an accord without answers. Other parameters are refused.
      parameters:
        - {name: party, in: query, description: Only those about this party, schema: {type: string}}
        - {name: state, in: query, schema: {$ref: "#/components/schemas/ConsultationState"}}
        - {name: before, in: query, description: Only those opened below this ledger index, schema: {type: integer, minimum: 0}}
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 100, default: 100}}
      responses:
        "200": {description: A page, content: {application/json: {schema: {$ref: "#/components/schemas/ConsultationList"}}}}
        "304": {description: Unchanged}
        "400": {$ref: "#/components/responses/Problem"}
  /v1/consultations.atom:
    get:
      summary: Consultations for feed readers, those first that have changed last.
      description: RFC 4287. A consultation comes up again whenever the ledger tells something new of it.
      parameters:
        - {$ref: "#/components/parameters/language"}
      responses:
        "200": {description: The file, content: {application/atom+xml: {}}}
        "304": {description: If-None-Match names what there is}
        "400": {$ref: "#/components/responses/Problem"}
  /v1/consultations/{id}:
    parameters: [{$ref: "#/components/parameters/id"}]
    get:
      summary: One consultation, by its id or that of any entry about it.
      parameters:
        - {name: before, in: query, description: Only events below this ledger index, schema: {type: integer, minimum: 0}}
      responses:
        "200": {description: The consultation, content: {application/json: {schema: {$ref: "#/components/schemas/ConsultationView"}}}}
        "304": {description: Unchanged}
        "400": {$ref: "#/components/responses/Problem"}
        "404": {$ref: "#/components/responses/Problem"}
  /v1/consultations/{id}/entry:
    parameters: [{$ref: "#/components/parameters/id"}]
    get:
      summary: The ledger entry with this id - one about a consultation, or a record that brought a government's answer.
      responses:
        "200": {description: Deterministic CBOR or a signed record (COSE_Sign1); its SHA-256 is the id, content: {application/octet-stream: {}}}
        "400": {$ref: "#/components/responses/Problem"}
        "404": {$ref: "#/components/responses/Problem"}
  /v1/consultations/{id}/proof:
    parameters: [{$ref: "#/components/parameters/id"}]
    get:
      summary: C2SP tlog-proof of the same entry under the newest cosigned checkpoint.
      responses:
        "200": {description: A tlog-proof, content: {text/plain: {}}}
        "304": {description: Unchanged}
        "400": {$ref: "#/components/responses/Problem"}
        "404": {$ref: "#/components/responses/Problem"}
  /v1/successor/entry:
    get:
      summary: The ledger entry that says which accord follows this one.
      responses:
        "200": {description: Deterministic CBOR (treaty.cddl, successor-entry), content: {application/octet-stream: {}}}
        "404": {$ref: "#/components/responses/Problem"}
  /v1/successor/proof:
    get:
      summary: C2SP tlog-proof of that entry under the newest cosigned checkpoint.
      responses:
        "200": {description: A tlog-proof, content: {text/plain: {}}}
        "304": {description: Unchanged}
        "404": {$ref: "#/components/responses/Problem"}
  /v1/anchors/{id}:
    get:
      summary: Under rules 2, this accord's anchor of the earlier accord with that digest, which has ended. It proves that accord's verdicts with this one's keys.
      parameters:
        - {name: id, in: path, required: true, schema: {$ref: "#/components/schemas/Hash"}}
      responses:
        "200": {description: The anchor with its proof, content: {application/json: {schema: {$ref: "#/components/schemas/AnchorView"}}}}
        "404": {$ref: "#/components/responses/Problem"}
  /v1/checkpoint:
    get:
      summary: The last cosigned checkpoint, with who signed and who did not.
      responses:
        "200": {description: The checkpoint, content: {application/json: {schema: {$ref: "#/components/schemas/CheckpointView"}}}}
        "404": {$ref: "#/components/responses/Problem"}
  /v1/consistency/{older}/{newer}:
    get:
      summary: How the ledger of one cosigned size begins with that of a smaller one. truceline prove-fork takes it.
      parameters:
        - {name: older, in: path, required: true, description: The smaller size, schema: {type: integer, minimum: 1}}
        - {name: newer, in: path, required: true, description: The larger size, schema: {type: integer, minimum: 2}}
      responses:
        "200": {description: "Lines of base64, first the root at the smaller size, then the proof of RFC 9162 section 2.1.4", content: {text/plain: {}}}
        "400": {$ref: "#/components/responses/Problem"}
        "404": {$ref: "#/components/responses/Problem"}
  /v1/post-quantum/policy:
    get:
      summary: C2SP tlog-policy that demands a quorum's ML-DSA-44 cosignatures. Not found if the accord lists too few such keys.
      responses:
        "200": {description: A tlog-policy, content: {text/plain: {}}}
        "304": {description: Unchanged}
        "404": {$ref: "#/components/responses/Problem"}
  /v1/post-quantum/checkpoint:
    get:
      summary: The latest checkpoint with a quorum's ML-DSA-44 cosignatures (C2SP tlog-cosignature). One follows each hourly count.
      parameters:
        - {name: day, in: query, description: The last one of this day instead, schema: {type: string, format: date}}
      responses:
        "200": {description: A signed note, content: {text/plain: {}}}
        "304": {description: Unchanged}
        "400": {$ref: "#/components/responses/Problem"}
        "404": {$ref: "#/components/responses/Problem"}
  /v1/post-quantum/proof/{id}:
    get:
      summary: C2SP tlog-proof of an entry under that checkpoint. Not found until a checkpoint covers the entry.
      parameters:
        - {name: id, in: path, required: true, description: "The entry's id: of a verdict, a consultation's entry, the successor's entry or any other", schema: {$ref: "#/components/schemas/Hash"}}
      responses:
        "200": {description: A tlog-proof, content: {text/plain: {}}}
        "304": {description: Unchanged}
        "400": {$ref: "#/components/responses/Problem"}
        "404": {$ref: "#/components/responses/Problem"}
  /v1/post-quantum/path/{id}:
    get:
      summary: The same proof without the checkpoint, for clients that prove many entries.
      parameters:
        - {name: id, in: path, required: true, description: "The entry's id: of a verdict, a consultation's entry, the successor's entry or any other", schema: {$ref: "#/components/schemas/Hash"}}
        - {name: size, in: query, description: "The size of the client's checkpoint; by default that of the latest", schema: {type: integer, minimum: 1}}
      responses:
        "200":
          description: The inclusion proof of RFC 6962
          content:
            application/json:
              schema:
                type: object
                required: [exercise, index, size, path]
                properties:
                  exercise: {type: boolean}
                  index: {type: integer}
                  size: {type: integer}
                  path: {type: array, description: Hashes in base64, items: {type: string}}
        "400": {$ref: "#/components/responses/Problem"}
        "404": {$ref: "#/components/responses/Problem"}
  /v1/network:
    get:
      summary: The accord's parties, lines, zones and clauses, the members, and this node. At most a second old.
      responses:
        "200": {description: The network, content: {application/json: {schema: {$ref: "#/components/schemas/NetworkView"}}}}
  /v1/policy:
    get:
      summary: C2SP tlog-policy. Compare it with one from somebody you trust.
      responses:
        "200": {description: A tlog-policy, content: {text/plain: {}}}
        "304": {description: Unchanged}
  /v1/accord:
    get:
      summary: The accord as people write it.
      responses:
        "200": {description: The accord, content: {application/yaml: {}}}
        "304": {description: Unchanged}
  /v1/founding:
    get:
      summary: The founding document, the accord with every nation's signature of it.
      description: What truceline accord verify, show and policy read. Compare its fingerprint with one from somebody you trust.
      responses:
        "200": {description: A founding document, content: {application/cbor: {}}}
        "304": {description: Unchanged}
        "404": {$ref: "#/components/responses/Problem"}
  /v1/stream:
    get:
      summary: Server-sent events, one "verdict" for each that becomes FINAL.
      description: An event's id is the ledger index. After Last-Event-ID everything later is sent first. Filters can be joined. A verdict also matches if it supersedes one that does.
      parameters:
        - {name: from, in: query, description: "Begin with the verdicts from this ledger index on, 0 for all; Last-Event-ID comes before it", schema: {type: integer, minimum: 0}}
        - {name: Last-Event-ID, in: header, schema: {type: integer, minimum: 0}}
        - {$ref: "#/components/parameters/party"}
        - {$ref: "#/components/parameters/clause"}
        - {$ref: "#/components/parameters/outcome"}
        - {$ref: "#/components/parameters/bbox"}
        - {$ref: "#/components/parameters/near"}
        - {$ref: "#/components/parameters/basis"}
        - {$ref: "#/components/parameters/origin"}
      responses:
        "200": {description: "data: one VerdictView as JSON", content: {text/event-stream: {}}}
        "400": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Problem"}
  /checkpoint:
    get:
      summary: C2SP tlog-tiles, the cosigned checkpoint.
      responses:
        "200": {description: A signed note, content: {text/plain: {}}}
        "304": {description: Unchanged}
        "404": {$ref: "#/components/responses/Problem"}
  /tile/{path}:
    get:
      summary: C2SP tlog-tiles, hash tiles and entry bundles. Their bytes never change.
      parameters:
        - {name: path, in: path, required: true, description: May hold slashes, schema: {type: string}}
      responses:
        "200": {description: A tile, content: {application/octet-stream: {}}}
        "404": {$ref: "#/components/responses/Problem"}
  /metrics:
    get:
      summary: Prometheus metrics.
      responses:
        "200": {description: Metrics, content: {text/plain: {}}}
        "503": {description: Too many are being read at once}
  /healthz:
    get:
      summary: Whether this node is well.
      responses:
        "200": {description: ok, content: {text/plain: {}}}
        "503": {$ref: "#/components/responses/Problem"}
  /openapi.yaml:
    get:
      summary: This description.
      responses:
        "200": {description: OpenAPI 3.1, content: {application/yaml: {}}}
  /observer.html:
    get:
      summary: The same page as one file, which verifies what a node answers.
      description: >
        Opened from a disk it asks for a node's address and the accord's fingerprint, and checks everything itself. truceline version gives its
        SHA-256, the same for every node of one version.
      responses:
        "200": {description: HTML to be saved, content: {text/html: {}}}
        "304": {description: Unchanged}
  /:
    get:
      summary: Today's page.
      responses:
        "200": {description: HTML, content: {text/html: {}}}
  /day/{day}:
    get:
      summary: The page of a day (YYYY-MM-DD), with its report.
      parameters:
        - {name: day, in: path, required: true, schema: {type: string}}
        - {$ref: "#/components/parameters/language"}
      responses:
        "200": {description: The page, content: {text/html: {}}}
        "404": {description: There is no such page, content: {text/html: {}}}
  /week:
    get:
      summary: The page of the last seven days, compared with the seven before.
      parameters:
        - {$ref: "#/components/parameters/language"}
      responses:
        "200": {description: The page, content: {text/html: {}}}
  /period:
    get:
      summary: Like /week, for the days from one date until another (YYYY-MM-DD), both included.
      parameters:
        - {name: from, in: query, schema: {type: string}}
        - {name: until, in: query, schema: {type: string}}
        - {$ref: "#/components/parameters/language"}
      responses:
        "200": {description: The page, content: {text/html: {}}}
        "404": {description: There is no such page, content: {text/html: {}}}
  /month:
    get:
      summary: The page of the current month.
      parameters:
        - {$ref: "#/components/parameters/language"}
      responses:
        "200": {description: The page, content: {text/html: {}}}
  /month/{month}:
    get:
      summary: The page of a month (YYYY-MM).
      parameters:
        - {name: month, in: path, required: true, schema: {type: string}}
        - {$ref: "#/components/parameters/language"}
      responses:
        "200": {description: The page, content: {text/html: {}}}
        "404": {description: There is no such page, content: {text/html: {}}}
  /events:
    get:
      summary: The list of events. It takes the filters of /v1/events, and a settlement as place.
      parameters:
        - {name: place, in: query, schema: {type: string}}
        - {$ref: "#/components/parameters/language"}
      responses:
        "200": {description: The page, content: {text/html: {}}}
        "400": {description: The form with its mistake, content: {text/html: {}}}
  /event/{id}:
    get:
      summary: The page of the event to which a verdict or an incident belongs.
      parameters:
        - {name: id, in: path, required: true, schema: {type: string}}
        - {$ref: "#/components/parameters/language"}
      responses:
        "200": {description: The page, content: {text/html: {}}}
        "404": {description: There is no such page, content: {text/html: {}}}
  /verdicts:
    get:
      summary: The list of verdicts. It takes the filters of /v1/verdicts, and a settlement as place.
      parameters:
        - {name: place, in: query, schema: {type: string}}
        - {$ref: "#/components/parameters/language"}
      responses:
        "200": {description: The page, content: {text/html: {}}}
        "400": {description: The form with its mistake, content: {text/html: {}}}
  /allegation:
    get:
      summary: The form for /v1/match, with the answer.
      parameters:
        - {name: place, in: query, schema: {type: string}}
        - {name: day, in: query, schema: {type: string}}
        - {name: time, in: query, schema: {type: string}}
        - {name: kind, in: query, schema: {type: string}}
        - {name: party, in: query, schema: {type: string}}
        - {$ref: "#/components/parameters/language"}
      responses:
        "200": {description: The page, content: {text/html: {}}}
        "400": {description: The form with its mistake, content: {text/html: {}}}
  /governments:
    get:
      summary: Consultations, inquiries, misbehaviour and the nations.
      parameters:
        - {$ref: "#/components/parameters/language"}
      responses:
        "200": {description: The page, content: {text/html: {}}}
  /consultation/{id}:
    get:
      summary: The page of a consultation.
      parameters:
        - {name: id, in: path, required: true, schema: {type: string}}
        - {$ref: "#/components/parameters/language"}
      responses:
        "200": {description: The page, content: {text/html: {}}}
        "404": {description: There is no such page, content: {text/html: {}}}
  /inquiry/{id}:
    get:
      summary: The page of an inquiry.
      parameters:
        - {name: id, in: path, required: true, schema: {type: string}}
        - {$ref: "#/components/parameters/language"}
      responses:
        "200": {description: The page, content: {text/html: {}}}
        "404": {description: There is no such page, content: {text/html: {}}}
  /verify:
    get:
      summary: The page that verifies verdicts in the browser.
      parameters:
        - {$ref: "#/components/parameters/language"}
      responses:
        "200": {description: The page, content: {text/html: {}}}
  /embed/{figure}:
    get:
      summary: The chart or the map of a day, a month, a period or today, which other sites may frame.
      parameters:
        - {name: figure, in: path, required: true, schema: {type: string}}
        - {name: event, in: query, description: "For the map of one event, the id of any of its verdicts", schema: {type: string}}
        - {name: day, in: query, schema: {type: string}}
        - {name: month, in: query, schema: {type: string}}
        - {name: from, in: query, schema: {type: string}}
        - {name: until, in: query, schema: {type: string}}
        - {$ref: "#/components/parameters/language"}
      responses:
        "200": {description: The page, content: {text/html: {}}}
        "404": {description: There is no such page, content: {text/html: {}}}
  /id/{id}:
    get:
      summary: Leads to the page of a verdict, an incident, a consultation or an inquiry.
      parameters:
        - {name: id, in: path, required: true, schema: {type: string}}
        - {$ref: "#/components/parameters/language"}
      responses:
        "302": {description: Location has the page}
        "404": {description: There is no such page, content: {text/html: {}}}
  /preview.png:
    get:
      summary: The picture for links to an event, a day, a month, a period or today.
      parameters:
        - {name: event, in: query, schema: {type: string}}
        - {name: day, in: query, schema: {type: string}}
        - {name: month, in: query, schema: {type: string}}
        - {name: from, in: query, schema: {type: string}}
        - {name: until, in: query, schema: {type: string}}
        - {$ref: "#/components/parameters/language"}
      responses:
        "200": {description: 1200 by 630 pixels, content: {image/png: {}}}
        "404": {$ref: "#/components/responses/Problem"}
  /web/:
    get:
      summary: Files of the page (page.css, page.js, icon.svg below this path).
      responses:
        "200": {description: A file}
        "404": {description: No such file}
  /verdict/{id}:
    get:
      summary: A verdict as a page to print, with all that is on record about it. truceline verdict dossier writes the same.
      parameters:
        - {name: id, in: path, required: true, description: "SHA-256, hexadecimal", schema: {type: string}}
        - {$ref: "#/components/parameters/language"}
      responses:
        "200": {description: The verdict, content: {text/html: {}}}
        "400": {$ref: "#/components/responses/Problem"}
        "404": {description: There is no such verdict, content: {text/html: {}}}
  /web/basemap.pmtiles:
    get:
      summary: The map's vector tiles, PMTiles version 3. Ask for ranges.
      responses:
        "200": {description: The whole file, content: {application/vnd.pmtiles: {}}}
        "206": {description: A range of it, content: {application/vnd.pmtiles: {}}}
        "404": {description: The operator's map is GeoJSON}
  /web/basemap.json:
    get:
      summary: Towns, rivers and borders around the line, for people to look at. No verdict depends on them.
      responses:
        "200": {description: "Places in 1e-5 degrees; each of a shape after the first is its difference to the one before", content: {application/json: {}}}
        "304": {description: Unchanged}
  /report/{day}:
    get:
      summary: A day to read - quarter-hours with breaches, what was inconclusive, hours without coverage, consultations.
      description: Made from what is FINAL, as of the newest cosigned checkpoint, which it names. truceline report writes the same.
      parameters:
        - {name: day, in: path, required: true, description: "UTC, such as 2026-12-20", schema: {type: string, format: date}}
        - {name: lang, in: query, description: "By default the browser's, or else en", schema: {enum: [en, uk, ru, fr, de, pl]}}
        - {name: format, in: query, schema: {enum: [html, markdown, csv, json], default: html}}
      responses:
        "200":
          description: The report
          content:
            text/html: {}
            text/markdown: {}
            text/csv: {}
            application/json: {schema: {$ref: "#/components/schemas/DayReport"}}
        "400": {$ref: "#/components/responses/Problem"}
        "404": {$ref: "#/components/responses/Problem"}
        "503": {$ref: "#/components/responses/Problem"}
  /web/words/:
    get:
      summary: What people read on the page, by language (en.json, uk.json, ru.json, fr.json, de.json, pl.json below this path).
      responses:
        "200": {description: Messages by name. A message that depends on a number has its CLDR plural forms, content: {application/json: {}}}
        "404": {description: No such file}
components:
  parameters:
    language: {name: lang, in: query, description: "By default the browser's, or else en", schema: {enum: [en, uk, ru, fr, de, pl]}}
    party: {name: party, in: query, description: "Only breaches by this party. With status=withdrawn, the events of which it was accused", schema: {type: string}}
    clause: {name: clause, in: query, description: "Only breaches of this clause and of those that refine it: 1 covers 1.2", schema: {type: string}}
    outcome: {name: outcome, in: query, description: "WITHDRAWN chooses withdrawals, which INCONCLUSIVE leaves out", schema: {enum: [BREACH, NO_BREACH, INCONCLUSIVE, WITHDRAWN]}}
    from: {name: from, in: query, description: "Only acts at this moment or later, such as 2026-12-20T03:00:00Z, or from this day on, such as 2026-12-20 (UTC)", schema: {type: string}}
    since: {name: since, in: query, description: The same as from, schema: {type: string}}
    current: {name: current, in: query, description: "With true, only verdicts in force: none that is withdrawn or otherwise superseded", schema: {type: boolean}}
    until: {name: until, in: query, description: Only acts before this moment, or up to the end of this day, schema: {type: string}}
    bbox: {name: bbox, in: query, description: "Only acts within WEST,SOUTH,EAST,NORTH in degrees, as GeoJSON has it", schema: {type: string}, example: "37.5,47.9,38.2,48.1"}
    near: {name: near, in: query, description: "Only acts near a point: LATITUDE,LONGITUDE,KILOMETRES", schema: {type: string}, example: "48.012,37.9,5"}
    basis: {name: basis, in: query, schema: {enum: [measured, presumed, inquiry]}}
    origin: {name: origin, in: query, description: "Only flights and proven fire from this party's ground; outside selects the sea and third states", schema: {type: string}}
    status: {name: status, in: query, schema: {$ref: "#/components/schemas/EventStatus"}}
    corrected: {name: corrected, in: query, description: "With true, also the events that matched until a correction. Otherwise a list names their corrections in the field corrections, and a download in the header X-Truceline-Corrections", schema: {type: boolean}}
    month: {name: month, in: query, description: "A month in UTC, instead of from and until", schema: {type: string}, example: "2026-12"}
    id: {name: id, in: path, required: true, description: "SHA-256, hexadecimal. The first 8 to 32 characters of a verdict's, incident's, consultation's or inquiry's id redirect to the whole id, if only one begins so",
      schema: {type: string, pattern: "^([0-9a-fA-F]{64}|[0-9a-fA-F]{8,32})$"}}
  responses:
    Problem: {description: What is wrong and what to do, content: {application/json: {schema: {$ref: "#/components/schemas/Problem"}}}}
  schemas:
    Problem: {type: object, required: [error, exercise], properties: {error: {type: string}, exercise: {type: boolean}}}
    Hash: {type: string, pattern: "^[0-9a-f]{64}$"}
    Nations: {type: [array, "null"], items: {type: string, pattern: "^[A-Z]{3}$"}}
    VerdictList:
      type: object
      required: [exercise, size, verdicts]
      properties:
        exercise: {type: boolean}
        size: {type: integer, description: Ledger entries that were read for this answer}
        verdicts: {type: array, items: {$ref: "#/components/schemas/VerdictView"}}
        next: {type: string, description: Path of the next page}
        earlier_accord: {type: string, description: "Digest of the predecessor, whose list is below /accords/DIGEST/"}
    EventStatus: {enum: [breach, no_breach, undecided, crossing, impact, unconfirmed, withdrawn, incursion]}
    EventList:
      type: object
      required: [exercise, size, events]
      properties:
        corrections: {$ref: "#/components/schemas/Corrections"}
        exercise: {type: boolean}
        size: {type: integer}
        events: {type: array, items: {$ref: "#/components/schemas/Event"}}
        totals: {$ref: "#/components/schemas/EventTotals"}
        next: {type: string}
    Event:
      type: object
      description: The id is that of its first verdict. Status, party, basis, origin, class and position are those of the verdict lead.
      required: [id, status, lead, basis, class, position, time, last, verdicts, exercise, title, text]
      properties:
        id: {$ref: "#/components/schemas/Hash"}
        status: {$ref: "#/components/schemas/EventStatus"}
        lead: {$ref: "#/components/schemas/Hash"}
        corrections: {$ref: "#/components/schemas/Corrections"}
        other_parts: {type: array, description: The main verdicts of the other events of a corrected barrage or flight, items: {$ref: "#/components/schemas/Hash"}}
        harm_position: {description: Where the harm occurred. No correction moves it, $ref: "#/components/schemas/Position"}
        party: {type: string, description: Set exactly for a breach}
        basis: {enum: [measured, presumed, inquiry]}
        origin: {type: string, description: "A party's code, or outside. It accuses nobody"}
        class: {$ref: "#/components/schemas/EventClass"}
        position: {$ref: "#/components/schemas/Position"}
        time: {type: string, format: date-time}
        last: {type: string, format: date-time}
        from: {$ref: "#/components/schemas/EventEnd"}
        hit: {$ref: "#/components/schemas/EventEnd"}
        size: {$ref: "#/components/schemas/EventSize"}
        harm: {$ref: "#/components/schemas/EventHarm"}
        verdicts: {type: array, items: {$ref: "#/components/schemas/EventMember"}}
        exercise: {type: boolean}
        title: {type: string}
        text: {type: string}
    Corrections:
      type: array
      description: The accusations that no longer stand. The parts of one barrage or flight all list them.
      items:
        type: object
        required: [party, size, change, verdict, changed_by, changed_at]
        properties:
          party: {type: string, description: The party that is cleared}
          size: {$ref: "#/components/schemas/EventSize"}
          change: {enum: [set_aside, replaced, overturned, withdrawn]}
          verdict: {description: The last verdict to fall, $ref: "#/components/schemas/Hash"}
          changed_by: {$ref: "#/components/schemas/Hash"}
          changed_at: {type: string, format: date-time}
          still_accused_of: {description: The acts of the same barrage or flight that stand against the party. Lists of verdicts omit it, $ref: "#/components/schemas/EventSize"}
          still_accused_in: {description: The main verdict of those acts, $ref: "#/components/schemas/Hash"}
    Unsourced: {type: boolean, description: "The breach stands, but retracted exhibits have left it with too few sources; absent for false"}
    Likely: {type: boolean, description: "Only time and place link this to the event, whose accusation does not cover it; absent for false"}
    EventMember:
      type: object
      required: [id, verdict, role]
      properties:
        id: {$ref: "#/components/schemas/Hash"}
        verdict: {$ref: "#/components/schemas/Verdict"}
        role: {enum: [fire, impact, crossing, strike, other, incursion, occupation, interference]}
        likely: {$ref: "#/components/schemas/Likely"}
        harm: {$ref: "#/components/schemas/Harm"}
        uncertainty_m: {type: integer, description: "The radius of the position's 95 % region"}
        accord: {type: string, description: Set if the verdict is in another accord's ledger}
        unsourced: {$ref: "#/components/schemas/Unsourced"}
        replaces: {type: array, items: {$ref: "#/components/schemas/Hash"}, description: Verdicts on the same act that do not stand}
    EventEnd:
      type: object
      required: [position, verdicts]
      properties:
        position: {$ref: "#/components/schemas/Position"}
        verdicts: {type: integer}
        verdict: {$ref: "#/components/schemas/Hash"}
        likely: {$ref: "#/components/schemas/Likely"}
    EventSize:
      type: object
      description: The acts that have the event's outcome. Blasts are not shown to be fire.
      properties: {rounds: {type: integer}, strikes: {type: integer}, blasts: {type: integer}, other_acts: {type: integer},
        at_least: {$ref: "#/components/schemas/Shortfall"}}
    Shortfall:
      enum: [too_dense, pending, undecided]
      description: Why the counts beside it may be too low. Absent if the node knows no reason
    Toll: {type: object, properties: {killed: {type: integer}, hurt: {type: integer}, buildings: {type: integer}}}
    EventHarm:
      type: object
      required: [confirmed, reported]
      properties: {confirmed: {$ref: "#/components/schemas/Toll"}, reported: {$ref: "#/components/schemas/Toll"}, likely: {$ref: "#/components/schemas/Likely"}}
    EventTotals:
      type: object
      description: Counts each matching event of all pages once, and of a withdrawn one only its harm. Present if from or month is given.
      properties:
        parties:
          type: array
          items:
            type: object
            description: A party's breaches by basis, their size, and the crossings from its ground that name nobody
            properties: {party: {type: string}, measured: {type: integer}, presumed: {type: integer}, inquiry: {type: integer}, crossings: {type: integer},
              rounds: {type: integer}, strikes: {type: integer}, blasts: {type: integer}, other_acts: {type: integer},
              at_least: {$ref: "#/components/schemas/Shortfall"}}
        other_crossings: {type: integer}
        incursions: {type: integer, description: The incursions for which no party is named. Absent if none}
        blind_km: {type: integer, description: "The most kilometres of the line that had lost coverage at once on the period's days, as this node saw it. Absent if none"}
        recorded_hours: {type: integer, description: The hours of the period that lie within the record}
        unwatched_hours: {type: integer, description: Those of them in which the ledger stood still. Absent if none}
        uncovered_hours: {type: integer, description: "Those of them on days without any verdict, for which the nations claim no coverage. Absent if none"}
        continued_until: {type: array, description: "For each party, the time of its last act in the period that belongs to a breach of an earlier period, or else a time in 1970. Absent if none", items: {type: string}}
        no_breach: {type: integer}
        undecided: {type: integer}
        impacts: {type: integer}
        unconfirmed: {type: integer}
        sizes: {type: object, description: The size of the four counts above, additionalProperties: {$ref: "#/components/schemas/EventSize"}}
        harm: {$ref: "#/components/schemas/EventHarm"}
    CompleteView:
      type: object
      required: [exercise, until, verdicts, others]
      properties:
        exercise: {type: boolean}
        from: {$ref: "#/components/schemas/CountView"}
        until: {$ref: "#/components/schemas/CountView"}
        verdicts: {type: array, items: {$ref: "#/components/schemas/Hash"}, description: "Ids, in the ledger's order"}
        others: {type: array, items: {type: string, format: byte}, description: "Whole entries, in the ledger's order: consultations and the accord's successor"}
    CoverageView:
      type: object
      required: [day, exercise, piece_m, found_percent, found_percent_despite_liars, classes, rows, links]
      properties:
        day: {type: string, format: date}
        exercise: {type: boolean}
        piece_m: {type: integer, description: How long each piece of the line is}
        found_percent: {type: integer, description: "Of 100 single shots from covered places so many at least got the right verdict in made-up nights"}
        found_percent_despite_liars: {type: integer, description: "The same, with as many liars near as a finding must stand without"}
        classes:
          type: array
          items:
            type: object
            required: [class, from_m, to_m, hours, nations]
            properties:
              class: {type: string, description: "SMALL_ARMS, MORTAR or ARTILLERY"}
              from_m: {type: integer, description: "Fire from this far from the line, on both sides"}
              to_m: {type: integer, description: up to this far}
              hours: {type: array, description: "For each piece, from the line's beginning, in how many of 24 hours; 0 claims nothing", items: {type: integer, minimum: 0, maximum: 24}}
              nations: {type: integer, description: How many have spoken of it}
        rows:
          type: array
          description: The same with the day's verdicts beside it, pieces in a row of which the same is said together
          items:
            type: object
            required: [class, from_km, to_km, hours, verdicts]
            properties:
              class: {type: string}
              from_km: {type: integer}
              to_km: {type: integer}
              hours: {type: integer, minimum: 0, maximum: 24}
              verdicts: {type: integer, description: "Verdicts on fire there that is of the class, or may be"}
        links: {type: object, required: [records], properties: {records: {type: string}}}
    CoverageRecords:
      type: object
      required: [day, exercise, checkpoint, records]
      properties:
        day: {type: string, format: date}
        exercise: {type: boolean}
        checkpoint: {type: string, description: "Cosigned, as GET /checkpoint answers"}
        records:
          type: array
          items:
            type: object
            required: [index, entry, path]
            properties:
              index: {type: integer}
              entry: {type: string, format: byte, description: "A remark (treaty.cddl)"}
              path: {type: array, description: "From the entry's leaf to the checkpoint's root (RFC 6962)", items: {type: string, format: byte}}
    Bundle:
      type: object
      required: [exercise, entries]
      properties:
        exercise: {type: boolean}
        checkpoint: {type: string, description: "For `latest`: cosigned, as GET /checkpoint answers"}
        entries:
          type: array
          items:
            type: object
            required: [index, entry]
            properties:
              index: {type: integer}
              entry: {type: string, format: byte, description: "Deterministic CBOR (treaty.cddl)"}
              path: {type: array, description: "For `latest`: from the entry's leaf to the checkpoint's root (RFC 6962)", items: {type: string, format: byte}}
    CountView:
      type: object
      required: [index, entry, proof]
      properties:
        index: {type: integer}
        entry: {type: string, format: byte, description: "Deterministic CBOR (treaty.cddl, hourly-count-entry)"}
        proof: {type: string, description: Its C2SP tlog-proof}
    Place:
      type: object
      description: The nearest settlement. Names are not signed.
      required: [names]
      properties:
        town: {type: object, description: "name, local (by language), code, raion, local_raion, lat, lon"}
        names: {type: object, description: The place in words by language, additionalProperties: {type: string}}
    Front:
      type: object
      description: Pairs of counts are in the order of the accord's parties. Each event counts once, and of a withdrawn one only its harm.
      required: [day, kinds, days, villages, undecided, killed, hurt, latest, consultations]
      properties:
        day: {type: string, format: date}
        until: {type: string, format: date-time, description: The ledger's time; absent if the day is over}
        kinds: {type: array, description: Breaches by kind of weapon, items: {type: object}}
        days: {type: array, description: "Breaches on 14 days, the oldest first", items: {type: array, items: {type: integer}}}
        villages: {type: array, description: Breaches by party and nearest settlement, items: {type: object}}
        undecided: {type: integer}
        killed: {type: integer, description: Confirmed}
        hurt: {type: integer, description: Confirmed}
        latest: {type: array, description: "Six events, each with its lead verdict and the nations that agree now", items: {type: object}}
        consultations: {type: array, items: {type: object}}
        totals: {type: object, description: "Events by party, basis and status"}
        presumed_days: {type: array, description: The part of days that is presumed, items: {type: array, items: {type: integer}}}
        since: {type: string, format: date-time, description: The start of the record. The zeros of earlier days mean nothing}
        weeks: {type: array, description: "For each party, its breaches in the last 7 days and in the 7 before. Absent unless nine tenths of both were monitored", items: {type: array}}
        corrections: {$ref: "#/components/schemas/Corrections"}
        corrected_earlier: {type: array, description: The parties that were cleared of a breach on an earlier day of the chart, items: {type: string}}
        hit: {type: array, description: Impacts and strikes by nearest settlement, items: {type: object}}
        attacks: {type: array, description: "The incursions and occupations that began in the period, and the grave ones that last into it; the gravest first", items: {type: object}}
        gravest: {type: object, description: "Like an item of latest, with a headline, and a prelude if the other party had a breach nearby in the day before. Absent if no event stands out"}
        landings: {type: array, description: "Acts by party and by the settlement nearest to their landing, or else to their origin", items: {type: object}}
        day_sizes: {type: array, description: The size of each count in days, items: {type: array, items: {$ref: "#/components/schemas/EventSize"}}}
        days_known: {type: array, description: "For each day in days, the keys of EventTotals from blind_km to continued_until. A zero in days is a quiet day only if recorded_hours is the only key", items: {type: object}}
        presumed_acts: {type: array, description: The acts in day_sizes that are presumed, items: {type: array, items: {type: integer}}}
        week_acts: {type: array, description: The acts behind each count in weeks, items: {type: array}}
        basis_sizes: {type: array, description: "For each party, the size of its measured, presumed and inquired breaches", items: {type: array}}
        unheard: {type: object, description: Where artillery was covered in less than half of the hours of the last day assessed}
    MatchView:
      type: object
      required: [exercise, result]
      properties:
        corrections: {$ref: "#/components/schemas/Corrections"}
        exercise: {type: boolean}
        result: {enum: [confirmed, presumed, probable, seen but undecided, attributed to the other party, probably the other party, fired from there, not found, ambiguous place]}
        places: {type: array, items: {type: string}, description: The settlements that the name may mean}
        notes: {type: array, items: {type: string}, description: Assumptions about the place}
        unsourced: {$ref: "#/components/schemas/Unsourced"}
        caveat:
          enum: [weapon, noattack, unconfirmed, otherfire, otherweapon, unrecorded]
          description: The verdict locates the weapon; the breach is neither fire nor a strike; only one nation reported an event; other fire nearby was not counted; another kind of weapon hit the place; the time lies outside the record
        verdict: {$ref: "#/components/schemas/Hash"}
        km: {type: number, description: From the alleged place}
        event: {description: The main verdict of the event behind the result, $ref: "#/components/schemas/Hash"}
        party: {type: string, description: The party that the event accuses}
        size: {$ref: "#/components/schemas/EventSize"}
        event_at_other_time: {description: "The main verdict of an event there within 12 hours, in case the alleged time was a local one", $ref: "#/components/schemas/Hash"}
        recorded_hours: {type: integer, description: "As in EventTotals, for the alleged period"}
        unwatched_hours: {type: integer}
        uncovered_hours: {type: integer}
        blind_km: {type: integer}
        fire_in_range: {description: The breach that probably caused the hit, $ref: "#/components/schemas/Hash"}
        covered_hours: {type: integer, description: Hours of that day in which such fire would have been found there}
    VerdictView:
      type: object
      required: [id, index, status, exercise, likelihood, verdict, links]
      properties:
        corrections: {$ref: "#/components/schemas/Corrections"}
        id: {$ref: "#/components/schemas/Hash"}
        index: {type: integer}
        status: {enum: [FINAL, SUPERSEDED]}
        place: {$ref: "#/components/schemas/Place"}
        superseded_by: {$ref: "#/components/schemas/Hash"}
        change:
          enum: [confirmed, set_aside, replaced, overturned, withdrawn]
          description: What has become of the finding, through all later verdicts. It stands if the key is absent or confirmed
        changed_by: {description: The verdict that made that change, $ref: "#/components/schemas/Hash"}
        replied: {type: boolean, description: A party has replied; the incident lists the replies}
        withdrawn: {type: boolean, description: The later verdict withdraws this one; absent for false}
        unsourced: {$ref: "#/components/schemas/Unsourced"}
        contested: {type: boolean, description: "The later verdict sets this breach aside, because its ground is contested; absent for false"}
        superseded_later:
          description: Like withdrawn_later, for the verdict of a later accord's inquiry
          type: object
          properties: {accord: {$ref: "#/components/schemas/Hash"}, verdict: {$ref: "#/components/schemas/Hash"}}
        withdrawn_later:
          description: A later accord has withdrawn it. The withdrawal is proven under that accord, below /accords/DIGEST/
          type: object
          properties: {accord: {$ref: "#/components/schemas/Hash"}, verdict: {$ref: "#/components/schemas/Hash"}}
        standing: {description: Of an INCONCLUSIVE that superseded nothing - the earlier verdict on the same event that goes on to stand, $ref: "#/components/schemas/Hash"}
        settled: {type: boolean, description: "Nothing open could still replace it, only evidence that was held back; absent for false"}
        exercise: {type: boolean}
        likelihood: {type: string, description: ICD 203 word; empty for an inquiry}
        uncertainty_m: {type: integer, description: "The act was this near to the verdict's position with 95 % certainty, by the median of what the agreeing nations computed; absent if unknown"}
        verdict: {$ref: "#/components/schemas/Verdict"}
        misbehaviour: {type: array, description: Attesting nations that are recorded for misbehaviour, items: {$ref: "#/components/schemas/Notice"}}
        harm: {$ref: "#/components/schemas/Harm"}
        notices: {type: array, description: "Notices behind an exception that the verdict names: announced training, claimed return fire, observers' flights", items: {$ref: "#/components/schemas/NoticeView"}}
        links: {type: object, required: [entry, proof, policy, incident], additionalProperties: {type: string}}
        protection: {type: string, enum: [ed25519, post-quantum-pending, post-quantum], description: "The signatures that prove the verdict. With post-quantum, links also has post_quantum_proof and post_quantum_policy"}
    AnchorView:
      type: object
      required: [exercise, accord, anchored, entry, proof]
      properties:
        exercise: {type: boolean}
        accord: {description: The accord whose log has the entry, $ref: "#/components/schemas/Hash"}
        anchored: {type: object, description: "The earlier accord, the size and root of its log, and the quorum that filed them"}
        entry: {type: string, contentEncoding: base64}
        proof: {type: string, description: C2SP tlog-proof of the entry}
    Verdict:
      type: object
      description: What the nations' attestations came to. The ledger entry has the same in CBOR (treaty.cddl), and that is what is signed.
      required: [incident, outcome, class, time, position, likelihood_ppm, confidence, attesters, dissents, missing, independent, modalities, resilience, reasons, ledger_time, summary]
      properties:
        incident: {description: The incident that was judged, $ref: "#/components/schemas/Hash"}
        amends: {description: The verdict that this one supersedes, $ref: "#/components/schemas/Hash"}
        outcome: {$ref: "#/components/schemas/Outcome"}
        party: {type: string, description: Who broke the accord; only of a BREACH}
        clause: {type: string, description: "The deepest clause that a quorum names, such as 1.2; only of a BREACH"}
        class: {$ref: "#/components/schemas/EventClass"}
        time: {type: string, format: date-time, description: "When it happened. Time, position and likelihood are medians of the agreeing nations, or of all without a quorum"}
        position: {$ref: "#/components/schemas/Position"}
        likelihood_ppm: {type: integer, minimum: 0, maximum: 1000000, description: Millionths; 0 and without meaning for an inquiry}
        confidence: {enum: [low, moderate, high], description: In the grounds}
        attesters: {description: Nations that agree with the outcome, $ref: "#/components/schemas/Nations"}
        dissents: {type: [array, "null"], items: {$ref: "#/components/schemas/Dissent"}}
        missing: {description: Nations that had not attested when it was decided, $ref: "#/components/schemas/Nations"}
        independent: {description: "Nations whose evidence carries it, and was sealed before it could be copied", $ref: "#/components/schemas/Nations"}
        modalities: {type: [array, "null"], description: What sensed it, items: {enum: [radar, lidar, camera, seismic, acoustic, passive_rf, human, satellite, infrasound, weapon_radar]}}
        resilience: {type: integer, description: The finding stays the same without the evidence of any so many nations}
        reasons: {type: [array, "null"], description: Why it is no BREACH, items: {$ref: "#/components/schemas/Reason"}}
        ledger_time: {type: string, format: date-time, description: When it was decided}
        exercise: {type: boolean, description: "Absent for false"}
        summary: {type: string, description: One sentence in English}
        withdrawn: {type: boolean, description: "The attesters no longer stand by the finding that this supersedes; absent for false"}
        earlier_accord: {description: The earlier accord whose verdict this supersedes, $ref: "#/components/schemas/Hash"}
        witnesses: {type: integer, description: "With `publish: findings`, the number of independent nations; independent is then empty"}
        uncertainty_m: {type: integer, description: "With `publish: findings`, the radius of the 95 % region"}
        case: {description: "With `publish: findings`, the first incident on the event, if incident amends it", $ref: "#/components/schemas/Hash"}
        flight: {$ref: "#/components/schemas/Flight"}
        inquiry: {description: The inquiry that determined it or the withdrawn finding, $ref: "#/components/schemas/Hash"}
        incursion: {$ref: "#/components/schemas/Incursion"}
        occupation: {$ref: "#/components/schemas/Occupation"}
        ended_at: {description: When the incursion or occupation ended, type: string, format: date-time}
        interference: {type: boolean, description: The breach is interference with sensors; absent for false}
        counts_at: {description: When a breach by inquiry counts for triggers, type: string, format: date-time}
        basis: {enum: [measured, presumed, inquiry], description: "presumed: a strike came from the party's ground, and the accord makes the party answer for that"}
        ground: {type: string, description: "From rules 3 on, the party that holds the place, which alone accuses nobody; absent if that is unsure"}
    Incursion:
      type: object
      description: A group that left a party's ground. The counts are estimates, and zero if no sensor counted it
      required: [came_from, vehicles, armoured, people, depth_m, major, counted_at]
      properties:
        came_from: {type: string, description: "The party whose ground it left, which accuses nobody"}
        vehicles: {type: integer, description: Including the armoured ones}
        armoured: {type: integer}
        people: {type: integer}
        depth_m: {type: integer, description: At least how far beyond the line; 0 if it only entered a buffer}
        major: {type: boolean}
        light: {type: boolean, description: Under a third of a major incursion's vehicles are armoured}
        counted_at: {description: When a number last grew, type: string, format: date-time}
        returned_at: {description: When as many had crossed the other way, type: string, format: date-time}
    Occupation:
      type: object
      required: [exhibit, ring, area_m2]
      properties:
        exhibit: {$ref: "#/components/schemas/Hash"}
        ring: {type: array, description: The closed outline, items: {$ref: "#/components/schemas/Position"}}
        area_m2: {type: integer}
    Flight:
      type: object
      description: A passage over a line, or the strike in which one ended
      required: [act, kind]
      properties:
        act: {enum: [passage, strike]}
        kind: {enum: [small_drone, winged_drone, missile, glide_bomb, aircraft, drone, munition, unknown]}
        came_from: {type: string, description: "The party from whose ground it came, which alone accuses nobody; absent for the sea, a third state, or unknown"}
        towards: {type: string, description: The party onto whose ground it flew}
        path: {type: array, description: Five positions in the order of flight, items: {$ref: "#/components/schemas/Position"}}
        passage: {description: "Of a strike, the verdict on its passage", $ref: "#/components/schemas/Hash"}
        candidates: {type: array, description: Verdicts on passages that may be the same flight; only from nodes of version 1.0, items: {$ref: "#/components/schemas/Hash"}}
    Outcome: {enum: [BREACH, NO_BREACH, INCONCLUSIVE]}
    EventClass:
      enum: [UNDETERMINED, EXPLOSION, LAUNCH, IMPACT, PROJECTILE_IN_FLIGHT, BURST, SHOT, MUZZLE_FLASH, ILLUMINATION, VEHICLE, UAV, THERMAL_ANOMALY, PERSON, OTHER, ARTILLERY, MORTAR, ROCKET_ARTILLERY, SMALL_ARMS, QUARRY_BLAST, THUNDER, TANK, MISSILE, DRONE_STRIKE, AIRCRAFT, GLIDE_BOMB]
    Harm:
      type: object
      description: What nations say, beside the verdict, of the harm that the event did
      required: [confirmed, least, most, from, by]
      properties:
        confirmed: {description: What f+1 nations know from their own people, $ref: "#/components/schemas/HarmNumbers"}
        least: {description: The least that is said, $ref: "#/components/schemas/HarmNumbers"}
        most: {description: The most that is said, $ref: "#/components/schemas/HarmNumbers"}
        from: {type: array, items: {enum: [own-patrol, own-medics, mission, authorities, party, witnesses, media]}}
        by: {$ref: "#/components/schemas/Nations"}
    HarmNumbers:
      type: object
      description: People killed and injured, and buildings destroyed; absent where nothing is known
      properties: {killed: {type: integer}, hurt: {type: integer}, buildings: {type: integer}}
    Reason:
      enum: [CLOSE_TO_LINE, SINGLE_NATION, NOT_F_RESILIENT, CLASS_AMBIGUOUS, LOW_COVERAGE, EXCEPTION_CLAIMED, MIRROR_SOLUTION, NEAR_THRESHOLD, NOT_FIRE, OUTSIDE_ZONES, NOT_CONFIRMED, DEADLINE, NO_QUORUM, NOT_INDEPENDENT, ONE_MODALITY, NOT_REAL, OPERATOR, POOR_FIT, QUIET_COVERAGE, BELOW_LIKELIHOOD, OWNER_UNKNOWN, MAY_BE_RETURNING, NOT_WATCHED, AIR_DEFENCE, CONTESTED_GROUND]
    Position:
      type: object
      required: [lat_e7, lon_e7]
      properties:
        lat_e7: {type: integer, minimum: -900000000, maximum: 900000000, description: "Latitude, WGS 84, in units of 1e-7 degree"}
        lon_e7: {type: integer, minimum: -1800000000, maximum: 1800000000}
        hae_mm: {type: integer, description: "Millimetres above the ellipsoid; absent for 0"}
    Dissent:
      type: object
      required: [nation, finding]
      properties:
        nation: {type: string, pattern: "^[A-Z]{3}$"}
        finding: {$ref: "#/components/schemas/Outcome"}
        party: {type: string}
    BarrageList:
      type: object
      required: [note, exercise, size, verdicts, barrages, shots, no_fire]
      properties:
        corrections: {$ref: "#/components/schemas/Corrections"}
        note: {type: string}
        exercise: {type: boolean}
        size: {type: integer, description: Ledger entries that were read for this answer}
        verdicts: {type: integer, description: How many were grouped}
        barrages: {type: array, description: Newest first, items: {$ref: "#/components/schemas/Barrage"}}
        shots: {type: array, description: "Launches and impacts that can be one shell, where nothing else explains the impact as well", items: {$ref: "#/components/schemas/Shot"}}
        no_fire: {type: integer, description: "Verdicts in no barrage: on thunder, a quarry, or a blast that broke nothing"}
    Barrage:
      type: object
      description: Fire of one kind from one place without a pause of over five minutes. A single shot is a barrage of one.
      required: [number, class, breaches, no_breaches, inconclusive, rounds, first, last, position, spread_m, verdicts]
      properties:
        number: {type: integer, description: "Its place in this answer, from 1"}
        class: {type: string}
        party: {type: string, description: Whom the breaches among the verdicts name}
        breaches: {type: integer}
        no_breaches: {type: integer}
        inconclusive: {type: integer}
        rounds: {type: object, description: "Of those that were judged: surely so many (least), at most so many (most)", required: [least, most], properties: {least: {type: integer}, most: {type: integer}}}
        first: {type: string, format: date-time}
        last: {type: string, format: date-time}
        per_minute: {type: number, description: "Rate of fire, by the different moments that the verdicts are about"}
        position: {type: object, description: The middle of where it came from}
        spread_m: {type: integer, description: How far from there the farthest round lies}
        landed_at: {type: array, description: Barrages that may be its rounds heard where they landed, items: {type: integer}}
        landing_of: {type: array, description: Barrages that this one may be the landing of; nobody can tell which, items: {type: integer}}
        verdicts: {type: array, description: Ids, oldest first, items: {$ref: "#/components/schemas/Hash"}}
    Shot:
      type: object
      required: [launch, impact, flight_ns, range_m]
      properties:
        launch: {$ref: "#/components/schemas/Hash"}
        impact: {$ref: "#/components/schemas/Hash"}
        flight_ns: {type: integer}
        range_m: {type: integer}
    NoticeView:
      type: object
      required: [notice, nations]
      properties:
        notice: {type: object, description: "Its kind, party, zone, from and until, and from rules 3 on its classes and, if it has one, its area"}
        nations: {type: array, description: Who filed it in time to be weighed, items: {type: string}}
        accord: {allOf: [{$ref: "#/components/schemas/Hash"}], description: An earlier accord under which it was filed; this node says so}
    Notice:
      type: object
      required: [nation, kind, text, id]
      properties:
        nation: {type: string}
        kind: {$ref: "#/components/schemas/MisbehaviourKind"}
        text: {type: string, description: One neutral sentence}
        id: {$ref: "#/components/schemas/Hash"}
    MisbehaviourKind: {enum: [votes, attestations, seals, heads, records]}
    MisbehaviourList:
      type: object
      required: [exercise, size, misbehaviour]
      properties:
        exercise: {type: boolean}
        size: {type: integer, description: Ledger entries that were read for this answer}
        misbehaviour: {type: array, items: {$ref: "#/components/schemas/MisbehaviourView"}}
        next: {type: string, description: Path of the next page}
        earlier_accord: {type: string, description: "Digest of the predecessor, whose list is below /accords/DIGEST/"}
    MisbehaviourView:
      type: object
      required: [id, index, exercise, accused, kind, text, reporter, time, statements, links]
      properties:
        id: {$ref: "#/components/schemas/Hash"}
        index: {type: integer}
        exercise: {type: boolean}
        accused: {type: string}
        kind: {$ref: "#/components/schemas/MisbehaviourKind"}
        text: {type: string, description: One neutral sentence}
        reporter: {type: string, description: Who brought it; its word counts for nothing}
        time: {type: string, format: date-time}
        statements: {type: array, description: "The accused's signed messages; empty with `publish: findings`", maxItems: 3, items: {type: string, contentEncoding: base64}}
        links: {type: object, required: [entry, proof, policy], additionalProperties: {type: string}}
    RecordView:
      type: object
      required: [id, index, nation, time]
      properties:
        id: {$ref: "#/components/schemas/Hash"}
        index: {type: integer}
        nation: {type: string}
        time: {type: string, format: date-time}
        incident: {type: object}
        attestation: {type: object}
        remark: {type: object}
    IncidentView:
      type: object
      required: [id, exercise, records, verdicts]
      properties:
        id: {$ref: "#/components/schemas/Hash"}
        exercise: {type: boolean}
        records: {type: array, items: {$ref: "#/components/schemas/RecordView"}}
        verdicts: {type: array, items: {$ref: "#/components/schemas/VerdictView"}}
        replies: {type: array, description: What parties replied about the incident or a verdict on it, items: {$ref: "#/components/schemas/ReplyView"}}
        next: {type: string}
    ReplyView:
      type: object
      description: A party's reply. A party holds no key - a text counts as its own once f+1 nations have filed the same.
      required: [party, text, nations]
      properties:
        party: {type: string}
        text: {type: string}
        nations: {$ref: "#/components/schemas/Nations"}
        filings: {type: array, items: {type: integer}, description: The ledger indexes of the nations' records}
    InquiryState: {enum: [OPEN, DECIDED, LAPSED, TRANSFERRED]}
    InquiryList:
      type: object
      required: [exercise, size, inquiries]
      properties:
        exercise: {type: boolean}
        size: {type: integer, description: Ledger entries that were read for this answer}
        inquiries: {type: array, items: {$ref: "#/components/schemas/Inquiry"}}
        next: {type: string, description: Path of the next page}
    Inquiry:
      type: object
      description: Its subject is a verdict, possibly of an earlier accord, or an area and a period.
      required: [id, index, exercise, state, question, place, requested_by, opened_at, hearing_ends, deadline, determinations, silent, summary, links]
      properties:
        corrections: {$ref: "#/components/schemas/Corrections"}
        id: {$ref: "#/components/schemas/Hash"}
        index: {type: integer, description: Of the entry that opened it}
        exercise: {type: boolean}
        state: {$ref: "#/components/schemas/InquiryState"}
        question: {type: string}
        subject: {$ref: "#/components/schemas/Hash"}
        subject_accord: {$ref: "#/components/schemas/Hash"}
        area: {type: object, properties: {centre: {$ref: "#/components/schemas/Position"}, radius_m: {type: integer}}}
        from: {type: string, format: date-time}
        until: {type: string, format: date-time}
        place: {$ref: "#/components/schemas/Place"}
        requested_by: {$ref: "#/components/schemas/Nations"}
        opened_at: {type: string, format: date-time}
        hearing_ends: {type: string, format: date-time, description: "Under rules 4, a lower bound until a party is accused"}
        accused: {type: string, description: "Under rules 4, the party that f+1 nations have named, and whose hearing has started"}
        deadline: {type: string, format: date-time}
        ended_at: {type: string, format: date-time}
        verdict: {$ref: "#/components/schemas/Hash"}
        covers: {type: array, description: "Under rules 5, the further breaches of the subject's event that the request names", items: {$ref: "#/components/schemas/Hash"}}
        unsourced: {type: boolean, description: The verdict is a breach that has lost its sources; absent for false}
        harm: {$ref: "#/components/schemas/Harm"}
        determinations: {type: array, description: The latest of each nation, items: {$ref: "#/components/schemas/Determination"}}
        silent: {$ref: "#/components/schemas/Nations"}
        replies: {type: array, items: {$ref: "#/components/schemas/ReplyView"}}
        summary: {type: string, description: The signed text of the latest entry}
        links: {type: object, required: [entry, proof, policy], additionalProperties: {type: string}}
    Determination:
      type: object
      description: One nation's conclusion, not a verdict. Class, time and position describe the act.
      required: [nation, record, signed, inquiry, finding, class, time, position, confidence, exhibits, reasons]
      properties:
        nation: {type: string}
        record: {$ref: "#/components/schemas/Hash"}
        signed: {type: string, format: date-time}
        inquiry: {$ref: "#/components/schemas/Hash"}
        finding: {$ref: "#/components/schemas/Outcome"}
        party: {type: string}
        clause: {type: string}
        class: {$ref: "#/components/schemas/EventClass"}
        time: {type: string, format: date-time}
        position: {$ref: "#/components/schemas/Position"}
        confidence: {enum: [low, moderate, high]}
        reasons: {type: string}
        occupation: {$ref: "#/components/schemas/Occupation"}
        ended_at: {description: When the incursion or occupation ended, type: string, format: date-time}
        successor: {description: "Under rules 4, the verdict that the officer saw in place of the requested one", $ref: "#/components/schemas/Hash"}
        exhibits:
          type: array
          items:
            type: object
            properties:
              id: {$ref: "#/components/schemas/Hash"}
              file: {description: SHA-256 of the file, $ref: "#/components/schemas/Hash"}
              kind: {enum: [satellite, aerial, photo, wreckage, crater, recording, document, submission]}
    ConsultationState: {enum: [OPEN, AFFIRMED, LAPSED, VOID, STANDING_DOWN, CLOSED]}
    ConsultationList:
      type: object
      required: [exercise, size, consultations]
      properties:
        exercise: {type: boolean}
        size: {type: integer, description: Ledger entries that were read for this answer}
        consultations: {type: array, items: {$ref: "#/components/schemas/ConsultationView"}}
        next: {type: string, description: Path of the next page}
        earlier_accord: {type: string, description: "Digest of the predecessor, whose list is below /accords/DIGEST/"}
    ConsultationView:
      type: object
      required: [id, index, exercise, party, state, round, counted, words, answers, said, silent, to_affirm, to_close, opened_at, events, links]
      properties:
        undone: {type: boolean, description: "Its breaches have all fallen, and no other counts for its triggers; absent for false"}
        corrections: {$ref: "#/components/schemas/Corrections"}
        id: {$ref: "#/components/schemas/Hash"}
        index: {type: integer}
        exercise: {type: boolean}
        party: {type: string}
        state: {$ref: "#/components/schemas/ConsultationState"}
        round: {type: integer, description: "Of answers, from 1"}
        trigger: {type: string, description: What began the latest round; absent if nations asked for it}
        because: {type: string, description: "That trigger in words, in English"}
        asked:
          type: array
          description: "The nations that asked, with their reasons"
          items:
            type: object
            required: [nation, text, time]
            properties: {nation: {type: string}, text: {type: string}, time: {type: string, format: date-time}}
        earlier_replies:
          type: array
          description: "The replies in the consultations that it continues. Their filings are in those accords' logs"
          items: {$ref: "#/components/schemas/ReplyView"}
        continues: {type: string, description: Short id of the consultation under the previous accord that this one continues}
        breaches:
          type: array
          description: "The breaches that met its triggers or those of the consultation that it continues, oldest first, at most the latest 100"
          items:
            type: object
            required: [id, verdict]
            properties:
              id: {$ref: "#/components/schemas/Hash"}
              verdict: {$ref: "#/components/schemas/Verdict"}
              place: {$ref: "#/components/schemas/Place"}
              accord: {description: An earlier accord whose ledger holds the verdict, $ref: "#/components/schemas/Hash"}
              superseded_by: {description: Id of the latest verdict in its place, $ref: "#/components/schemas/Hash"}
              latest: {description: That verdict, $ref: "#/components/schemas/Verdict"}
              withdrawn: {type: boolean}
              unsourced: {$ref: "#/components/schemas/Unsourced"}
              overturned: {type: boolean, description: An inquiry has cleared the party; withdrawn is then true too}
              harm: {$ref: "#/components/schemas/Harm"}
        more_breaches: {type: integer, description: How many earlier breaches are not listed}
        counted:
          type: object
          description: "How many governments affirm and may act, and of these have taken it back with effect later; how many more wait for parliament, or for conditions; affirm without a mandate, or too late; say that it is over"
          required: [affirm, leaving, pending, conditional, without, late, close]
          additionalProperties: {type: integer}
        words: {type: string, description: The same in English}
        answers: {type: array, description: The latest of each government, items: {$ref: "#/components/schemas/AnswerView"}}
        said: {type: array, description: "All answers in the ledger's order, at most the last 500", items: {$ref: "#/components/schemas/AnswerView"}}
        silent: {description: "Governments without an answer since the round began, unless they have affirmed", $ref: "#/components/schemas/Nations"}
        first_deadline: {type: string, format: date-time, description: "Absent once it has passed. Deadlines move while ledger time stands still"}
        full_deadline: {type: string, format: date-time}
        to_affirm: {type: integer, description: How many governments it takes to affirm}
        to_close: {type: integer, description: How many governments it takes to close}
        opened_at: {type: string, format: date-time}
        events: {type: array, description: "Entries about it, oldest first, at most the latest 100", items: {$ref: "#/components/schemas/ConsultationEvent"}}
        earlier: {type: string, description: Path of the same with the events before these}
        replies: {type: array, items: {$ref: "#/components/schemas/ReplyView"}}
        links: {type: object, required: [entry, proof, policy], additionalProperties: {type: string}}
    AnswerView:
      type: object
      required: [nation, stance, number, mandate, time, record, received]
      properties:
        nation: {type: string}
        stance: {enum: [affirm, not-yet, reject, close]}
        number: {type: integer}
        mandate: {enum: [not-needed, pending, given, refused, conditional]}
        until: {type: string, format: date-time, description: When a mandate that was given ends}
        act: {description: "SHA-256 of the parliament's act", $ref: "#/components/schemas/Hash"}
        measures: {type: string, description: What the government does}
        office: {type: string, description: Which office answers for the government}
        person: {type: string, description: Who signs for it}
        article: {type: string, description: On what of the guarantee the answer rests}
        confidential: {description: SHA-256 of measures that only some governments are told, $ref: "#/components/schemas/Hash"}
        time: {type: string, format: date-time, description: When the government signed}
        record: {description: The record that brought it into the ledger, $ref: "#/components/schemas/Hash"}
        received: {type: string, format: date-time, description: "The ledger's time when it came; under an accord without rules, that of the nation that brought it"}
        late: {type: boolean, description: It came while no round ran}
    ConsultationEvent:
      type: object
      required: [id, index, event, state, ledger_time, summary]
      properties:
        id: {$ref: "#/components/schemas/Hash"}
        index: {type: integer}
        event: {enum: [trigger, asked, first-deadline, full-deadline, affirmed, undone, quiet, breach-again, closed, answer, too-few, withdrawn]}
        state: {$ref: "#/components/schemas/ConsultationState"}
        ledger_time: {type: string, format: date-time}
        summary: {type: string, description: One sentence}
        grounds: {type: object, description: "The breaches that met the trigger, as in treaty.cddl"}
    DayReport:
      type: object
      required: [day, network, exercise, size, root, ledger_time, open, breaches, undecided, reasons, uncovered, needed, consultations]
      properties:
        day: {type: string, format: date}
        network: {type: string}
        exercise: {type: boolean}
        size: {type: integer, description: Of the ledger under the checkpoint}
        root: {$ref: "#/components/schemas/Hash"}
        ledger_time: {type: string, format: date-time}
        open: {type: boolean, description: Acts of the day can still be judged}
        breaches: {type: array, description: "Quarter-hours with breaches by part of the line and party, on the day, the day before and in the seven days that end with it", items: {type: object}}
        presumed: {type: integer, description: The day's presumed breaches}
        by_inquiry: {type: integer, description: The day's breaches that inquiries determined}
        undecided: {type: integer, description: Events without a finding}
        reasons: {type: array, description: How many of them have which reason, items: {type: object}}
        flights: {type: array, description: "Passages and strikes by kind and origin, and how many were breaches; absent if there were none", items: {type: object}}
        uncovered_withheld: {type: boolean, description: "With `publish: findings`, uncovered is always empty"}
        uncovered: {type: array, description: When fewer than needed nations listened, items: {type: object}}
        needed: {type: integer}
        front: {$ref: "#/components/schemas/Front"}
        consultations: {type: array, description: Each party's latest if it is not closed, items: {type: object}}
    CheckpointView:
      type: object
      required: [origin, exercise, size, root, signers, missing, note]
      properties:
        origin: {type: string}
        exercise: {type: boolean}
        size: {type: integer}
        root: {$ref: "#/components/schemas/Hash"}
        signers: {$ref: "#/components/schemas/Nations"}
        missing: {$ref: "#/components/schemas/Nations"}
        note: {type: string}
    NetworkView:
      type: object
      required: [name, origin, exercise, accord, epoch, n, f, quorum, parties, lines, zones, clauses, members, node]
      properties:
        history_since: {type: string, format: date-time, description: "Set while the node is fetching earlier history. Answers that need it have status 503"}
        data_licence: {type: string, description: The operator's terms for reusing the data}
        checked: {type: object, description: "Only from truceline observe: what it has verified. refused and problem say why that may be out of date"}
        name: {type: string}
        origin: {type: string}
        exercise: {type: boolean}
        accord: {$ref: "#/components/schemas/Hash"}
        epoch: {type: integer}
        n: {type: integer}
        f: {type: integer}
        quorum: {type: integer}
        parties: {type: array, items: {type: object}}
        lines: {type: array, items: {type: object}}
        zones: {type: [array, "null"], items: {type: object}}
        clauses: {type: array, items: {type: object}}
        stretches: {type: array, items: {type: object}}
        inquiries: {type: object, description: "The terms for inquiries, if any: hearing_ns, within_ns, sources, urgent_hearing_ns"}
        translations: {type: array, description: The accord's names and clauses in other languages, items: {type: object}}
        publish: {const: findings, description: "Set if this is a public log. Members and node then say nothing of connections, sequence numbers or progress"}
        members: {type: array, items: {type: object}}
        node: {type: object}
