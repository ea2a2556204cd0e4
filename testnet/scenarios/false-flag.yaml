# B blows up its own power plant with a drone that it flies back over the line. The sensors show only that the drone came
# from A's ground, so A is presumed to be in breach. docs/examples/inquiries/false-flag.sh plays the officers who rebut that.
name: false-flag
like: night
duration: 2m30s

accord:
  no_passage: true
  inquiries: {hearing: 10s, within: 1h, sources: 2}   # a real accord has hearing 24h and within 30d
  triggers:
    - {id: strike, clauses: ["7"], quarters: 1, within: 24h}
  answers: {first: 24h, full: 72h}
  quiet: 168h
  protected_zones:
    - {id: power-plant, name: Southern power plant, side: B, along_km: [13, 15], depth_km: [1.5, 3]}

sensors:
  air_radars: 116
  drone_receivers: 28
  air_depth_km: [0.3, 1]

flights:
  - id: own
    kind: small-drone
    side: B
    at: 5s
    speed_ms: 35
    strikes: true
    path: [{along_km: 13.6, off_m: -1200, height_m: 90}, {along_km: 13.9, off_m: 1500, height_m: 90}, {along_km: 14, off_m: 1800}]
