# An example: a line with a buffer, where nobody fires, moves, flies or crosses. Kinds of exception: exercise,
# return_fire, observer_flight; each needs a notice that f+1 nations have filed in the ledger.

zones:
  - {id: buffer, name: 500 m on both sides, kind: buffer, band: {to: 500m}, from: FOUNDED} # under neither party's control
  - {id: strip-a, name: "3 km of the northern side", kind: withdrawal, party: A, band: {from: 500m, to: 3km}, from: FOUNDED}
  - {id: strip-b, name: "3 km of the southern side", kind: withdrawal, party: B, band: {from: 500m, to: 3km}, from: FOUNDED}
  - id: range-north
    name: Training area north
    kind: exercise
    party: A
    from: FOUNDED
    geometry: {type: Polygon, coordinates: [[[37.2, 48.05], [37.3, 48.05], [37.3, 48.08], [37.2, 48.08], [37.2, 48.05]]]}
{{- template "protected" .}}

weapons:
  - {id: heavy, name: heavy weapons, classes: [ARTILLERY, MORTAR, ROCKET_ARTILLERY, TANK, MISSILE]}

clauses:
  - id: "1"
    text: No fire within 10 km of the line.
    act: fire
    classes: [EXPLOSION, LAUNCH, BURST, SHOT, SMALL_ARMS]
    weapons: [heavy]
    within: 10km
    except:
      - {kind: exercise, zones: [range-north], notice_ahead: 24h}
{{- if airDefence}}
      - {kind: air_defence} # needs no notice; fire then names a party only if it is shown to be aimed across the line
{{- end}}
    severity: 2
    from: FOUNDED
  - id: "1.1"
    text: No fire of heavy weapons.
    act: fire
    weapons: [heavy]
    within: 10km
    severity: 4
    from: FOUNDED
  - id: "2"
    text: No heavy weapons within 3 km of the line.
    act: presence
    weapons: [heavy]
    zones: [strip-a, strip-b]
{{- template "air defence" .}}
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
    classes: [VEHICLE, PERSON, TANK{{if not .}}, UAV{{end}}]
    severity: 5
    from: FOUNDED
{{- template "ground"}}
{{- template "flights" .}}

# When a party's breaches are put to the governments. It takes a government key of every nation (truceline keys government); without
# them truceline accord draft leaves this out. truceline accord ask --triggers says what they would have done to verdicts there were.
triggers: # quarters: quarter-hours with at least one breach that stands, by one party
  - {id: crossing, clauses: ["5"], quarters: 2, within: 24h}
  - {id: heavy, clauses: ["1.1"], quarters: 4, within: 24h}
  - {id: pattern, clauses: ["1", "2", "3", "4"], quarters: 24, within: 72h, stretches: 2}
{{- template "strike trigger" .}}
{{- template "ground triggers" "1.1"}}
answers: {first: 24h, full: 72h} # after which who is silent is listed; affirm and close: how many governments decide, else a quorum
quiet: 168h # without such a breach a consultation that was affirmed stands down
