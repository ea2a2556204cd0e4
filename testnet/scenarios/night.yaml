# An invented night on an invented contact line in an empty steppe. No place or event here is real.
#
# A position is given by along_km (from the line's western end), side (A north, B south) and off_m (from the line).
# Times count from the start. No sensor hears these rounds land; impacts.yaml has audible impacts.
name: night
seed: 1
start: 2031-03-14T21:00:00Z
duration: 36m

accord:
  name: Steppe line exercise
  origin: EXERCISE.steppe-line.truceline
  place: {lat: 45.2, lon: 61.4}   # origin of line_km; the ground is height_m above the ellipsoid
  height_m: 120
  parties:                        # the first party is on the left, looking along the line
    - {code: A, name: Northern side}
    - {code: B, name: Southern side}
  line_sigma_m: 40
  line_km:                        # vertices, in km east and north of place
    - [0, 0]
    - [6, 1.2]
    - [12, 0.6]
    - [18, -0.9]
    - [23, 0.2]
    - [28, 0.9]
  ceasefire_km: 8                 # fire is forbidden within this distance of the line
  withdrawal_km: 6                # heavy weapons are forbidden within this distance
  exercise_zones:
    - {id: north-range, name: Northern training area, side: A, along_km: [10, 15], depth_km: [8.5, 12]}

# The weather, interpolated linearly between entries. wind_ms is the wind speed at 2 m. At height z, up to 300 m, the
# speed is wind_ms*(z/2)^shear, and the direction turns by veer_deg per 100 m. In an inversion, the temperature rises
# by inversion_k over the lowest inversion_m.
met:
  - {at: 0m, temp_c: 6.0, wind_ms: 2.2, wind_from_deg: 250, shear: 0.20, veer_deg: 4, inversion_k: 1.0, inversion_m: 80}
  - {at: 20m, temp_c: 5.2, wind_ms: 1.6, wind_from_deg: 265, shear: 0.24, veer_deg: 6, inversion_k: 1.8, inversion_m: 90}
  - {at: 36m, temp_c: 4.6, wind_ms: 2.4, wind_from_deg: 280, shear: 0.22, veer_deg: 5, inversion_k: 2.0, inversion_m: 100}

# A sounding replaces met for the whole night. It lists the air from the ground upwards; the wind's components point to
# where it blows. The air up to 2.5 km then sets the travel times and, by a parabolic equation at 25 Hz, the levels of
# blasts on the ground. The sensors report only the first level. For example:
# sounding:
#   - {height_m: 0, temp_c: 4, wind_east_ms: 2, wind_north_ms: 0}
#   - {height_m: 200, temp_c: 6, wind_east_ms: 9, wind_north_ms: -3}
#   - {height_m: 2500, temp_c: -8, wind_east_ms: 12, wind_north_ms: -6}

sensors:
  acoustic: 48          # single microphones, on both sides of the line, in clusters
  least_per_nation: 2   # microphones are added until each nation has this many
  depth_km: [0.6, 3.5]  # range of the sensors' distances from the line
  arrays: 2             # acoustic arrays that also measure a bearing
  observers: 1          # observation posts, whose staff report the sounds that they hear
  survey_sigma_m: 3
  holdover: 4           # sensors whose clocks have lost GNSS and drift
  status_every: 4m

noise:
  false_per_hour: 5     # independent false detections per hour and microphone
  gusts: 4              # number of gusts; each triggers neighbouring microphones within seconds
  convoys: 1            # number of vehicle columns that drive past the microphones of one side
  echo: 0.06            # share of the detections that are followed by an echo
  late: 0.04            # share of the detections that miss the first onset and are late
  undecided: 0.05       # share of launch detections not classified as such; at 0.5 many shots stay INCONCLUSIVE
  # shock_waves: marked gives each supersonic round that has an impact a shock wave, which arrives before the muzzle
  # blast. Classifiers report it with the phase shock_wave. With shock_waves: launch, they take it for a muzzle blast.

events:                 # an optional charge, such as 0.3, scales a gun's usual charge and thus its loudness
  # An optional elevation_deg, 10 to 80, sets the arc of a round that has an impact, and thus its time of flight.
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

faults:                 # nation indexes the roster, and sensor that nation's microphones; both start at 0 and wrap
  - {kind: silent, nation: 5, from: 16m, to: 20m}
  - {kind: clock, nation: 2, sensor: 1, from: 6m, to: 36m, by: 3s}
  - {kind: dog, nation: 3, sensor: 2, from: 0m, to: 36m}
  - {kind: backlog, nation: 1, from: 26m, to: 27m}

