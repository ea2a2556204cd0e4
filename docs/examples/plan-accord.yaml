# A template for `truceline accord plan`: a made-up line of 75 km in an empty steppe, in two stretches.
name: Planning example
origin: EXERCISE.planning.example/1
epoch: 1
exercise: true
founded: 2031-03-01

parties:
  - {code: A, name: Northern side}
  - {code: B, name: Southern side}

lines:
  - from: 2031-03-01
    sigma: 20m
    geometry: {type: LineString, coordinates: [[61.0, 45.2], [61.3, 45.24], [61.6, 45.19], [61.93, 45.25]]}

clauses:
  - id: "1"
    text: No fire within 30 km of the line.
    act: fire
    classes: [EXPLOSION, LAUNCH, BURST, SHOT, SMALL_ARMS, MORTAR, ARTILLERY, ROCKET_ARTILLERY]
    within: 30km
    severity: 2
    from: 2031-03-01

stretches:
  - {id: west, from_km: 0, to_km: 40, watchers: [CAN, ITA, NOR, POL, TUR], resilience: 1, microphones: 160}
  - {id: east, from_km: 40, to_km: 76, watchers: [FIN, IRL, NOR, POL], resilience: 1, microphones: 80}

policy:
  rules: 2
  window: 2s
  grace: 2s
  heartbeat: 1m
  deadline: 2m
  horizon: 2h
  min_likelihood: 95%
  min_factor: 90%
  guard: 0.5%
  one_modality_nations: 3
