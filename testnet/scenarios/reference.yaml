# The sensors of the reference night (docs/public/accuracy.md), on the first 120 km of sectors.yaml. It needs at least
# 29 nations. truceline evaluate draws random attacks for each night; on its own, the file has three long-range rounds.
name: reference
like: sectors
duration: 30m

accord:
  name: Reference exercise
  origin: EXERCISE.reference.truceline
  line_km: [
    [-461, -270], [-450.9, -252.7], [-439.6, -236.2], [-434, -217], [-423.7, -199.8], [-415.8, -181.4], [-402.6, -166.4]
  ]
  ceasefire_km: 30
  no_passage: true
  no_crossing: true

sensors:
  acoustic: 480
  recorders: 0.333      # share of the microphones that have no classifier
  arrays: 8
  observers: 2
  holdover: 40
  air_radars: 480
  fast_radars: true     # a third of the air radars report each track ten times a second
  drone_receivers: 120
  radars: 100           # ground radars, for people and vehicles
  cameras: 100
  # Weapon radars per owner. They stand 4 to 9 km from the line, on alternating sides, and watch 90 degrees across it.
  weapon_radars: 12
  # The owners are indices in the roster. Their evidence counts only where they are watchers, and each stretch has
  # 2e+2 of them, as `truceline accord plan` advises.
  weapon_radar_owners: [9, 13, 25, 16, 28, 0, 24, 22]
  # weapon_radar_duty: 0.25 would make each transmit in a random quarter of all 2-minute periods, instead of always.
  status_every: 10m

noise:
  false_per_hour: 5
  recorder_false_per_hour: 100
  gusts: 15
  clutter: 2
  stray_tracks: 100     # false tracks per hour and fast radar
  misheard: 0.05        # classifiers err together on one blast in twenty

sectors:
  - {id: s01, to_km: 44, resilience: 1, owners: [13, 25, 13, 16, 9]}
  - {id: s02, to_km: 86, resilience: 2, owners: [13, 25, 28, 13, 0, 9, 24]}
  - {id: s03, to_km: 120, resilience: 1, owners: [13, 22, 13, 9, 25]}

events:
  - {id: gun, kind: artillery, side: A, at: 1m, along_km: 20, off_m: 22000, impact_along_km: 21, impact_off_m: 1500}
  - {id: rockets, kind: rocket, side: B, at: 4m, along_km: 65, off_m: 14000, impact_along_km: 63, impact_off_m: 2000}
  - {id: mortar, kind: mortar, side: A, at: 7m, along_km: 100, off_m: 3000, impact_along_km: 100, impact_off_m: 900}
