{{define "zones" -}}
# A line with a buffer, where nobody moves, flies or crosses.
zones:
  - {id: buffer, name: 500 m on both sides, kind: buffer, band: {to: 500m}, from: FOUNDED} # under neither party's control
  - {id: strip-a, name: "3 km of A's ground", kind: withdrawal, party: A, band: {from: 500m, to: 3km}, from: FOUNDED}
  - {id: strip-b, name: "3 km of B's ground", kind: withdrawal, party: B, band: {from: 500m, to: 3km}, from: FOUNDED}

weapons:
  - {id: heavy, name: heavy weapons, classes: [ARTILLERY, MORTAR, ROCKET_ARTILLERY, TANK, MISSILE]}

{{end}}

{{define "clauses"}}
  - id: "2"
    text: No heavy weapons within 3 km of the line.
    act: presence
    weapons: [heavy]
    zones: [strip-a, strip-b]
{{- template "defence" .}}
    severity: 3
    from: FOUNDED
  - id: "3"
    text: No movement in the buffer.
    act: movement
    classes: [VEHICLE, PERSON, TANK]
    zones: [buffer]
    severity: 2
    from: FOUNDED
  - id: "4"
    text: No flight within 10 km of the line.
    act: flight
    classes: [UAV]
    within: 10km
    except:
      - {kind: observer_flight, notice_ahead: 1h}
    severity: 2
    from: FOUNDED
  - id: "5"
    text: Nobody crosses the line.
    act: crossing
    classes: [VEHICLE, PERSON, TANK{{if not .JudgesFlights}}, UAV{{end}}]
    severity: 5
    from: FOUNDED
{{- end}}

{{define "triggers"}}
  - {id: crossing, clauses: ["5"], quarters: 2, within: 24h}
  - {id: zones, clauses: ["2", "3", "4"], quarters: 24, within: 72h, stretches: 2}
{{- end}}
