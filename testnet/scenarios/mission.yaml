# Five minutes on an invented line south of Orikhiv, where the built-in map has villages. No event here is real.
# truceline demo adds a lying nation, a forgery, an inquiry and a consultation. It finds the events by their ids.
name: mission
like: night
duration: 5m   # a gun's verdict can wait two minutes for its shell to land

accord:
  place: {lat: 47.51, lon: 35.55}
  line_km: [[0, 0], [9.79, 1.11], [18.84, -3.34], [26.38, -2.22], [37.65, 2.22]]
  withdrawal_km: 10
  exercise_zones: []
  no_passage: true
  inquiries: {hearing: 1m, within: 24h, sources: 2}   # a real accord has hearing 24h and within 30d
  triggers:
    - {id: strike, clauses: ["7"], quarters: 1, within: 24h}
  answers: {first: 24h, full: 72h}
  quiet: 168h
  guarantee: Each guarantor restores its sanctions against the party in breach, and meets the others within a week on further steps.

sensors: {acoustic: 84, observers: 0, air_radars: 70}
noise: {gusts: 0, convoys: 0}

events:
  - {id: gun, kind: artillery, side: A, at: 10s, along_km: 24, off_m: 3000, impact_along_km: 23, impact_off_m: 2500}
  - {id: defence, kind: rocket, side: A, at: 1m14s, along_km: 9.5, off_m: 2600, air_defence: true}
  - {id: hidden, kind: artillery, side: B, at: 2m40s, along_km: 26, off_m: 3000, impact_along_km: 27, impact_off_m: 2500}

flights:
  - id: drone
    kind: winged-drone
    side: B
    at: 10s
    speed_ms: 50
    path: [{along_km: 5, off_m: 3000, height_m: 900}, {along_km: 5, off_m: -1000, height_m: 900, after: 80s}]
  - id: interceptor   # the event with the id defence is this missile's launch
    kind: missile
    side: A
    at: 1m14s
    speed_ms: 300
    path: [{along_km: 9.5, off_m: 2600}, {along_km: 5, off_m: 1000, height_m: 900, after: 16s}]
