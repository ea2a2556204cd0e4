# The day that the script `store` plays. The line is short and has few sensors, because their data fills the baseline.
name: baseline
like: invasion
duration: 5m

accord:
  line_km: [[0, 0], [3, 0.2], [6, 0]]
  inquiries: {hearing: 1m, urgent_hearing: 1m, within: 30d, sources: 2}

sectors:
  - {id: west, to_km: 3, resilience: 1, owners: [0, 1, 2, 3]}
  - {id: east, to_km: 6, resilience: 1, owners: [0, 1, 2, 3]}

sensors: {acoustic: 20, arrays: 0, holdover: 0, radars: 0, cameras: 8, status_every: 4m}
noise: {false_per_hour: 0, clutter: 0}

events:
  - {id: barrage, kind: artillery, side: B, at: 20s, rounds: 2, every: 12s, along_km: 2, off_m: 1800}
  - {id: defence, kind: artillery, side: A, at: 4m, along_km: 4, off_m: 1800}

destroyed: []
cover:
  - {side: B, along_km: [2.8, 3.2], off_m: [900, 1100]}
  - {side: A, along_km: [2.8, 3.2], off_m: [900, 1100]}
movers:
  - {id: column, kind: tank, side: B, unmarked: true, count: 15, every: 5s, at: 40s, speed_ms: 20,
     path: [{along_km: 3, off_m: 950}, {along_km: 3, off_m: -1000}]}
