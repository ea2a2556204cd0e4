# Radars, cameras and radio receivers observe people, vehicles, tanks and drones near the line. Some break the accord:
# a vehicle and two people cross the line, a drone flies over it, and a tank is in the withdrawal zone. Most only
# appear to break it.
name: movement
seed: 1
start: 2031-03-14T21:00:00Z
duration: 8m

accord:
  name: Steppe line exercise, with movement
  origin: EXERCISE.steppe-movement.truceline
  place: {lat: 45.2, lon: 61.4}   # origin of line_km; the ground is height_m above the ellipsoid
  height_m: 120
  parties:                        # the first party is on the left, looking along the line
    - {code: A, name: Northern side}
    - {code: B, name: Southern side}
  line_sigma_m: 15
  line_km:                        # vertices, in km east and north of place
    - [0, 0]
    - [4, 0.8]
    - [8, 0.4]
    - [12, -0.5]
  ceasefire_km: 8                 # fire is forbidden within this distance of the line
  withdrawal_km: 3                # heavy weapons are forbidden within this distance
  no_crossing: true               # crossing the line on the ground is forbidden
  no_tanks: true                  # the withdrawal zones also apply to tanks
  no_flight_km: 1                 # drones are forbidden within this distance of the line
  exercise_zones: []

met:
  - {at: 0m, temp_c: 6.0, wind_ms: 2.2, wind_from_deg: 250, shear: 0.20, veer_deg: 4, inversion_k: 1.0, inversion_m: 80}

sensors:
  acoustic: 14          # single microphones, on both sides of the line, in clusters
  least_per_nation: 2   # microphones are added until each nation has this many
  depth_km: [0.5, 1.8]  # range of the sensors' distances from the line
  arrays: 0
  observers: 0
  radars: 12            # ground radars: bearing and range of approaching or receding targets, every 2 to 4 s
  cameras: 28           # on masts, with a rangefinder; each follows one target at a time
  panoramic_cameras: false   # if true, each camera reports all targets in its view
  rf: 8                 # receivers that find drones by their radio
  survey_sigma_m: 2
  holdover: 0
  status_every: 4m

noise:
  false_per_hour: 5     # independent false detections per hour and microphone
  gusts: 0
  convoys: 0
  echo: 0.06
  late: 0.04
  clutter: 12           # false tracks per hour and radar, from bushes and birds

events: []

# In a path, off_m is positive on the mover's own side of the line, and negative beyond it. A mover waits at its first
# point until the time at, then moves at speed_ms, pauses at each point that has a wait, and stays at the last point.
# A drone exists only while it flies.
#
# With unmarked: true, no camera reads the mover's owner. With count: 20, the entry is a column whose members start 10 s
# apart, or as every says. At a point with spread_m, they fan out over that width along the line.
movers:
  # These movers break the accord.
  - {id: v1, kind: vehicle, side: B, at: 30s, speed_ms: 9, path: [{along_km: 3.5, off_m: 900}, {along_km: 3.7, off_m: -700}, {along_km: 4.1, off_m: -1900}]}
  - {id: p1, kind: person, side: A, at: 1m, speed_ms: 1.7, path: [{along_km: 5.60, off_m: 190}, {along_km: 5.70, off_m: -450}]}
  - {id: p2, with: p1, kind: person, side: A, at: 1m10s, speed_ms: 1.7, path: [{along_km: 5.64, off_m: 190}, {along_km: 5.75, off_m: -450}]}
  - {id: d1, kind: drone, side: A, at: 2m20s, speed_ms: 18, path: [{along_km: 9.2, off_m: 2300}, {along_km: 8.9, off_m: -600, wait: 15s}, {along_km: 9.5, off_m: 2400}]}
  - {id: k1, kind: tank, side: B, at: 3m30s, speed_ms: 5, path: [{along_km: 6.4, off_m: 1500}, {along_km: 6.6, off_m: 1200}]}   # out of a wood
  - {id: d3, kind: drone, side: B, at: 4m40s, speed_ms: 25, strikes: true, path: [{along_km: 5.0, off_m: 2600}, {along_km: 5.3, off_m: -900}]}
  # These movers do not break the accord.
  - {id: r1, kind: vehicle, side: A, at: 10s, speed_ms: 8, path: [{along_km: 8.4, off_m: 150}, {along_km: 11.6, off_m: 150}]}     # a patrol along the line
  - {id: m1, kind: vehicle, side: A, at: 5m, speed_ms: 7, path: [{along_km: 1.4, off_m: 700}, {along_km: 1.5, off_m: 45, wait: 12s}, {along_km: 1.7, off_m: 800}]}
  - {id: m2, kind: vehicle, side: B, at: 5m, speed_ms: 7, path: [{along_km: 1.6, off_m: 700}, {along_km: 1.5, off_m: 45, wait: 12s}, {along_km: 1.3, off_m: 800}]}
  - {id: h1, kind: vehicle, side: A, at: 5m10s, speed_ms: 8, path: [{along_km: 7.3, off_m: 900}, {along_km: 7.4, off_m: 70}]}        # into a wood, and stays
  - {id: h2, kind: vehicle, side: B, at: 6m55s, speed_ms: 8, path: [{along_km: 7.4, off_m: 70}, {along_km: 7.5, off_m: 1000}]}       # out of the same wood, on the other side
  - {id: k2, kind: tank, side: A, at: 1m, speed_ms: 7, path: [{along_km: 3.8, off_m: 3500}, {along_km: 6.6, off_m: 3350}]}           # beyond the withdrawal zone
  - {id: d2, kind: drone, side: B, at: 40s, speed_ms: 14, path: [{along_km: 10.0, off_m: 2600}, {along_km: 11.2, off_m: 2100}, {along_km: 10.0, off_m: 2700}]}

cover:                  # woods and valleys, which hide ground targets from all sensors
  - {side: A, along_km: [7.1, 7.7], off_m: [-160, 160]}
  - {side: B, along_km: [6.2, 6.5], off_m: [1380, 1700]}

# Destroyed sensors send nothing, not even a status. An entry without side or kinds hits both sides, or all kinds.
destroyed: []           # such as {at: 2m, along_km: [0, 6], side: A, kinds: [acoustic, camera]}

faults: []
