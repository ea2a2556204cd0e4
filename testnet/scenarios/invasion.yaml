# B attacks on the ground, on an invented line south of Orikhiv. No event here is real.
# truceline demo adds the officers' inquiry and the governments' answers. It finds A's fire by the id defence.
name: invasion
like: night
duration: 8m

accord:
  place: {lat: 47.51, lon: 35.55}
  line_km: [[0, 0], [10, 1], [20, 0]]
  exercise_zones: []
  no_incursion: true   # the clauses G1 to G3, and the trigger invasion
  inquiries: {hearing: 24h, urgent_hearing: 1m, within: 30d, sources: 2}   # a real accord has urgent_hearing 1h
  answers: {first: 24h, full: 72h}
  quiet: 168h

sensors:
  {acoustic: 70, depth_km: [0.6, 2.5], observers: 0, radars: 21, cameras: 28, panoramic_cameras: true, status_every: 30s}
noise: {gusts: 0, convoys: 0}

events:
  - {id: barrage, kind: artillery, side: B, at: 1m30s, rounds: 4, every: 12s, along_km: 5, off_m: 3000}
  - {id: defence, kind: artillery, side: A, at: 7m, along_km: 17, off_m: 3000}

destroyed:
  - {at: 2m40s, along_km: [0, 10]}

cover:   # the wood from which the column starts, and the village in which it stops
  - {side: B, along_km: [14.8, 15.2], off_m: [950, 1050]}
  - {side: A, along_km: [14.8, 15.2], off_m: [1250, 1350]}
movers:
  - {id: column, kind: tank, side: B, unmarked: true, count: 20, every: 7s, at: 2m40s, speed_ms: 13,
     path: [{along_km: 15, off_m: 1000}, {along_km: 15, off_m: -1300}]}
