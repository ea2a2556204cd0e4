# A made-up night on a made-up contact line in an empty steppe. Nothing here is a real place or event.
#
# Places are given along the line (km from its western end), on a side (A north, B south) and metres from the line.
# Times count from the start. Rounds here land where no sensor hears them; impacts.yaml has rounds that do not.
name: night
seed: 1
start: 2031-03-14T21:00:00Z
duration: 36m

accord:
  name: Steppe line exercise
  origin: EXERCISE.steppe-line.truceline
  place: {lat: 45.2, lon: 61.4}   # of km 0,0 below; ground at height_m above the ellipsoid
  height_m: 120
  parties:                        # the first holds the left of the line, going along it
    - {code: A, name: Northern side}
    - {code: B, name: Southern side}
  line_sigma_m: 40
  line_km:                        # east, north
    - [0, 0]
    - [6, 1.2]
    - [12, 0.6]
    - [18, -0.9]
    - [23, 0.2]
    - [28, 0.9]
  ceasefire_km: 8                 # no fire this near to the line
  withdrawal_km: 6                # no heavy weapon this near
  exercise_zones:
    - {id: north-range, name: Northern training area, side: A, along_km: [10, 15], depth_km: [8.5, 12]}

# What the air does. Between entries it changes evenly. wind_ms blows at 2 m; at height z it is wind_ms*(z/2)^shear,
# turning by veer_deg every 100 m; it grows no more above 300 m. The inversion warms by inversion_k over inversion_m.
met:
  - {at: 0m, temp_c: 6.0, wind_ms: 2.2, wind_from_deg: 250, shear: 0.20, veer_deg: 4, inversion_k: 1.0, inversion_m: 80}
  - {at: 20m, temp_c: 5.2, wind_ms: 1.6, wind_from_deg: 265, shear: 0.24, veer_deg: 6, inversion_k: 1.8, inversion_m: 90}
  - {at: 36m, temp_c: 4.6, wind_ms: 2.4, wind_from_deg: 280, shear: 0.22, veer_deg: 5, inversion_k: 2.0, inversion_m: 100}

sensors:
  acoustic: 48          # single microphones, on both sides of the line, in clusters
  least_per_nation: 2   # more are added where many nations share the line
  depth_km: [0.6, 3.5]  # from the line
  arrays: 2             # acoustic arrays that also measure a bearing
  observers: 1          # observation posts whose people write down what they hear
  survey_sigma_m: 3
  holdover: 4           # sensors that lost their satellites and drift
  status_every: 4m

noise:
  false_per_hour: 5     # lonely picks of one sensor
  gusts: 4              # a gust makes several sensors near each other pick within seconds
  convoys: 1            # a column of vehicles drives past the sensors of one side
  echo: 0.06            # of the picks are followed by an echo
  late: 0.04            # of the picks miss the first onset and come late
  undecided: 0.05       # of a heavy weapon's picks are not recognized as a launch; at 0.5 many shots stay INCONCLUSIVE

events:                 # with charge: 0.3 a gun burns so much of its usual charge, and is as much quieter
  - {id: a1, kind: artillery, side: A, at: 1m20s, along_km: 8.2, off_m: 2400}
  - {id: b1, kind: mortar, side: B, at: 3m05s, along_km: 14.5, off_m: 1300}
  - {id: s1, kind: small-arms, side: A, at: 4m10s, along_km: 17.5, off_m: 700}
  - {id: q1, kind: quarry, side: B, at: 5m30s, along_km: 19.0, off_m: 5200}
  - {id: b2, kind: artillery, side: B, at: 7m00s, along_km: 18.4, off_m: 3800, rounds: 3, every: 14s}
  - {id: a2, kind: mortar, side: A, at: 9m15s, along_km: 21.3, off_m: 900}
  - {id: c1, kind: mortar, side: A, at: 10m40s, along_km: 12.6, off_m: 35}
  - {id: x1, kind: artillery, side: A, at: 12m10s, along_km: 12.4, off_m: 9600, rounds: 2, every: 25s}
  - {id: s2, kind: small-arms, side: B, at: 13m50s, along_km: 16.2, off_m: 600}
  - {id: t1, kind: thunder, side: A, at: 15m00s, along_km: 4.0, off_m: 5000}
  - {id: b3, kind: artillery, side: B, at: 17m10s, along_km: 6.0, off_m: 1900}
  - {id: a3, kind: artillery, side: A, at: 18m40s, along_km: 24.0, off_m: 3100, seen: 4m}   # a satellite sees the heat
  - {id: b4, kind: mortar, side: B, at: 20m30s, along_km: 10.9, off_m: 1700, rounds: 2, every: 11s}
  - {id: s3, kind: small-arms, side: A, at: 22m15s, along_km: 26.9, off_m: 5600}
  - {id: t2, kind: thunder, side: B, at: 23m30s, along_km: 22.0, off_m: 4200}
  - {id: a4, kind: mortar, side: A, at: 25m50s, along_km: 16.8, off_m: 1200}
  - {id: c2, kind: mortar, side: B, at: 27m20s, along_km: 7.1, off_m: 60}
  - {id: b5, kind: artillery, side: B, at: 28m50s, along_km: 22.2, off_m: 2700}
  - {id: a5, kind: artillery, side: A, at: 30m40s, along_km: 13.5, off_m: 4300}
  - {id: b6, kind: mortar, side: B, at: 32m10s, along_km: 19.7, off_m: 800}

faults:                 # nation counts from 0 in the roster, round and round; sensor counts its sensors from 0
  - {kind: silent, nation: 5, from: 16m, to: 20m}
  - {kind: clock, nation: 2, sensor: 1, from: 6m, to: 36m, by: 3s}
  - {kind: dog, nation: 3, sensor: 2, from: 0m, to: 36m}
  - {kind: backlog, nation: 1, from: 26m, to: 27m}

links: []               # what the runner does to the network, such as {at: 10m, until: 11m, nation: 0, do: cut}
