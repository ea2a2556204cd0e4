zones: # kinds: withdrawal (no heavy weapons), exercise (announced training), buffer, disengagement
  - id: range-north
    name: Training area north
    kind: exercise
    party: A # whom it binds; leave out for both
    from: FOUNDED
    geometry: {type: Polygon, coordinates: [[[37.2, 48.1], [37.3, 48.1], [37.3, 48.15], [37.2, 48.15], [37.2, 48.1]]]}
{{- template "protected" .}}

clauses: # "1.1" refines "1"
  - id: "1"
    text: No fire of any kind within 20 km of the contact line.
    act: fire
    classes: [EXPLOSION, LAUNCH, BURST, SHOT, ARTILLERY, MORTAR, ROCKET_ARTILLERY, SMALL_ARMS]
    within: 20km
    except_in: [range-north]
{{- template "air defence" .}}
    severity: 1
    from: FOUNDED
  - id: "1.1"
    text: No small-arms fire.
    act: fire
    classes: [SHOT, SMALL_ARMS]
    within: 20km
    except_in: [range-north]
    severity: 2
    from: FOUNDED
  - id: "1.2"
    text: No heavy weapons.
    act: fire
    classes: [ARTILLERY, MORTAR, ROCKET_ARTILLERY]
    within: 20km
    except_in: [range-north]
    severity: 4
    from: FOUNDED
{{- template "ground"}}
{{- template "flights" .}}

# When a party's breaches are put to the governments. It takes a government key of every nation (truceline keys government); without
# them truceline accord draft leaves this out. truceline accord ask --triggers says what they would have done to verdicts there were.
triggers: # quarters: quarter-hours with at least one breach that stands, by one party
  - {id: heavy, clauses: ["1.2"], quarters: 2, within: 24h}
  - {id: pattern, clauses: ["1"], quarters: 12, within: 24h, stretches: 2}
{{- template "strike trigger" .}}
{{- template "ground triggers" "1.2"}}
answers: {first: 24h, full: 72h} # after which who is silent is listed; affirm and close: how many governments decide, else a quorum
quiet: 168h # without such a breach a consultation that was affirmed stands down
